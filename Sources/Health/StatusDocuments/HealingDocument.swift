/// The voters whose stores went back, while they keep the cluster from electing a leader. The headline, the log and the alert share its
/// words.
public struct HealingDocument: Codable, Equatable, Sendable {
    /// Ascending, and never empty.
    public var members: [String]
    /// The voters that they wait for, ascending.
    public var awaited: [String]
    /// The running node with the newest data. Absent until this node has heard the logs of all voters that it reaches.
    public var newest: String?

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case members, awaited, newest }

    public init(members: [String], awaited: [String], newest: String?) {
        self.members = members
        self.awaited = awaited
        self.newest = newest
    }

    /// Such as `the store of b went back, and cannot heal without c`.
    public var cause: String {
        let loss: String = "the \(members.count == 1 ? "store" : "stores") of \(Words.list(members)) went back"
        return awaited.isEmpty ? loss : "\(loss), and cannot heal without \(Words.list(awaited))"
    }

    public var advice: String {
        guard !awaited.isEmpty else {
            return "Wait a few seconds, and do not empty a storage path. If this lasts, run 'quorum-exporter status' on the other nodes."
        }
        let gone: String = Words.list(awaited, joinedBy: "or")
        return "Start \(Words.list(awaited)), or repair the network, and do not empty a storage path. "
            + "If \(gone) cannot run again with its store, and no node has a leader, stop all nodes and run "
            + "'quorum-exporter recover' on \(newest ?? "the one with the newest data")."
    }
}
