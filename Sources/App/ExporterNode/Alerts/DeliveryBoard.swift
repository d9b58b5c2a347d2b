import Alerting
import ClusterHealth
import Findings
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization
import WatchList

/// Holds the state of alert delivery (`Delivery`) behind a lock, and summarises it for the metrics, the status and the `HealthSample`.
final class DeliveryBoard: Sendable {
    /// The Alertmanagers' URLs, with their keys masked.
    private let urls: [String]
    private let delivery: Mutex<Delivery>

    init(urls: [String]) {
        self.urls = urls.map(\.published)
        delivery = Mutex(Delivery(alertmanagers: urls.count, at: SystemClock.moment().monotonic))
    }

    /// Runs `body` with exclusive access to the `Delivery`, and passes it the current time. The clock is read under the lock, so that the
    /// time never goes back between two calls.
    func with<Value: Sendable>(_ body: (inout Delivery, _ now: MonotonicInstant) -> Value) -> Value {
        delivery.withLock { body(&$0, SystemClock.moment().monotonic) }
    }

    func describe(in sample: inout HealthSample) { with { $0.describe(in: &sample, at: $1) } }

    /// The URLs of the Alertmanagers whose configuration differs from the majority's. Without a majority, the result has every Alertmanager
    /// whose configuration can be read.
    var differingAlertmanagers: [String] {
        let hashes: [String?] = with { $0.reports(at: $1) }.map(\.configurationHash)
        let known: Int = hashes.count { $0 != nil }
        return zip(urls, hashes).filter { _, hash in hash != nil && 2 * hashes.count { $0 == hash } <= known }.map(\.0)
    }

    func findings(of member: String, in view: ClusterHealthView) -> [Finding?] {
        with { $0.findings(of: member, urls: urls, at: $1) }
            + differingAlertmanagers.map { Finding(.alertmanagersDiffer, of: $0, names: [view.machine(at: $0)].compactMap(\.self)) }
            + [document.missingPeers.map { Finding(.alertmanagerPeers, names: [member], cause: $0) }]
    }

    var facts: AlertingFacts {
        let state: State = state
        let alertmanagers: [AlertingFacts.Alertmanager] = zip(urls, state.reports).map { url, report in
            var facts: AlertingFacts.Alertmanager = AlertingFacts.Alertmanager(url: url)
            facts.isUp = report.error == nil
            facts.isConfirmed = report.error == nil && report.warning == nil
            facts.errors = report.errors
            facts.sent = report.sent
            facts.queued = report.queued
            facts.integrations = report.integrations
            facts.failingIntegrations = report.failingReceivers.map(\.integration)
            return facts
        }
        var facts: AlertingFacts = AlertingFacts(alertmanagers: alertmanagers, settingsDiffer: state.settingsDiffer)
        facts.doPagesFail = state.doPagesFail
        return facts
    }

    var document: AlertingDocument {
        let state: State = state
        let alertmanagers: [AlertingDocument.Alertmanager] = zip(urls, state.reports).map { url, report in
            var one: AlertingDocument.Alertmanager = AlertingDocument.Alertmanager(url: url, error: report.error, warning: report.warning)
            one.failingReceivers = report.failingReceivers.isEmpty ? nil : report.failingReceivers
            one.missingPeers = report.missingPeers.isEmpty ? nil : report.missingPeers.map { urls[$0] }
            one.countersError = report.countersError
            return one
        }
        var document: AlertingDocument = AlertingDocument(alertmanagers: alertmanagers, settingsDiffer: state.settingsDiffer)
        if state.doPagesFail { document.doPagesFail = true }
        return document
    }

    private typealias State = (reports: [DeliveryReport], settingsDiffer: Bool, doPagesFail: Bool)

    private var state: State { with { ($0.reports(at: $1), $0.settingsDiffer(at: $1), $0.doPagesFail(at: $1)) } }
}
