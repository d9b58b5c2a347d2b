package import ClusterHealth
import Synchronization

/// Gives all outlets of a node the same `ViewReading` for the same view.
///
/// The first caller builds the reading on its own thread, and other callers wait for it. So never ask on the consensus loop.
package final class ViewReader: Sendable {
    private let latestReading: Mutex<ViewReading?> = Mutex(nil)
    private let latestTitles: Mutex<TargetTitles> = Mutex(TargetTitles([]))

    package init() {}

    package func reading(of view: ClusterHealthView) -> ViewReading {
        latestReading.withLock { latest in
            // The comparisons in this class are normally cheap, because an unchanged array shares its storage with the kept one.
            if let latest, latest.view == view { return latest }
            let reading: ViewReading = ViewReading(view, titles: titles(of: view.targetSet).all, after: latest)
            latest = reading
            return reading
        }
    }

    /// The titles with their lookups. They are kept until the list changes.
    package func titles(of targetSet: TargetSet) -> TargetTitles {
        latestTitles.withLock { titles in
            if titles.targets != targetSet.targets { titles = TargetTitles(targetSet.targets) }
            titles.targets = targetSet.targets
            return titles
        }
    }
}
