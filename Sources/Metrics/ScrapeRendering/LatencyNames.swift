package import ClusterHealth
package import MetricCatalog
import Synchronization

/// The targets' names as labels. They are kept between scrapes, because only the latencies change.
package final class LatencyNames: Sendable {
    private let latest: Mutex<(targets: [Target], names: [TargetLatency.Name])> = Mutex(([], []))

    package init() {}

    /// Returns each target's name as a rendered label, from the cache if the targets are unchanged.
    ///
    /// - Complexity: O(1) for the same array as before, because arrays that share their storage are equal at once.
    package func of(_ targets: [Target]) -> [TargetLatency.Name] {
        latest.withLock { latest in
            latest = (targets, latest.targets == targets ? latest.names : targets.map { TargetLatency.Name($0.name) })
            return latest.names
        }
    }
}
