import ClusterHealth
import RaftCore

/// Tracks when rounds were proposed and applied. That decides whether a leader may still serve its view, how old a follower's copy is, and
/// for how long the cluster had no view.
struct ViewAge: Sendable {
    /// The round that this node has proposed and not yet applied, with the time of the proposal. There is at most one, because each round
    /// is derived from the view that the previous one produced. It is nil unless this node leads.
    private var roundInFlight: (index: LogIndex, at: MonotonicInstant)?
    private var pace: CommitPace = CommitPace()
    /// The term and the time of the last applied round. The time is when this node proposed the round or, for another node's round, when
    /// this node applied it.
    private var lastRound: (term: Term, at: MonotonicInstant)?
    /// The wall time of the first round of the term to which `lastRound` belongs. See `ReplicaSnapshot.firstRoundOfTerm`.
    private(set) var firstRoundOfTerm: WallTime?
    /// Whether an entry of a new term has been applied, but no round of that term yet.
    private var awaitsFirstRound: Bool = false
    /// An estimate of when the leader proposed the last applied round. It tells readers how old this node's copy of the view is.
    private var roundDate: RoundDate?
    /// When the cluster last had a view, as far as this process knows. If this node becomes the leader, it uses this time to measure how
    /// long the cluster was without a view.
    private var lastView: LastView?
    /// The first term in which this process has heard a leader.
    private var firstHeardTerm: Term?
    /// When the machine's last suspend ended, and its length. Suspends with no view between them add up. The monotonic clock does not count
    /// that time.
    private var sleep: (endedAt: MonotonicInstant, length: Duration)?
    /// The maximum age of a served view while commits are fast.
    private let usualServeLimit: Duration
    private let unwatchedAfter: Duration

    init(_ configuration: ReplicaConfiguration) {
        usualServeLimit = configuration.serveLimit
        unwatchedAfter = configuration.unwatchedAfter
    }

    // MARK: Events

    mutating func startedLeading() {
        roundInFlight = nil
        pace = CommitPace()
    }

    mutating func stoppedLeading() { roundInFlight = nil }

    mutating func heardLeader(in term: Term) { firstHeardTerm = firstHeardTerm ?? term }

    mutating func proposed(_ index: LogIndex, at now: MonotonicInstant) { roundInFlight = (index, now) }

    /// Call this when the view reaches a new term, before `applied` or `restored`.
    mutating func termBegan() { awaitsFirstRound = true }

    /// Dates the view by the round in `entry`, which has just been applied.
    ///
    /// - Parameters:
    ///   - term: this node's current term.
    ///   - isNews: false while the node replays old entries after a start.
    /// - Returns: how long the commit took, if the round is the one that this leader had in flight.
    mutating func applied(_ round: HealthRound, in entry: LogEntry, term: Term, isNews: Bool, at now: MonotonicInstant) -> Duration? {
        if exchange(&awaitsFirstRound, with: false) { firstRoundOfTerm = round.wallTime }
        let isCurrent: Bool = entry.term == term
        if let own = roundInFlight, own.index == entry.index, isCurrent {
            roundInFlight = nil
            pace.committed(after: now - own.at)
            lastRound = (entry.term, own.at)
            roundDate = RoundDate(round.clusterTime, round.wallTime, arrival: own.at, after: nil)
            if isNews { lastView = LastView(round.clusterTime, round.wallTime, proposedAt: own.at) }
            return now - own.at
        }
        lastRound = (entry.term, now)
        roundDate = RoundDate(round.clusterTime, round.wallTime, arrival: now, after: roundDate)
        // A round of an earlier term may be of any age, so its arrival says little. Use such a round only if `lastView` already has a time
        // to count from.
        if isNews, isCurrent || lastView != nil { lastView = LastView(round.clusterTime, round.wallTime, arrival: now, after: lastView) }
        return nil
    }

    /// Dates a view that has come from the leader's snapshot.
    mutating func restored(_ view: ClusterHealthView, at now: MonotonicInstant) {
        if exchange(&awaitsFirstRound, with: false) { firstRoundOfTerm = nil }
        roundInFlight = nil
        if let time = view.clusterTime, let wall = view.wallTime, lastView != nil {
            lastView = LastView(time, wall, arrival: now, after: lastView)
        }
    }

    /// Records a suspend of the machine. Several suspends add up if there was no view between them.
    mutating func woke(after duration: Duration, at now: MonotonicInstant) {
        sleep = (now, duration + (lastView.map { slept(since: $0.at) } ?? .zero))
    }

    // MARK: Questions

    var hasRoundInFlight: Bool { roundInFlight != nil }

    /// The term of the last applied round, or nil if this process has applied none.
    var roundTerm: Term? { lastRound?.term }

    var lastRoundAt: MonotonicInstant? { roundDate?.at }

    var lastViewAt: MonotonicInstant? { lastView?.at }

    /// Whether this process can measure the time since the last round on its monotonic clock.
    private var measuresGaps: Bool { lastView?.isReliable == true }

    /// Whether this process knows that the time has run on since the last round. Right after a start it cannot measure that time, but it
    /// may have heard the leader of that round. Otherwise an early change of leader would look like a second power cut.
    func vouchesForGap(after view: ClusterHealthView, at wall: WallTime) -> Bool {
        guard !measuresGaps, let firstHeardTerm, let lastRound, let lastWall = view.wallTime else { return measuresGaps }
        let gap: Int64 = wall.milliseconds &- lastWall.milliseconds
        return lastRound.term >= firstHeardTerm && gap.magnitude <= MajorityClock.toleranceMilliseconds
    }

    /// The maximum age of a view that this node may serve as the leader.
    var serveLimit: Duration { pace.serveLimit(usual: usualServeLimit) }

    func isTooOldToServe(at now: MonotonicInstant) -> Bool { lastRound.map { now - $0.at > serveLimit } ?? true }

    /// The period from the last round until now, during which the cluster had no view. Nil if that gap is no longer than a normal change of
    /// leader takes.
    ///
    /// If this process has seen a few rounds, it measures the gap on its monotonic clock, and adds any time for which the machine was
    /// suspended. Right after a start, it can only compare the cluster's wall time with that of the last round.
    func timeWithoutView(after view: ClusterHealthView, at moment: Moment) -> Unwatched? {
        guard let lastRound = view.wallTime else { return nil }
        let known: LastView? = measuresGaps ? lastView : nil
        let elapsed: Duration? = known.map { moment.monotonic - $0.at + slept(since: $0.at) }
        let age = elapsed.map { $0.wholeNanoseconds / 1_000_000 } ?? moment.wall.milliseconds &- lastRound.milliseconds
        let usual = max(unwatchedAfter, pace.formerServeLimit(usual: usualServeLimit))
        guard age > usual.wholeNanoseconds / 1_000_000 else { return nil }
        // Do not record the same time twice: the previous leader may have recorded a part of this gap in its first round, and died right
        // after. So start no earlier than the end of the last recorded gap. If that leader's clock was ahead of this node's, that end can
        // lie in the future, and then nothing is recorded.
        let began = max(moment.wall.milliseconds &- age, view.unwatched.last.map { min($0.to, lastRound).milliseconds } ?? .min)
        guard began < moment.wall.milliseconds else { return nil }
        return Unwatched(from: WallTime(milliseconds: began), to: moment.wall)
    }

    private func slept(since instant: MonotonicInstant) -> Duration { sleep.flatMap { $0.endedAt > instant ? $0.length : nil } ?? .zero }
}
