import ClusterHarness
import NodeReplica
import RaftCore
import Synchronization
import TestSupport
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport

/// How connections end from the other side, and how that is told.
@Suite(.ownThreads) struct EndingTests {
    private static let isClosed: @Sendable (TestEvent) -> Bool = { if case .linkClosed(NodeID(2), _, _) = $0 { true } else { false } }

    /// A node whose connections are used by nobody else than a test.
    private func quietNode() throws -> TestNode {
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        timing.inboundSilence = .seconds(3_600)
        return try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
    }

    @Test("The end of a connection from another node is told at once, however it comes", arguments: [false, true])
    func inbound(isReset: Bool) async throws {
        let a = try quietNode()
        let peer = try RawPeer.dial(try await a.start().address, saying: PeerServer.greeting())
        try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .inbound) = $0 { true } else { false } }
        if isReset { peer.reset() } else { peer.close() }
        try await a.events.await("closed", where: EndingTests.isClosed)
        let statistics = await a.transport.statistics()
        #expect(statistics.inboundConnections == 0 && statistics.rejectedConnections.values.allSatisfy { $0 == 0 })
        #expect(a.owner.connections.isEmpty)
        await TestNode.shutdown([a])
    }

    /// The system closes its sockets. Nothing says goodbye in TLS then.
    @Test(.needs("openssl")) func `the end of a process that used TLS is told at once`() async throws {
        let fixture = try CertificateFolder()
        try fixture.makeAuthority("authority")
        var timing = TestNode.fastTiming
        timing.inboundSilence = .seconds(3_600)
        let a = try TestNode(
            hello: TestNode.hello("a", incarnation: 1), security: .mutualTLS(try fixture.member("a")), timing: timing)
        let address = try await a.start().address
        let peer = try RawPeer.dial(
            address, saying: PeerServer.greeting(), tls: try TLSPeer.context(try fixture.member("b")))
        try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .inbound) = $0 { true } else { false } }
        peer.endBelowTLS()
        try await a.events.await("closed", where: EndingTests.isClosed)
        #expect(await a.transport.statistics().inboundConnections == 0)
        await TestNode.shutdown([a])
    }

    @Test(
        "The log says how a connection to a peer ended",
        arguments: [(false, "closed by the peer"), (true, "connection lost")])
    func outbound(isReset: Bool, words: String) async throws {
        // The first bytes are the hello, and the next ones the ping on the accepted connection.
        let server = try PeerServer { connection, count in
            if count == 1 { return connection.say(PeerServer.greeting()) }
            if isReset { connection.reset() } else { connection.close() }
        }
        let a = try quietNode()
        _ = try await a.start()
        a.transport.setPeers([server.endpoint])
        try await a.events.await("closed", where: EndingTests.isClosed)
        #expect(a.log.warnings(containing: "connection to a peer lost") > 0 && a.log.warnings(containing: words) > 0)
        await TestNode.shutdown([a])
        server.close()
    }

    @Test("A peer that ends each connection at once is not dialled in a tight loop", arguments: [false, true])
    func flapping(saysHello: Bool) async throws {
        let server = try PeerServer { connection, count in
            if saysHello, count == 1 { connection.say(PeerServer.greeting()) } else { connection.close() }
        }
        let a = try quietNode()
        _ = try await a.start()
        let isEnd: @Sendable (TestEvent) -> Bool = {
            switch $0 {
            case .linkClosed, .dialFailed: true
            default: false
            }
        }
        a.transport.setPeers([server.endpoint])
        let first = try await a.events.await("the first end", where: isEnd)
        // The other one is dead, and dialled after the usual waits.
        a.transport.setPeers([server.endpoint, PeerEndpoint(name: "c", address: "\(TestNode.freshHost()):9")])
        var refusals = [first]
        for count in 0..<10 {
            refusals.append(
                try await a.events.await("c refused", from: refusals[count]) { if case .dialRefused = $0 { true } else { false } })
        }
        #expect(a.events.all[refusals[1]..<refusals[10]].count(where: isEnd) < 40)
        try await a.events.await("another end", from: refusals[10], where: isEnd)
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `a peer that says more than its hello on the connection to it is cut off`() async throws {
        let server = try PeerServer { connection, count in
            if count == 1 { connection.say(PeerServer.greeting() + RawPeer.framed(numbered(1))) }
        }
        let a = try quietNode()
        _ = try await a.start()
        a.transport.setPeers([server.endpoint])
        try await a.awaitRejection(.garbage)
        try await a.events.await("closed", where: EndingTests.isClosed)
        #expect(a.log.warnings(containing: "an unexpected frame") > 0)
        #expect(!a.events.all.contains { if case .frame = $0 { true } else { false } })
        await TestNode.shutdown([a])
        server.close()
    }

    /// The answers come on the peer's own connection, which may last longer.
    @Test func `a late answer gives a peer that is lost no round trip`() async throws {
        let connections = Mutex(0)
        let server = try PeerServer { connection, count in
            if count == 2 { return connection.close() }
            let number = connections.withLock { total in
                total += 1
                return total
            }
            if number == 1 { connection.say(PeerServer.greeting()) }
        }
        let a = try quietNode()
        let address = try await a.start().address
        a.transport.setPeers([server.endpoint])
        try await a.events.await("closed", where: EndingTests.isClosed)
        let pong = RawPeer.framed(.pong(Pong(sequence: 1, echoedNanoseconds: 0)))
        _ = try RawPeer.dial(address, saying: PeerServer.greeting() + pong)
        try await a.events.await("the answer") { if case .contact(NodeID(2), .some) = $0 { true } else { false } }
        #expect(await a.transport.statistics().peers.first?.roundTrip == nil)
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `a dialled connection that its owner closes is dialled again, and no event tells of its end`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        let position = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let dialled = try #require(nodes[0].owner.connections.first { $0.value.direction == .outbound }?.key)
        nodes[0].transport.close(dialled)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1], from: position)
        #expect(!nodes[0].events.all.contains { if case .linkClosed(_, _, .outbound) = $0 { true } else { false } })
        #expect(nodes[0].log.warnings(containing: "replaced by a newer connection") == 1)
        await TestNode.shutdown(nodes)
    }

    @Test func `connections with their hellos live on when the time for these is over`() async throws {
        var timing = TestNode.fastTiming
        timing.hello = .seconds(1)
        let nodes = try [1, 2].map { try TestNode(hello: TestNode.hello("n\($0)", incarnation: $0), timing: timing) }
        var endpoints: [PeerEndpoint] = []
        for node in nodes { endpoints.append(try await node.start()) }
        for node in nodes { node.transport.setPeers(endpoints) }
        for direction in LinkDirection.allCases {
            _ = try await nodes[0].awaitOpen(direction, to: nodes[1])
            _ = try await nodes[1].awaitOpen(direction, to: nodes[0])
        }
        let opened = nodes[0].events.count
        var position = opened
        // A ping comes every 20 ms.
        for _ in 0..<65 {
            position = try await nodes[0].events.await("an answer", from: position) {
                if case .contact(NodeID(2), .some) = $0 { true } else { false }
            }
        }
        #expect(!nodes[0].events.all[opened...].contains { if case .linkClosed = $0 { true } else { false } })
        await TestNode.shutdown(nodes)
    }

    @Test("A peer that refuses this node is quoted, and left alone for long", arguments: [false, true])
    func refusal(comesLater: Bool) async throws {
        let rejection = Rejection(reason: .unknownMember, text: "no member of that name")
        let connections = Mutex(0)
        let server = try PeerServer { connection, count in
            if count == 1 { connections.withLock { $0 += 1 } }
            connection.say(comesLater && count == 1 ? PeerServer.greeting() : RawPeer.framed(.rejection(rejection)))
        }
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        timing.maximumBackoff = .seconds(1_800)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        _ = try await a.start()
        a.transport.setPeers([server.endpoint])
        var position = try await a.events.await("refused") { $0 == .refusedByPeer(server.endpoint, rejection) }
        if !comesLater {
            // Another peer is dialled several times meanwhile.
            a.transport.setPeers([server.endpoint, PeerEndpoint(name: "c", address: "\(TestNode.freshHost()):9")])
            for _ in 0..<6 {
                position = try await a.events.await("c refused", from: position) { if case .dialRefused = $0 { true } else { false } }
            }
            #expect(connections.withLock { $0 } == 1)
            #expect(await a.transport.statistics().peers.first?.problem == "this node is refused: no member of that name")
        }
        #expect(a.log.warnings(containing: "refused by a peer") == 1 && a.log.warnings(containing: rejection.text) > 0)
        await TestNode.shutdown([a])
        server.close()
    }
}
