import ClusterHealth
import RaftCore

/// A minority of wrong clocks does not change the time of a round. `PlannedTruth`, `UnwatchedTruth` and `UptimeTruth` then check the
/// decisions that follow from that time.
struct WallTruth {
    /// Whether the monotonic clocks keep true time, by which the wall time goes on while no majority agrees.
    let hasTrueRates: Bool
    /// The greatest difference between a round's time and the true one so far, in milliseconds.
    private(set) var greatestError: Int64 = 0
    /// The rounds that a leader with a wrong clock has dated right.
    private(set) var roundsDespiteClock = 0
    /// The nodes that have ever read a wrong clock.
    private var wrong: Set<NodeID> = []
    /// A wrong clock has been so close that it may have agreed with the right ones.
    private var hasCloseClock = false
    private var hasWrongMajority = false
    /// The wall clock of the process that takes an input.
    private var own = WallTime(milliseconds: 0)

    /// The manual's minute, and the round trips of the readings.
    private static let agreeing: Int64 = 75_000
    private static let roundTrips: Int64 = 15_000

    init(hasTrueRates: Bool) { self.hasTrueRates = hasTrueRates }

    /// A process takes an input.
    mutating func read(_ wall: WallTime, by id: NodeID, isLeader: Bool, voters: [NodeID], at now: Int64) {
        own = wall
        let error = abs(wall.milliseconds - VirtualClock.trueWall(at: now))
        if error > 0 { wrong.insert(id) }
        if error > 0, error < 2 * Self.agreeing { hasCloseClock = true }
        if isLeader, !wrong.isEmpty, 2 * voters.count(where: wrong.contains) > voters.count { hasWrongMajority = true }
    }

    /// - Parameter isGuess: whether the leader says that no majority has agreed since the nodes started.
    mutating func proposed(_ round: HealthRound, by id: NodeID, voters: [NodeID], isGuess: Bool, at now: Int64) throws(Violation) {
        let truth = VirtualClock.trueWall(at: now)
        let error = round.wallTime.milliseconds - truth
        greatestError = max(greatestError, abs(error))
        let ownError = own.milliseconds - truth
        func fail() -> Violation { Violation("wall-time", "a round of \(id) is \(error) ms off, and its clock \(ownError) ms") }
        if voters == [id], round.wallTime != own { throw fail() }
        guard !hasWrongMajority else { return }
        // Monotonic clocks drift by up to a twentieth.
        let drift = hasTrueRates ? 0 : now / RunPlan.millisecond / 16
        let allowed = drift + (hasCloseClock ? Self.agreeing : wrong.isEmpty && hasTrueRates ? 0 : Self.roundTrips)
        // A guess may be early, which begins nothing and ends nothing.
        guard error <= allowed, error >= -allowed || (isGuess && !wrong.isEmpty) else { throw fail() }
        if abs(ownError) > Self.agreeing, !isGuess { roundsDespiteClock += 1 }
    }
}
