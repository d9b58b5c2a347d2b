public import ClusterHealth
import ProbeRuntime
import RaftCore

/// Counts of all probes since the start.
public struct ProbeStatistics: Equatable, Sendable {
    public internal(set) var begun: UInt64 = 0
    public internal(set) var responded: UInt64 = 0
    /// The counts of failures, indexed by `TargetProblem.Kind.rawValue`.
    private var failures = [UInt64](repeating: 0, count: 256)
    /// The probes that had no result, for example because this machine lacked a permission or a socket. A probe whose DNS resolver failed
    /// counts in `failed(.nameServer)` instead.
    public internal(set) var withoutResult: UInt64 = 0
    /// The probes in `withoutResult` that the prober had no time or no socket for, plus one for each time that it dropped overdue probes.
    public internal(set) var overloaded: UInt64 = 0
    /// Failures with a reason of their own, such as a body that does not match. `failed` leaves them out.
    public private(set) var rejected: UInt64 = 0
    /// Probes that began late by more than an eighth of the interval.
    public internal(set) var late: UInt64 = 0
    /// A histogram of the durations of probes that succeeded or failed: one bucket for each of `durationBounds`, and one for longer probes.
    public private(set) var durations = [UInt64](repeating: 0, count: ProbeStatistics.durationBounds.count + 1)
    public private(set) var durationSum = Duration.zero

    public static let durationBounds: [Duration] = [
        .milliseconds(1), .milliseconds(5), .milliseconds(25), .milliseconds(100), .milliseconds(500), .milliseconds(2_500),
    ]
    private static let boundNanoseconds = durationBounds.map(\.wholeNanoseconds)

    public func failed(_ kind: TargetProblem.Kind) -> UInt64 { failures[Int(kind.rawValue)] }

    mutating func count(_ result: ProbeResult) {
        switch result.outcome {
        case .success: responded += 1
        case .failure(let problem) where problem.kind == .malformed && !problem.reason.isEmpty: rejected += 1
        case .failure(let problem): failures[Int(problem.kind.rawValue)] += 1
        case .noResult(.resolver): failures[Int(TargetProblem.Kind.nameServer.rawValue)] += 1
        case .noResult(let obstacle):
            withoutResult += 1
            if obstacle == .overloaded { overloaded += 1 }
            return
        }
        let duration = result.duration.wholeNanoseconds
        durations[ProbeStatistics.boundNanoseconds.firstIndex { duration <= $0 } ?? ProbeStatistics.boundNanoseconds.count] += 1
        durationSum += result.duration
    }
}
