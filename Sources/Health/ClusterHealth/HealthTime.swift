/// The cluster's own time, in milliseconds. Each round advances it by the monotonic time since the previous round, so it never jumps or
/// goes back.
///
/// Only differences between cluster times are meaningful. The first round takes its value from the leader's wall clock.
public struct ClusterTime: Hashable, Comparable, Sendable {
    public let milliseconds: UInt64

    public init(milliseconds: UInt64) { self.milliseconds = milliseconds }

    public static func < (lhs: ClusterTime, rhs: ClusterTime) -> Bool { lhs.milliseconds < rhs.milliseconds }

    /// Milliseconds from an earlier time to this one; zero when the other is not earlier.
    public func millisecondsSince(_ earlier: ClusterTime) -> UInt64 {
        milliseconds > earlier.milliseconds ? milliseconds - earlier.milliseconds : 0
    }
}

/// Wall-clock time in milliseconds since 1970 UTC. Verdicts do not depend on it.
public struct WallTime: Hashable, Comparable, Sendable {
    public let milliseconds: Int64

    public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    public static func < (lhs: WallTime, rhs: WallTime) -> Bool { lhs.milliseconds < rhs.milliseconds }
}
