public import ClusterHealth
public import RaftCore

/// A new node's request to be added to the cluster. Any member forwards it to the leader.
public struct JoinRequest: Equatable, Sendable {
    /// A number that the sender chooses, and that the reply repeats.
    public var sequence: UInt64
    public var incarnation: NodeID
    public var name: String
    public var address: String
    public var webURL: String

    /// The name, the address and the URL have the same length limits as in a hello.
    public init(sequence: UInt64, incarnation: NodeID, name: String, address: String, webURL: String) {
        self.sequence = sequence
        self.incarnation = incarnation
        self.name = name
        self.address = address
        self.webURL = webURL
    }
}

/// The response to a `JoinRequest`.
public struct JoinReply: Equatable, Sendable {
    public var sequence: UInt64
    public var outcome: Outcome

    public enum Outcome: Equatable, Sendable {
        /// The node is a member now, as a learner or as a voter.
        case joined(Membership)
        /// The request was refused, with a one-line reason for the node's log. `retry` says whether the node should keep asking.
        case refused(String, retry: Bool)
        /// The node was a member until a committed change removed it, so its process must exit.
        case removed(String)
    }

    public init(sequence: UInt64, outcome: Outcome) {
        self.sequence = sequence
        self.outcome = outcome
    }
}

/// An operator's command that a node forwards to the leader.
public struct OperatorRequest: Equatable, Sendable {
    /// A number that the forwarding node chooses, and that the reply repeats.
    public var sequence: UInt64
    public var command: Command

    public enum Command: Equatable, Sendable {
        case changeMembership(MembershipChange)
        /// Transfers leadership to this voter. Nil chooses the most up-to-date voter.
        case transferLeadership(NodeID?)
        /// Changes the target set, or its maintenance plans or notices.
        case changeTargetSet(TargetSetCommand)
    }

    public init(sequence: UInt64, command: Command) {
        self.sequence = sequence
        self.command = command
    }
}

/// The response to an `OperatorRequest`.
public struct OperatorReply: Equatable, Sendable {
    public var sequence: UInt64
    /// The one-line reason for a refusal, or nil if the command has succeeded.
    public var refusal: String?
    /// The log index at which the command was committed. It is 0 if the command was refused or needed no entry.
    public var index: LogIndex
    /// Whether the command was refused because no node can decide right now.
    public var isUnavailable: Bool
    /// For a `TargetSetCommand.end`, which maintenance the command has ended or cancelled.
    public var ended: MaintenanceEnding.Summary?
    /// The refusal's code, or nil without a refusal.
    public var code: RefusalCode?

    public init(sequence: UInt64, refusal: String?, index: LogIndex, isUnavailable: Bool = false, ended: MaintenanceEnding.Summary? = nil) {
        self.sequence = sequence
        self.refusal = refusal
        self.index = index
        self.isUnavailable = isUnavailable
        self.ended = ended
    }
}
