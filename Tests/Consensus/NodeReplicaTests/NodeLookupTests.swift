import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

@Suite struct NodeLookupTests {
    private let lookup = NodeLookup(name: "d", address: "d:1")

    private func hello(_ name: String = "d", clusterID: ClusterID? = nil) -> Hello {
        var hello = Guests.hello(name, incarnation: 9, clusterID: clusterID)
        hello.webURL = "http://d:2"
        return hello
    }

    private var found: NodeLookup.Outcome {
        .node(Membership.Member(id: NodeID(9), name: "d", role: .learner, address: "d:1", webURL: "http://d:2"))
    }

    @Test func aWaitingNodeIsFoundAtTheAddressThatTheOperatorGave() { #expect(lookup.outcome(hello(), refusal: nil) == found) }

    @Test func whatHappensElsewhereSaysNothing() {
        let elsewhere = PeerEndpoint(name: "d", address: "x:1")
        #expect(lookup.outcome(in: .refusedByPeer(elsewhere, Rejection(reason: .otherCluster, text: ""))) == nil)
        #expect(lookup.outcome(in: .contact(ConnectionID(9), roundTrip: nil)) == nil)
    }

    @Test func oneThatTakesThePlaceOfAMemberIsFoundThoughItsHelloIsRefused() {
        func cut(_ cause: RejectionCause, _ hello: Hello) -> NodeLookup.Outcome {
            lookup.outcome(hello, refusal: Refusal(cause: cause, text: "why"))
        }
        #expect(cut(.incarnation, hello()) == found)
        #expect(cut(.memberName, hello("z")) == .nothing("the node there calls itself z"))
        #expect(cut(.certificate, hello()) == .nothing("why"))
    }

    @Test func oneThatBelongsToAClusterCannotBeTakenIn() {
        guard case .nothing(let reason) = lookup.outcome(hello(clusterID: ClusterID(high: 1, low: 1)), refusal: nil) else {
            return #expect(Bool(false), "it was found")
        }
        #expect(reason.contains("belongs to cluster"))
    }

    @Test(arguments: [(1, 1), (60, 5)]) func anEmptyAddressIsDialledUntilTheTimeout(given: Int, seconds: Int) throws {
        var tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])])
        func outcomes() -> [NodeLookup.Outcome] {
            tested.effects.compactMap { if case .respondToLookup(_, let outcome) = $0 { outcome } else { nil } }
        }
        tested.take(.lookup(NodeLookup(name: "d", address: "d:1", within: .seconds(given)), replacing: nil, ticket: 1))
        for (address, isRefused) in [("d:1", false), ("d:1", true), ("x:1", false)] {
            tested.take(.network(.dialFailed(PeerEndpoint(name: "d", address: address), problem: "no route", isRefused: isRefused)))
        }
        tested.pass(.seconds(seconds) - .milliseconds(1))
        #expect(outcomes() == [] && tested.dials == ["d:1"])
        tested.pass(.milliseconds(1))
        #expect(outcomes() == [.nothing("connection refused: no process listens there")] && tested.dials == [])
    }

    @Test func aRejectionEndsTheLookup() {
        let there = PeerEndpoint(name: nil, address: "d:1")
        let refusal = Rejection(reason: .certificateMismatch, text: "another")
        #expect(lookup.outcome(in: .refusedByPeer(there, refusal)) == .nothing("it refuses: another"))
    }

    @Test func theAdviceOfANodeThatFoundedItsOwnClusterIsNotPassedOn() {
        let refusal = Rejection(reason: .otherCluster, text: "Stop the former members")
        let outcome = lookup.outcome(in: .refusedByPeer(PeerEndpoint(name: nil, address: "d:1"), refusal))
        #expect(outcome == .nothing("it belongs to another cluster, or has another --cluster.name"))
    }
}
