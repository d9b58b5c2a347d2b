/// The state of a member in the view. Exactly one holds at a time.
public enum MemberState: UInt8, Equatable, Sendable, CaseIterable {
    /// The member has not sent a sample yet.
    case unknown = 0
    case up = 1
    /// Some observers have lost the member, but not a majority. Or no observer has heard from the member yet.
    case suspect = 2
    /// The member is reachable, but reports itself as degraded.
    case degraded = 3
    /// A majority of the observers has lost the member, or the member has shut down.
    case down = 4
    /// An operator has put the member in maintenance.
    case maintenance = 5

    /// The value of the metric label `state`.
    public var label: String {
        switch self {
        case .unknown: return "unknown"
        case .up: return "up"
        case .suspect: return "suspect"
        case .degraded: return "degraded"
        case .down: return "down"
        case .maintenance: return "maintenance"
        }
    }
}

/// Why a member is down.
public enum DownReason: UInt8, Equatable, Sendable, CaseIterable {
    case silent = 1
    case refused = 2
    case closed = 3
    case stopped = 4

    /// The value of the metric label `reason`.
    public var label: String {
        switch self {
        case .silent: return "silent"
        case .refused: return "refused"
        case .closed: return "closed"
        case .stopped: return "stopped"
        }
    }
}
