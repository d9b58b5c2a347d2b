public import ClusterHealth

/// The histograms of the targets that have the label `quorum_histogram`. Other targets take no room.
public struct ResponseHistograms: Sendable {
    /// The targets' IDs in ascending order.
    private(set) var ids: [TargetID] = []
    /// The targets, in the order of `ids`. A scrape takes the labels from here and not from the view, which learns of an edit earlier.
    public private(set) var targets: [Target] = []
    /// One histogram for each target, in the order of `ids`.
    public private(set) var histograms: [ResponseHistogram] = []

    /// Replaces the list of targets. As with the counts of results, a target continues the histogram of the former target with the same
    /// name and labels.
    mutating func keep(_ wanted: [(TargetID, Target)]) {
        let former: ResponseHistograms = self
        let positions: [String: Int] = Dictionary(targets.indices.map { (former.targets[$0].name, $0) }) { first, _ in first }
        self = ResponseHistograms()
        for (id, target) in wanted {
            let bounds: [Duration] = target.histogramBounds
            guard !bounds.isEmpty else { continue }
            var histogram: ResponseHistogram = ResponseHistogram(bounds: bounds)
            if let position = positions[target.name], former.targets[position].hasSeriesLabels(of: target) {
                histogram = former.histograms[position]
                histogram.use(bounds)
            }
            ids.append(id)
            targets.append(target)
            histograms.append(histogram)
        }
    }

    /// - Parameter position: the target's position in `ids`.
    mutating func count(_ probe: CountedProbe, at position: Int) { histograms[position].count(probe) }
}
