public import ClusterHealth
import RaftCore

/// Counts of all probes since the start.
public struct ProbeStatistics: Equatable, Sendable {
    public internal(set) var begun: UInt64 = 0
    public internal(set) var answered: UInt64 = 0
    /// By `TargetProblem.Kind.rawValue`.
    private var failures = [UInt64](repeating: 0, count: 256)
    /// Probes that say nothing about their target: not permitted, or this machine lacked something.
    public internal(set) var withoutResult: UInt64 = 0
    /// Probes that began late by more than an eighth of the interval.
    public internal(set) var late: UInt64 = 0
    /// Probes that ended with an answer or a problem, by their duration: as many buckets as `durationBounds`, and one for longer ones.
    public private(set) var durations = [UInt64](repeating: 0, count: ProbeStatistics.durationBounds.count + 1)
    private var sumNanoseconds: Int64 = 0
    public var durationSum: Duration { .nanoseconds(sumNanoseconds) }

    public static let durationBounds: [Duration] = [
        .milliseconds(1), .milliseconds(5), .milliseconds(25), .milliseconds(100), .milliseconds(500), .milliseconds(2_500),
    ]
    private static let boundNanoseconds = durationBounds.map(\.wholeNanoseconds)

    public func failed(_ kind: TargetProblem.Kind) -> UInt64 { failures[Int(kind.rawValue)] }

    mutating func ended(_ problem: TargetProblem?, afterNanoseconds duration: Int64) {
        if let problem { failures[Int(problem.kind.rawValue)] += 1 } else { answered += 1 }
        durations[ProbeStatistics.boundNanoseconds.firstIndex { duration <= $0 } ?? ProbeStatistics.boundNanoseconds.count] += 1
        sumNanoseconds &+= duration
    }
}

/// The last probe of each target; at most a second old.
public struct ProbeMeasurements: Sendable {
    /// Ascending.
    var ids: [TargetID] = []
    /// In microseconds, at the same positions; 0 while there was none.
    var durations: [UInt32] = []
    /// In seconds since 1970, at the same positions; 0 where none is known.
    var certificateEnds: [Int64] = []

    /// How long the last probe of a target took; nil when it has not ended yet.
    /// - Complexity: O(log n)
    public func duration(of target: TargetID) -> Duration? {
        guard let position = ids.position(of: target), durations[position] > 0 else { return nil }
        return .microseconds(Int64(durations[position]))
    }

    /// When the certificate of an `https` target ends, in seconds since 1970; nil when it is not known.
    /// - Complexity: O(log n)
    public func certificateEnd(of target: TargetID) -> Int64? {
        guard let position = ids.position(of: target), certificateEnds[position] != 0 else { return nil }
        return certificateEnds[position]
    }
}
