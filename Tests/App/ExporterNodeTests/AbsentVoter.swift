import NodeReplica
import RaftCore
import WireFormat

@testable import ExporterNode

/// A voter without a process. A test hands the frames that it would send to the tested node.
struct AbsentVoter {
    static let member = Membership.Member(id: NodeID(8), name: "b", role: .voter, address: "b:1", webURL: "http://b.example:1/pages")

    /// Of the tested node.
    let driver: NodeDriver
    private static let inbound = ConnectionID(1_001)
    private static let outbound = ConnectionID(1_002)

    /// Both nodes connect to each other.
    func connect() async {
        let member = AbsentVoter.member
        let hello = Hello(
            protocolVersion: 1, clusterName: "test", clusterID: ClusterID(high: 1, low: 1), memberName: member.name, incarnation: member.id,
            boot: BootID(2), programVersion: "1", listenAddress: member.address, webURL: member.webURL, kind: .node, bootstrapped: true)
        let endpoint = PeerEndpoint(id: member.id, name: member.name, address: member.address)
        await driver.perform(.network(.greeted(AbsentVoter.outbound, Greeting(hello: hello, dialled: endpoint, host: "10.0.0.8"))))
        await driver.perform(.network(.greeted(AbsentVoter.inbound, Greeting(hello: hello, host: "10.0.0.8"))))
    }

    /// Says that it leads. The tested node follows it for an election timeout.
    func lead() async { await say(.heartbeat(Heartbeat(commit: LogIndex(1), round: 1)), in: Term(5)) }

    /// Votes for the tested node until it leads.
    func elect() async throws {
        try await eventually("the election") {
            await say(.preVoteReply(VoteReply()), in: driver.snapshot.status.term.next)
            await say(.voteReply(VoteReply()), in: driver.snapshot.status.term)
            return driver.snapshot.status.role == .leader
        }
    }

    private func say(_ body: Message.Body, in term: Term) async {
        await driver.perform(.network(.frame(.raft(Message(term: term, body: body), nil), on: AbsentVoter.inbound)))
    }

    /// - Returns: the result of a body during which the tested node has followed this one. On a busy machine, that takes several attempts.
    func whileLeading<Value>(_ body: () async throws -> Value) async throws -> Value {
        while true {
            await lead()
            let value = try await body()
            // Only another heartbeat could have brought a lost leader back.
            if driver.snapshot.status.leader == AbsentVoter.member.id { return value }
            try await Task.sleep(for: .milliseconds(10))
        }
    }
}
