public import RaftCore

/// What is true of one target in a `ViewReading`.
///
/// A status refers to its reading, and derives each value when it is asked. So a pass over 20,000 targets allocates nothing.
public struct TargetStatus: Sendable {
    let reading: ViewReading
    /// The target's position in the target set.
    public let position: Int

    // MARK: What the target is

    public var id: TargetID { reading.view.targetSet.rows[position].id }
    public var name: String { reading.view.targetSet.targets[position].name }
    /// What people call the target.
    public var title: String { reading.list?.titles[position] ?? name }
    /// The title, or nil if that equals the name.
    public var distinctTitle: String? { title == name ? nil : title }
    public var published: PublishedTarget { reading.list?.published[position] ?? PublishedTarget(target) }
    /// The target as the user wrote it, for probes and selectors. It can have secrets, so show `published` instead.
    public var target: Target { reading.view.targetSet.targets[position] }
    public var isImported: Bool { reading.view.targetSet.rows[position].isImported }
    /// Whether the target was imported, and no source lists it any more.
    public var isMissing: Bool { reading.view.targetSet.rows[position].isMissing }
    /// The target that this one depends on.
    public var parent: TargetStatus? { reading.view.targetSet.dependencies.parent(of: position).map { reading[$0] } }

    // MARK: The present

    public var state: TargetState { reading.overview.states[position] }
    /// Whether enough probers vote on the target. A new target has data before its first verdict.
    public var hasData: Bool { reading.view.targetSet.hasData(at: position) }
    /// The verdict, also during maintenance. Nil before the first one, and while the target has no data.
    public var isUp: Bool? { reading.view.targetSet.isUp(at: position) }
    /// The problem of the verdict. Set exactly while `isUp` is false.
    public var problem: TargetProblem? { hasData ? lastProblem : nil }
    /// The start of the incident in which the target went down. Set exactly while `isUp` is false.
    public var incident: WallTime? { isUp == false ? reading.view.targetSet.rows[position].incident : nil }
    /// Whether the target has often changed between up and down recently, whatever its state is now.
    public var isFlapping: Bool { reading.view.targetSet.rows[position].isFlapping(at: reading.time) }
    /// The warnings. A target in maintenance has none.
    public var warnings: TargetWarnings { reading.overview.warnings[position] }
    /// Set exactly while `state` is `.maintenance`.
    public var maintenance: Membership.Maintenance? {
        state == .maintenance ? reading.view.targetSet.maintenance(of: id, at: reading.time) : nil
    }

    /// When the target entered `state`. Nil in maintenance and without data, because the view does not record when those began.
    public var stateSince: WallTime? { hasData && state != .maintenance ? shownSince : nil }
    /// Since when the target has been up, or when its outage began. Set exactly while `isUp` is.
    public var since: WallTime? { isUp == nil ? nil : failure?.since ?? shownSince }

    /// When and why the target went down. Set exactly while `isUp` is false. Both values normally come from the `outage`. A target that
    /// failed during maintenance has none, so its verdict is used instead.
    public var failure: (since: WallTime, reason: String)? {
        guard let problem else { return nil }
        return outage.map { ($0.since, $0.reason) } ?? (verdictWall, problem.label)
    }

    /// The open outage. An outage stays open if the down target enters maintenance or has no data.
    public var outage: Outage.Details? { reading.view.outage(ofTargetAt: position) }

    // MARK: The past

    /// The last verdict, even if it is out of date. Nil before the first one.
    public var wasUp: Bool? { reading.view.targetSet.rows[position].isUp }
    /// Set exactly while `wasUp` is false.
    public var lastProblem: TargetProblem? { reading.view.targetSet.rows[position].problem }
    /// When the last verdict was made, or when the target was added.
    public var verdictAt: ClusterTime { reading.view.targetSet.rows[position].since }
    public var verdictWall: WallTime { reading.view.targetSet.rows[position].sinceWall }
    /// Whether a round has marked this very target as having no data. A blind target set marks no target.
    public var isMarkedWithoutData: Bool { reading.view.targetSet.rows[position].hasNoData }
    public var timesUp: UInt32 { reading.view.targetSet.rows[position].timesUp }
    public var timesDown: UInt32 { reading.view.targetSet.rows[position].timesDown }
    /// The latest outages, newest first.
    public var outages: [Outage] { reading.view.outages(ofTargetAt: position) }

    private var shownSince: WallTime { reading.view.targetSet.rows[position].shownSince(resumedAt: reading.resumedAt) }
}

extension TargetState {
    /// The state under the name that a member would have. As with members, flapping is no state of its own.
    public var asMemberState: MemberState {
        switch self {
        case .down: .down
        case .unknown: .unknown
        case .maintenance: .maintenance
        case .up, .flapping: .up
        }
    }
}
