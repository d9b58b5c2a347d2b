/// What one node may say about one member. `ClusterStanding` decides it, and the outlets only word it.
public struct MemberStanding: Equatable, Sendable {
    public let name: String
    public let id: String
    public let isVoter: Bool
    public let contact: Contact
    /// Whether the quorum can rely on it. A flapping voter counts as soon as it keeps up, although its verdict is still `down`.
    public let counts: Bool
    /// The majority's verdict. Nil while the view is stale, because that verdict is then about the past.
    public let verdict: MemberStateDocument?
    /// Nil when nobody needs to act.
    public let remedy: Remedy?

    /// Whether a member responds to this node.
    public enum Contact: String, Equatable, Sendable {
        case responds
        /// A connection is open, and nothing arrives. The kernel keeps the connections of a frozen process.
        case silent
        case disconnected

        /// - Parameter isHeard: by this node's observer; nil if that is not known.
        public init(isLinkUp: Bool, isHeard: Bool?) { self = !isLinkUp ? .disconnected : isHeard == false ? .silent : .responds }
    }

    /// What a person should do.
    public enum Remedy: Equatable, Sendable {
        /// Start it, or restart it if it hangs.
        case start
        /// It runs again, and its verdict follows by itself.
        case wait
        /// It runs, and cannot dial these members.
        case connect([String])
        /// It runs with another store, so it has to be removed and join again.
        case rejoin
        /// Its store went back. `HealingDocument` says whom it waits for.
        case heal
        /// It is a learner that has caught up, and the voters are too few to survive a failure.
        case promote
    }

    public var responds: Bool { contact == .responds }
}

extension PeerDocument {
    public var contact: MemberStanding.Contact { MemberStanding.Contact(isLinkUp: isLinkUp, isHeard: responds) }
}

extension MemberStateDocument {
    /// Whether it is down, and has not returned.
    var isAway: Bool { isUp == false && respondsAgain != true }
}
