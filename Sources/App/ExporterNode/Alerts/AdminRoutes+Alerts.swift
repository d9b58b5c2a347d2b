import Alerting
import ClusterHealth
import ExporterConfiguration
import MetricsServer
import NodeReplica
import StatusDocuments

extension AdminRoutes {
    /// Posts a test alert to each Alertmanager, and asks where it and the heartbeat are routed.
    func testAlerts(_ request: WebRequest) async throws -> WebResponse {
        guard let alerts else { return try refused(refusal(409, "no_alertmanager", "this node runs without --alert.alertmanager")) }
        guard let sender = alerts.sender else { return try refused(refusal(503, "no_membership", "this node belongs to no cluster yet")) }
        let alert: Alert = sender.test(at: SystemClock.wall())
        var document: AlertingDocument = alerts.board.document
        await withTaskGroup(of: (Int, AlertingDocument.Alertmanager).self) { group in
            for (position, url) in alerts.settings.alertmanagers.enumerated() {
                group.addTask { (position, await Self.test(url, with: alert, of: sender, alerts.settings)) }
            }
            for await (position, result) in group {
                let standing: AlertingDocument.Alertmanager = document.alertmanagers[position]
                document.alertmanagers[position] = result
                // A test alert may arrive where others are dropped.
                if result.error == nil { document.alertmanagers[position].warning = standing.error ?? standing.warning }
            }
        }
        return try json(document)
    }

    private static func test(_ url: String, with alert: Alert, of sender: AlertSender, _ settings: NodeConfiguration.Alerts) async
        -> AlertingDocument.Alertmanager
    {
        var client: AlertmanagerClient = AlertmanagerClient(url: url, settings: settings, timeout: .seconds(4))
        var result: AlertingDocument.Alertmanager = AlertingDocument.Alertmanager(url: url)
        do {
            // Its response shows Alertmanager's clock.
            try await client.post([])
            let now: Moment = SystemClock.moment()
            try await client.post([AlertmanagerClock(client.date ?? now.wall, at: now.monotonic).firing(alert, at: now.monotonic)])
        } catch {
            result.error = error.text
            return result
        }
        do {
            let test: ListedAlert? = try await client.alerts(of: sender, named: .test).first { $0.alert.labels == alert.labels }
            (result.testReceivers, result.isTestSuppressed) = (test?.receivers, test?.isSuppressed)
            if test == nil { result.error = "it does not list the alert that it has accepted" }
            result.heartbeatReceivers = try await client.alerts(of: sender, named: .heartbeat).first?.receivers
        } catch {
            result.error = "it has accepted the alert, which cannot be confirmed: \(error.text)"
            return result
        }
        let used: [String] = (result.testReceivers ?? []) + (result.heartbeatReceivers ?? [])
        result.emptyReceivers = await client.emptyReceivers()?.filter(used.contains)
        return result
    }
}
