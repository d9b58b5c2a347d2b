public import RaftCore

/// Owns the cluster's wall time, by which rounds, plans, notices, outages, the history and the timeline are dated.
///
/// Voters send their clocks with their heartbeat replies. If a majority of the voters' clocks is within a minute, the leader takes their
/// median, and its heartbeats tell that time to the followers. So the cluster follows when all clocks step together, and a single voter
/// trusts its own clock. Without such a majority, the time goes on by the monotonic clock. If no node knows the time either, as after a
/// power cut, the leader guesses it.
///
/// With five voters, where e is down:
///
///     clock     a: 12:00:00   b: 12:00:02   c: 12:00:40   d: 21:00:00
///     a, b and c agree. At least one of the three is right, so the time is between 12:00:00 and 12:00:40.
///     Leader b takes its own clock, which is in that range. Leader d takes the nearest end, 12:00:40.
public struct MajorityClock: Equatable, Sendable {
    /// Nil until this node has heard the time from a leader, or has decided it as the leader.
    public private(set) var agreed: AgreedTime?
    /// On a leader, the latest clock of each member that has replied in this term.
    private var readings: NodeMap<Reading> = NodeMap()
    /// On a follower, since when the leader's heartbeats have been behind `agreed`.
    private var behindSince: MonotonicInstant?
    /// On a leader that has guessed the time, the offset of the last round before the guess. No right clock is before it.
    private var earliestOffset: Int64?

    /// A clock's `offset(at:)`. The clock was read at some time during a heartbeat's round trip, so only a range is known.
    private struct Reading: Equatable, Sendable {
        let offsets: ClosedRange<Int64>
        let at: MonotonicInstant

        func isFresh(at now: MonotonicInstant) -> Bool {
            now - at <= .milliseconds(freshMilliseconds) && offsets.upperBound - offsets.lowerBound <= freshMilliseconds
        }
    }

    /// Clocks agree if they are at most this far apart.
    public static let toleranceMilliseconds: Int64 = 60_000
    /// A reading counts towards a majority for this long, and only if its round trip was no longer. Otherwise a leader that was paused
    /// would find the same delay in all waiting replies, and take them for clocks that agree.
    private static let freshMilliseconds: Int64 = 10_000
    /// A leader that follows other clocks ignores a difference up to this, because readings vary with the network's delay.
    private static let jitterMilliseconds: Int64 = 1_000
    /// For how long heartbeats must be behind before a follower sets its time back. A follower that was paused reads its backlog of old
    /// heartbeats in less time.
    private static let backlog: Duration = .seconds(1)

    public init() {}

    /// What this node attaches to a heartbeat or a reply.
    public func report(at now: MonotonicInstant, own: WallTime) -> ClockReport {
        ClockReport(own: own, agreed: agreed?.time(at: now), isGuess: agreed?.isGuess ?? false)
    }

    /// Call this when the machine has been suspended, because the monotonic clock has not counted that time.
    public mutating func woke(after duration: Duration) {
        let slept: Int64 = duration.wholeNanoseconds / 1_000_000
        agreed = agreed.map { AgreedTime(offset: $0.offset + slept, isGuess: $0.isGuess) }
        earliestOffset = earliestOffset.map { $0 + slept }
        readings = NodeMap()
    }

    // MARK: A follower

    /// Takes the time from a heartbeat.
    public mutating func told(_ report: ClockReport, at now: MonotonicInstant, own: WallTime) {
        guard let time = report.agreed, !report.isGuess || agreed?.isGuess != false else { return }
        let told: AgreedTime = AgreedTime(time, at: now, isGuess: report.isGuess)
        let isBehind: Bool = told.offset < (agreed ?? told).offset - AgreedTime.ownClockMilliseconds
        if isBehind, told.time(at: now, own: own) != own {
            let since: MonotonicInstant = behindSince ?? now
            behindSince = since
            guard now - since >= Self.backlog else { return }
        }
        behindSince = nil
        agreed = told
    }

    // MARK: A leader

    public mutating func startedLeading() {
        readings = NodeMap()
        earliestOffset = nil
    }

    /// Takes a member's clock from its reply to a heartbeat. A member that knows the time also tells it to a leader that has just started.
    ///
    /// - Parameter sentAt: when the heartbeat was sent, or nil if that is unknown.
    public mutating func heard(_ report: ClockReport, from member: NodeID, sentAt: MonotonicInstant?, at now: MonotonicInstant) {
        guard sentAt != nil || !readings.contains(member) else { return }
        let roundTrip: Int64 = sentAt.map { (now - $0).wholeNanoseconds / 1_000_000 } ?? PackedReader.maximum
        let offset: Int64 = report.own.offset(at: now)
        readings[member] = Reading(offsets: offset...(offset + roundTrip), at: now)
        guard agreed?.isGuess != false, roundTrip <= Self.freshMilliseconds, let time = report.agreed, !report.isGuess else { return }
        agreed = AgreedTime(time, at: now, isGuess: false)
    }

    /// Whether the leader has heard enough clocks to date a round. That delays no round, because a new leader's heartbeats leave before its
    /// first entry.
    public func hasHeardMajority(of voters: [NodeID], leader: NodeID) -> Bool {
        voters.count { $0 == leader || readings.contains($0) } >= Quorum.majority(of: voters.count)
    }

    /// Updates `agreed` from the voters' clocks. Call it before planning a round, and only if `hasHeardMajority`.
    ///
    /// - Parameter lastRound: the wall time of the last round in the log.
    public mutating func decide(voters: [NodeID], leader: NodeID, own: WallTime, lastRound: WallTime?, at now: MonotonicInstant) {
        let ownOffset: Int64 = own.offset(at: now)
        readings[leader] = Reading(offsets: ownOffset...ownOffset, at: now)
        readings.keep { member, reading in voters.contains(member) || reading.isFresh(at: now) }
        let clocks: [Reading] = voters.compactMap { readings[$0] }
        let fresh: [ClosedRange<Int64>] = clocks.filter { $0.isFresh(at: now) }.map(\.offsets)
        if let supported = Self.offsets(supportedBy: Quorum.majority(of: voters.count), of: fresh) {
            var offset: Int64 = min(max(ownOffset, supported.lowerBound), supported.upperBound)
            if offset != ownOffset, let former = agreed?.offset, abs(former - offset) <= Self.jitterMilliseconds { offset = former }
            agreed = AgreedTime(offset: offset, isGuess: false)
        } else if agreed?.isGuess != false {
            guess(from: clocks, floor: earliestOffset ?? lastRound?.offset(at: now) ?? -PackedReader.maximum)
        }
    }

    /// Takes the earliest clock that is not before `floor`, because a time that is too late would end maintenance, and age the history. An
    /// existing guess only moves back, as when a time server corrects a clock that had no date.
    private mutating func guess(from clocks: [Reading], floor: Int64) {
        earliestOffset = floor
        let possible: [Reading] = clocks.filter { $0.offsets.upperBound >= floor }
        guard let former = agreed?.offset else {
            return agreed = AgreedTime(offset: possible.map { max($0.offsets.lowerBound, floor) }.min() ?? floor, isGuess: true)
        }
        guard let earliest = possible.map(\.offsets.upperBound).min(), earliest < former - Self.toleranceMilliseconds else { return }
        agreed = AgreedTime(offset: earliest, isGuess: true)
    }

    /// The offsets that a majority supports: a majority of the clocks is not before the lower bound, and a majority is not after the upper
    /// bound. Nil if no majority agrees.
    private static func offsets(supportedBy majority: Int, of clocks: [ClosedRange<Int64>]) -> ClosedRange<Int64>? {
        let groups: [[ClosedRange<Int64>]] = clocks.map { first in
            clocks.filter { (0...toleranceMilliseconds).contains($0.lowerBound - first.lowerBound) }
        }
        guard let agreeing = groups.max(by: { $0.count < $1.count }), agreeing.count >= majority else { return nil }
        return agreeing.map(\.lowerBound).sorted()[agreeing.count - majority]...agreeing.map(\.upperBound).sorted()[majority - 1]
    }
}
