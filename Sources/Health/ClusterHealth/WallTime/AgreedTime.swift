public import RaftCore

/// The cluster's wall time as one node knows it. It runs on that node's monotonic clock, so a step of the node's wall clock does not move
/// it.
public struct AgreedTime: Equatable, Sendable {
    /// The wall time minus the monotonic time, in milliseconds.
    let offset: Int64
    /// Whether no majority of the clocks has agreed since the nodes started. No plan begins by such a time.
    public let isGuess: Bool

    /// A node's own clock stands for the cluster's while the two are this close. The own clock is steadier than a time that has come over
    /// the network, and a time server keeps it from drifting.
    static let ownClockMilliseconds: Int64 = 5_000

    init(offset: Int64, isGuess: Bool) {
        self.offset = offset
        self.isGuess = isGuess
    }

    init(_ time: WallTime, at now: MonotonicInstant, isGuess: Bool) { self.init(offset: time.offset(at: now), isGuess: isGuess) }

    /// - Parameter own: what this node's wall clock shows at `now`.
    public func time(at now: MonotonicInstant, own: WallTime) -> WallTime {
        abs(own.offset(at: now) - offset) <= Self.ownClockMilliseconds ? own : time(at: now)
    }

    func time(at now: MonotonicInstant) -> WallTime { WallTime(milliseconds: offset + now.nanoseconds / 1_000_000) }
}

/// What a heartbeat or its reply says about the time.
public struct ClockReport: Equatable, Sendable {
    /// The sender's wall clock.
    public var own: WallTime
    /// The cluster's wall time, if the sender knows it.
    public var agreed: WallTime?
    /// See `AgreedTime.isGuess`.
    public var isGuess: Bool

    public init(own: WallTime, agreed: WallTime? = nil, isGuess: Bool = false) {
        self.own = own
        self.agreed = agreed
        self.isGuess = isGuess
    }
}

extension WallTime {
    /// This time minus a monotonic one, in milliseconds. A clock that runs normally keeps its offset. The time is clamped first, so that no
    /// peer's clock can overflow a sum of offsets.
    func offset(at now: MonotonicInstant) -> Int64 {
        min(max(milliseconds, -PackedReader.maximum), PackedReader.maximum) - now.nanoseconds / 1_000_000
    }
}
