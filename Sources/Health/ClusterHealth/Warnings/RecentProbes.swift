import RaftCore

/// The results of the latest regular probes that one prober has sent to one target. The prober keeps them in memory.
public struct RecentProbes: Equatable, Sendable {
    /// One code per probe, oldest first. The code is the probe's duration in microseconds: positive for a success, and negative for a
    /// failure. It is 0 for a probe without a result.
    public private(set) var codes: [Int32]

    public static let maximumCount: Int = 60
    /// The number of recent successes whose median is the latency.
    public static let latencyCount: Int = 15

    public init(codes: [Int32] = []) { self.codes = Array(codes.suffix(RecentProbes.maximumCount)) }

    /// - Parameter isSuccess: nil for a probe without a result.
    public mutating func append(isSuccess: Bool?, duration: Duration) {
        let microseconds: Int32 = max(1, Int32(clamping: duration.wholeNanoseconds / 1_000))
        if codes.count == RecentProbes.maximumCount { codes.removeFirst() }
        codes.append(isSuccess.map { $0 ? microseconds : -microseconds } ?? 0)
    }

    /// How many of the last `latencyCount` successes took longer than a limit, and how many did not.
    public func successes(above limit: Duration) -> (slower: Int, others: Int) {
        let microseconds: Int64 = limit.wholeNanoseconds / 1_000
        var slower: Int = 0
        var others: Int = 0
        for code in codes.reversed() where code > 0 {
            if code > microseconds { slower += 1 } else { others += 1 }
            if slower + others == RecentProbes.latencyCount { break }
        }
        return (slower, others)
    }

    /// The median duration of the last `latencyCount` successes. Nil if no probe has succeeded.
    public var latency: Duration? {
        let sorted: [Int32] = codes.filter { $0 > 0 }.suffix(RecentProbes.latencyCount).sorted()
        return sorted.isEmpty ? nil : .microseconds(sorted[sorted.count / 2])
    }
}
