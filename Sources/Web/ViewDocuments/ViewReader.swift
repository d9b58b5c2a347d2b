package import ClusterHealth
import Synchronization

/// Gives all outlets of a node the same `ViewReading` for the same view.
///
/// The first caller builds the reading on its own thread, and other callers wait for it. So never ask on the consensus loop.
package final class ViewReader: Sendable {
    private let latestReading: Mutex<Latest?> = Mutex(nil)
    private let latestTitles: Mutex<TargetTitles> = Mutex(TargetTitles([]))

    private struct Latest {
        let reading: ViewReading
        /// Nil until somebody asks for it.
        var explanation: [TargetGroup]?

        /// The explanation, if it also holds for `other`.
        func explanation(of other: ViewReading) -> [TargetGroup]? {
            explanation.flatMap { reading.hasSameStates(as: other) ? $0 : nil }
        }
    }

    package init() {}

    package func reading(of view: ClusterHealthView) -> ViewReading {
        latestReading.withLock { latest in
            // The comparisons in this class are normally cheap, because an unchanged array shares its storage with the kept one.
            if let latest, latest.reading.view == view { return latest.reading }
            let reading: ViewReading = ViewReading(view, titles: titles(of: view.targetSet).all, after: latest?.reading)
            latest = Latest(reading: reading, explanation: latest?.explanation(of: reading))
            return reading
        }
    }

    /// The reading's `TargetSetOverview.explanation`. It is kept until a target or its state changes.
    func explanation(of reading: ViewReading) -> [TargetGroup] {
        if let known = latestReading.withLock({ $0?.explanation(of: reading) }) { return known }
        // Do not hold the lock meanwhile, because a scrape would wait for it.
        let explanation: [TargetGroup] = reading.overview.explanation
        latestReading.withLock { if $0?.reading.hasSameStates(as: reading) == true { $0?.explanation = explanation } }
        return explanation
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
