public import ClusterHealth
import RaftCore

/// The distribution of one target's response times during a period, and the count of its failures. The sum of two periods loses nothing.
///
///     var counts = ResponseCounts()
///     counts.add(.success(.milliseconds(95)))
///     counts.figures?.p95.seconds   // 0.103
///
/// Each doubling of the time has four buckets. A percentile is the middle of its bucket, so it is within 9.2 % of the true one. The buckets
/// are stored, so they must not change.
public struct ResponseCounts: Equatable, Sendable {
    /// The number of the first bucket in `successes`. A target's times are close together, so only the buckets between them are kept.
    private var first: UInt8 = 0
    private var timeouts: UInt32 = 0
    private var otherFailures: UInt32 = 0
    private var successes: [UInt32] = []

    /// Bucket n begins at 1,024 ns × 2^((n - 1) / 4). The last one, which begins at 44 minutes, has all longer times too.
    static let buckets: ClosedRange<Int> = 1...126
    /// 2^(1/4), 2^(2/4) and 2^(3/4), with the leading one in the highest bit.
    private static let quarters: (UInt32, UInt32, UInt32) = (0x9837_F052, 0xB504_F334, 0xD744_FCCB)

    public init() {}

    public var isEmpty: Bool { successes.isEmpty && timeouts == 0 && otherFailures == 0 }

    public mutating func add(_ probe: CountedProbe, times count: UInt32 = 1) {
        guard count > 0 else { return }
        switch probe {
        case .success(let duration):
            let bucket: Int = Self.bucket(of: duration)
            cover(bucket, bucket)
            successes[bucket - Int(first)].increase(by: count)
        case .timeout: timeouts.increase(by: count)
        case .failure: otherFailures.increase(by: count)
        }
    }

    mutating func add(_ other: ResponseCounts) {
        guard !isEmpty else { return self = other }
        timeouts.increase(by: other.timeouts)
        otherFailures.increase(by: other.otherFailures)
        guard !other.successes.isEmpty else { return }
        cover(Int(other.first), Int(other.first) + other.successes.count - 1)
        let offset: Int = Int(other.first - first)
        for index in other.successes.indices { successes[offset + index].increase(by: other.successes[index]) }
    }

    /// Nil if no probe has counted.
    public var figures: ResponseFigures? {
        guard !isEmpty else { return nil }
        let timed: Int64 = successes.reduce(Int64(timeouts)) { $0 + Int64($1) }
        return ResponseFigures(
            probes: timed + Int64(otherFailures), failures: Int64(timeouts) + Int64(otherFailures), p50: percentile(50, of: timed),
            p95: percentile(95, of: timed))
    }

    /// The shortest time within which at least `percent` of the `timed` probes have responded.
    private func percentile(_ percent: Int64, of timed: Int64) -> Percentile {
        guard timed > 0 else { return .unknown }
        var left: Int64 = (timed * percent + 99) / 100
        for index in successes.indices {
            left -= Int64(successes[index])
            if left <= 0 { return Percentile(code: first + UInt8(index)) }
        }
        return .timeout
    }

    private static func bucket(of duration: Duration) -> Int {
        let nanoseconds: Int64 = max(1_024, duration.wholeNanoseconds)
        let scaled: UInt32 = UInt32(truncatingIfNeeded: (nanoseconds &<< nanoseconds.leadingZeroBitCount) &>> 32)
        let quarter: Int = scaled >= quarters.1 ? (scaled >= quarters.2 ? 3 : 2) : (scaled >= quarters.0 ? 1 : 0)
        return min(buckets.upperBound, 1 + (53 - nanoseconds.leadingZeroBitCount) * 4 + quarter)
    }

    /// Makes room for these buckets, and no more, because a node holds one such value for each target.
    private mutating func cover(_ lowest: Int, _ highest: Int) {
        let start: Int = successes.isEmpty ? lowest : Int(first)
        let end: Int = start + successes.count
        guard lowest < start || highest >= end else { return }
        let wider: Range<Int> = min(lowest, start)..<max(highest + 1, end)
        var counts: [UInt32] = [UInt32](repeating: 0, count: wider.count)
        for index in successes.indices { counts[start - wider.lowerBound + index] = successes[index] }
        successes = counts
        first = UInt8(wider.lowerBound)
    }

    // MARK: Packing

    /// Appends the timeouts, the other failures, the first bucket, the number of buckets, and their counts. A 0 among the counts is
    /// followed by the number of further empty buckets.
    func pack(into bytes: inout [UInt8]) {
        bytes.pack(Int64(timeouts))
        bytes.pack(Int64(otherFailures))
        bytes.pack(Int64(first))
        bytes.pack(Int64(successes.count))
        var index: Int = 0
        while index < successes.count {
            bytes.pack(Int64(successes[index]))
            let further: Int? = successes[index] == 0 ? successes[(index + 1)...].prefix { $0 == 0 }.count : nil
            if let further { bytes.pack(Int64(further)) }
            index += 1 + (further ?? 0)
        }
    }

    /// Adds the counts that `pack` has written.
    mutating func add(from reader: inout PackedReader) {
        timeouts.increase(by: UInt32(reader.number(atMost: Int64(UInt32.max))))
        otherFailures.increase(by: UInt32(reader.number(atMost: Int64(UInt32.max))))
        var bucket: Int = Int(reader.number(atMost: Int64(Self.buckets.upperBound)))
        let end: Int = bucket + Int(reader.number(atMost: Int64(Self.buckets.upperBound + 1 - bucket)))
        guard bucket < end else { return }
        cover(bucket, end - 1)
        let offset: Int = Int(first)
        var counts: MutableSpan<UInt32> = successes.mutableSpan
        while bucket < end {
            let count: Int64 = reader.number(atMost: Int64(UInt32.max))
            counts[bucket - offset].increase(by: UInt32(count))
            bucket += count == 0 ? 1 + Int(reader.number(atMost: Int64(Self.buckets.upperBound))) : 1
        }
    }
}

extension UInt32 {
    /// Adds without overflowing.
    fileprivate mutating func increase(by count: UInt32) {
        let (sum, overflows): (UInt32, Bool) = addingReportingOverflow(count)
        self = overflows ? .max : sum
    }
}
