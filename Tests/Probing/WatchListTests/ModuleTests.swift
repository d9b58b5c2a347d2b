import Addresses
import ClusterHealth
import Diagnostics
import Testing

@testable import WatchList

@Suite struct ModuleTests {
    /// Name, address, module or probe, and what else differs from the default.
    private func summary(_ target: Target) -> String {
        let timing = [target.intervalMilliseconds, target.timeoutMilliseconds].filter { $0 > 0 }.map { "\($0)" }
        let words = [target.name, target.address, target.module.isEmpty ? "(\(target.probe))" : target.module, target.hostname]
        return (words + timing + target.labels.map { "\($0.name)=\($0.value)" }).filter { !$0.isEmpty }.joined(separator: " ")
    }

    private static let groups: [(String, String, Bool, String, String?)] = [
        ("a", "module: ssh_banner", false, "a a:22 builtin:ssh_banner module=ssh_banner", nil),
        ("a:8", "__param_module: tls_connect", false, "a:8 a:8 builtin:tls_connect", nil),
        ("a", "module: postgres_ping", false, "a a:5432 builtin:postgres_ping module=postgres_ping", nil),
        ("a", "module: mysql_ping", false, "a a:3306 builtin:mysql_ping module=mysql_ping", nil),
        ("a", "__param_module: redis_ping", false, "a a:6379 builtin:redis_ping", nil),
        ("a:8", "module: redis_ping", true, "a:8 a:8 redis_ping module=redis_ping", nil),
        ("::1", "module: ping", false, "::1 ::1 (icmp) module=ping", nil),
        ("a", "__watch_interval__: 1m, __watch_timeout__: 300ms", false, "a a:80 (tcp) 60000 300", nil),
        ("a", "__watch_interval: 1m", false, "a a:80 (tcp)", "has no effect"),
        ("a", "__watch_interval__: 2h", false, "", "from 200ms to 1h"),
        ("a:8", "module: http_2xx, __metrics_path__: /probe", false, "a:8 http://a:8/ (http)", "so / is probed"),
        ("a:8", "__param_module: http_2xx, __param_target: b", false, "", "__param_target needs"),
        ("a:8", "module: 'builtin:http_2xx', __param_hostname: b", true, "", "__param_hostname needs"),
        ("a", "__param_module: 'builtin:postgres_ping', module: redis_ping", true, "", "name different probes"),
        ("a", "__param_module: tcp_connect, module: icmp", false, "", "name different probes"),
        ("a", "__param_module: icmp, module: ping", false, "a a (icmp) module=ping", nil),
        ("a", "__param_module: tcp_connect, module: icmp", true, "a a tcp_connect module=icmp", nil),
        ("a", "module: http_post_2xx", true, "a a http_post_2xx", nil),
        ("http://a/;web", "", false, "http://a/;web http://a/;web (http)", "several fields"),
        ("a;web", "", false, "", "use --watch.prometheus"),
        ("a:8", "__param_module: m, __param_target: b, __param_hostname: c", true, "b b m c", nil),
        ("a/@x", "module: http_2xx", true, "a/@x a/@x http_2xx", nil),
        ("a", "module: dns_udp", true, "a a dns_udp module=dns_udp", nil),
        ("a", "", true, "a a:80 (tcp)", nil),
        ("a", "module: http, __scheme__: https", true, "a a http", "__scheme__ has no effect"),
        ("/run/a.sock", "__param_module: m", true, "/run/a.sock /run/a.sock m", "gets it as written"),
        ("https://bücher.test:8/ü", "__param_module: m", true, "https://bücher.test:8/ü https://xn--bcher-kva.test:8/ü m", nil),
        ("ws://me:p/w@a", "module: m", true, "", "\"ws://xxxxx@a\" has a user name"),
        ("a", "module: 'builtin:ssh_banner'", true, "a a:22 builtin:ssh_banner", nil),
        ("a", "module: 'builtin:ssh_banner'", false, "a a:22 builtin:ssh_banner", nil),
        ("a", "module: 'builtin:ssh'", true, "", "no usable module"),
    ]

    @Test(arguments: groups)
    func labelsSayHowAGroupIsProbed(address: String, labels: String, hasFile: Bool, expected: String, note: String?) throws {
        let reading = try read("- targets: ['\(address)']\n  labels: {\(labels)}", hasModuleFile: hasFile)
        #expect(reading.targets.map(summary).joined() == expected)
        let notes = (reading.warnings + reading.errors).joined()
        #expect(note.map { notes.contains($0) } ?? notes.isEmpty, "\(notes)")
    }

    @Test func theFirstModuleOfAnAddressKeepsItsName() throws {
        let groups = ["tcp", "http_2xx", "tcp_connect", "icmp", "http_2xx"].map { "- {targets: ['a:8'], labels: {module: \($0)}}\n" }
        #expect(
            try read(groups.joined()).targets.map(summary) == ["a:8 a:8 (tcp)", "a:8#http_2xx http://a:8/ (http)", "a:8#icmp a (icmp)"])
        let taken = try read(groups.joined() + "- {targets: [b], labels: {member: 'a:8#icmp'}}")
        #expect(taken.addresses.last == "b:80" && taken.warnings.count == 1)
    }

    @Test func aDefaultModuleReplacesTheGuesses() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a, b, 'c:1', 'http://d']\n- {targets: [e], labels: {module: http}}", to: "x=a.yml")
        let path = folder.path("x=a.yml")
        let guessed = try WatchFiles(patterns: [path]).read()
        #expect(guessed.list.countsByModule == "3 tcp_connect, 2 http_2xx")
        #expect(guessed.guesses.count == 3)
        #expect(guessed.guesses.first?.text.contains("\"a\" and 1 more have no module, so the probe is tcp_connect on port 80") == true)
        let given = try WatchFiles(patterns: ["icmp=" + path, "ssh_banner=" + path]).read()
        #expect(given.list.countsByModule == "4 icmp, 4 ssh_banner, 1 http_2xx" && given.guesses.isEmpty)
        #expect(throws: WatchListErrors.self) { try WatchFiles(patterns: ["dns=" + path]).read() }
    }

    /// The encodings are those of Python's `idna` codec.
    @Test(arguments: [
        ("bu\u{308}cher。test", "xn--bcher-kva.test"), ("bücher.test", "xn--bcher-kva.test"),
        ("Ünï-cödé.example.test", "xn--n-cd-epa6a3c2b.example.test"), ("例え.テスト", "xn--r8jz45g.xn--zckzah"),
        ("пример.испытание", "xn--e1afmkfd.xn--80akhbyknj4f"), ("δοκιμή.test", "xn--jxalpdlp.test"),
        ("3年b組金八先生.test", "xn--3b-ww4c5e180e575a65lsy2b.test"),
    ])
    func anInternationalHostIsEncoded(host: String, encoded: String) throws {
        #expect(try read("- targets: ['https://\(host)']").addresses == ["https://\(encoded)/"])
    }

    @Test func aHugeListIsRefusedBeforeItsEnd() throws {
        let aliases = "- targets: [&a \(String(repeating: "x", count: 1 << 20)), \(String(repeating: "*a,", count: 1_900))]"
        #expect(try read(aliases).errors.first?.contains("with its aliases, exceeds") == true)
        for (count, limit) in [(100_001, "100000 entries"), (300_000, "200000 list entries")] {
            #expect(try read("- targets: [\(String(repeating: "a,", count: count))]").errors.first?.contains(limit) == true)
        }
    }
}
