import ClusterHarness
import ExporterConfiguration
import Foundation
import StatusDocuments
import Testing

/// A node with every option off its default. It joins three founders.
struct SubjectNode {
    let process: HarnessNode
    /// It listens at both.
    let hosts = ["127.0.0.1", "127.0.0.2"]
    let socket: String
    let recording: String
    /// The target in its list.
    let target: String
    /// All flags of `serve`.
    let flags: [String]

    static let name = "subject"
    static let externalURL = "http://subject.example:1234/quorum"

    /// Options that are read from the file. The flags have the others, so that both ways are used.
    private static let file = [
        "web.telemetry-path": "/numbers", "web.external-url": externalURL, "web.max-requests": "1", "web.enable-lifecycle": "true",
        "web.enable-probe": "true",
        "raft.heartbeat-interval": "400ms",
        "raft.election-timeout": "2s", "raft.snapshot-entries": "100", "health.interval": "100ms", "health.down-after": "5s",
        "health.up-after": "4s", "health.resource-metrics": "false", "health.memory-available-percent": "100",
        "health.disk-free-percent": "100",
        "health.disk-free-mib": "1000000000", "watch.interval": "1s", "log.level": "debug", "log.format": "json",
    ]

    /// Options that exclude one of the others, with the tests that use them.
    private static let usedElsewhere = [
        "watch.prometheus": "test_prometheus_source.py", "watch.prometheus-job": "test_prometheus_source.py",
        "watch.prometheus-config-file": "test_prometheus_source.py", "watch.prometheus-interval": "test_prometheus_source.py",
        "watch.prometheus-pool": "test_shards.py", "watch.url-interval": "test_probe_cost.py",
        "cluster.initial-members": "the founders have it", "cluster.tls-certificate": "MembersWithCertificates",
        "cluster.tls-key": "MembersWithCertificates", "cluster.tls-authority": "MembersWithCertificates",
        "web.config.file": "SecuredWeb", "watch.latency-metrics": "test_uptime.py", "watch.detail-metrics": "test_detail_metrics.py",
        "watch.fallback-warning": "check_fallbacks.py",
        "watch.unreliable-failures": "test_warnings.py", "watch.slow-above": "test_warnings.py", "watch.partial-after": "test_warnings.py",
        "watch.certificate-within": "test_warnings.py",
        "alert.alertmanager": "test_alert_delivery.py", "alert.alertmanager-config-file": "test_alert_delivery.py",
        "alert.stopped-for": "test_outages.py",
        "alert.for": "test_alert_delivery.py", "alert.label": "test_alert_delivery.py", "alert.warnings": "test_alert_rules.py",
        "probe.config-file": "test_module_files.py", "watch.timeout": "test_module_files.py",
        "maintenance.file": "test_planned_maintenance.py", "alert.reload-on-return": "check_peers.py",
        "events.retention": "test_events.py", "events.max-mib": "test_events.py", "events.responses": "test_events.py",
        "watch.follow-redirects": "test_checks.py", "watch.protect": "test_stale_lists.py", "setup.version": "test_drift.py",
        "setup.container": "check_docker_machines.py",
        "setup.certificate": "test_drift.py", "watch.reset-connections": "check_connection_table.py",
        "web.public-listen-address": "test_public_page.py", "web.public-name": "test_public_page.py",
        "web.public-link": "test_public_page.py", "web.public-logo": "test_public_page.py", "web.public-degraded": "test_public_page.py",
        "web.public-latency": "test_public_latency.py",
    ]

    init(_ cluster: HarnessCluster) throws {
        process = cluster.node("d")
        socket = cluster.folder + "/operators.sock"
        recording = cluster.folder + "/recording"
        let configuration = cluster.folder + "/quorum.yml"
        let lines = SubjectNode.file.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)\n" }
        try Data(lines.joined().utf8).write(to: URL(filePath: configuration))
        // A founder's own pages are the server to watch.
        let servers = cluster.folder + "/servers.yml"
        let page = "http://127.0.0.1:\(cluster.node("a").webPort)/-/healthy"
        try Data("- targets: [\"\(page)\"]\n  labels: {rack: r1}\n".utf8).write(to: URL(filePath: servers))
        target = page
        let bootstrapMembers = cluster.nodes(except: process).map(\.clusterAddress).joined(separator: ",")
        flags =
            hosts.map { "--web.listen-address=\($0):\(cluster.node("d").webPort)" } + [
                "--admin.socket=\(socket)", "--cluster.name=test", "--cluster.member=\(SubjectNode.name)",
                "--cluster.listen-address=0.0.0.0:\(process.clusterPort)", "--cluster.allow-plaintext",
                "--cluster.advertise-address=\(process.clusterAddress)", "--cluster.join=\(bootstrapMembers)",
                "--storage.path=\(process.storagePath)", "--debug.record=\(recording)", "--config.file=\(configuration)",
                "--watch.file=\(servers)",
            ]
    }

    /// The options that it leaves at their defaults and that no other test is said to use.
    var untouchedOptions: [String] {
        let given = Set(flags.map { String($0.dropFirst(2).prefix { $0 != "=" }) }).union(SubjectNode.file.keys)
        return OptionTable.all.filter { option in
            guard SubjectNode.usedElsewhere[option.key] == nil else { return false }
            return !given.contains(option.key) || SubjectNode.file[option.key] == option.defaultText
        }.map(\.key)
    }

    func start() throws {
        // The harness's own timing must not win over the file's.
        try process.start(flags, without: ["--health.interval"])
    }

    func request(_ path: String, at host: String = "127.0.0.1", timeout: Duration = .hangLimit) async throws -> HTTPClient.Response {
        try await offload { [port = process.webPort] in try HTTPClient.request(host: host, port: port, path: path, timeout: timeout) }
    }

    func numbers() async throws -> Samples { try Samples(parsing: try await request("/numbers").body) }

    func document<Document: Decodable>(_ type: Document.Type, _ path: String) async throws -> Document {
        let answer = try await request(path)
        guard answer.status == 200 else { throw HarnessError("\(path) answered \(answer.status): \(answer.text)") }
        return try JSONDecoder().decode(type, from: Data(answer.body))
    }

    /// Runs a command at its socket.
    func command(_ words: String...) async throws -> HarnessNode.CommandResult {
        try await process.command(words + ["--admin.socket=\(socket)"])
    }

    /// Expects that its metrics and its API say the same.
    func expectAgreement() async throws {
        try await expectAgreement(with: ViewDocument.self, at: "/api/v1/view") { Agreement($0, $1) }
        try await expectAgreement(with: StatusDocument.self, at: "/api/v1/status") { Agreement($0, $1) }
    }

    /// A round takes only 100 ms, and may pass between the two responses. So it looks again.
    private func expectAgreement<Document: Decodable>(
        with type: Document.Type, at path: String, _ compare: (Samples, Document) -> Agreement
    ) async throws {
        var faults: [String] = []
        for attempt in 0..<200 {
            // Each attempt begins at another moment of a round.
            await pause(for: .milliseconds(attempt * 17 % 100))
            // The scrape comes last, because it can take longer than a round. One thread sends both, so that nothing comes between.
            let responses = try await offload { [port = process.webPort] in
                try [path, "/numbers"].map { try HTTPClient.request(host: "127.0.0.1", port: port, path: $0, timeout: .hangLimit) }
            }
            // The node responds with 503 while it cannot prove that it leads.
            faults = responses.filter { $0.status == 503 }.map(\.text)
            guard faults.isEmpty else { continue }
            try #require(responses.map(\.status) == [200, 200])
            faults = compare(try Samples(parsing: responses[1].body), try JSONDecoder().decode(type, from: Data(responses[0].body))).faults
            if faults.isEmpty { return }
        }
        expectNone(faults)
    }

    /// Waits until the view has a member in a state; nil while this node cannot prove that it leads.
    func awaitState(_ state: String, of member: String, within limit: Duration = .hangLimit) async throws -> ViewDocument {
        try await eventually("\(member) \(state)", within: limit, every: .milliseconds(100)) {
            let answer = try await request("/api/v1/view")
            guard answer.status == 200 else { return nil }
            let view = try JSONDecoder().decode(ViewDocument.self, from: Data(answer.body))
            return view.members.contains { $0.member == member && $0.state == state } ? view : nil
        }
    }

    /// Makes it the leader.
    func lead() async throws {
        try await eventually("\(SubjectNode.name) leads", within: .hangLimit, every: .milliseconds(200)) {
            try await command("transfer-leadership", "--to", SubjectNode.name).status == 0 ? () : nil
        }
    }
}
