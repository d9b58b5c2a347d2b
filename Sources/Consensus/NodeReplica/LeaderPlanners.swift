import ClusterHealth
import RaftCore
import WireFormat

/// The evidence that a leader has collected in its term, and the planners that turn this evidence into rounds.
///
/// Each new leader starts with new planners, so it never decides from a report that it received in an earlier term.
struct LeaderPlanners: Equatable, Sendable {
    private var rounds: RoundPlanner
    private var verdicts: TargetVerdictPlanner
    private var outages: OutagePlanner = OutagePlanner()
    private var sources: SourcePlanner
    private var maintenance: MaintenancePlanner = MaintenancePlanner()

    /// - Parameter lastView: when the cluster last had a view, as far as this process knows.
    init(_ configuration: ReplicaConfiguration, leadingSince now: MonotonicInstant, lastView: MonotonicInstant?) {
        rounds = RoundPlanner(configuration: configuration.rounds, settings: configuration.verdict, leadingSince: now)
        verdicts = TargetVerdictPlanner(timing: configuration.targetSet, leadingSince: now, lastView: lastView)
        sources = SourcePlanner(leadingSince: now)
    }

    // MARK: Evidence

    /// Takes a member's sample and reports. A member may only report its own observations, so a report that names another observer is
    /// ignored.
    mutating func note(_ health: HealthAttachment, of member: NodeID, at now: MonotonicInstant) {
        if let sample = health.sample { rounds.note(sample, of: member) }
        if let report = health.report, report.observer == member { rounds.note(report, at: now) }
        if let report = health.targets, report.observer == member { verdicts.received(report, at: now) }
    }

    /// Forgets the samples of nodes that are no longer members, and their reports about other members.
    mutating func keep(_ membership: Membership) { rounds.keep(membership) }

    /// Has the targets judged again, because a round about them was applied or could not be proposed.
    mutating func judgeAgain(at now: MonotonicInstant) { verdicts.targetSetChanged(at: now) }

    /// Has planned maintenance examined again, because it may now select other targets or members.
    mutating func targetsOrMembersChanged() { maintenance.viewChanged() }

    /// How many probers can fail before a target loses its verdict.
    var tolerance: TargetTolerance? { verdicts.tolerance }

    func targetReports(at now: MonotonicInstant) -> [TargetReport] { verdicts.reports(at: now) }

    // MARK: Planning

    /// When the next regular round is due.
    var nextDue: MonotonicInstant { rounds.nextDue }

    /// Whether the minimum time between two rounds has passed.
    func isSpaced(at now: MonotonicInstant) -> Bool { rounds.isSpaced(at: now) }

    mutating func planMaintenance(_ view: ClusterHealthView, time: ClusterTime, wall: WallTime, mayBegin: Bool) -> MaintenancePlanner.Step?
    {
        maintenance.plan(view, time: time, wall: wall, mayBegin: mayBegin)
    }

    mutating func planVerdicts(_ view: ClusterHealthView, time: ClusterTime, at moment: Moment) -> TargetSetRound? {
        verdicts.plan(view, time: time, at: moment.monotonic)
    }

    /// Whether a member's poll of a source may change the target set.
    mutating func admits(_ report: SourceReport, view: ClusterHealthView, at moment: Moment) -> Bool {
        sources.admits(report, view: view, at: moment.monotonic)
    }

    /// Plans a change that no command has asked for: a feature level that has become due, or the mark of a source that has become stale.
    func planUpkeep(_ view: ClusterHealthView, at moment: Moment) -> TargetSetRound? {
        if let level = view.dueLevel { return view.targetSet.round(with: TargetSetChange(), level: level) }
        let stale: TargetSetChange? = sources.plan(view.targetSet, at: moment.monotonic, wallTime: moment.wall)
        return stale.map { view.targetSet.round(with: $0, level: FeatureLevel.modules) }
    }

    /// Returns the round to propose now, with the members' verdicts and the outages. Nil if no round is due.
    mutating func planRound(
        _ view: ClusterHealthView, with targets: PlannedTargetSet?, holds: PageHolds, time: ClusterTime, at moment: Moment
    ) -> HealthRound? {
        let now: MonotonicInstant = moment.monotonic
        guard var round = rounds.plan(view: view, clusterTime: time, at: now, wall: moment.wall, isPressed: targets != nil) else {
            return nil
        }
        rounds.proposed(round, at: now)
        round.targetSet = targets?.part
        // If the round carries a requested change, such as a new target list, it may already fill a whole entry. Then plan its outages
        // without the probers' reports, to keep that part small.
        let reports: [TargetReport] = targets?.encoded == nil ? verdicts.agedReports(at: now) : []
        let outlines: [TargetReport] = reports.isEmpty ? [] : verdicts.outlines(at: now)
        round.outages = outages.plan(after: view, holds: holds, reports: reports, outlines: outlines, at: round.clusterTime)
        return round
    }
}
