import ClusterHealth
import Testing

@testable import WatchList

@Suite struct RequestLabelTests {
    private func group(_ labels: String) throws -> Reading { try read("- targets: [a.example]\n  labels: {\(labels)}") }

    private func entries(_ labels: [String]) throws -> [Target] {
        try read(labels.map { "- {targets: [a], labels: {\($0)}}\n" }.joined()).targets
    }

    @Test(arguments: [
        (#"quorum_headers: "A: hush\nhush""#, "its line 2 is no header"), (#"quorum_headers: "A b: hush""#, "its line 1 is no header"),
        (#"quorum_headers: "\nA: hush\rB: c""#, "its line 2 has a control character"), (#"quorum_headers: "A: hush\0""#, "control"),
        (#"quorum_headers: "Content-Length: 4""#, "frames the message"), (#"quorum_headers: "TRANSFER-ENCODING: x""#, "frames the"),
        (#"quorum_headers: "A: hush\na: hush""#, "its line 2 repeats"), (#"quorum_headers: "Host: a/hush""#, "no valid Host"),
        (#"quorum_headers: "Host:""#, "no valid Host"), (#"quorum_headers: " ""#, "no header"), ("quorum_headers: {A: hush}", "one a line"),
        ("quorum_request_body: hush,hush", "in quotes"), ("quorum_method: POST.", "such as POST"), ("quorum_method: connect", "CONNECT"),
        ("quorum_dns_type: AXFR, quorum_dns_answer: x", "a record type"), ("quorum_dns_server: 'udp://a'", "host:port"),
        ("quorum_dns_server: 'a,b'", "one host"), ("quorum_dns_answer: 192.0.2", "no A record"),
        ("quorum_dns_answer: '10 a b', quorum_dns_type: mx", "no MX record"), (#"quorum_dns_answer: '"a', quorum_dns_type: TXT"#, "no TXT"),
    ])
    func aBadValueIsAnErrorThatNamesTheLineAndNoSecret(label: String, words: String) throws {
        let errors: [String] = try group(label).errors
        #expect(errors.map { $0.hasPrefix("a.yml:2:") && $0.contains(words) && !$0.contains("hush") } == [true], "\(errors)")
    }

    @Test(arguments: [(8_192, 0), (8_193, 1)]) func aBodyMayHave8KiB(bytes: Int, errors: Int) throws {
        #expect(try group("quorum_request_body: \(String(repeating: "a", count: bytes))").errors.count == errors)
    }

    @Test func anotherTypeServerOrMethodIsAFurtherTargetAndIsExportedAsItIs() throws {
        let labels: [String] = [
            "module: http", #"module: http, quorum_method: post, quorum_headers: "A: b\nC: d""#,
            "module: dns_lookup", "module: dns_lookup, quorum_dns_type: mx, quorum_dns_answer: 10 b.example",
            "module: dns_lookup, quorum_dns_type: MX, quorum_dns_server: ns.example",
        ]
        let targets: [Target] = try entries(labels)
        #expect(targets.map(\.name) == ["a", "a#A", "a#MX", "a#MX#ns.example", "a#POST"])
        #expect(try read(ListExport(targets, modules: .builtIn).yaml).targets == targets)
        let lookups: [Target] = Array(targets[1...3])
        #expect(try entries(Array(labels[2...].reversed())) == lookups)
        #expect(try labels[2...].flatMap { try entries([$0]) }.sorted { $0.name < $1.name } == lookups)
        #expect(!ListExport(lookups, modules: .builtIn).yaml.contains("member"))
        #expect(try entries(["module: http, quorum_method: GET", "module: http"]).map(\.name) == ["a"])
    }

    @Test func aURLKeepsItsNameWhenItGetsAMethod() throws {
        #expect(try entries(["module: http, quorum_method: POST"]).map(\.name) == ["a"])
    }

    @Test(arguments: ["a", "mail", "a#TXT"]) func aChosenNameGetsNoSuffix(name: String) throws {
        let targets: [Target] = try entries(["module: dns_lookup, quorum_dns_type: MX, member: '\(name)'"])
        #expect(targets.map(\.name) == [name])
        #expect(try read(ListExport(targets, modules: .builtIn).yaml).targets == targets)
    }

    @Test(arguments: [
        ("module: dns_lookup", FeatureLevel.modules), ("module: dns_lookup, quorum_dns_type: MX", FeatureLevel.requests),
        ("module: http, quorum_status: 200, quorum_method: PUT", FeatureLevel.requests),
    ])
    func aListWaitsForAllMembersAndOnlyALabelIsStoredAsTheLevel(labels: String, stored: UInt32) throws {
        let list = TargetList(try group(labels).targets)
        #expect(list.requiredLevel == stored && list.awaitedLevel == FeatureLevel.requests)
    }

    @Test func noValueCrashesTheReadersOrPassesWithAControlCharacter() {
        let pieces: [String] = ["A", "Host", ":", " ", "\n", "\r", "\t", "\0", "\"", "\\", "é", "10", ".", "[", "::1", "\u{85}"]
        var state: UInt64 = 1
        func next() -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1
            return Int(state >> 60)
        }
        var accepted: Int = 0
        for _ in 0..<2_000 {
            let value: String = "A:" + (0..<next() / 2).map { _ in pieces[next()] }.joined()
            let type = Target.Label(name: "quorum_dns_type", value: ["A", "MX", "TXT", "CAA"][next() % 4])
            _ = SettingLabel.error(in: Target.Label(name: "quorum_dns_answer", value: String(value.dropFirst(2))), among: [type])
            guard SettingLabel.error(in: Target.Label(name: "quorum_headers", value: value), among: []) == nil else { continue }
            accepted += 1
            #expect(!value.utf8.contains(0) && !value.unicodeScalars.contains("\u{85}"), "\(value.debugDescription)")
        }
        #expect(accepted > 0)
    }
}
