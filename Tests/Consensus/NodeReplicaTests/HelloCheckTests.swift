import ClusterHealth
import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

struct HelloCheckTests {
    private let ours = ClusterID(high: 1, low: 1)
    private let theirs = ClusterID(high: 2, low: 2)

    private func cause(
        _ hello: Hello, own: Hello = Guests.hello("a", incarnation: 1), membership: [(name: String, id: NodeID)] = [],
        isComplete: Bool = false, removed: [NodeID] = [],
        expected: PeerEndpoint? = nil
    ) -> RejectionCause? {
        HelloCheck(own: own, members: membership, isComplete: isComplete, removed: removed, expected: expected).refusal(of: hello)?.cause
    }

    @Test func `a peer of the same cluster is let in`() {
        #expect(cause(Guests.hello("b", incarnation: 2)) == nil)
        #expect(cause(Guests.hello("b", incarnation: 2), membership: [("b", NodeID(2))]) == nil)
        #expect(cause(Guests.hello("b", incarnation: 2), expected: PeerEndpoint(id: NodeID(2), name: "b", address: "")) == nil)
    }

    @Test func `versions outside of the supported range are refused`() {
        let newest = Hello.protocolVersions.upperBound
        #expect(cause(Guests.hello("b", incarnation: 2, version: newest + 1)) == .protocolVersion)
        #expect(cause(Guests.hello("b", incarnation: 2, version: 0)) == .protocolVersion)
    }

    @Test func `a program that does not understand the log is refused and told which version to install`() {
        let check = HelloCheck(own: Guests.hello("a", incarnation: 1), requiredLevel: FeatureLevel.own + 1, expected: nil)
        var hello = Guests.hello("b", incarnation: 2)
        #expect(check.refusal(of: hello)?.cause == .protocolVersion && check.refusal(of: hello)?.text.contains("lacks a feature") == true)
        hello.featureLevel += 1
        #expect(check.refusal(of: hello) == nil)
    }

    @Test(arguments: 0...FeatureLevel.own) func `a program before the oldest peer is refused, whatever the log has`(level: UInt32) {
        var hello = Guests.hello("b", incarnation: 2)
        hello.featureLevel = level
        let refusal = HelloCheck(own: Guests.hello("a", incarnation: 1), expected: nil).refusal(of: hello)
        #expect(refusal?.text.contains(#"install \#(level < 12 ? "2.0.0" : "2.1.0") on "a" first"#) == (level < 13 ? true : nil))
    }

    @Test func `another cluster is refused by name, and by identity when both have one`() {
        let own = Guests.hello("a", incarnation: 1, clusterID: ours)
        #expect(cause(Guests.hello("b", incarnation: 2, cluster: "other")) == .clusterName)
        #expect(cause(Guests.hello("b", incarnation: 2, clusterID: theirs), own: own) == .clusterID)
        #expect(cause(Guests.hello("b", incarnation: 2, clusterID: ours), own: own) == nil)
        #expect(cause(Guests.hello("b", incarnation: 2), own: own) == nil)
        #expect(cause(Guests.hello("b", incarnation: 2, clusterID: theirs)) == nil)
    }

    @Test func `the node itself, its name, an agent and an unexpected member are refused`() {
        let own = Guests.hello("a", incarnation: 1)
        #expect(cause(own, own: own) == .selfConnection)
        #expect(cause(Guests.hello("a", incarnation: 9), own: own) == .memberName)
        #expect(cause(Guests.hello("b", incarnation: 2), expected: PeerEndpoint(name: "c", address: "")) == .memberName)
        var agent = Guests.hello("b", incarnation: 2)
        agent.kind = .agent
        #expect(cause(agent) == .memberName)
    }

    @Test func `a node that reached itself is told which settings lead there`() {
        let own = Guests.hello("b", incarnation: 2)
        let refusal = HelloCheck(own: own, expected: PeerEndpoint(name: "a", address: "a:1")).refusal(of: own)
        #expect(refusal?.text.hasPrefix("the dialled address leads to this node itself, \"b\". Check --cluster.member") == true)
    }

    @Test func `a wiped member is refused and told what to do`() {
        let check = HelloCheck(own: Guests.hello("a", incarnation: 1), members: [("b", NodeID(2))], expected: nil)
        let refusal = check.refusal(of: Guests.hello("b", incarnation: 3))
        #expect(refusal?.cause == .incarnation)
        #expect(refusal?.text.contains("members remove b") == true)
        #expect(refusal?.text.contains("--cluster.join and an empty --storage.path") == true)
        #expect(cause(Guests.hello("b", incarnation: 3), expected: PeerEndpoint(id: NodeID(2), name: "b", address: "")) == .incarnation)
    }

    @Test func `one that belonged and is no member now is told so by who knows all members, and by nobody else`() {
        let own = Guests.hello("a", incarnation: 1, clusterID: ours)
        let belonged = Guests.hello("z", incarnation: 7, clusterID: ours)
        let members: [(name: String, id: NodeID)] = [("a", NodeID(1)), ("b", NodeID(2))]
        #expect(cause(belonged, own: own, membership: members, isComplete: true) == .removed)
        #expect(cause(belonged, own: own, membership: members) == nil, "it may have joined while this node was away, and lead by now")
        #expect(cause(belonged, own: own, isComplete: true) == nil)
        #expect(cause(Guests.hello("z", incarnation: 7), own: own, membership: members, isComplete: true) == nil)
        #expect(cause(belonged, own: own, membership: [("z", NodeID(7))], isComplete: true) == nil)
        let joined = Guests.hello("z", incarnation: 7)
        #expect(cause(joined, own: own, membership: members, isComplete: true, removed: [NodeID(7)]) == .removed, "its hello is of before")
    }

    @Test func `one that asks to join is not taken for removed by the entries it has, only by who saw it removed`() {
        let own = Guests.hello("a", incarnation: 1, clusterID: ours)
        var newcomer = Guests.hello("z", incarnation: 7, clusterID: ours)
        newcomer.asksToJoin = true
        let members: [(name: String, id: NodeID)] = [("a", NodeID(1)), ("b", NodeID(2))]
        #expect(cause(newcomer, own: own, membership: members, isComplete: true) == nil)
        #expect(cause(newcomer, own: own, membership: members, isComplete: true, removed: [NodeID(7)]) == .removed)
    }

    @Test func `a known incarnation under another name is refused, an unknown member is not`() {
        #expect(cause(Guests.hello("z", incarnation: 2), membership: [("b", NodeID(2))]) == .memberName)
        #expect(cause(Guests.hello("new", incarnation: 7), membership: [("b", NodeID(2))]) == nil)
    }

    @Test func `a stranger that would be dialled where a member is, is refused and told what to do`() {
        var stranger = Guests.hello("d", incarnation: 9)
        stranger.listenAddress = "c:1"
        let own = Guests.hello("a", incarnation: 1)
        let members: [(name: String, id: NodeID)] = [("a", NodeID(1)), ("c", NodeID(3))]
        var check = HelloCheck(own: own, members: members, addresses: [("c:1", "c")], expected: nil)
        let refusal = check.refusal(of: stranger)
        #expect(refusal?.cause == .address)
        #expect(refusal?.text.contains("would be dialled at c:1, where member \"c\" is") == true)
        #expect(refusal?.text.contains("--cluster.advertise-address") == true)
        #expect(refusal?.text.contains("members remove c'") == true)
        var member = Guests.hello("c", incarnation: 3)
        member.listenAddress = "c:1"
        #expect(check.refusal(of: member) == nil)
        check.addresses = [("c:1", "a")]
        #expect(check.refusal(of: member) == nil, "a member is judged by its name and its incarnation")
        let dialled = PeerEndpoint(name: "d", address: "c:1")
        let outbound = HelloCheck(own: own, members: members, addresses: [("c:1", "c")], expected: dialled)
        #expect(outbound.refusal(of: stranger) == nil, "it is about to take the place of c, and is looked at before")
    }

    /// Node a has the incarnation 1, and b has 2.
    @Test(
        arguments: [
            ([1], [1, 2, 3], #"Stop the former members, such as "b""#), ([1, 4, 5], [1, 2, 3], #"Keep "a""#),
            ([1], [2, 3, 9], #"keep "b": run 'quorum-exporter members remove a' there if it lists that member, then stop "a""#),
            ([1], [2], "the other side"), ([1, 3, 4], [2, 3, 9], "the other side"),
            ([], [], "the other side"),
        ] as [([UInt64], [UInt64], String)])
    func bothSidesNameTheSameOneToWipe(votersOfA: [UInt64], votersOfB: [UInt64], advice: String) {
        var a: Hello = Guests.hello("a", incarnation: 1, clusterID: ClusterID(high: 1, low: 1))
        var b: Hello = Guests.hello("b", incarnation: 2, clusterID: ClusterID(high: 2, low: 2))
        (a.voters, b.voters) = (votersOfA.map { NodeID($0) }, votersOfB.map { NodeID($0) })
        for (own, other) in [(a, b), (b, a)] {
            let text: String = HelloCheck(own: own, expected: nil).refusal(of: other)?.text ?? ""
            #expect(text.contains(advice), "\(text)")
        }
    }
}
