import ClusterHealth
import Testing

@testable import DocumentFiles
@testable import ExporterConfiguration

@Suite struct OptionTableTests {
    @Test func `the options are these`() {
        #expect(
            OptionTable.all.map(\.key) == [
                "web.listen-address", "web.config.file", "web.external-url", "web.telemetry-path", "web.max-requests",
                "web.enable-lifecycle", "web.enable-probe", "web.public-listen-address",
                "web.public-name", "web.public-link", "web.public-logo", "web.public-degraded", "web.public-latency",
                "admin.socket", "cluster.name", "cluster.member", "cluster.listen-address",
                "cluster.advertise-address", "cluster.initial-members", "cluster.join", "cluster.tls-certificate", "cluster.tls-key",
                "cluster.tls-authority", "cluster.allow-plaintext", "storage.path", "raft.heartbeat-interval", "raft.election-timeout",
                "raft.snapshot-entries", "health.interval", "health.down-after", "health.up-after", "health.resource-metrics",
                "health.disk-free-percent", "health.disk-free-mib", "health.memory-available-percent",
                "watch.file", "watch.protect", "watch.follow-redirects", "watch.interval", "watch.url-interval", "watch.timeout",
                "watch.reset-connections", "watch.latency-metrics", "watch.detail-metrics",
                "watch.unreliable-failures",
                "watch.slow-above",
                "watch.partial-after", "watch.certificate-within", "watch.fallback-warning", "watch.prometheus", "watch.prometheus-job",
                "watch.prometheus-pool",
                "watch.prometheus-config-file", "watch.prometheus-interval", "probe.config-file", "maintenance.file", "events.retention",
                "events.max-mib", "events.responses",
                "alert.alertmanager", "alert.alertmanager-config-file", "alert.for", "alert.stopped-for", "alert.label", "alert.warnings",
                "alert.reload-on-return", "setup.version",
                "setup.certificate", "setup.container", "log.level",
                "log.format", "debug.record", "config.file",
            ])
    }

    @Test func `flag and variable follow from the key, and no two variables are the same`() {
        #expect(OptionTable.all.first?.flag == "--web.listen-address")
        #expect(OptionTable.all.first?.variable == "QUORUM_WEB_LISTEN_ADDRESS")
        #expect(Set(OptionTable.all.map(\.variable)).count == OptionTable.all.count)
    }

    @Test func `the help and the table name every option with its default`() {
        let help = OptionTable.helpText()
        let rows = OptionTable.markdownTable.split(separator: "\n")
        #expect(rows.count == OptionTable.all.count + 2)
        for option in OptionTable.all {
            #expect(help.contains(option.shape == .boolean ? "  --[no-]\(option.key)\n" : "  \(option.flag) \(option.placeholder)\n"))
            #expect(rows.contains { $0.hasPrefix("| `\(option.flag)`") && $0.contains(option.variable) && $0.contains(option.help) })
        }
        #expect(help.split(separator: "\n").allSatisfy { $0.count <= 100 })
        #expect(
            rows.contains(
                "| `--web.max-requests` | `QUORUM_WEB_MAX_REQUESTS` | `40` | "
                    + "Number of scrapes in flight at the same time, and also of other requests. Further ones get status 503. |"))
    }

    @Test(arguments: [
        ("100ms", 100), ("1s", 1_000), ("1m30s", 90_000), ("2h", 7_200_000), ("1d1ms", 86_400_001), ("0s", 0),
    ])
    func `a duration is read and written`(text: String, milliseconds: Int) {
        #expect(DurationText.parse(text) == .milliseconds(milliseconds))
        #expect(DurationText.format(.milliseconds(milliseconds)) == text)
    }

    @Test(arguments: [("1.5s", "1s500ms"), ("0.25h", "15m"), ("2w", "14d"), ("1y1w1.5d", "373d12h"), ("0.001s", "1ms")])
    func `fractions, weeks and years are read`(text: String, written: String) {
        #expect(DurationText.parse(text).map(DurationText.format) == written)
    }

    @Test func `any number of milliseconds can be written as seconds`() {
        for milliseconds in stride(from: 0, to: 5_000_000, by: 9_973) {
            let text: String = "\(milliseconds / 1_000).\(String(1_000 + milliseconds % 1_000).dropFirst())s"
            #expect(DurationText.parse(text) == .milliseconds(milliseconds), "\(text)")
        }
    }

    @Test(arguments: [
        "", "1", "s", "1 s", "1,5s", "1.s", ".s", "1.2.3s", "0.5ms", "-1s", "30s1m", "1s1s", "9999999999s", "999999999y", "1S", "1sms",
    ])
    func `this is no duration`(text: String) {
        #expect(DurationText.parse(text) == nil)
    }

    @Test func `the nearest name is found, and none when all are far`() {
        let names = ["cluster.name", "cluster.member", "log.level"]
        #expect(NearestName.of("cluster.nmae", among: names) == "cluster.name")
        #expect(NearestName.of("level", among: names) == "log.level")
        #expect(NearestName.of("port", among: names) == nil)
        #expect(NearestName.edits(from: "kitten", to: "sitting") == 3)
    }
}
