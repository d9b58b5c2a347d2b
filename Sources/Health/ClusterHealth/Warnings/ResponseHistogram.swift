/// One prober's histogram of the response times of a target with the label `quorum_histogram`.
///
///     var histogram = ResponseHistogram(bounds: [.milliseconds(100), .seconds(1)])
///     histogram.count(.success(.milliseconds(250)))
///     histogram.counts   // [0, 1, 0]
///
/// No bound's count falls when the bounds change, because Prometheus would take all of the new value for an increase.
public struct ResponseHistogram: Equatable, Sendable {
    /// The buckets of the present bounds and of former ones, ascending. A former bound keeps counting, because a later edit may bring its
    /// series back.
    private var buckets: [Bucket] = []
    private var total: UInt64 = 0
    public private(set) var sum: Duration = .zero

    private struct Bucket: Equatable {
        let bound: Duration
        /// How many responses took at most `bound`.
        var count: UInt64
        var isExported: Bool
    }

    public static let label: String = "quorum_histogram"
    public static let maximumBounds: Int = 20
    /// No probe's timeout is longer.
    public static let highestBound: Duration = .seconds(3_600)
    /// The default bounds of Prometheus's client libraries.
    public static let usualBounds: [Duration] = [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000].map { (milliseconds: Int) in
        .milliseconds(milliseconds)
    }
    /// With more present and former bounds than these, the histogram begins at 0, as after a restart.
    private static let maximumBuckets: Int = 3 * maximumBounds

    /// - Parameter bounds: ascending.
    public init(bounds: [Duration]) {
        buckets = bounds.map { Bucket(bound: $0, count: 0, isExported: true) }
    }

    /// Reads a value of the label. Returns no bounds for `false`, and nil if the value is invalid.
    public static func bounds(in text: String) -> [Duration]? {
        if text.lowercased() == "true" { return usualBounds }
        if text.lowercased() == "false" { return [] }
        var bounds: [Duration] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let words: [Substring] = part.split(separator: " ")
            guard words.count == 1, let bound = DurationText.parse(String(words[0])) else { return nil }
            guard bound > bounds.last ?? .zero, bound <= highestBound, bounds.count < maximumBounds else { return nil }
            bounds.append(bound)
        }
        return bounds
    }

    /// The number of responses in each bucket of the present bounds, not cumulative. One more element counts the slower ones.
    public var counts: [UInt64] {
        let cumulative: [UInt64] = buckets.filter(\.isExported).map(\.count) + [total]
        return cumulative.indices.map { $0 == 0 ? cumulative[0] : cumulative[$0] - cumulative[$0 - 1] }
    }

    public mutating func count(_ probe: CountedProbe) {
        switch probe {
        case .success(let duration):
            for position in buckets.indices where duration <= buckets[position].bound { buckets[position].count += 1 }
            total += 1
            sum += duration
        case .timeout(let duration):
            total += 1
            sum += duration
        case .failure: break
        }
    }

    /// Replaces the bounds. A new bound begins with the count of the next lower one, so that the counts still ascend.
    ///
    /// - Parameter bounds: ascending.
    public mutating func use(_ bounds: [Duration]) {
        for position in buckets.indices { buckets[position].isExported = bounds.contains(buckets[position].bound) }
        for bound in bounds where !buckets.contains(where: { $0.bound == bound }) {
            let position: Int = buckets.firstPosition { $0.bound < bound }
            buckets.insert(Bucket(bound: bound, count: position == 0 ? 0 : buckets[position - 1].count, isExported: true), at: position)
        }
        if buckets.count > Self.maximumBuckets { self = ResponseHistogram(bounds: bounds) }
    }
}

extension Target {
    /// The bounds of the target's histogram. Empty if the label is missing, `false` or invalid.
    public var histogramBounds: [Duration] {
        labels.first { $0.name == ResponseHistogram.label }.flatMap { ResponseHistogram.bounds(in: $0.value) } ?? []
    }

    /// Whether the series of both targets have the same labels from the target list.
    public func hasSeriesLabels(of other: Target) -> Bool {
        labels == other.labels || labels.filter(\.isOnSeries) == other.labels.filter(\.isOnSeries)
    }
}

extension Target.Label {
    /// Whether the target's series have this label. They lack `quorum_histogram`, so that an edit of the bounds begins no new series.
    public var isOnSeries: Bool { !isSetting || (check == nil && name != ResponseHistogram.label) }
}
