import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import Alerting

struct ReceiverTests {
    private let roles = ReceiverRoles(
        all: [Routing.Receiver(name: "pager", integrations: ["slack"]), Routing.Receiver(name: "heartbeat", integrations: ["webhook"])],
        paging: ["pager"], owners: [], switches: ["heartbeat"], pageWait: .seconds(5), pageInterval: .seconds(60))

    private func counters(_ requests: Int, _ failures: Int = 0, abandoned: Int = 0, unfinished: Int = 0, loadedAt: Int = 0) throws
        -> NotificationCounters
    {
        let text = """
            process_start_time_seconds 0
            alertmanager_config_last_reload_success_timestamp_seconds \(loadedAt)
            alertmanager_notifications_total{integration="slack"} \(requests - failures + abandoned + unfinished)
            alertmanager_notification_requests_total{integration="slack"} \(requests)
            alertmanager_notification_requests_failed_total{integration="slack"} \(failures)
            alertmanager_notifications_failed_total{integration="slack"} \(abandoned)
            """
        return try #require(NotificationCounters(metrics: Array(text.utf8)))
    }

    private func instant(_ seconds: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: seconds * 1_000_000_000) }

    @Test func countersGoByReceiverAndAreAddedUpOverFurtherLabels() throws {
        let text = """
            # HELP alertmanager_notification_requests_total The total number of attempted notification requests.\r
            alertmanager_config_hash 2.6e+14\r
            alertmanager_notification_requests_total{integration="slack",receiver_name="a\\",} 7"} 1.2e+06\r
            alertmanager_notification_requests_total{integration="slack",receiver_name="b"} 2 1700000000000
            alertmanager_notifications_failed_total{integration="slack",reason="clientError"} 3
            alertmanager_notifications_failed_total{integration="slack",reason="other"} 1
            alertmanager_notifications_total{integration="email"} 9
            """
        let read = try #require(NotificationCounters(metrics: Array(text.utf8)))
        let expected: [NotificationCounters.Count] = [
            .init(key: .init(integration: "slack", receiver: "a\",} 7"), requests: 1_200_000),
            .init(key: .init(integration: "slack", receiver: "b"), requests: 2), .init(key: .init(integration: "slack"), abandoned: 4),
            .init(key: .init(integration: "email"), notifications: 9),
        ]
        #expect(read.counts == expected && read.configurationHash == "2.6e+14")
        #expect(NotificationCounters(metrics: Array("<html>Log in</html>".utf8)) == nil)
    }

    @Test func damagedMetricsNeverCountMoreIntegrationsThanTheyHaveLines() {
        var random = RandomSource(seed: 61)
        let parts = [
            "alertmanager_notification_requests_total", "{", "}", #"integration=""#, "\"", ",", " ", "\n", "1", "-1", "NaN", "1e99", "+Inf",
            "ü", "\\", #"receiver_name=""#,
        ]
        for _ in 0..<3_000 {
            let text = parts[0] + (0..<12).map { _ in parts[Int(random.number(below: UInt64(parts.count)))] }.joined()
            #expect(NotificationCounters(metrics: Array(text.utf8))?.counts.count ?? 0 <= text.split(separator: "\n").count)
        }
    }

    /// The seconds in which the heartbeat pauses, with a read every 5 s.
    private func pause(roles other: ReceiverRoles? = nil, _ read: (Int) throws -> NotificationCounters) throws -> ClosedRange<Int>? {
        var watch: ReceiverWatch = ReceiverWatch(alertmanagers: 1, at: instant(0))
        let paused: [Int] = try stride(from: 0, to: 600, by: 5).filter { second in
            let now: MonotonicInstant = instant(Int64(second))
            watch.take(Inspection(counters: .success(try read(second)), roles: other ?? roles), from: 0, isSteady: true, at: now)
            return watch.findings(among: [0], at: now).doesAPagerFail { $0.acute?.isFailing == true }
        }
        return paused.first.map { $0...paused[paused.count - 1] }
    }

    @Test(arguments: [44, 60]) func failuresPauseTheHeartbeatFrom45SecondsUntil90QuietOnes(length: Int) throws {
        // The notification waits for its next attempt until second 80. Another URL of the counter succeeds all the time.
        let paused: ClosedRange<Int>? = try pause { second in
            let failures: Int = min(max(0, second - 4), length + 1)
            return try counters(failures + second, failures, unfinished: (5..<80).contains(second) ? 1 : 0)
        }
        #expect(paused == (length < 45 ? nil : 55...150))
    }

    @Test func aHangCountsUntilTheConfigurationIsReplaced() throws {
        #expect(try pause { try counters(3, unfinished: 1, loadedAt: $0 > 200 ? 200 : 0) } == 45...285)
    }

    @Test func neitherASkippedResolveNorOneTornReadIsAHang() throws {
        let skipping: ReceiverRoles = ReceiverRoles(
            all: [Routing.Receiver(name: "pager", integrations: ["slack"], skippingResolves: ["slack"])], paging: ["pager"], owners: [],
            switches: [], pageWait: .zero, pageInterval: .zero)
        #expect(try pause(roles: skipping) { try counters(1, unfinished: min($0, 1)) } == nil)
        #expect(try pause { try counters(3, unfinished: $0 == 20 ? -1 : 0) } == nil)
    }

    @Test(arguments: [0, 1]) func aTestFailsWhenOneOfItsNotificationsHangs(successes: Int) throws {
        var outcome = TestOutcome([Inspection(counters: .success(try counters(0)), roles: roles)], receivers: [["pager"]])
        for seconds in [5, 15, 35] {
            #expect(outcome.awaited == [0])
            outcome.take(try counters(successes, unfinished: 1), from: 0, after: .seconds(seconds))
        }
        var document = AlertingDocument(alertmanagers: [.init(url: "a")], settingsDiffer: false)
        outcome.describe(in: &document)
        #expect(outcome.awaited == [] && document.alertmanagers[0].testResult == .failed)
    }

    /// The notification of an earlier test is unfinished. If its receiver is still configured, it blocks that receiver's next one.
    @Test(arguments: [1, 2], [false, true]) func aSecondTestNeedsASuccessOfEachItem(addresses: Int, isBlocked: Bool) throws {
        let all: [Routing.Receiver] = [
            Routing.Receiver(name: "healthy", integrations: ["slack"], items: Array(repeating: "slack", count: addresses)),
            Routing.Receiver(name: "other", integrations: ["slack"]), Routing.Receiver(name: "tickets", integrations: ["slack"]),
        ]
        let shared: ReceiverRoles = ReceiverRoles(
            all: all, paging: ["healthy", "other"], owners: [], switches: [], pageWait: .seconds(5), pageInterval: .seconds(60))
        let before: Inspection = Inspection(counters: .success(try counters(addresses, unfinished: 1)), roles: shared)
        var outcome: TestOutcome = TestOutcome([before], receivers: [shared.paging])
        let after: NotificationCounters = try counters(2 * addresses + (isBlocked ? 0 : 1), unfinished: 1)
        for seconds in [6, 7] { outcome.take(after, from: 0, after: .seconds(seconds)) }
        var document: AlertingDocument = AlertingDocument(alertmanagers: [.init(url: "a")], settingsDiffer: false)
        outcome.describe(in: &document)
        #expect(document.alertmanagers[0].testResult == (isBlocked ? .failed : .sent))
    }

    @Test func missingPeersAreNamedUnlessAnAlertmanagerWantsNone() throws {
        var watch = ReceiverWatch(alertmanagers: 4, at: instant(0))
        let all = [Gossip(name: "a", peers: ["a", "b"]), Gossip(name: "b", peers: ["a", "b"]), Gossip(name: "c", peers: ["c"]), nil]
        for (position, gossip) in all.enumerated() {
            watch.take(Inspection(counters: .success(try counters(0)), gossip: gossip), from: position, isSteady: true, at: instant(0))
        }
        #expect(watch.missingPeers(at: 0, instant(5)) == [])
        #expect(all.indices.map { watch.missingPeers(at: $0, instant(15)) } == [[2], [2], [0, 1], []])
    }

    /// Pings succeed from second `pingsFrom` on, and b responds from second `upFrom` on.
    @Test(arguments: [(0, 0, []), (40, 0, []), (70, 0, [60, 65]), (110, 100, [])])
    func listedPeersAreMissingWhileNoPingSucceeds(pingsFrom: Int, upFrom: Int, expected: [Int]) throws {
        var watch = ReceiverWatch(alertmanagers: 2, at: instant(0))
        var missing: [Int] = []
        for second in stride(from: 0, to: 200, by: 5) {
            let now: MonotonicInstant = instant(0) + .seconds(second)
            let pings: String = second < pingsFrom ? "" : "alertmanager_cluster_pings_seconds_count{peer=\"x\"} \(second)"
            let metrics: String = "alertmanager_config_hash 1\nalertmanager_cluster_members 2\n" + pings
            let read: NotificationCounters = try #require(NotificationCounters(metrics: Array(metrics.utf8)))
            for (position, name) in ["a", "b"].enumerated() {
                var inspection = Inspection(counters: .success(read), gossip: Gossip(name: name, peers: ["a", "b"]))
                if name == "b", second < upFrom { inspection = Inspection(counters: .failure(DeliveryFailure(text: "refused"))) }
                if name == "a" { #expect(watch.hasNewPings(inspection, at: position) == (second >= max(1, pingsFrom))) }
                watch.take(inspection, from: position, isSteady: true, at: now)
            }
            if watch.missingPeers(at: 0, now) == [1] { missing.append(second) }
        }
        #expect(missing == expected)
    }

    @Test func aSuccessBeforeTheTestCanHaveLeftDoesNotPassIt() throws {
        var outcome = TestOutcome([Inspection(counters: .success(try counters(0)), roles: roles)], receivers: [["pager"]])
        for seconds in [1, 6, 7] { outcome.take(try counters(1), from: 0, after: .seconds(seconds)) }
        #expect(outcome.awaited == [0])
    }

    @Test func aRequestThatIsReadBeforeItsFailureDoesNotPassATest() throws {
        var outcome = TestOutcome([Inspection(counters: .success(try counters(0)), roles: roles)], receivers: [["pager"]])
        for read in [try counters(1), try counters(1, 1, unfinished: 1)] {
            outcome.take(read, from: 0, after: .seconds(6))
            #expect(outcome.awaited == [0])
        }
    }

    @Test(arguments: [(1, 0, AlertingDocument.TestResult.sent), (2, 1, .sent), (3, 3, .failed), (0, 0, .missing)])
    func aTestEndsWithTheResultOfOnePeer(requests: Int, failures: Int, result: AlertingDocument.TestResult) throws {
        let before = try ["a", "b"].map {
            Inspection(counters: .success(try counters(0)), roles: roles, gossip: Gossip(name: $0, peers: ["a", "b"]))
        }
        var outcome = TestOutcome(before, receivers: [["pager"], ["pager"]])
        for seconds in [5, 15] {
            outcome.take(try counters(requests, failures, unfinished: result == .failed ? 1 : 0), from: 0, after: .seconds(seconds))
        }
        var document = AlertingDocument(alertmanagers: ["a", "b"].map { .init(url: $0) }, settingsDiffer: false)
        outcome.describe(in: &document)
        #expect(document.alertmanagers.map(\.testResult) == [result, result == .missing ? .missing : .peer])
        #expect(outcome.awaited == (result == .missing ? [0, 1] : []))
    }
}
