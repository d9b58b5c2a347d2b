import ClusterHealth
import Testing

@testable import WatchList

/// How targets are written, and what is probed then.
@Suite struct TargetTests {
    @Test func anOrdinaryFileOfPrometheusIsReadInBothFormats() throws {
        let yaml = """
            # servers of the first rack
            - targets: ['db1:5432', "db2:5432"]
              labels:
                rack: r7
                job: postgres
            - targets:
                - 10.0.0.7:9100
            """
        let json = """
            [
            \t{"targets": ["db1:5432", "db2:5432"], "labels": {"rack": "r7", "job": "postgres"}},
            \t{"targets": ["10.0.0.7:9100"]}
            ]
            """
        let labels = [Target.Label(name: "job", value: "postgres"), Target.Label(name: "rack", value: "r7")]
        let expected = Reading(
            targets: [
                Target(name: "10.0.0.7:9100", address: "10.0.0.7:9100"),
                Target(name: "db1:5432", address: "db1:5432", labels: labels),
                Target(name: "db2:5432", address: "db2:5432", labels: labels),
            ], warnings: [], errors: [])
        #expect(try read(yaml) == expected)
        #expect(try read(json, as: "a.json") == expected)
        #expect(try read(json, as: "a.yaml") == expected)
    }

    @Test(arguments: [
        ("db1:5432", Target.Probe.tcp, "db1:5432"), ("db1", .tcp, "db1:80"), ("[2001:db8::1]:53", .tcp, "[2001:db8::1]:53"),
        ("[::1]", .tcp, "[::1]:80"), ("https://a.example", .http, "https://a.example/"),
        ("HTTP://a.example:8080/health?full=1#top", .http, "http://a.example:8080/health?full=1"),
        ("a.example/health", .http, "http://a.example/health"), ("https://a.example/ü b", .http, "https://a.example/%C3%BC%20b"),
        ("http://[::1]:80", .http, "http://[::1]:80/"), ("http://a.example?x=1", .http, "http://a.example/?x=1"),
    ])
    func aTargetTellsHowItIsProbed(written: String, probe: Target.Probe, address: String) throws {
        let reading = try read("- targets: ['\(written)']")
        #expect(reading.targets == [Target(name: written, address: address, probe: probe)])
    }

    @Test(arguments: [
        ("module: tcp", Target.Probe.tcp, "db1:5432"), ("__param_module: tcp_connect", .tcp, "db1:5432"), ("module: icmp", .icmp, "db1"),
        ("__param_module: http_2xx", .http, "http://db1:5432/"), ("module: https", .http, "https://db1:5432/"),
        ("{module: http, __scheme__: https, __metrics_path__: /metrics}", .http, "https://db1:5432/metrics"),
        ("{__param_module: http_2xx, __metrics_path__: /probe}", .http, "http://db1:5432/"),
    ])
    func aLabelChoosesTheProbe(labels: String, probe: Target.Probe, address: String) throws {
        let block = labels.hasPrefix("{") ? labels : "{\(labels)}"
        let reading = try read("- targets: ['db1:5432']\n  labels: \(block)")
        #expect(reading == Reading(targets: [Target(name: "db1:5432", address: address, probe: probe)], warnings: [], errors: []))
    }

    @Test func aURLCanBeProbedInOtherWaysToo() throws {
        #expect(try read("- targets: ['https://a.example/x']\n  labels: {module: icmp}").addresses == ["a.example"])
        #expect(try read("- targets: ['https://a.example/x']\n  labels: {module: tcp}").addresses == ["a.example:443"])
        #expect(try read("- targets: [a.example]\n  labels: {__scheme__: https}").addresses == ["a.example:443"])
        #expect(try read("- targets: ['[::1]']\n  labels: {module: icmp}").addresses == ["::1"])
    }

    @Test(
        arguments: ["module", "__param_module"], ["postgres", "dns", "mariadb_ping", "tcp_tls", "http_post_2xx", "icmp_ttl5", "billing"])
    func anUnknownModuleIsAnErrorWithoutAModuleFile(label: String, name: String) throws {
        let file: String = "- targets: [a]\n  labels: {\(label): \(name)}"
        #expect(
            try read(file).errors == [
                "a.yml:2:12: \(label) \"\(name)\" is no known probe; allowed: tcp_connect, http_2xx, icmp, ssh_banner, "
                    + "tls_connect, dns_lookup, postgres_ping, mysql_ping, redis_ping, or a module of --probe.config-file"
            ])
        #expect(try read(file, hasModuleFile: true).targets.map(\.module) == [name])
    }

    @Test func moduleIsAnOrdinaryLabelIfSomethingElseNamesTheProbe() throws {
        #expect(try read("- targets: [a]\n  labels: {module: billing, __param_module: icmp}").labels == ["module=billing"])
        let folder = try ListFolder()
        let files: WatchFiles = WatchFiles(patterns: ["icmp=" + folder.path("a.yml")])
        try folder.write("- targets: [a]\n  labels: {module: billing}", to: "a.yml")
        #expect(
            try files.read().list.targets == [
                Target(name: "a", address: "a", probe: .icmp, labels: [.init(name: "module", value: "billing")])
            ])
        // This value would not be published, so it can only be meant as a probe.
        try folder.write("- targets: [a]\n  labels: {module: http_post_2xx}", to: "a.yml")
        #expect(throws: WatchListErrors.self) { try files.read() }
    }

    @Test(arguments: [
        ("db1:port", "has no usable port; allowed: a port from 1 to 65535"),
        ("db1:0", "has no usable port; allowed: a port from 1 to 65535"),
        ("db1:65536", "has no usable port; allowed: a port from 1 to 65535"), ("db 1", "has no usable host"),
        ("5432", "is a number, not a host"),
        ("10.0.0.300:1", "has no valid IPv4 address"), ("ftp://a", "begins with an unknown scheme"), (":5432", "has no host"),
        ("2001:db8::1", "is an IPv6 address without brackets; allowed: [2001:db8::1], with or without a port behind it"),
        ("a:1:2", "has more than one colon"), ("[::1", "has no closing bracket"), ("[db1]:1", "has no IPv6 address in its brackets"),
        ("http://xxxxx@a.example", "has a user name in it"), ("a\u{200B}b", "has no usable host"), (" db1", "begins or ends with a space"),
        ("http://", "has no host"), ("[::1]x", "has something between"), ("db1:１", "has no usable port"),
    ])
    func thisIsNoTarget(written: String, found: String) throws {
        let reading = try read("- targets:\n  - ok:1\n  - '\(written)'")
        #expect(reading.targets.isEmpty)
        #expect(reading.errors.count == 1)
        #expect(reading.errors.first?.hasPrefix("a.yml:3:5: \"\(written)\" \(found)") == true, "\(reading.errors)")
    }
}
