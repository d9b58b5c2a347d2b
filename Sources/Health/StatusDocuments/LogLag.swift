/// How far a member's log trails the cluster's. Both the headline and the finding `member_behind` use this definition.
public enum LogLag: Sendable {
    /// For how long the member has lacked a log entry. Only the leader can measure this.
    case measured(Duration)
    /// An estimate that any node can make, from the last index that the member has applied and the view's index.
    case estimated(applied: UInt64, of: UInt64)

    /// The lag beyond which a member is behind.
    private static let tolerated: Duration = .seconds(60)
    /// The assumed time between two log entries. Even an idle cluster writes one or two entries a second. The value is shorter than that
    /// interval, so the estimated lag errs on the low side.
    private static let entryTime: Duration = .milliseconds(300)

    public var isBehind: Bool { duration > Self.tolerated }

    private var duration: Duration {
        switch self {
        case .measured(let duration): duration
        case .estimated(let applied, let index): Self.entryTime * Int32(clamping: index - min(index, applied))
        }
    }
}
