/// A maintenance that is running or still to come. It was either planned once, or is one occurrence of a recurring window. Exactly one of
/// `member`, `target` and `labels` is set.
public struct PlannedMaintenanceDocument: Codable, Equatable, Sendable {
    public var member: String?
    public var target: String?
    /// The labels that select the targets. An empty set selects all targets.
    public var labels: LabelsDocument?
    /// The display name of the member, the target or the group.
    public var title: String
    public var start: Timestamp
    public var end: Timestamp
    public var reason: String
    /// Whether this is an occurrence of a window in `--maintenance.file`.
    public var isRecurring: Bool
    public var hasBegun: Bool = false
    /// True for an operator's plan that covers no target, and otherwise nil.
    public var hasNoTarget: Bool?

    enum CodingKeys: String, CodingKey {
        case member, target, labels, title, start, end, reason
        case isRecurring = "recurring"
        case hasBegun = "begun"
        case hasNoTarget = "no_target"
    }

    public init(title: String, start: Timestamp, end: Timestamp, reason: String, isRecurring: Bool) {
        self.title = title
        self.start = start
        self.end = end
        self.reason = reason
        self.isRecurring = isRecurring
    }
}
