import ClusterTransport
import NodeReplica
import RaftCore
import Synchronization
import TestTraits
import Testing
import WireFormat

@Suite(.ownThreads) struct RejectionTests {
    private func node(
        timing: TransportConfiguration.Timing = TestNode.fastTiming, limits: TransportConfiguration.Limits = .init(),
        clusterID: ClusterID? = nil
    ) throws -> TestNode {
        try TestNode(hello: TestNode.hello("a", incarnation: 1, clusterID: clusterID), limits: limits, timing: timing)
    }

    @Test(
        "Bytes that are no hello are cut off and counted",
        arguments: [
            ([0, 0, 0, 4, 0xFF, 0xFF, 0xFF, 0xFF], RejectionCause.garbage),
            ([0, 0, 0, 0], .garbage),
            ([0, 0, 0, 4, 0x9A, 0x06, 0x01, 0x41], .garbage),
            (RawPeer.framed(.ping(Ping(sequence: 1, sentNanoseconds: 1))), .garbage),
            ([0x7F, 0xFF, 0xFF, 0xFF], .oversized),
            (Array("GET / HTTP/1.1\r\n\r\n".utf8), .oversized),
            ([0x16, 0x03, 0x01, 0x02, 0x00, 0x01], .unexpectedTLS),
            (Array(RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))).dropLast(3)), .helloTimeout),
            ([], .helloTimeout),
        ])
    func strangers(bytes: [UInt8], cause: RejectionCause) async throws {
        let a = try node(timing: cause == .helloTimeout ? TestNode.shortTimeouts : TestNode.fastTiming)
        let address = try await a.start().address
        let stranger = try RawPeer.dial(address, saying: bytes)
        #expect(try await stranger.framesUntilClosed().isEmpty)
        try await a.awaitRejection(cause)
        let statistics = await a.transport.statistics()
        #expect(statistics.rejectedConnections[cause] == 1)
        #expect(statistics.rejectedConnections.values.reduce(0, +) == 1)
        #expect(statistics.rejectedConnections.count == RejectionCause.allCases.count)
        await TestNode.shutdown([a])
    }

    @Test func `a connection that ends within its hello is garbage, one that says nothing is not`() async throws {
        let a = try node()
        let address = try await a.start().address
        try RawPeer.dial(address, saying: []).close()
        try RawPeer.dial(address, saying: [0, 0, 0, 9, 1]).close()
        try await a.awaitRejection(.garbage)
        #expect(await a.transport.statistics().rejectedConnections.values.reduce(0, +) == 1)
        await TestNode.shutdown([a])
    }

    @Test(
        "The other side hears why it is refused",
        arguments: [
            (RejectionCause.clusterName, Rejection.Reason.otherCluster), (.clusterID, .otherCluster), (.protocolVersion, .protocolVersion),
            (.incarnation, .nameTaken), (.memberName, .unknownMember), (.removed, .removed),
        ])
    func refusals(cause: RejectionCause, reason: Rejection.Reason) async throws {
        let a = try node()
        a.owner.refuse { _ in Refusal(cause: cause, text: "so it is") }
        let address = try await a.start().address
        let peer = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        #expect(try await peer.framesUntilClosed() == [.rejection(Rejection(reason: reason, text: "so it is"))])
        try await a.awaitRejection(cause)
        #expect(await a.transport.statistics().rejectedConnections[cause] == 1)
        #expect(!a.events.all.contains { if case .linkOpened = $0 { true } else { false } })
        await TestNode.shutdown([a])
    }

    @Test(
        "After the hellos garbage ends the link, and frames before it have arrived",
        arguments: [[0, 0, 0, 1, 0xFF], RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))])
    func lateGarbage(garbage: [UInt8]) async throws {
        let a = try node()
        let address = try await a.start().address
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let peer = try RawPeer.dial(
            address, saying: hello + RawPeer.framed(numbered(3)) + garbage + RawPeer.framed(numbered(4)))
        #expect(try await peer.framesUntilClosed().count == 1)
        try await a.awaitRejection(.garbage)
        try await a.events.await("closed") { if case .linkClosed(NodeID(2), _, .inbound) = $0 { true } else { false } }
        #expect(a.events.all.contains(.frame(from: NodeID(2), numbered(3))))
        #expect(!a.events.all.contains(.frame(from: NodeID(2), numbered(4))))
        await TestNode.shutdown([a])
    }

    @Test func `a frame above the limit is refused at its length, also after the hellos`() async throws {
        var limits = TransportConfiguration.Limits()
        limits.frameBytes = 32 << 10
        limits.guestFrameBytes = 16 << 10
        let a = try node(limits: limits)
        let address = try await a.start().address
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let peer = try RawPeer.dial(address, saying: hello + RawPeer.framed(bulky(30 << 10)) + [0, 0, 0x80, 1])
        _ = try await peer.framesUntilClosed()
        try await a.awaitRejection(.oversized)
        #expect(a.events.all.contains(.frame(from: NodeID(2), bulky(30 << 10))))
        await TestNode.shutdown([a])
    }

    @Test func `a node that dials itself is cut off`() async throws {
        let a = try node()
        let address = try await a.start().address
        let boot = a.hello.boot
        a.owner.refuse { $0.hello.boot == boot ? Refusal(cause: .selfConnection, text: "the node reached itself") : nil }
        a.transport.setPeers([PeerEndpoint(name: "someone", address: address)])
        try await a.awaitRejection(.selfConnection)
        try await a.events.await("told on the dialling side") { if case .refusedByPeer = $0 { true } else { false } }
        #expect(!a.events.all.contains { if case .linkOpened = $0 { true } else { false } })
        await TestNode.shutdown([a])
    }

    @Test func `whoever floods a node with connections that say nothing displaces itself`() async throws {
        var limits = TransportConfiguration.Limits()
        limits.strangerConnections = 2
        let a = try node(limits: limits)
        let address = try await a.start().address
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let other = try RawPeer.dial(address, saying: hello)
        try await a.events.await("the hello of b") { if case .linkOpened = $0 { true } else { false } }
        let silent = try RawPeer.dial(address, saying: [])
        _ = try RawPeer.dial(address, saying: [])
        _ = try RawPeer.dial(address, saying: [])
        _ = try await silent.framesUntilClosed()
        try await a.awaitRejection(.tooManyConnections)
        #expect(await a.transport.statistics().inboundConnections == 3)
        // Who has said hello keeps its place, and the next one gets one.
        let next = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("c", incarnation: 3))))
        try await a.events.await("the hello of c") { if case .linkOpened(NodeID(3), _, _) = $0 { true } else { false } }
        #expect(other.isOpen && next.isOpen)
        await TestNode.shutdown([a])
    }

    @Test func `a host that floods a node takes no place from another one`() async throws {
        var limits = TransportConfiguration.Limits()
        limits.strangerConnections = 3
        let a = try node(limits: limits)
        let address = try await a.start().address
        let quiet = try RawPeer.dial(address, saying: [], from: "127.0.0.2")
        let flood = try RawPeer.dial(address, saying: [], from: "127.0.0.3")
        for _ in 0..<2 { _ = try RawPeer.dial(address, saying: [], from: "127.0.0.3") }
        _ = try await flood.framesUntilClosed()
        #expect(quiet.isOpen)
        await TestNode.shutdown([a])
    }

    @Test func `a guest sends small frames only, until the owner trusts it`() async throws {
        var limits = TransportConfiguration.Limits()
        limits.guestFrameBytes = 4 << 10
        let a = try node(limits: limits)
        a.owner.trustsGuests.withLock { $0 = false }
        let address = try await a.start().address
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let guest = try RawPeer.dial(address, saying: hello + RawPeer.framed(bulky(5 << 10)))
        _ = try await guest.framesUntilClosed()
        try await a.awaitRejection(.oversized)
        let position = a.events.count
        let member = try RawPeer.dial(address, saying: hello)
        try await a.events.await("the hello", from: position) { if case .linkOpened = $0 { true } else { false } }
        for connection in a.owner.connections.keys { a.transport.trust(connection) }
        // The event loop may read from its sockets before it trusts.
        _ = await a.transport.statistics()
        member.say(RawPeer.framed(bulky(5 << 10)))
        try await a.events.await("the frame") { $0 == .frame(from: NodeID(2), bulky(5 << 10)) }
        await TestNode.shutdown([a])
    }

    @Test(
        "An answer to a ping that was never sent ends nothing and measures nothing", arguments: [Int64.min, -1, 0, 1, .max],
        [0, 1, 2, .max] as [UInt64])
    func pongs(echoed: Int64, sequence: UInt64) async throws {
        let a = try node()
        let address = try await a.start().address
        let b = try PeerServer(answer: nil)
        let place = b.address
        a.transport.setPeers([PeerEndpoint(id: NodeID(2), name: "b", address: place)])
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let pong = RawPeer.framed(.pong(Pong(to: Ping(sequence: sequence, sentNanoseconds: echoed))))
        _ = try RawPeer.dial(address, saying: hello + pong)
        try await a.events.await("the pong") { $0 == .contact(NodeID(2), roundTrip: nil) }
        #expect(await a.transport.statistics().peers.first?.roundTrip == nil)
        b.close()
        await TestNode.shutdown([a])
    }

    private static let otherCluster: @Sendable (Greeting) -> Refusal? = { greeting in
        greeting.hello.clusterName == "test" ? nil : Refusal(cause: .clusterName, text: "another cluster")
    }

    @Test func `one kind of rejection of one peer is logged once and counted each time`() async throws {
        let a = try node()
        a.owner.refuse(where: RejectionTests.otherCluster)
        let address = try await a.start().address
        for _ in 0..<5 {
            let hello = TestNode.hello("b", incarnation: 2, cluster: "other")
            _ = try await RawPeer.dial(address, saying: RawPeer.framed(.hello(hello))).framesUntilClosed()
        }
        #expect(await a.transport.statistics().rejectedConnections[.clusterName] == 5)
        #expect(a.log.warnings(containing: "connection cut off") == 1)
        await TestNode.shutdown([a])
    }

    @Test func `a guest that gives another name each time has one line`() async throws {
        let a = try node()
        a.owner.refuse(where: RejectionTests.otherCluster)
        let address = try await a.start().address
        for number in 0..<50 {
            let hello = TestNode.hello("stranger-\(number)", incarnation: UInt64(100 + number), cluster: "other")
            _ = try await RawPeer.dial(address, saying: RawPeer.framed(.hello(hello))).framesUntilClosed()
        }
        #expect(await a.transport.statistics().rejectedConnections[.clusterName] == 50)
        #expect(a.log.warnings(containing: "connection cut off") == 1)
        await TestNode.shutdown([a])
    }

    @Test func `a connection that a newer one replaces hears why, and is no rejection`() async throws {
        let a = try node()
        let address = try await a.start().address
        let peer = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        try await a.events.await("the hello") { if case .linkOpened = $0 { true } else { false } }
        let rejection = Rejection(reason: .nameTaken, text: "another process")
        for connection in a.owner.connections.keys { a.transport.close(connection, saying: rejection) }
        #expect(try await peer.framesUntilClosed().last == .rejection(rejection))
        #expect(await a.transport.statistics().rejectedConnections.values.reduce(0, +) == 0)
        #expect(await a.transport.statistics().inboundConnections == 0)
        await TestNode.shutdown([a])
    }

    @Test func `accepted connections can be refused later, in both directions`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[0].awaitOpen(.inbound, to: nodes[1])
        let position = nodes[1].events.count
        let refusal = Refusal(cause: .incarnation, text: "another one")
        nodes[0].owner.refuse { _ in refusal }
        for connection in nodes[0].owner.connections.keys { nodes[0].transport.refuse(connection, refusal) }
        for direction in LinkDirection.allCases {
            try await nodes[1].events.await("closed", from: position) {
                $0 == .linkClosed(NodeID(1), boot: nodes[0].hello.boot, direction: direction)
            }
        }
        try await nodes[1].events.await("told so") {
            if case .refusedByPeer(_, let rejection) = $0 { return rejection == refusal.rejection }
            return false
        }
        await TestNode.shutdown(nodes)
    }

    @Test func `another hello is told on the next connection`() async throws {
        let a = try node()
        let endpoint = try await a.start()
        var hello = a.hello
        hello.clusterID = ClusterID(high: 1, low: 1)
        a.transport.greet(with: hello)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await b.start()
        b.transport.setPeers([endpoint])
        try await b.events.await("hello with the identity") {
            if case .hello(let seen) = $0 {
                return seen.hello.clusterID == ClusterID(high: 1, low: 1) && seen.hello.listenAddress == endpoint.address
            }
            return false
        }
        a.transport.setPeers([PeerEndpoint(name: "b", address: b.address)])
        try await b.events.await("the same hello of the dialler") {
            if case .hello(let seen) = $0 { return seen.direction == .inbound && seen.hello.clusterID == ClusterID(high: 1, low: 1) }
            return false
        }
        await TestNode.shutdown([a, b])
    }

    @Test func `an accepted connection passes over frames of a later version, and ends with the other side's refusal`() async throws {
        let a = try node()
        let hello = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        // Field 99, a string of one byte.
        let later: [UInt8] = [0, 0, 0, 4, 0x9A, 0x06, 0x01, 0x41]
        let rejection = RawPeer.framed(.rejection(Rejection(reason: .stopping, text: "")))
        let peer = try RawPeer.dial(
            try await a.start().address, saying: hello + later + RawPeer.framed(numbered(1)) + rejection + RawPeer.framed(numbered(2)))
        _ = try await peer.framesUntilClosed()
        try await a.events.await("closed") { if case .linkClosed(NodeID(2), _, .inbound) = $0 { true } else { false } }
        #expect(a.events.all.filter { if case .frame = $0 { true } else { false } } == [.frame(from: NodeID(2), numbered(1))])
        #expect(await a.transport.statistics().rejectedConnections.values.reduce(0, +) == 0)
        await TestNode.shutdown([a])
    }
}
