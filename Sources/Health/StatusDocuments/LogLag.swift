/// How far a member's log trails the cluster's. The headline and the finding `member_behind` both ask it.
public enum LogLag: Sendable {
    /// For how long the member has lacked an entry, which only the leader knows.
    case measured(Duration)
    /// What every node sees at once: the last entry that the member has applied, and the last one of the view.
    case estimated(applied: UInt64, of: UInt64)

    /// As in `rules/quorum.rules.yml`.
    private static let tolerated: Duration = .seconds(60)
    /// A cluster at rest writes one or two entries a second, so the estimate is too low rather than too high.
    private static let entryTime: Duration = .milliseconds(300)

    public var isBehind: Bool { duration > Self.tolerated }

    private var duration: Duration {
        switch self {
        case .measured(let duration): duration
        case .estimated(let applied, let index): Self.entryTime * Int32(clamping: index - min(index, applied))
        }
    }
}
