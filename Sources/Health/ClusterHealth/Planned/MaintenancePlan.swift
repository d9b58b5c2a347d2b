public import RaftCore

/// A maintenance between two wall-clock times. It is either planned by an operator, or one occurrence of a recurring window.
///
/// A plan has no time zone. The node that reads a calendar converts it to instants, because the nodes' time zone files may differ.
///
/// A running plan puts its subjects in ordinary maintenance, so alerts, uptime and metrics need not know about plans. A plan remembers its
/// targets by name, because a target gets a new ID when it moves or returns.
public struct MaintenancePlan: Equatable, Sendable {
    public var subject: Subject
    public var start: WallTime
    public var end: WallTime
    public var reason: String
    /// Whether this is an occurrence of a recurring window. An occurrence follows changes of the labels while it runs, whereas any other
    /// plan chooses its targets once, at its start.
    public var isRecurring: Bool
    /// The maintenance that the plan has assigned to its subjects, by which the planner recognises them later. Nil before the plan starts.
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
            case .target(let name): target.name == name
            case .labels(let labels): TargetSelector(labels).matches(target)
            }
        }

        /// Whether both subjects are equal, treating a label's written and exported names as the same.
        func isSame(as other: Subject) -> Bool {
            guard case (.labels(let own), .labels(let others)) = (self, other) else { return self == other }
            return TargetSelector(own).isSame(as: TargetSelector(others))
        }
    }

    /// How much longer than its plan a maintenance lasts. A plan ends by the wall clock and a maintenance by cluster time, and the two
    /// clocks drift slightly. The margin lets the leader end the plan before the maintenance expires, so a plan that follows immediately
    /// leaves no gap.
    static let marginMilliseconds: UInt64 = 500
    /// How far the end of an assigned maintenance may drift before it is assigned again. This must be less than the margin.
    static let toleranceMilliseconds: UInt64 = 400

    public init(subject: Subject, start: WallTime, end: WallTime, reason: String, isRecurring: Bool = false) {
        (self.subject, self.start, self.end, self.reason, self.isRecurring) = (subject, start, end, reason, isRecurring)
    }

    public func covers(_ target: Target) -> Bool { subject.covers(target) }

    /// Whether the running plan includes the target, ignoring exemptions.
    public func includes(_ target: Target) -> Bool { includes(target, key: NameKey.of(target.name)) }

    func includes(_ target: Target, key: UInt64) -> Bool { isRecurring ? covers(target) : chosen.position(of: key) != nil }

    /// Whether both are the same plan, regardless of whether they have begun.
    func isSame(as other: MaintenancePlan) -> Bool {
        (subject, start, end, reason, isRecurring) == (other.subject, other.start, other.end, other.reason, other.isRecurring)
    }

    /// This plan with zero length. It stays in the schedule until the leader has ended the maintenance that it assigned.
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
