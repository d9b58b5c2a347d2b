import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import Alerting

struct ReceiverTests {
    private let roles = ReceiverRoles(
        all: [Routing.Receiver(name: "pager", integrations: ["slack"]), Routing.Receiver(name: "heartbeat", integrations: ["webhook"])],
        paging: ["pager"], switches: ["heartbeat"], pageWait: .seconds(5))

    private func counters(_ requests: Int, _ failures: Int = 0, abandoned: Int = 0) throws -> NotificationCounters {
        let text = """
            alertmanager_notification_requests_total{integration="slack"} \(requests)
            alertmanager_notification_requests_failed_total{integration="slack"} \(failures)
            alertmanager_notifications_failed_total{integration="slack"} \(abandoned)
            """
        return try #require(NotificationCounters(metrics: Array(text.utf8)))
    }

    private func instant(_ seconds: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: seconds * 1_000_000_000) }

    @Test func countersAreAddedUpOverFurtherLabels() throws {
        let text = """
            # HELP alertmanager_notification_requests_total The total number of attempted notification requests.\r
            alertmanager_config_hash 2.6e+14\r
            alertmanager_notification_requests_total{integration="slack",receiver_name="a} 7"} 1.2e+06\r
            alertmanager_notification_requests_total{integration="slack",receiver_name="b"} 2 1700000000000
            alertmanager_notifications_failed_total{integration="slack",reason="clientError"} 3
            alertmanager_notifications_failed_total{integration="slack",reason="other"} 1
            alertmanager_notifications_total{integration="email"} 9
            """
        let read = try #require(NotificationCounters(metrics: Array(text.utf8)))
        #expect(read.counts == [.init(integration: "slack", requests: 1_200_002, abandoned: 4)] && read.configurationHash == "2.6e+14")
        #expect(NotificationCounters(metrics: Array("<html>Log in</html>".utf8)) == nil)
    }

    @Test func damagedMetricsNeverCountMoreIntegrationsThanTheyHaveLines() {
        var random = RandomSource(seed: 61)
        let parts = [
            "alertmanager_notification_requests_total", "{", "}", #"integration=""#, "\"", ",", " ", "\n", "1", "-1", "NaN", "1e99", "+Inf",
            "ü",
        ]
        for _ in 0..<3_000 {
            let text = parts[0] + (0..<12).map { _ in parts[Int(random.number(below: UInt64(parts.count)))] }.joined()
            #expect(NotificationCounters(metrics: Array(text.utf8))?.counts.count ?? 0 <= text.split(separator: "\n").count)
        }
    }

    @Test(arguments: [true, false]) func aRequestThatIsRetriedCountsOnlyIfItGoesOnFailing(recovers: Bool) throws {
        var watch = ReceiverWatch(alertmanagers: 1, at: instant(0))
        for (step, read) in [
            try counters(7, 7, abandoned: 7), try counters(8, 8, abandoned: 7), try counters(9, recovers ? 8 : 9, abandoned: 7),
        ]
        .enumerated() {
            watch.take(Inspection(counters: .success(read), roles: roles), from: 0, isSteady: true, at: instant(5 * Int64(step)))
            #expect(watch.failing(at: 0, instant(5 * Int64(step))) == [])
        }
        #expect(
            watch.failing(at: 0, instant(15)).isEmpty == recovers && watch.findings(among: [0], at: instant(15)).doAllPagesFail != recovers)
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

    @Test func aSuccessBeforeTheTestCanHaveLeftDoesNotPassIt() throws {
        var outcome = TestOutcome([Inspection(counters: .success(try counters(0)), roles: roles)], receivers: [["pager"]])
        outcome.take(try counters(1), from: 0, after: .seconds(1))
        #expect(outcome.awaited == [0])
    }

    @Test(arguments: [(1, 0, AlertingDocument.TestResult.sent), (2, 1, .sent), (3, 3, .failed), (0, 0, .missing)])
    func aTestEndsWithTheResultOfOnePeer(requests: Int, failures: Int, result: AlertingDocument.TestResult) throws {
        let before = try ["a", "b"].map {
            Inspection(counters: .success(try counters(0)), roles: roles, gossip: Gossip(name: $0, peers: ["a", "b"]))
        }
        var outcome = TestOutcome(before, receivers: [["pager"], ["pager"]])
        for seconds in [5, 15] { outcome.take(try counters(requests, failures), from: 0, after: .seconds(seconds)) }
        var document = AlertingDocument(alertmanagers: ["a", "b"].map { .init(url: $0) }, settingsDiffer: false)
        outcome.describe(in: &document)
        #expect(document.alertmanagers.map(\.testResult) == [result, result == .missing ? .missing : .peer])
        #expect(outcome.awaited == (result == .missing ? [0, 1] : []))
    }
}
