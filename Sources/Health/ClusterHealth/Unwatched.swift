/// Time during which no view existed: the quorum was lost, or all nodes were down.
public struct Unwatched: Equatable, Sendable {
    /// The time of the last round before the gap, by the wall clock of either the former or the present leader.
    public let from: WallTime
    /// The time of the first round after the gap.
    public let to: WallTime

    /// - Returns: nil when the end is not after the beginning.
    public init?(from: WallTime, to: WallTime) {
        guard from < to else { return nil }
        self.from = from
        self.to = to
    }

    /// The length of the gap.
    public var milliseconds: UInt64 { UInt64(bitPattern: to.milliseconds &- from.milliseconds) }
}

extension ClusterHealthView {
    /// For how many seconds no view existed during an outage that has ended. The outage's own length excludes this time.
    public func secondsUnwatched(during outage: Outage) -> Int64 {
        guard let end = outage.end else { return 0 }
        let overlaps: [Int64] = unwatched.map { max(0, min($0.to, end).milliseconds &- max($0.from, outage.start).milliseconds) }
        return (overlaps.reduce(0, &+) &+ 500) / 1_000
    }
}
