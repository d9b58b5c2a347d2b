package import StatusDocuments

package func member(_ name: String, state: String = "up", reason: String? = nil, since: Int64? = nil) -> MemberStateDocument {
    MemberStateDocument(
        member: name, id: name, role: "voter", address: "127.0.0.1:1", webURL: "http://127.0.0.1:2", state: state, isUp: state == "up",
        since: since.map { Timestamp(milliseconds: $0) }, downReason: reason, isFlapping: false, observersReaching: 2, transitions: [])
}

package func view(leader: String, term: UInt64 = 3, _ members: [MemberStateDocument]) -> ViewDocument {
    ViewDocument(
        cluster: ClusterDocument(name: "demo"), leader: LeaderDocument(member: leader, id: "1", webURL: nil), term: term, index: 120,
        roundAt: nil, members: members, links: [])
}

package func status(_ name: String, role: String = "follower", term: UInt64 = 3, leader: String? = "b") -> StatusDocument {
    StatusDocument(
        node: MemberDocument(member: name, id: name, role: "voter", address: "127.0.0.1:1", webURL: "http://127.0.0.1:2"),
        cluster: ClusterDocument(name: "demo"), version: "1.2.3", role: role, term: term,
        leader: leader.map { LeaderDocument(member: $0, id: $0, webURL: nil) }, commitIndex: 119, appliedIndex: 118, lastLogIndex: 120,
        failureTolerance: role == "leader" ? 1 : nil, isReady: true, isServing: role == "leader",
        peers: [PeerDocument(member: "z", id: "9", isLinkUp: true, roundTripSeconds: 0.000_25)], members: [])
}
