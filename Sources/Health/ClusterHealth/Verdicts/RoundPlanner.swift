public import RaftCore

/// Runs on the leader. It keeps each member's latest sample and report, and decides when a round is due and what it contains.
///
/// Each new leader creates its own planner, and drops it when it steps down. Only reports that arrive during this leadership count, so a
/// new leader changes no state before a majority has reported to it.
///
/// **Duty of the caller**: plan only when the leader's view has applied every entry of its log. The leader and every replica must derive
/// the decisions from the same view, the one just before the round. So only one round is in flight at a time.
public struct RoundPlanner: Equatable, Sendable {
    public let configuration: Configuration
    public let settings: VerdictSettings
    private let leadingSince: MonotonicInstant
    private var samples = NodeMap<HealthSample>()
    private var reports = NodeMap<Arrival>()
    private var lastProposal: MonotonicInstant?
    /// The member whose sample was most recently added to a round. The next round takes samples starting with the member after it.
    private var lastSampled: NodeID?

    /// The limit for the samples in one round, measured by `HealthSample.size`. Further samples wait for the next round, because a round
    /// must fit into one log entry.
    public static let maximumSampleBytes = 2 << 20

    private struct Arrival: Equatable, Sendable {
        var report: ObserverReport
        var at: MonotonicInstant
    }

    /// How often rounds are proposed, and how long a report counts.
    public struct Configuration: Equatable, Sendable {
        /// The time between two rounds while nothing is urgent.
        public let interval: Duration
        /// The minimum time between two rounds, even if something is urgent.
        public let minimumSpacing: Duration
        /// How long after its arrival a report is fresh.
        public let reportFreshness: Duration

        /// The defaults: one round per second, at most ten per second, and reports that stay fresh for 1.5 seconds.
        public static let standard = Configuration()

        /// - Throws: `HealthConfigurationError.outOfRange` for a spacing not in 1 ms to 10 s, an interval not between the spacing and
        ///   one hour, or a freshness not between the spacing and one hour.
        public init(
            interval: Duration, minimumSpacing: Duration = .milliseconds(100), reportFreshness: Duration = .milliseconds(1_500)
        ) throws(HealthConfigurationError) {
            let longest = Duration.seconds(3_600)
            try HealthConfigurationError.check(minimumSpacing, "round spacing", from: .milliseconds(1), to: .seconds(10))
            try HealthConfigurationError.check(interval, "health interval", from: minimumSpacing, to: longest)
            try HealthConfigurationError.check(reportFreshness, "report freshness", from: minimumSpacing, to: longest)
            self.interval = interval
            self.minimumSpacing = minimumSpacing
            self.reportFreshness = reportFreshness
        }

        private init() {
            interval = .seconds(1)
            minimumSpacing = .milliseconds(100)
            reportFreshness = .milliseconds(1_500)
        }
    }

    public init(configuration: Configuration = .standard, settings: VerdictSettings = VerdictSettings(), leadingSince: MonotonicInstant) {
        self.configuration = configuration
        self.settings = settings
        self.leadingSince = leadingSince
    }

    // MARK: - Inputs

    /// Stores a member's sample in place of its previous one. The leader passes its own samples here too.
    public mutating func note(_ sample: HealthSample, of member: NodeID) { samples[member] = sample }

    /// Stores an observer's report in place of its previous one. The leader passes its own reports here too.
    public mutating func note(_ report: ObserverReport, at instant: MonotonicInstant) {
        guard instant >= leadingSince else { return }
        reports[report.observer] = Arrival(report: report, at: instant)
    }

    /// Forgets the samples and reports of nodes outside `membership`, which bounds the planner's memory.
    public mutating func keep(_ membership: Membership) {
        samples.keep { member, _ in membership.member(member) != nil }
        reports.keep { observer, _ in membership.member(observer) != nil }
    }

    /// Records that a round was proposed, whether Raft accepted it or not. The next round waits at least `minimumSpacing`.
    public mutating func proposed(_ round: HealthRound, at instant: MonotonicInstant) {
        lastProposal = instant
        let sampled = round.samples.nodes
        lastSampled = sampled.last { node in lastSampled.map { node <= $0 } ?? false } ?? sampled.last ?? lastSampled
    }

    // MARK: - Queries

    /// When the next round is due if nothing urgent happens.
    public var nextDue: MonotonicInstant { lastProposal.map { $0 + configuration.interval } ?? leadingSince }

    /// The round to propose now; nil while none is due.
    ///
    /// A new leader's first round is due at once, and then one per interval. An urgent round is due as soon as `minimumSpacing` allows. A
    /// round is urgent if a decision would change, if a down member has gained or lost contact, or if a member has announced its shutdown.
    ///
    /// - Parameters:
    ///   - view: the view, with every entry of the log applied.
    ///   - clusterTime: the time by this node's `ClusterClock`.
    ///   - wall: the wall-clock time, which becomes the round's `wallTime`.
    ///   - isPressed: whether the caller needs a round at once for a reason of its own, such as verdicts about targets.
    public func plan(
        view: ClusterHealthView, clusterTime: ClusterTime, at now: MonotonicInstant, wall: WallTime, isPressed: Bool = false
    ) -> HealthRound? {
        guard isSpaced(at: now) else { return nil }
        let round = round(view: view, clusterTime: clusterTime, at: now, wall: wall)
        return isPressed || now >= nextDue || presses(round, view: view) ? round : nil
    }

    /// Whether `minimumSpacing` has passed since the last round. No round is due before that.
    public func isSpaced(at now: MonotonicInstant) -> Bool { lastProposal.map { now >= $0 + configuration.minimumSpacing } ?? true }

    /// The reports that are still fresh at `now`, by observer.
    public func freshReports(at now: MonotonicInstant) -> NodeMap<ObserverReport> {
        var fresh = NodeMap<ObserverReport>()
        for (observer, arrival) in reports where now < arrival.at + configuration.reportFreshness { fresh[observer] = arrival.report }
        return fresh
    }

    private func round(view: ClusterHealthView, clusterTime: ClusterTime, at now: MonotonicInstant, wall: WallTime) -> HealthRound {
        let time = max(clusterTime, view.clusterTime ?? clusterTime)
        var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: VerdictRule.version, settings: settings)
        round.samples = samples(differingFrom: view)
        round.reports = freshReports(at: now)
        round.reports.keep { observer, _ in view.membership?.member(observer)?.role == .voter }
        round.decisions = VerdictRule.decide(
            view: view, clusterTime: time, settings: settings, reports: round.reports, samples: round.samples)
        return round
    }

    /// The samples that differ from the view, as many as fit into a round. Members take turns, starting after `lastSampled`.
    private func samples(differingFrom view: ClusterHealthView) -> NodeMap<HealthSample> {
        var chosen = NodeMap<HealthSample>()
        var room = RoundPlanner.maximumSampleBytes
        func choose(_ isInTurn: (NodeID) -> Bool) {
            for (member, sample) in samples where isInTurn(member) && room > 0 {
                guard let row = view.rows[member], sample.differsMeaningfully(from: row.sample) else { continue }
                guard chosen.isEmpty || sample.size <= room else { return room = 0 }
                room -= sample.size
                chosen[member] = sample
            }
        }
        let last = lastSampled
        choose { node in last.map { node > $0 } ?? true }
        if let last { choose { node in node <= last } }
        return chosen
    }

    private func presses(_ round: HealthRound, view: ClusterHealthView) -> Bool {
        if !round.decisions.isEmpty { return true }
        if round.samples.contains(where: { $0.value.stopping != (view.rows[$0.id]?.sample?.stopping ?? false) }) { return true }
        return view.wouldStartOrEndAWait(round)
    }
}
