public import RaftCore

/// Maintenance between two times of the wall clock: planned by an operator, or one occurrence of a recurring window.
///
/// It has no time zone. The node that reads a calendar turns it into instants, because the nodes' zone files may differ.
///
/// It gives ordinary maintenance, so alerts, uptime and metrics know nothing of plans. It remembers its targets by name, because their IDs
/// change when they move or return.
public struct MaintenancePlan: Equatable, Sendable {
    public var subject: Subject
    public var start: WallTime
    public var end: WallTime
    public var reason: String
    /// An occurrence follows the labels while it runs. Any other plan chooses its targets at its start.
    public var isRecurring: Bool
    /// The maintenance that it has given, by which its targets are recognised; nil before its start.
    public var given: Membership.Maintenance?
    /// The `NameKey`s of the targets that it has chosen, ascending; empty for an occurrence.
    public var chosen: [UInt64] = []

    public enum Subject: Equatable, Sendable {
        case member(NodeID)
        case target(String)
        /// The targets that have all of them, as `TargetSelector` finds them. Ascending by name.
        case labels([Target.Label])

        public func covers(_ target: Target) -> Bool {
            switch self {
            case .member: false
            case .target(let name): target.name == name
            case .labels(let labels): TargetSelector(labels).matches(target)
            }
        }

        /// Equal, but for how labels are named.
        func isSame(as other: Subject) -> Bool {
            guard case (.labels(let own), .labels(let others)) = (self, other) else { return self == other }
            return TargetSelector(own).isSame(as: TargetSelector(others))
        }
    }

    /// The cluster's time and the wall clock are never quite level. With this margin the leader ends a plan before its maintenance
    /// expires, so a plan that follows at once leaves no gap.
    static let marginMilliseconds: UInt64 = 500
    /// An end that is further off is set again. Less than the margin.
    static let toleranceMilliseconds: UInt64 = 400

    public init(subject: Subject, start: WallTime, end: WallTime, reason: String, isRecurring: Bool = false) {
        (self.subject, self.start, self.end, self.reason, self.isRecurring) = (subject, start, end, reason, isRecurring)
    }

    public func covers(_ target: Target) -> Bool { subject.covers(target) }

    /// Whether the target is in it while it runs, exemptions aside.
    public func includes(_ target: Target) -> Bool { includes(target, key: NameKey.of(target.name)) }

    func includes(_ target: Target, key: UInt64) -> Bool { isRecurring ? covers(target) : chosen.position(of: key) != nil }

    /// Whether both are the same, whether or not they have begun.
    func isSame(as other: MaintenancePlan) -> Bool {
        (subject, start, end, reason, isRecurring) == (other.subject, other.start, other.end, other.reason, other.isRecurring)
    }

    /// Without a length. It stays in the schedule until the leader has ended what it has given.
    var withdrawn: MaintenancePlan {
        var plan: MaintenancePlan = self
        plan.end = start
        return plan
    }

    /// The maintenance that it gives now; nil before its start and after its end.
    ///
    /// The cluster's time stops while all nodes are down, so the end in that time moves.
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
