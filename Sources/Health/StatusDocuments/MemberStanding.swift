/// What one node can say about one member. `ClusterStanding` decides it, and the status, the commands and the alerts only put it into
/// words.
public struct MemberStanding: Equatable, Sendable {
    public let name: String
    public let id: String
    public let isVoter: Bool
    public let contact: Contact
    /// Whether the member counts towards the quorum. A flapping voter counts as soon as it keeps up, although its verdict is still `down`.
    public let counts: Bool
    /// The majority's verdict. Nil while the view is stale, because that verdict is then about the past.
    public let verdict: MemberStateDocument?
    /// What an operator should do about the member. Nil if nothing is needed.
    public let remedy: Remedy?

    /// Whether a member responds to this node.
    public enum Contact: String, Equatable, Sendable {
        case responds
        /// A connection is open, but nothing arrives. This happens with a frozen process, because the kernel keeps its connections open.
        case silent
        case disconnected

        /// - Parameter isHeard: whether this node's `Observer` hears the member, or nil if that is not known.
        public init(isLinkUp: Bool, isHeard: Bool?) { self = !isLinkUp ? .disconnected : isHeard == false ? .silent : .responds }
    }

    /// What a person should do.
    public enum Remedy: Equatable, Sendable {
        /// Start the member, or restart it if it hangs.
        case start
        /// The member runs again, and its verdict will change without any action.
        case wait
        /// The member runs, but cannot dial the named members.
        case connect([String])
        /// The member runs with a different store, so it needs its old one back, or must be removed and join again.
        case rejoin
        /// The member's store was rolled back. `HealingDocument` says which voters it waits for.
        case heal
        /// The member is a learner that has caught up, and there are too few voters to survive a failure.
        case promote
    }

    public var responds: Bool { contact == .responds }
}

extension PeerDocument {
    public var contact: MemberStanding.Contact { MemberStanding.Contact(isLinkUp: isLinkUp, isHeard: responds) }
}

extension MemberStateDocument {
    /// Whether the member is down and does not respond again yet.
    var isAway: Bool { isUp == false && respondsAgain != true }
}
