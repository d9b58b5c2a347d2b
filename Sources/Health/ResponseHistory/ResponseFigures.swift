import ClusterHealth
import Glibc
public import StatusDocuments

/// A percentile of response times. A worse one compares as greater.
public struct Percentile: Comparable, Sendable {
    /// The number of its bucket in `ResponseCounts`, or one of the two values below.
    let code: UInt8

    /// No probe had a response time.
    public static let unknown: Percentile = Percentile(code: 0)
    /// The percentile is among the timeouts.
    public static let timeout: Percentile = Percentile(code: UInt8(ResponseCounts.buckets.upperBound + 1))

    /// The middle of the bucket, with three significant digits. Nil for `unknown` and `timeout`.
    public var seconds: Double? {
        guard ResponseCounts.buckets.contains(Int(code)) else { return nil }
        // The harmonic mean has the same relative distance to both ends.
        let middle: Double = 2 * 1_024e-9 / (exp2(Double(1 - Int(code)) / 4) + exp2(-Double(code) / 4))
        let scale: Double = pow(10, 2 - floor(log10(middle)))
        return (middle * scale).rounded() / scale
    }

    public static func < (lhs: Percentile, rhs: Percentile) -> Bool { lhs.code < rhs.code }
}

/// What one prober tells about a target's response times during a period in which at least one probe has counted.
public struct ResponseFigures: Equatable, Sendable {
    public let probes: Int64
    public let failures: Int64
    public let p50: Percentile
    public let p95: Percentile

    /// The most bytes that `pack` appends.
    static let maximumBytes: Int = 14

    var failedRatio: Double { Double(failures) / Double(probes) }

    static func pack(_ figures: ResponseFigures?, into bytes: inout [UInt8]) {
        bytes.pack(figures?.probes ?? 0)
        guard let figures else { return }
        bytes.pack(figures.failures)
        bytes.pack(Int64(figures.p50.code))
        bytes.pack(Int64(figures.p95.code))
    }

    static func read(from reader: inout PackedReader) -> ResponseFigures? {
        let probes: Int64 = reader.number()
        guard probes > 0 else { return nil }
        let last: Int64 = Int64(Percentile.timeout.code)
        return ResponseFigures(
            probes: probes, failures: reader.number(atMost: probes), p50: Percentile(code: UInt8(reader.number(atMost: last))),
            p95: Percentile(code: UInt8(reader.number(atMost: last))))
    }
}

extension ResponseTimesDocument {
    /// Takes each figure as the median of the probers, so that one bad link spoils nothing. Of two in the middle, it takes the worse. A
    /// prober that had no response time has no say in the percentiles.
    ///
    /// - Returns: nil without a prober.
    public init?(medianOf probers: [ResponseFigures]) {
        func median<Value: Comparable>(_ values: [Value]) -> Value? { values.isEmpty ? nil : values.sorted()[values.count / 2] }
        guard let failedRatio = median(probers.map(\.failedRatio)) else { return nil }
        self.init(probes: Int(probers.reduce(0) { $0 + $1.probes }), failedRatio: failedRatio)
        let timed: [ResponseFigures] = probers.filter { $0.p50 != .unknown }
        guard let p50 = median(timed.map(\.p50)), let p95 = median(timed.map(\.p95)) else { return }
        p50Seconds = p50.seconds
        p95Seconds = p95.seconds
        p50IsTimeout = p50 == .timeout ? true : nil
        p95IsTimeout = p95 == .timeout ? true : nil
    }

    public init?(_ figures: ResponseFigures?) { self.init(medianOf: figures.map { [$0] } ?? []) }
}
