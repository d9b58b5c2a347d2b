import Alerting
import ClusterHealth
import Foundation
import RaftCore
import StatusDocuments
import TestSupport
import Testing

struct AlertmanagerModelTests {
    private struct Document: Codable, Hashable {
        let labels: [String: String]
        let annotations: [String: String]
        let startsAt: Timestamp
        let endsAt: Timestamp

        init(_ alert: Alert, _ startsAt: Int64, _ endsAt: Int64) {
            labels = Dictionary(uniqueKeysWithValues: alert.labels.map { ($0.name, $0.value) })
            annotations = Dictionary(uniqueKeysWithValues: alert.annotations.map { ($0.name, $0.value) })
            (self.startsAt, self.endsAt) = (Timestamp(milliseconds: startsAt), Timestamp(milliseconds: endsAt))
        }
    }

    /// All times are whole hours from the start, and never the start itself, so the test's own duration changes nothing.
    @Test(.needs("prometheus-alertmanager", "curl")) func theModelStoresWhatARealAlertmanagerStores() throws {
        var (random, model, statuses) = (RandomSource(seed: 1), AlertmanagerModel(), Set<Int>())
        let now = Int64(Date().timeIntervalSince1970) * 1_000
        func time() -> WallTime { WallTime(milliseconds: now + [-3, -2, -1, 1, 2, 3][Int(random.number(below: 6))] * 3_600_000) }
        try withTemporaryFolder { folder in
            for _ in 0..<2 {
                try withAlertmanager(in: folder) { url in
                    for step in 0..<40 {
                        let postings = (0..<random.number(below: 4)).map { _ in
                            let (one, other) = (time(), time())
                            let isValid = random.number(below: 10) > 0
                            return Posting(
                                Alert("t\(random.number(below: 4))", summary: "step \(step)"), startsAt: isValid ? min(one, other) : one,
                                endsAt: isValid ? max(one, other) : other)
                        }
                        let documents = postings.map { Document($0.alert, $0.startsAt.milliseconds, $0.endsAt.milliseconds) }
                        let body = String(decoding: try JSONEncoder().encode(documents), as: UTF8.self)
                        let status = model.post(postings, at: now)
                        statuses.insert(status)
                        #expect(try curl(url, "--json", body, "-o", "/dev/null", "-w", "%{http_code}") == Data("\(status)".utf8))
                        let listed = try JSONDecoder().decode([Document].self, from: try curl(url))
                        try #require(Set(listed) == Set(model.firing(at: now).map { Document($0.alert, $0.startsAt, $0.endsAt) }))
                    }
                }
                model.restart()
            }
        }
        #expect(statuses == [200, 400])
    }

    /// With the bundled routes, whose waits are cut short. After each step, an alert that always repeats shows that the groups have flushed.
    @Test(.needs("prometheus-alertmanager", "curl", "python3")) func theModelNotifiesAsARealAlertmanagerDoes() throws {
        var (random, model, ids, quiet) = (RandomSource(seed: 2), AlertmanagerModel(), [String: String](), 0)
        let (now, sender) = (Int64(Date().timeIntervalSince1970) * 1_000, AlertSender(clusterName: "", clusterID: "", member: "", url: ""))
        let alerts = [Alert("t0"), Alert("t1"), Alert("t2", severity: "warning"), Alert("m0", name: .nodeDown)]
        try withTemporaryFolder { folder in
            let receiver = try Receiver(in: folder)
            defer { receiver.stop() }
            try withAlertmanager(in: folder, routes: try receiver.routes()) { url in
                func post(_ body: some Encodable, to url: String) throws -> Data {
                    try curl(url, "--json", String(decoding: try JSONEncoder().encode(body), as: UTF8.self))
                }
                func send(_ alert: Alert, endsAt: Int64) throws { _ = try post([Document(alert, now - 60_000, endsAt)], to: url) }
                func change(_ plan: SilencePlan) throws {
                    model.notifier.change(plan)
                    for silence in model.notifier.silences where ids[silence.id] == nil {
                        let times = (Timestamp(milliseconds: now), Timestamp(milliseconds: now + 3_600_000))
                        let body = NewSilence(matchers: silence.matchers, startsAt: times.0, endsAt: times.1)
                        let response = try post(body, to: url.replacing("alerts", with: "silences"))
                        ids[silence.id] = try JSONDecoder().decode([String: String].self, from: response)["silenceID"]
                    }
                    for id in plan.endings { _ = try curl("-X", "DELETE", url.replacing("alerts", with: "silence/\(ids[id] ?? "")")) }
                }
                try send(
                    Alert(labels: [Target.Label(name: "alertname", value: "QuorumWatchdog")], annotations: []), endsAt: now + 3_600_000)
                for step in 0..<50 {
                    let (alert, existing, before) = (
                        alerts[Int(random.number(below: 4))], model.notifier.silences, model.notifier.sent.count
                    )
                    switch random.number(below: 8) {
                    case 0:
                        let wanted = Silence(author: "", comment: "", end: Timestamp(milliseconds: 0))
                        try change(SilencePlan(silencing: [alert], as: wanted, sender: sender, existing: existing))
                    case 1, 2:
                        let scope = SilenceScope([alert["member"]], in: ViewReading(ClusterHealthView()))
                        try change(
                            SilencePlan(
                                unsilencing: scope, due: DueAlerts(ViewReading(ClusterHealthView()), sender: sender), existing: existing
                            ) { _ in
                                nil
                            })
                    case 3:
                        model.notifier.failing = model.notifier.failing.isEmpty ? ["pager"] : []
                        try receiver.setPager(fails: !model.notifier.failing.isEmpty)
                    default:
                        let endsAt = model.firing(at: now).contains { $0.alert == alert } ? now - 30_000 : now + 3_600_000
                        try send(alert, endsAt: endsAt)
                        let posting = Posting(alert, startsAt: WallTime(milliseconds: now - 60_000), endsAt: WallTime(milliseconds: endsAt))
                        _ = model.post([posting], at: now)
                    }
                    for _ in 0..<2 { model.notifier.flush(at: now, isAllDue: true) }
                    let expected = model.notifier.sent.map { one in
                        ([one.receiver] + (one.firing.map { $0["member"] + "+" } + one.resolved.map { $0["member"] + "-" }).sorted())
                            .joined(separator: " ")
                    }
                    try #require(try receiver.notifications(atLeast: expected.count).sorted() == expected.sorted(), "step \(step)")
                    if expected.count == before { quiet += 1 }
                }
            }
        }
        #expect(quiet > 10 && model.notifier.sent.count > 10 && ids.count > 2 && model.notifier.counts["slack"]?.failures ?? 0 > 0)
    }

    private struct NewSilence: Encodable {
        let matchers: [Silence.Matcher]
        let startsAt: Timestamp
        let endsAt: Timestamp
        let createdBy = "ann"
        let comment = "on it"
    }

    private func withAlertmanager(
        in folder: URL, routes: String = "{route: {receiver: none}, receivers: [{name: none}]}", _ body: (String) throws -> Void
    ) throws {
        try Data(routes.utf8).write(to: folder.appending(path: "routes.yml"))
        let log = folder.appending(path: "log")
        try Data().write(to: log)
        let process = Process()
        process.executableURL = URL(filePath: try #require(Programs.path(of: "prometheus-alertmanager")))
        process.arguments = [
            "--config.file=routes.yml", "--storage.path=data", "--cluster.listen-address=", "--web.listen-address=127.0.0.1:0",
        ]
        (process.currentDirectoryURL, process.standardError) = (folder, try FileHandle(forWritingTo: log))
        try process.run()
        // Foundation reaps all children on one thread, which can block on a server that still runs. So nothing here waits for an exit.
        defer { kill(process.processIdentifier, SIGKILL) }
        for _ in 0..<6_000 where process.isRunning {
            if let match = try String(contentsOf: log, encoding: .utf8).firstMatch(of: #/Listening on" address=(\S+)\s/#) {
                return try body("http://\(match.1)/api/v2/alerts")
            }
            Thread.sleep(forTimeInterval: 0.1)
        }
        Issue.record("Alertmanager does not listen: \(try String(contentsOf: log, encoding: .utf8))")
    }

    private func curl(_ arguments: String...) throws -> Data {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: try #require(Programs.path(of: "curl")))
        (process.arguments, process.standardOutput) = (["--silent", "--noproxy", "*", "--max-time", "600"] + arguments, output)
        try process.run()
        return try output.fileHandleForReading.readToEnd() ?? Data()
    }
}
