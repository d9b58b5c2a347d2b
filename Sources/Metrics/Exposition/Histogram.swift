/// The upper bounds of a histogram's buckets, ascending, with their text rendered once. The last bucket, `+Inf`, is implied.
public struct HistogramBounds: Sendable, Equatable {
    /// The upper bounds, inclusive, in nanoseconds.
    public let nanoseconds: [UInt64]
    /// The value of the `le` label of each bucket, `+Inf` included, as text 0.0.4 and as OpenMetrics write it.
    private let plainText: [[UInt8]]
    private let openMetricsText: [[UInt8]]

    /// Latencies: 0.05 ms × 2ⁿ, n from 0 to 16, that is 50 µs to 3.2768 s.
    public static let latency = HistogramBounds(ascending: (0...16).map { 50_000 << UInt64($0) })

    /// The most bounds a histogram may have: every bucket is a series on every scrape.
    public static let maximumCount = 64

    /// Creates bounds.
    /// - Parameter nanoseconds: upper bounds, inclusive; strictly ascending, 1 to 64 of them.
    /// - Throws: `ExpositionError.invalidBounds` if the bounds do not ascend, or there are none or too many.
    public init(nanoseconds: [UInt64]) throws(ExpositionError) {
        let ascending = zip(nanoseconds, nanoseconds.dropFirst()).allSatisfy { $0 < $1 }
        guard ascending, !nanoseconds.isEmpty, nanoseconds.count <= Self.maximumCount else { throw .invalidBounds(nanoseconds) }
        self.init(ascending: nanoseconds)
    }

    private init(ascending: [UInt64]) {
        nanoseconds = ascending
        let seconds = ascending.map { Double($0) / 1e9 }
        plainText = (seconds + [.infinity]).map { Self.text(of: $0, wholeWithPoint: false) }
        openMetricsText = (seconds + [.infinity]).map { Self.text(of: $0, wholeWithPoint: true) }
    }

    /// The number of bounds, `+Inf` not counted.
    public var count: Int { nanoseconds.count }

    func text(in format: TextFormat) -> [[UInt8]] {
        switch format {
        case .text: plainText
        case .openMetrics: openMetricsText
        }
    }

    /// Formats a bound for the label `le`. `wholeWithPoint` is for OpenMetrics, which writes `1.0` where text 0.0.4 writes `1`.
    private static func text(of seconds: Double, wholeWithPoint: Bool) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(.double(seconds))
        if wholeWithPoint, seconds.isFinite, !bytes.contains(0x2E), !bytes.contains(0x65) { bytes.append(contentsOf: ".0".utf8) }
        return bytes
    }
}

/// Counts durations into buckets. It is a value type: its owner records observations, and a scrape reads a copy.
public struct Histogram: Sendable, Equatable {
    public let bounds: HistogramBounds
    /// The number of observations in each bucket, not cumulative. One extra last element counts the observations above all bounds.
    public private(set) var counts: [UInt64]
    /// The sum of all observations, in nanoseconds; wraps around after 584 years of observed time.
    public private(set) var sumNanoseconds: UInt64 = 0

    /// Creates an empty histogram.
    public init(_ bounds: HistogramBounds = .latency) {
        self.bounds = bounds
        counts = Array(repeating: 0, count: bounds.count + 1)
    }

    /// Creates a histogram from existing counts. Returns nil unless `counts` has exactly one more element than `bounds`.
    public init?(_ bounds: HistogramBounds = .latency, counts: [UInt64], sumNanoseconds: UInt64) {
        guard counts.count == bounds.count + 1 else { return nil }
        self.bounds = bounds
        self.counts = counts
        self.sumNanoseconds = sumNanoseconds
    }

    /// How many observations there were.
    public var count: UInt64 { counts.reduce(0, &+) }

    /// Counts one duration. Linear in the number of bounds.
    public mutating func observe(nanoseconds: UInt64) {
        let bucket = bounds.nanoseconds.firstIndex { nanoseconds <= $0 } ?? bounds.count
        counts[bucket] &+= 1
        sumNanoseconds &+= nanoseconds
    }
}

/// One histogram with its labels, within a family.
public struct HistogramSeries: Sendable, Equatable {
    /// The labels, without `le`; unique within the family.
    public var labels: Labels
    public var histogram: Histogram

    /// Creates a series without labels.
    public init(_ histogram: Histogram) { self.init(.none, histogram) }

    public init(_ labels: Labels, _ histogram: Histogram) {
        self.labels = labels
        self.histogram = histogram
    }

    var bounds: HistogramBounds { histogram.bounds }
}
