/// The voters whose stores were rolled back to an older state, and that wait to heal before they vote again. The headline, the log and the
/// alert all use the texts `cause` and `advice`.
public struct HealingDocument: Codable, Equatable, Sendable {
    /// The names of the voters that must heal, sorted. There is at least one.
    public var members: [String]
    /// The voters that the healing members wait for, sorted. If some of them do not respond to this node, only those are listed.
    public var awaited: [String]
    /// The running node with the newest data. Present only if there is no leader, and the healing members wait for voters of which none
    /// responds to this node.
    public var newest: String?
    /// Whether the other voters have a leader.
    public var hasLeader: Bool?

    enum CodingKeys: String, CodingKey {
        case members, awaited, newest
        case hasLeader = "has_leader"
    }

    public init(members: [String], awaited: [String], newest: String?, hasLeader: Bool = false) {
        self.members = members
        self.awaited = awaited
        self.newest = newest
        self.hasLeader = hasLeader
    }

    /// The problem as a phrase, such as `the store of b went back, and cannot heal without c`.
    public var cause: String {
        let loss: String = "the \(members.count == 1 ? "store" : "stores") of \(Words.list(members)) went back"
        return awaited.isEmpty ? loss : "\(loss), and cannot heal without \(Words.list(awaited))"
    }

    public var advice: String {
        guard !awaited.isEmpty else {
            return "Wait a few seconds, and do not empty a storage path. If this lasts, run 'quorum-exporter status' on the other nodes."
        }
        let gone: String = Words.list(awaited, joinedBy: "or")
        let check: String = Words.storeCheck(of: members)
        if hasLeader == true {
            return "\(check) Start \(Words.list(awaited)), or repair the network. The cluster has a leader, and works meanwhile. "
                + "If \(gone) cannot run again with its store, give \(Words.list(members)) a new store: see \"A lost disk\" in "
                + "docs/recovery.md. Do that also if \(gone) was removed or replaced."
        }
        return "\(check) Start \(Words.list(awaited)), or repair the network, and do not empty a storage path. "
            + "If \(gone) cannot run again with its store, and no node has a leader, stop all nodes and run "
            + "'quorum-exporter recover' on \(newest ?? "the one with the newest data")."
    }
}
