import ClusterHealth
import Foundation
import RaftCore
import Testing
import WatchList

/// What `watch export` writes reads back as the same list.
@Suite struct ExportTests {
    private struct Draws {
        var random: RandomSource

        static let addresses: [String] = [
            "db1", "db1:5432", "DB2.example.", "10.0.0.7:22", "[::1]:80", "[fe80::1%eth0]:80", "bücher.example",
            "https://bücher.example/ü?q=ä",
            "http://web", "HTTPS://web:8443/probe", "https://web/a b#c", "https://web/?token=s3cret&x=%2F", "http://[fe80::1%25eth0]/",
            "null",
        ]
        static let modules: [String] = [
            "tcp", "tcp_connect", "http_2xx", "https", "http_post", "icmp", "ping", "ssh_banner", "tls_connect", "own", "builtin:icmp",
            "mysql_ping",
            "builtin:http_2xx", "builtin:tls_connect",
        ]
        static let texts: [String] = [
            "r7", "~", "no", "007", "a, b: {c}", "\"quoted\" \\ 'too'", " edge ", "two\nlines\t\u{0}\u{7F}",
            "\u{85}\u{A0}\u{2028}\u{FEFF}\u{FFFF}",
            "caf\u{E9}", "cafe\u{301}", "😀", "*star &and #hash", "db1#icmp",
        ]
        static let labels: [(name: String, values: [String])] =
            [
                ("module", modules), ("module", modules), ("__param_module", modules), ("member", texts),
                ("__scheme__", ["https", "HTTP"]),
                ("__metrics_path__", ["/health", "probe", "/probe", "/a b/é", "/x#y"]), ("__param_target", addresses),
                ("__param_hostname", ["www.example"]), ("__watch_interval__", ["200ms", "1.5s", "1h"]),
                ("__watch_timeout__", ["10ms", "90s"]),
                ("quorum_probers", ["a,b"]),
            ]
            + ["rack", "role", "exported_role", "data-center", "data_center", "--x", "9lives", "null", "quorum_title"].map { ($0, texts) }

        mutating func pick<Item>(_ items: [Item]) -> Item { items[Int(random.number(below: UInt64(items.count)))] }

        mutating func group() throws -> String {
            var labels: [String: String] = [:]
            for _ in 0..<random.number(below: 6) {
                let label: (name: String, values: [String]) = pick(Self.labels)
                labels[label.name] = pick(label.values)
            }
            let (address, encoder): (String, JSONEncoder) = (pick(Self.addresses), JSONEncoder())
            let parts: [String] = [try encoder.encode([address]), try encoder.encode(labels)].map { String(decoding: $0, as: UTF8.self) }
            return #"{"targets": \#(parts[0]), "labels": \#(parts[1])}"#
        }
    }

    @Test(arguments: [false, true]) func seededListsKeepTheirDigest(hasModuleFile: Bool) throws {
        var (draws, count): (Draws, Int) = (Draws(random: RandomSource(seed: hasModuleFile ? 1 : 2)), 0)
        for _ in 0..<150 {
            let groups: [String] = try (0..<6).map { _ in try draws.group() }
            let usable: [String] = try groups.filter { try read("[\($0)]", as: "a.json", hasModuleFile: hasModuleFile).errors.isEmpty }
            let file: String = "[\(usable.joined(separator: ",\n"))]"
            let list: TargetList = TargetList(try read(file, as: "a.json", hasModuleFile: hasModuleFile).targets)
            count += list.targets.count
            // A backup does not say whether there is a module file.
            for isBeside in hasModuleFile ? [true] : [false, true] {
                let export: ListExport = ListExport(list.targets, modules: isBeside ? .allInFile : .builtIn)
                #expect(export.inexact == [], "\(file)")
                for (name, text) in [("a.yml", export.yaml), ("a.json", export.json)] {
                    let again: Reading = try read(text, as: name, hasModuleFile: hasModuleFile)
                    #expect(again.errors == [] && TargetList(again.targets).digest == list.digest, "\(file)\n\(text)")
                }
            }
        }
        #expect(count > 400, "most files were refused")
    }

    @Test func builtInProbesSurviveAModuleFileThatHasTheirNames() throws {
        let targets: [Target] = try read("- targets: [db1, 'https://web/']\n- {targets: [gw], labels: {module: ssh_banner}}").targets
        #expect(try read(ListExport(targets, modules: .allInFile).yaml, hasModuleFile: true).targets == targets)
    }

    @Test func anExportWithoutANodeNamesEachProbeOnce() throws {
        let targets: [Target] = try read("- {targets: [db], labels: {module: postgres_ping}}\n- {targets: [gw], labels: {module: ping}}")
            .targets
        let text: String = ListExport(targets, modules: ListModules(evidentFrom: targets)).yaml
        #expect(try !text.contains("__param_module") && read(text).targets == targets)
        #expect(try read(text.replacing("postgres_ping", with: "redis_ping")).addresses == ["db:6379", "gw"])
    }

    @Test func anExportLeavesOutALabelThatNamesAnotherProbe() throws {
        let target: Target = Target(name: "a", address: "a", probe: .icmp, labels: [Target.Label(name: "module", value: "redis_ping")])
        let export: ListExport = ListExport([target], modules: .builtIn)
        #expect(try read(export.yaml).targets == [Target(name: "a", address: "a", probe: .icmp)] && export.inexact == ["a"])
    }

    @Test func anOrdinaryListLooksAsItsAuthorWouldWriteIt() throws {
        let file: String = """
            - targets: ["10.0.0.7:5432"]
              labels: {module: tcp_connect, member: db1, __watch_interval__: "1m"}
            - targets:
                - "https://a.example/"
                - "https://b.example/health"
              labels: {module: http_2xx, rack: r7}

            """
        let text: String = ListExport(try read(file).targets, modules: .builtIn).yaml
        #expect(text.drop { $0 != "\n" }.dropFirst() == file)
    }

    @Test func aGroupCanBeAppendedToAnEmptyList() throws {
        #expect(try read(ListExport([], modules: .builtIn).yaml) == Reading(targets: [], warnings: [], errors: []))
        #expect(try read(ListExport([], modules: .builtIn).yaml + "- targets: ['db1:1']\n").names == ["db1:1"])
    }

    @Test func aTargetThatNoFileCanDescribeIsNamedAndStillWritten() throws {
        let export: ListExport = ListExport([Target(name: "web", address: "http://web", probe: .http)], modules: .builtIn)
        #expect(export.inexact == ["web"])
        #expect(try read(export.yaml).names == ["web"])
    }
}
