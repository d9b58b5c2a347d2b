/// Time during which no view existed: the quorum was lost, or all nodes were down.
public struct Unwatched: Equatable, Sendable {
    /// The time of the last round before the gap, by the clock of the former or the present leader.
    public let from: WallTime
    /// The time of the first round after the gap.
    public let to: WallTime

    /// - Returns: nil when the end is not after the beginning.
    public init?(from: WallTime, to: WallTime) {
        guard from < to else { return nil }
        self.from = from
        self.to = to
    }

    /// How long it lasted.
    public var milliseconds: UInt64 { UInt64(bitPattern: to.milliseconds &- from.milliseconds) }
}
