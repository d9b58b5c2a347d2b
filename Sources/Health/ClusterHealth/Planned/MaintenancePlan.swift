public import RaftCore

/// A maintenance between two wall-clock times. It is either planned by an operator, or one occurrence of a recurring window.
///
/// A plan has no time zone. The node that reads a calendar converts it to instants, because the nodes' time zone files may differ.
///
/// A running plan puts its members or targets in ordinary maintenance, so alerts, uptime and metrics need not know about plans. A plan
/// remembers its targets by name, because a target gets a new ID when its address changes, or when it is removed and added again.
public struct MaintenancePlan: Equatable, Sendable {
    public var subject: Subject
    public var start: WallTime
    public var end: WallTime
    public var reason: String
    /// Whether this is an occurrence of a recurring window. While an occurrence runs, it covers whichever targets match its subject at that
    /// moment. Any other plan chooses its targets once, at its start.
    public var isRecurring: Bool
    /// The maintenance that the plan has assigned to its member or targets. Nil before the plan starts. `MaintenancePlanner` compares with
    /// this value to tell the plan's maintenance from one that an operator has set directly.
    public var given: Membership.Maintenance?
    /// The sorted `NameKey`s of the targets that the plan has chosen. Empty before the plan starts, for a member's plan, and for an
    /// occurrence of a recurring window.
    public var chosen: [UInt64] = []

    public enum Subject: Equatable, Sendable {
        case member(NodeID)
        case target(String)
        /// The targets that have all of these labels, by the rules of `TargetSelector`. The labels are sorted by name.
        case labels([Target.Label])

        public func covers(_ target: Target) -> Bool {
            switch self {
            case .member: false
            case .target(let name): MaskedName.isForm(target.name, of: name)
            case .labels(let labels): TargetSelector(labels).matches(target)
            }
        }

        /// Whether both subjects are equal. A label's name as the user wrote it counts as equal to its name in the metrics, and a
        /// target's name with a secret as equal to its masked form in `other`.
        func isSame(as other: Subject) -> Bool {
            if case (.target(let own), .target(let name)) = (self, other), MaskedName.isForm(name, of: own) { return true }
            guard case (.labels(let own), .labels(let others)) = (self, other) else { return self == other }
            return TargetSelector(own).isSame(as: TargetSelector(others))
        }
    }

    /// How much longer the assigned maintenance (`given`) lasts than the plan. A plan ends by the wall clock and a maintenance by cluster
    /// time, and the two clocks drift slightly. With the margin, the leader ends the plan before the maintenance expires. So if another
    /// plan follows immediately, there is no gap between the two maintenances.
    static let marginMilliseconds: UInt64 = 500
    /// How far the end of the assigned maintenance may drift from the intended end before the maintenance is assigned again. This must be
    /// less than `marginMilliseconds`.
    static let toleranceMilliseconds: UInt64 = 400

    public init(subject: Subject, start: WallTime, end: WallTime, reason: String, isRecurring: Bool = false) {
        self.subject = subject
        self.start = start
        self.end = end
        self.reason = reason
        self.isRecurring = isRecurring
    }

    public func covers(_ target: Target) -> Bool { subject.covers(target) }

    /// Whether the running plan includes the target, ignoring exemptions.
    public func includes(_ target: Target) -> Bool { includes(target, key: NameKey.of(target.name)) }

    func includes(_ target: Target, key: UInt64) -> Bool { isRecurring ? covers(target) : chosen.position(of: key) != nil }

    /// Whether both are the same plan, regardless of whether they have begun.
    func isSame(as other: MaintenancePlan) -> Bool {
        (subject, start, end, reason, isRecurring) == (other.subject, other.start, other.end, other.reason, other.isRecurring)
    }

    /// A copy of this plan that ends at its start, which marks it as cancelled. The copy stays in the schedule until the leader has ended
    /// the maintenance that the plan assigned.
    var withdrawn: MaintenancePlan {
        var plan: MaintenancePlan = self
        plan.end = start
        return plan
    }

    /// The maintenance that the plan assigns now. Nil before the plan's start and after its end.
    ///
    /// The end is recomputed in cluster time, because cluster time stops while all nodes are down and the wall clock does not.
    func maintenance(at time: ClusterTime, wall: WallTime) -> Membership.Maintenance? {
        guard start <= wall, wall < end else { return nil }
        let left: UInt64 = min(UInt64(truncatingIfNeeded: end.milliseconds &- wall.milliseconds), 1 << 48)
        let wanted: Membership.Maintenance = Membership.Maintenance(
            endMilliseconds: time.milliseconds + left + Self.marginMilliseconds, reason: reason)
        return given?.isClose(to: wanted) == true ? given : wanted
    }
}

extension Membership.Maintenance {
    func isClose(to other: Membership.Maintenance) -> Bool {
        let distance: UInt64 = max(endMilliseconds, other.endMilliseconds) - min(endMilliseconds, other.endMilliseconds)
        return reason == other.reason && distance <= MaintenancePlan.toleranceMilliseconds
    }
}
