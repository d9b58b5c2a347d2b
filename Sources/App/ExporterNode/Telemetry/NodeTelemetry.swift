import Exposition
import MetricCatalog
import MetricsServer
import NodeReplica
import Synchronization

/// Counts leadership checks and HTTP requests since the process started.
final class NodeTelemetry: Sendable {
    private struct Counts {
        var leadershipCheckFailures: [LeadershipCheckFailure: UInt64] = [:]
        var leadershipCheckDuration = Histogram()
        var requests: [RequestKey: UInt64] = [:]
    }

    private struct RequestKey: Hashable {
        var handler: String
        var code: Int
    }

    private let counts = Mutex(Counts())

    func leadershipCheckFailed(_ reason: LeadershipCheckFailure) { counts.withLock { $0.leadershipCheckFailures[reason, default: 0] += 1 } }

    func leadershipCheckTook(_ duration: Duration) {
        counts.withLock { $0.leadershipCheckDuration.observe(nanoseconds: UInt64(max(0, duration / .nanoseconds(1)))) }
    }

    func requestServed(_ report: WebRequestReport) {
        counts.withLock { $0.requests[RequestKey(handler: report.label, code: report.status), default: 0] += 1 }
    }

    /// The number of failed leadership checks for each reason, including the reasons with a count of 0.
    var leadershipCheckFailures: [NodeFacts.LabelledCount] {
        let failures = counts.withLock { $0.leadershipCheckFailures }
        return LeadershipCheckFailure.allCases.map { NodeFacts.LabelledCount(label: $0.rawValue, count: failures[$0] ?? 0) }
    }

    var leadershipCheckDuration: Histogram { counts.withLock { $0.leadershipCheckDuration } }

    var requests: [NodeFacts.HTTPRequestCount] {
        let requests = counts.withLock { $0.requests }
        return requests.map { NodeFacts.HTTPRequestCount(handler: $0.key.handler, code: $0.key.code, count: $0.value) }
            .sorted { ($0.handler, $0.code) < ($1.handler, $1.code) }
    }
}
