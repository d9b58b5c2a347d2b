import NodeReplica
import RaftCore
import StatusDocuments
import Testing
import WireFormat

@testable import ClusterTransport

/// Whom a node waits for, and how often it says so.
@Suite struct WaitingTests {
    private func member(_ name: String, _ id: UInt64, _ role: Membership.Role = .voter) -> Membership.Member {
        Membership.Member(id: NodeID(id), name: name, role: role, address: "\(name):1", webURL: "")
    }

    private func peer(
        _ name: String, _ id: UInt64? = nil, out: Bool = false, back: Bool = false, problem: String? = nil
    ) -> TransportStatistics.Peer {
        var peer = TransportStatistics.Peer(endpoint: PeerEndpoint(id: id.map { NodeID($0) }, name: name, address: "\(name):1"))
        peer.outboundOpen = out
        peer.inboundOpen = back
        peer.problem = problem
        return peer
    }

    private func hello(_ name: String, _ id: UInt64, cluster: ClusterID? = nil) -> Hello {
        Hello(
            protocolVersion: 1, clusterName: "test", clusterID: cluster, memberName: name, incarnation: NodeID(id), boot: BootID(id),
            programVersion: "1", listenAddress: "\(name):1", webURL: "", kind: .node, bootstrapped: cluster != nil)
    }

    private func lines(_ documents: [WaitingDocument]) -> [String] { documents.map { "\($0.member) \($0.address) \($0.reason)" } }

    @Test func aFounderWaitsForThoseThatHaveNotAnswered() {
        var bootstrap = Bootstrap(own: member("a", 1), initialNames: ["a", "b", "c", "d"])
        bootstrap.take(hello("b", 2))
        let others = ["b", "c", "d"].map { (name: String) in PeerEndpoint(name: name, address: "\(name):1") }
        let waiting = WaitingList(
            own: member("a", 1), peers: [peer("b", out: true, back: true), peer("c", problem: "connection refused"), peer("d")])
        #expect(lines(waiting.bootstrapping(bootstrap, others: others)) == ["c c:1 connection refused", "d d:1 not reached yet"])
        bootstrap.take(hello("c", 3, cluster: ClusterID(high: 1, low: 1)))
        let elsewhere = WaitingList(own: member("a", 1), peers: [peer("c", out: true, back: true), peer("d", problem: "no response")])
        let reasons = elsewhere.bootstrapping(bootstrap, others: others).map(\.reason)
        #expect(reasons.first?.hasPrefix("it belongs to a cluster without this node") == true && reasons.last == "no response")
    }

    @Test func theOthersWaitForTheFounderAtLast() {
        var bootstrap = Bootstrap(own: member("b", 2), initialNames: ["a", "b", "c"])
        for (name, id) in [("a", UInt64(1)), ("c", 3)] { bootstrap.take(hello(name, id)) }
        let waiting = WaitingList(own: member("b", 2), peers: [peer("a", out: true, back: true), peer("c", problem: "no response")])
        let others = ["a", "c"].map { (name: String) in PeerEndpoint(name: name, address: "\(name):1") }
        #expect(lines(waiting.bootstrapping(bootstrap, others: others)) == ["a a:1 \(WaitingList.bootstrapNote)"])
    }

    @Test func aMemberWaitsOnlyWhenTheVotersItReachesAreTooFew() {
        let members = [member("a", 1), member("b", 2), member("c", 3), member("l", 4, .learner)]
        let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
        let own = members[0]
        let alone = WaitingList(own: own, peers: [peer("b", 2, problem: "connection refused"), peer("c", 3, out: true), peer("l", 4)])
        #expect(
            lines(alone.quorum(of: membership)) == [
                "b b:1 connection refused", "c c:1 reached, but it has not connected to this node at a:1",
            ])
        let two = WaitingList(own: own, peers: [peer("b", 2, problem: "connection refused"), peer("c", 3, out: true, back: true)])
        #expect(two.quorum(of: membership).isEmpty, "an election is enough")
        let four = Membership(clusterID: ClusterID(high: 1, low: 1), members: members + [member("e", 5)])
        #expect(two.quorum(of: four).map(\.member) == ["b", "e"], "half of the votes elect nobody")
        let learner = WaitingList(own: members[3], peers: [peer("a", 1, out: true, back: true), peer("b", 2), peer("c", 3)])
        #expect(learner.quorum(of: membership).map(\.member) == ["b", "c"], "a learner's own vote does not count")
    }

    @Test func aNodeThatJoinsSaysWhyItWasNotTakenIn() {
        let others = ["x:1", "y:1"].map { PeerEndpoint(name: nil, address: $0) }
        let own = member("d", 9)
        let unreached = WaitingList(own: own, peers: [peer("x", problem: "name not found"), peer("y", problem: "no response")])
        #expect(lines(unreached.joining(through: others, refusal: nil)) == ["x x:1 name not found", "y y:1 no response"])
        let asked = WaitingList(own: own, peers: [peer("x", out: true, back: true), peer("y", problem: "no response")])
        #expect(lines(asked.joining(through: others, refusal: nil)) == ["x x:1 asked to add this node"])
        #expect(lines(asked.joining(through: others, refusal: "no leader")) == ["x x:1 not added yet: no leader"])
    }

    @Test func aConnectionInOneDirectionIsNamedBeforeTheClusterExists() {
        let others: [PeerEndpoint] = [PeerEndpoint(name: "a", address: "a:1")]
        var bootstrap: Bootstrap = Bootstrap(own: member("c", 3), initialNames: ["a", "c"])
        let behindNAT: WaitingList = WaitingList(own: member("c", 3), peers: [peer("a", out: true)])
        let expected: [String] = ["a a:1 reached, but it has not connected to this node at c:1"]
        #expect(lines(behindNAT.bootstrapping(bootstrap, others: others)) == expected)
        #expect(lines(behindNAT.joining(through: others, refusal: nil)) == expected)
        bootstrap.take(hello("a", 1))
        #expect(lines(behindNAT.bootstrapping(bootstrap, others: others)) == expected)
        var caller: TransportStatistics.Peer = peer("a", back: true, problem: "no response")
        caller.isHeard = true
        #expect(
            lines(WaitingList(own: member("c", 3), peers: [caller]).bootstrapping(bootstrap, others: others))
                == ["a a:1 no response at a:1, although it has connected to this node"])
    }

    @Test func theLogSaysItOnceAndAgainWhenItChanges() {
        var log = WaitingLog()
        let (b, c) = (
            WaitingDocument(member: "b", address: "b:1", reason: "connection refused"),
            WaitingDocument(member: "c", address: "c:1", reason: "name not found")
        )
        let both = "waiting for b (connection refused), c (name not found)"
        func said(_ nodes: [WaitingDocument], _ second: Int64) -> String? {
            log.line(nodes, at: MonotonicInstant(nanoseconds: second * 1_000_000_000))
        }
        #expect(said([], 0) == nil)
        #expect(said([b, c], 1) == both)
        #expect(said([b, c], 100) == nil)
        #expect(said([c], 101) == "waiting for c (name not found)")
        #expect(said([b], 103) == nil, "not within five seconds")
        #expect(said([b], 106) == "waiting for b (connection refused)")
        #expect(said([c], 200) == nil, "it alternates")
        #expect(said([c], 701) == "waiting for c (name not found)", "but it is not forgotten")
        log.ended()
        #expect(said([c], 702) == "waiting for c (name not found)")
    }
}
