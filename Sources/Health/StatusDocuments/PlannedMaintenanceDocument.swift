/// A plan, or an occurrence of a window, that is not over. It has one of `member`, `target` and `labels`.
public struct PlannedMaintenanceDocument: Codable, Equatable, Sendable {
    public var member: String?
    public var target: String?
    /// Empty for all targets.
    public var labels: LabelsDocument?
    /// What people call the member, the target or the group.
    public var title: String
    public var start: Timestamp
    public var end: Timestamp
    public var reason: String
    /// Whether it is an occurrence of a window in `--maintenance.file`.
    public var isRecurring: Bool
    public var hasBegun: Bool = false

    enum CodingKeys: String, CodingKey {
        case member, target, labels, title, start, end, reason
        case isRecurring = "recurring"
        case hasBegun = "begun"
    }

    public init(title: String, start: Timestamp, end: Timestamp, reason: String, isRecurring: Bool) {
        (self.title, self.start, self.end, self.reason, self.isRecurring) = (title, start, end, reason, isRecurring)
    }
}
