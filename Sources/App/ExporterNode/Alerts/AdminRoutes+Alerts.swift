import Alerting
import AlertmanagerAPI
import ClusterHealth
import ExporterConfiguration
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import WatchList

extension AdminRoutes {
    /// Posts a test alert to each Alertmanager, reads the receivers of that alert and of the heartbeat, and waits for the notification.
    func testAlerts(_ request: WebRequest) async throws -> WebResponse {
        guard let alerts else { throw HTTPError(409, "no_alertmanager", "this node runs without --alert.alertmanager") }
        guard let sender = alerts.sender else { throw HTTPError(503, "no_membership", "this node belongs to no cluster yet") }
        let clients: [AlertmanagerClient] = alerts.settings.alertmanagers.map {
            AlertmanagerClient(url: $0, settings: alerts.settings, timeout: .seconds(4))
        }
        let before: [Inspection] = await clients.each { await $0.inspect(sender, targets: []) }
        let alert: Alert = sender.test(at: SystemClock.wall())
        let postedAt: ContinuousClock.Instant = .now
        var document: AlertingDocument = alerts.board.document
        for (position, found) in await clients.each({ await Self.test(&$0, with: alert, of: sender) }).enumerated() {
            let standing: AlertingDocument.Alertmanager = document.alertmanagers[position]
            var result: AlertingDocument.Alertmanager = found
            if result.error == nil {
                // Keep reporting the missing peers that this node already knows of, unless this inspection shows new gossip pings. A single
                // inspection cannot detect missing peers, because Alertmanagers with stale addresses still list each other.
                let isRepaired: Bool = alerts.board.with { delivery, _ in delivery.hasNewPings(before[position], at: position) }
                result.missingPeers = isRepaired ? nil : standing.missingPeers
                // The test alert may be delivered while other alerts are dropped, so report the known problems too.
                let others: [String] = (standing.failingReceivers ?? []).filter {
                    Set($0.receivers).isDisjoint(with: result.testReceivers ?? [])
                }
                .map(\.words)
                result.warning = standing.error ?? standing.warning ?? (others.isEmpty ? nil : "notifications \(Words.list(others)) fail")
                let used: [String] = (result.testReceivers ?? []) + (result.heartbeatReceivers ?? [])
                result.emptyReceivers = before[position].roles?.all.filter(\.integrations.isEmpty).map(\.name).filter(used.contains)
            }
            document.alertmanagers[position] = result
        }
        var outcome: TestOutcome = TestOutcome(
            before, receivers: document.alertmanagers.map { $0.error == nil && $0.isTestSuppressed == false ? $0.testReceivers : nil })
        while case let awaited = outcome.awaited, !awaited.isEmpty, .now < postedAt + TestOutcome.timeout {
            try await Task.sleep(for: .milliseconds(500))
            for (position, read) in zip(awaited, await awaited.map { clients[$0] }.each { await $0.counters() }) {
                if case .success(let counters) = read { outcome.take(counters, from: position, after: .now - postedAt) }
            }
        }
        outcome.describe(in: &document)
        // After a failure, extend the test alert. Alertmanager retries a refused page after a minute, and only that retry lets the cluster
        // tell a dead pager from a single failure.
        let failed: [AlertmanagerClient] = document.alertmanagers.contains { $0.testResult == .failed } ? clients : []
        _ = await failed.each { await Self.test(&$0, with: alert, of: sender, longer: .seconds(10)) }
        document.doPagesFail = nil
        return try json(document)
    }

    private static func test(_ client: inout AlertmanagerClient, with alert: Alert, of sender: AlertSender, longer: Duration = .zero) async
        -> AlertingDocument.Alertmanager
    {
        var result: AlertingDocument.Alertmanager = AlertingDocument.Alertmanager(url: client.url.published)
        do {
            // Post an empty list first, to learn Alertmanager's clock from the response.
            try await client.post([])
            let now: Moment = SystemClock.moment()
            try await client.post([AlertmanagerClock(client.date ?? now.wall, at: now.monotonic).firing(alert, at: now.monotonic + longer)])
        } catch {
            result.error = error.text
            return result
        }
        do {
            let test: ListedAlert? = try await client.alerts(of: sender, named: [.test]).first { $0.alert.labels == alert.labels }
            result.testReceivers = test?.receivers
            result.isTestSuppressed = test?.isSuppressed
            if test == nil { result.error = "it does not list the alert that it has accepted" }
            result.heartbeatReceivers = try await client.alerts(of: sender, named: [.heartbeat]).first?.receivers
        } catch {
            result.error = "it has accepted the alert, which cannot be confirmed: \(error.text)"
        }
        return result
    }
}
