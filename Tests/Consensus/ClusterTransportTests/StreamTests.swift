import ClusterHarness
import Dispatch
import EventLoops
import NodeReplica
import RaftCore
import Streams
import Synchronization
import TLS
import TestSupport
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport

/// When bytes leave and when they count, with and without TLS.
@Suite(.ownThreads, .needs("openssl")) struct StreamTests {
    private let fixture: CertificateFolder

    init() throws {
        fixture = try CertificateFolder()
        try fixture.makeAuthority("authority")
    }

    private func startNode(usesTLS: Bool) async throws -> TestNode {
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        let security: TransportSecurity = usesTLS ? .mutualTLS(try fixture.member("a")) : .plaintext(beyondLoopback: false)
        let node = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: security, timing: timing)
        _ = try await node.start()
        return node
    }

    /// Member b, once the node has answered its hello.
    private func connect(to node: TestNode, usesTLS: Bool) async throws -> RawPeer {
        let peer = try RawPeer.dial(node.address, saying: PeerServer.greeting(), tls: usesTLS ? TLSPeer.context(fixture.member("b")) : nil)
        try await waitUntil("the hello") { !peer.received.isEmpty }
        return peer
    }

    /// Otherwise a follower that stood still would campaign with its leader's heartbeats unread.
    @Test(arguments: [false, true]) func `frames that have piled up come before an expired timer`(usesTLS: Bool) async throws {
        let a = try await startNode(usesTLS: usesTLS)
        let peer = try await connect(to: a, usesTLS: usesTLS)
        let seen: [Frame] = await withCheckedContinuation { continuation in
            a.executor.execute {
                a.executor.loop.schedule(after: .zero) { continuation.resume(returning: a.events.frames) }
                peer.say(RawPeer.framed(bulky(40 << 10)) + RawPeer.framed(numbered(1)))
                peer.waitForAcknowledgement()
            }
        }
        #expect(seen.count == 2)
        await TestNode.shutdown([a])
    }

    @Test func `a dialler's hello waits for the end of the handshake`() async throws {
        let a = try await startNode(usesTLS: true)
        let dialled = Mutex<RawPeer?>(nil)
        let silent = try PeerServer { peer, _ in dialled.withLock { $0 = peer } }
        defer { silent.close() }
        a.transport.setPeers([silent.endpoint])
        try await waitUntil("the dial") { dialled.withLock { $0 != nil } }
        await TestNode.shutdown([a])
        let peer = try #require(dialled.withLock { $0 })
        try await waitUntil("the end") { !peer.isOpen }
        let bytes = peer.received
        #expect(bytes.starts(with: [0x16, 0x03]) && bytes.count == 5 + Int(bytes[3]) * 256 + Int(bytes[4]), "one handshake record")
        #expect(a.events.all.isEmpty)
    }

    @Test(arguments: [false, true]) func `progress is told from 1,024 bytes, even within one TLS record`(usesTLS: Bool) async throws {
        let a = try await startNode(usesTLS: usesTLS)
        let peer = try await connect(to: a, usesTLS: usesTLS)
        let bytes = try peer.encrypt(RawPeer.framed(bulky(8_000)))
        // Progress is told only after half a ping interval without any.
        await a.transport.withCore { $0.inbound.values.first?.lastReceived -= .seconds(300) }
        for (part, count) in [(0..<1_023, 0), (1_023..<1_024, 1), (1_024..<4_000, 1)] {
            peer.sayBelowTLS(Array(bytes[part]))
            peer.waitForAcknowledgement()
            await withCheckedContinuation { done in a.executor.execute { a.executor.loop.later { done.resume() } } }
            #expect(a.events.all.count { $0 == .progress(NodeID(2)) } == count, "after \(part)")
        }
        peer.sayBelowTLS(Array(bytes[4_000...]))
        try await a.events.await("the frame") { $0 == .frame(from: NodeID(2), bulky(8_000)) }
        await TestNode.shutdown([a])
    }

    @Test(arguments: [false, true]) func `frames for a slow link wait in the queue, and leave when it carries`(usesTLS: Bool) async throws {
        let a = try await startNode(usesTLS: usesTLS)
        let pause = DispatchSemaphore(value: 0)
        let slow = try PeerServer(tls: usesTLS ? TLSPeer.server(fixture.member("b")) : nil, answer: PeerServer.greeting(), pause: pause)
        defer { slow.close() }
        a.transport.setPeers([slow.endpoint])
        try await a.events.await("open") { if case .linkOpened = $0 { true } else { false } }
        await a.transport.withCore { $0.links.first?.connection?.socket.setSendBuffer(bytes: 16 << 10) }
        for _ in 0..<40 { a.transport.send(bulky(16 << 10), to: NodeID(2)) }
        let blocked = try #require(await a.transport.statistics().peers.first)
        #expect((256 << 10..<400 << 10).contains(blocked.sentBytes), "the high watermark, and what the kernel holds")
        pause.signal()
        try await waitUntil("the queue is empty") { await a.transport.statistics().peers.first?.queuedFrames == 0 }
        #expect(await a.transport.statistics().peers.first?.droppedFrames == 0)
        await TestNode.shutdown([a])
    }

    @Test(arguments: [false, true]) func `a bad frame or record costs only its connection`(usesTLS: Bool) async throws {
        let a = try await startNode(usesTLS: usesTLS)
        let good = try await connect(to: a, usesTLS: usesTLS)
        let badRecord: [UInt8] = [0x17, 0x03, 0x03, 0, 32] + repeatElement(0, count: 32)
        let faults: [(frame: [UInt8], raw: [UInt8])] = [([0, 0, 0, 1, 0xFF], []), ([1, 0, 0, 1], []), ([], badRecord)]
        for fault in faults {
            let bad = try await connect(to: a, usesTLS: usesTLS)
            let position = a.events.count
            bad.sayBelowTLS(
                try bad.encrypt(RawPeer.framed(numbered(1)) + fault.frame) + fault.raw + bad.encrypt(RawPeer.framed(numbered(2))))
            _ = try await bad.framesUntilClosed()
            good.say(RawPeer.framed(numbered(3)))
            try await a.events.await("the other connection's frame", from: position) { $0 == .frame(from: NodeID(2), numbered(3)) }
        }
        #expect(a.events.frames == [1, 3, 1, 3, 1, 3].map(numbered))
        #expect(await a.transport.statistics().inboundConnections == 1)
        await TestNode.shutdown([a])
    }

    @Test(arguments: [false, true]) func `a TLS member that is killed within a frame has sent no garbage`(isKilled: Bool) async throws {
        let a = try await startNode(usesTLS: true)
        let peer = try await connect(to: a, usesTLS: true)
        peer.say([0, 0, 0, 9, 1])
        if isKilled { peer.endBelowTLS() } else { peer.close() }
        try await a.events.await("closed") { if case .linkClosed = $0 { true } else { false } }
        #expect(await a.transport.statistics().rejectedConnections.filter { $0.value > 0 } == (isKilled ? [:] : [.garbage: 1]))
        await TestNode.shutdown([a])
    }

    @Test func `closed connections and stopped links are freed`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        for direction in LinkDirection.allCases { _ = try await nodes[0].awaitOpen(direction, to: nodes[1]) }
        let executor = nodes[0].executor
        let (freed, continuation) = AsyncStream.makeStream(of: Int.self)
        await nodes[0].transport.withCore { core in
            let objects: [AnyObject] = Array(core.inbound.values) + core.links.compactMap(\.connection) + core.links
            let checks: [() -> Bool] = objects.map { object in { [weak object] in object != nil } }
            core.stop()
            executor.loop.later { continuation.yield(checks.count { !$0() }) }
        }
        #expect(await freed.first { _ in true } == 3)
        await TestNode.shutdown(nodes)
    }
}
