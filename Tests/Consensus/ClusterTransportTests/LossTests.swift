import Dispatch
import NodeReplica
import RaftCore
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport

@Suite(.ownThreads) struct LossTests {
    @Test func `a peer that dies is seen closed in both directions, and the immediate redial refused`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[0].awaitOpen(.inbound, to: nodes[1])
        let position = nodes[0].events.count
        await nodes[1].transport.shutdown()
        let boot = nodes[1].hello.boot
        let closed = try await nodes[0].events.await("closed", from: position) {
            $0 == .linkClosed(NodeID(2), boot: boot, direction: .outbound)
        }
        try await nodes[0].events.await("closed", from: position) { $0 == .linkClosed(NodeID(2), boot: boot, direction: .inbound) }
        let refused: @Sendable (TestEvent) -> Bool = {
            if case .dialRefused(let peer) = $0 { return peer.id == NodeID(2) }
            return false
        }
        let first = try await nodes[0].events.await("refused", from: closed, where: refused)
        try await nodes[0].events.await("each refusal is told", from: first, where: refused)
        let peer = try #require(await nodes[0].transport.statistics().peers.first)
        #expect(!peer.outboundOpen && !peer.inboundOpen && peer.programVersion == nil)
        #expect(peer.problem == "connection refused" && peer.roundTrip == nil)
        nodes[0].transport.send(numbered(1), to: NodeID(2))
        await TestNode.shutdown([nodes[0]])
    }

    @Test func `a peer that returns on the same port is found again, as another boot`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        let endpoints = [try await a.start(), try await b.start()]
        a.transport.setPeers(endpoints)
        b.transport.setPeers(endpoints)
        _ = try await a.awaitOpen(.outbound, to: b)
        await b.transport.shutdown()
        let position = try await a.events.await("refused") { if case .dialRefused = $0 { true } else { false } }
        let again = try TestNode(hello: TestNode.hello("b", incarnation: 2), listen: endpoints[1].address)
        _ = try await again.start()
        again.transport.setPeers(endpoints)
        let open = try await a.awaitOpen(.outbound, to: again, from: position)
        _ = try await again.awaitOpen(.inbound, to: a)
        a.transport.send(numbered(8), to: NodeID(2))
        try await again.events.await("frame") { $0 == .frame(from: NodeID(1), numbered(8)) }
        #expect(await a.transport.statistics().peers.first { $0.endpoint.name == "b" }?.problem == nil)
        _ = open
        await TestNode.shutdown([a, again])
    }

    @Test func `a probe dials at once where the next dial is far away`() async throws {
        let (a, _, position) = try await nodeWithADistantDial()
        a.transport.send(numbered(1), to: NodeID(2))
        let peer = try #require(await a.transport.statistics().peers.first)
        #expect(peer.droppedFrames == 1 && peer.queuedFrames == 0, "it would be old news after the wait")
        a.transport.probe(NodeID(2))
        try await a.events.await("refused on demand", from: position) { if case .dialRefused = $0 { true } else { false } }
        await TestNode.shutdown([a])
    }

    /// A node that has dialled a dead peer so often that its next dial is at least fifteen minutes away.
    private func nodeWithADistantDial() async throws -> (node: TestNode, peer: PeerEndpoint, position: Int) {
        var timing = TestNode.fastTiming
        timing.maximumBackoff = .seconds(1_800)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        let gone = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        let endpoint = try await gone.start()
        await gone.transport.shutdown()
        _ = try await a.start()
        a.transport.setPeers([endpoint])
        var position = 0
        // The wait doubles from 10 ms with each refusal; a probe cuts it short.
        for _ in 0..<22 {
            position = try await a.events.await("refused", from: position) { if case .dialRefused = $0 { true } else { false } }
            a.transport.probe(NodeID(2))
        }
        position = try await a.events.await("refused", from: position) { if case .dialRefused = $0 { true } else { false } }
        return (a, endpoint, position)
    }

    @Test func `a probe of a connected peer brings a contact`() async throws {
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2), timing: timing)
        let endpoints = [try await a.start(), try await b.start()]
        a.transport.setPeers(endpoints)
        b.transport.setPeers(endpoints)
        _ = try await a.awaitOpen(.outbound, to: b)
        _ = try await a.awaitOpen(.inbound, to: b)
        let position = a.events.count
        a.transport.probe(NodeID(2))
        try await a.events.await("answer", from: position) {
            if case .contact(NodeID(2), roundTrip: .some) = $0 { return true }
            return false
        }
        await TestNode.shutdown([a, b])
    }

    @Test func `a peer that reads nothing costs a bounded queue, and the oldest frames`() async throws {
        let greeting = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let pause = DispatchSemaphore(value: 0)
        defer { pause.signal() }
        let sink = try PeerServer(answer: greeting, pause: pause)
        var limits = TransportConfiguration.Limits()
        limits.frameBytes = 128 << 10
        limits.queuedBytes = 256 << 10
        limits.queuedFrames = 50
        // A ping would be dropped too, between the two counts below.
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        timing.unacknowledged = .seconds(600)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), limits: limits, timing: timing)
        _ = try await a.start()
        a.transport.setPeers([sink.endpoint])
        try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .outbound) = $0 { true } else { false } }
        for _ in 0..<1_000 { a.transport.send(bulky(100 << 10), to: NodeID(2)) }
        let peer = try #require(await a.transport.statistics().peers.first)
        #expect(peer.queuedBytes <= 256 << 10 && peer.queuedFrames <= 50)
        #expect(peer.droppedFrames > 900)
        a.transport.send(bulky(200 << 10), to: NodeID(2))
        let after = try #require(await a.transport.statistics().peers.first)
        #expect(after.droppedFrames == peer.droppedFrames + 1)
        #expect(a.log.errors(containing: "a frame above the limit is dropped") == 1)
        await TestNode.shutdown([a])
        sink.close()
    }

    @Test func `an inbound connection that falls silent is let go`() async throws {
        var timing = TestNode.fastTiming
        timing.inboundSilence = .milliseconds(100)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        let address = try await a.start().address
        let silent = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        let frames = try await silent.framesUntilClosed()
        #expect(frames.count == 1)
        try await a.events.await("closed") { if case .linkClosed(NodeID(2), _, .inbound) = $0 { true } else { false } }
        await TestNode.shutdown([a])
    }

    @Test func `an inbound connection is let go by its last frame, however old it is`() async throws {
        var timing = TestNode.fastTiming
        timing.inboundSilence = .seconds(3_600)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        let address = try await a.start().address
        let b = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .inbound) = $0 { true } else { false } }
        b.say(RawPeer.framed(numbered(1)))
        try await a.events.await("frame") { $0 == .frame(from: NodeID(2), numbered(1)) }
        let counts = await a.transport.withCore { core in
            let last = core.inbound.values.map(\.lastReceived).max() ?? .now
            return [last + .seconds(3_600), last + .seconds(3_600) + .nanoseconds(1)].map { moment in
                core.endSilentInbound(at: moment)
                return core.inbound.count
            }
        }
        #expect(counts == [1, 0])
        await TestNode.shutdown([a])
    }

    @Test("A peer that dials in is dialled at once, however far away the next dial was", arguments: [("b", 2), ("b", 9), ("c", 2)])
    func dialledBack(name: String, incarnation: UInt64) async throws {
        let (a, endpoint, _) = try await nodeWithADistantDial()
        let back = try await TestNode.restarted(TestNode.hello(name, incarnation: incarnation), at: endpoint.address)
        back.transport.setPeers([PeerEndpoint(id: NodeID(1), name: "a", address: a.address)])
        let inbound = try await a.awaitOpen(.inbound, to: back)
        try await a.events.await("dialled", from: inbound - 1) {
            $0 == .linkOpened(NodeID(incarnation), boot: back.hello.boot, direction: .outbound)
        }
        await TestNode.shutdown([a, back])
    }
}
