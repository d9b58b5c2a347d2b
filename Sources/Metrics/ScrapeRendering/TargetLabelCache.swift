package import ClusterHealth
import Synchronization

/// Rendered labels of each target. They are kept between scrapes, because only the measurements change.
package final class TargetLabelCache<Rendered: Sendable>: Sendable {
    private let render: @Sendable (Target) -> Rendered
    private let latest: Mutex<(targets: [Target], rendered: [Rendered])> = Mutex(([], []))

    package init(_ render: @escaping @Sendable (Target) -> Rendered) { self.render = render }

    /// Returns each target's rendered labels, from the cache if the targets are unchanged.
    ///
    /// - Complexity: O(1) for the same array as before, because arrays that share their storage are equal at once.
    package func of(_ targets: [Target]) -> [Rendered] {
        latest.withLock { latest in
            latest = (targets, latest.targets == targets ? latest.rendered : targets.map(render))
            return latest.rendered
        }
    }
}
