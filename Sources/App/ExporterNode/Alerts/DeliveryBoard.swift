import Alerting
import ClusterHealth
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization

/// Holds the node's `Delivery`, and shows it to the metrics, the status and the sample.
final class DeliveryBoard: Sendable {
    private let urls: [String]
    private let delivery: Mutex<Delivery>

    init(urls: [String]) {
        self.urls = urls
        delivery = Mutex(Delivery(alertmanagers: urls.count, at: SystemClock.moment().monotonic))
    }

    /// The clock is read under the lock, so that time never goes back between two calls.
    func with<Value: Sendable>(_ body: (inout Delivery, _ now: MonotonicInstant) -> Value) -> Value {
        delivery.withLock { body(&$0, SystemClock.moment().monotonic) }
    }

    func describe(in sample: inout HealthSample) { with { $0.describe(in: &sample, at: $1) } }

    var facts: AlertingFacts {
        let (reports, settingsDiffer): ([DeliveryReport], Bool) = state
        let alertmanagers: [AlertingFacts.Alertmanager] = zip(urls, reports).map { url, report in
            var facts: AlertingFacts.Alertmanager = AlertingFacts.Alertmanager(url: url)
            (facts.isUp, facts.isConfirmed) = (report.error == nil, report.error == nil && report.warning == nil)
            (facts.errors, facts.sent, facts.queued) = (report.errors, report.sent, report.queued)
            return facts
        }
        return AlertingFacts(alertmanagers: alertmanagers, settingsDiffer: settingsDiffer)
    }

    var document: AlertingDocument {
        let (reports, settingsDiffer): ([DeliveryReport], Bool) = state
        return AlertingDocument(
            alertmanagers: zip(urls, reports).map { AlertingDocument.Alertmanager(url: $0, error: $1.error, warning: $1.warning) },
            settingsDiffer: settingsDiffer)
    }

    private var state: ([DeliveryReport], Bool) { with { ($0.reports(at: $1), $0.settingsDiffer(at: $1)) } }
}
