public import ClusterHealth
import Exposition
import RaftCore

/// This node's response times of one target, for the label `quorum_histogram`.
public struct TargetHistogram: Sendable {
    let layout: Layout
    let responses: ResponseHistogram

    /// A target's labels and bounds, rendered.
    public struct Layout: Sendable {
        let labels: Labels
        let bounds: HistogramBounds?

        private static let usual: HistogramBounds? = rendered(ResponseHistogram.usualBounds)

        public init(_ target: Target) {
            // Files and imports rename a label `le`, but a list from the admin API can have one.
            labels = TargetDetail.Name(target, alsoTaken: ["le"]).withListed
            let durations: [Duration] = target.histogramBounds
            bounds = durations == ResponseHistogram.usualBounds ? Self.usual : Self.rendered(durations)
        }

        /// Nil without bounds.
        private static func rendered(_ bounds: [Duration]) -> HistogramBounds? {
            try? HistogramBounds(nanoseconds: bounds.map { UInt64(clamping: $0.wholeNanoseconds) })
        }
    }

    /// - Parameter responses: has the bounds of the target that `layout` was made of.
    public init(_ layout: Layout, _ responses: ResponseHistogram) {
        self.layout = layout
        self.responses = responses
    }

    fileprivate var series: HistogramSeries? {
        // Digits below a microsecond are noise that does not compress.
        let sum: UInt64 = UInt64(clamping: responses.sum.wholeNanoseconds / 1_000 * 1_000)
        guard let bounds = layout.bounds, let histogram = Histogram(bounds, counts: responses.counts, sumNanoseconds: sum) else {
            return nil
        }
        return HistogramSeries(layout.labels, histogram)
    }
}

/// Some of the targets' histograms.
struct TargetHistograms: MetricFacts {
    let part: ArraySlice<TargetHistogram>

    static let scope: MetricDefinition.Scope = .everyNode
}

extension Catalog {
    static let responses: Metric<TargetHistograms> = .histograms(
        "quorum_target_response_seconds",
        help: "This node's response times of the target, with timeouts only in +Inf; only with the label quorum_histogram",
        labels: ["member"], read: { $0.part.compactMap(\.series) })
}
