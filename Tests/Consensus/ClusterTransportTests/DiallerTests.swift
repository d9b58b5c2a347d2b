import ClusterTransport
import EventLoops
import Glibc
import NodeReplica
import RaftCore
import Synchronization
import SystemIO
import TestTraits
import Testing
import WireFormat

@Suite(.ownThreads) struct DiallerTests {
    private func dial(_ answer: [UInt8]?, peer: (String) -> PeerEndpoint) async throws -> (TestNode, PeerServer) {
        let server = try PeerServer(answer: answer)
        let timing = answer == nil ? TestNode.shortTimeouts : TestNode.fastTiming
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        _ = try await a.start()
        a.transport.setPeers([peer(server.address)])
        return (a, server)
    }

    @Test(
        "An answer that does not fit is cut off by the dialler",
        arguments: [
            (Array("SSH-2.0-OpenSSH_9.2\r\n".utf8), RejectionCause.oversized),
            ([0, 0, 0, 2, 0xFF, 0xFF], .garbage),
            (RawPeer.framed(numbered(1)), .garbage),
            // A frame of a later version.
            ([0, 0, 0, 4, 0x9A, 0x06, 0x01, 0x41], .garbage),
        ])
    func answers(answer: [UInt8], cause: RejectionCause) async throws {
        let (a, server) = try await dial(answer) { PeerEndpoint(id: NodeID(2), name: "b", address: $0) }
        try await a.awaitRejection(cause)
        try await a.events.await("dial failed") { if case .dialFailed = $0 { true } else { false } }
        #expect(await a.transport.statistics().rejectedConnections[cause, default: 0] > 0)
        #expect(!a.events.all.contains { if case .linkOpened = $0 { true } else { false } })
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `a peer that accepts and says nothing is given up`() async throws {
        let (a, server) = try await dial(nil) { PeerEndpoint(name: "b", address: $0) }
        try await a.events.await("dial failed") {
            if case .dialFailed(_, let problem) = $0 { return problem.contains("no hello") }
            return false
        }
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `a peer that the owner refuses is told so, counted, and left alone for long`() async throws {
        var timing = TestNode.fastTiming
        timing.maximumBackoff = .seconds(1_800)
        let nodes = try ["a", "b"].enumerated().map {
            try TestNode(hello: TestNode.hello($1, incarnation: UInt64($0 + 1)), timing: timing)
        }
        let (a, b) = (nodes[0], nodes[1])
        let refusal = Refusal(cause: .memberName, text: "not the one")
        a.owner.refuse { _ in refusal }
        _ = try await a.start()
        a.transport.setPeers([try await b.start()])
        try await a.awaitRejection(.memberName)
        try await b.events.await("closed") { if case .linkClosed(NodeID(1), _, .inbound) = $0 { true } else { false } }
        let statistics = await a.transport.statistics()
        #expect(statistics.rejectedConnections[.memberName] == 1)
        #expect(statistics.peers.first?.problem == "not the one" && statistics.peers.first?.outboundOpen == false)
        await TestNode.shutdown(nodes)
    }

    @Test func `what is sent and received is counted for its peer, in frames and bytes`() async throws {
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        let address = try await a.start().address
        let greeting = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        let server = try PeerServer(answer: greeting)
        let place = server.address
        a.transport.setPeers([PeerEndpoint(id: NodeID(2), name: "b", address: place)])
        try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .outbound) = $0 { true } else { false } }
        let before = try #require(await a.transport.statistics().peers.first)
        #expect(before.outboundOpen && !before.inboundOpen)
        a.transport.send(bulky(1_000), to: NodeID(2))
        let (one, other) = (RawPeer.framed(numbered(1)), RawPeer.framed(bulky(300)))
        _ = try RawPeer.dial(address, saying: greeting + one + other)
        try await a.events.await("the last frame") { $0 == .frame(from: NodeID(2), bulky(300)) }
        let after = try #require(await a.transport.statistics().peers.first)
        #expect(after.inboundOpen)
        #expect(after.sentFrames - before.sentFrames == 1)
        #expect(after.sentBytes - before.sentBytes == UInt64(RawPeer.framed(bulky(1_000)).count))
        #expect(after.receivedFrames == 2 && after.receivedBytes == UInt64(one.count + other.count))
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `what arrives is counted for the peer that has sent it`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        let address = try await a.start().address
        let host = TestNode.freshHost()
        a.transport.setPeers([2, 3, 4].map { PeerEndpoint(id: NodeID($0), name: "n\($0)", address: "\(host):\($0)") })
        let hello = RawPeer.framed(.hello(TestNode.hello("n3", incarnation: 3)))
        _ = try RawPeer.dial(address, saying: hello + RawPeer.framed(numbered(1)) + RawPeer.framed(numbered(2)))
        try await a.events.await("the last frame") { $0 == .frame(from: NodeID(3), numbered(2)) }
        let peers = await a.transport.statistics().peers
        #expect(peers.map(\.inboundOpen) == [false, true, false] && peers.map(\.receivedFrames) == [0, 2, 0])
        await TestNode.shutdown([a])
    }

    @Test func `frames for a peer wait while it is dialled, and are dropped and counted when that fails`() async throws {
        let names = TestNames(hanging: ["b.test"])
        defer { names.release() }
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), lookUp: names.addresses)
        let b = PeerEndpoint(id: NodeID(2), name: "b", address: "b.test:1")
        a.transport.setPeers([b])
        a.transport.send(numbered(1), to: NodeID(2))
        a.transport.probe(NodeID(2))
        #expect(await a.transport.statistics().peers.first?.droppedFrames == 1, "not dialled yet")
        #expect(names.lookups.isEmpty)
        _ = try await a.start()
        for number in 2...3 { a.transport.send(numbered(UInt64(number)), to: NodeID(2)) }
        let waiting = try #require(await a.transport.statistics().peers.first)
        #expect(waiting.queuedFrames == 2 && waiting.queuedBytes == 2 * RawPeer.framed(numbered(2)).count)
        #expect(waiting.droppedFrames == 1)
        names.release()
        try await a.events.await("dial failed") { if case .dialFailed = $0 { true } else { false } }
        let failed = try #require(await a.transport.statistics().peers.first)
        #expect(failed.queuedFrames == 0 && failed.queuedBytes == 0 && failed.droppedFrames == 3)
        await TestNode.shutdown([a])
    }

    @Test func `each address is dialled once, in the order given, up to the limit`() async throws {
        var limits = TransportConfiguration.Limits()
        limits.peers = 4
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), limits: limits)
        func known(_ peers: [(String, Int)]) async throws -> [String] {
            a.transport.setPeers(peers.map { PeerEndpoint(name: $0.0, address: "127.0.0.1:\($0.1)") })
            return await a.transport.statistics().peers.compactMap(\.endpoint.name)
        }
        #expect(try await known([("a", 1), ("c", 3), ("b", 2), ("d", 3)]) == ["c", "b"])
        #expect(try await known([("b", 2), ("c", 3), ("d", 4), ("e", 5), ("f", 6)]) == ["b", "c", "d", "e"])
        await TestNode.shutdown([a])
    }

    @Test func `a frame of a later version is passed over`() async throws {
        let greeting = RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))
        // Field 99, a string of one byte.
        let (a, server) = try await dial(greeting + [0, 0, 0, 4, 0x9A, 0x06, 0x01, 0x41]) { PeerEndpoint(name: "b", address: $0) }
        let open = try await a.events.await("open") { if case .linkOpened = $0 { true } else { false } }
        #expect(await a.transport.statistics().peers.first?.outboundOpen == true)
        #expect(a.events.all[open...].allSatisfy { if case .hello = $0 { true } else { false } })
        await TestNode.shutdown([a])
        server.close()
    }
    @Test func `a dead peer that is dropped is not dialled any more, and counts anew when it comes back`() async throws {
        var timing = TestNode.fastTiming
        timing.maximumBackoff = .milliseconds(50)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        _ = try await a.start()
        let host = TestNode.freshHost()
        let (dead, other) = (PeerEndpoint(id: NodeID(2), name: "b", address: "\(host):1"), PeerEndpoint(name: "c", address: "\(host):2"))
        func awaitRefusals(_ peer: PeerEndpoint, _ count: Int, from start: Int) async throws {
            var position = start
            for _ in 0..<count { position = try await a.events.await("refused", from: position) { $0 == .dialRefused(peer) } }
        }
        a.transport.setPeers([dead, other])
        try await awaitRefusals(dead, 3, from: 0)
        a.transport.send(numbered(1), to: NodeID(2))
        a.transport.setPeers([other])
        #expect(await a.transport.statistics().peers.map(\.endpoint) == [other])
        let position = a.events.count
        // The dead peer would have been dialled as often as this one.
        try await awaitRefusals(other, 8, from: position)
        #expect(!a.events.all[position...].contains(.dialRefused(dead)))
        a.transport.setPeers([dead])
        #expect(await a.transport.statistics().peers.first?.droppedFrames == 0)
        try await awaitRefusals(dead, 1, from: position)
        await TestNode.shutdown([a])
    }

    @Test func `a peer that is dropped before it has said hello is let go`() async throws {
        let connections = Mutex<[RawPeer]>([])
        let server = try PeerServer { connection, _ in connections.withLock { $0.append(connection) } }
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        _ = try await a.start()
        a.transport.setPeers([server.endpoint])
        try await waitUntil("the dial") { connections.withLock { !$0.isEmpty } }
        a.transport.setPeers([])
        // It waits for far less than the time for a hello.
        _ = try await connections.withLock { $0[0] }.framesUntilClosed()
        #expect(a.events.count == 0)
        await TestNode.shutdown([a])
        server.close()
    }

    @Test func `an address that is none is named`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        _ = try await a.start()
        let peer = PeerEndpoint(name: "b", address: "nowhere")
        a.transport.setPeers([peer])
        try await a.events.await("failed") { $0 == .dialFailed(peer, problem: "\"nowhere\" is not host:port") }
        await TestNode.shutdown([a])
    }

    /// The system answers no further connection to a listener whose queue is full.
    @Test func `a machine that does not answer is given up in the time for a dial`() async throws {
        var sockets = [try TestSockets.listen(backlog: 0)]
        defer { for descriptor in sockets { close(descriptor) } }
        let place = TestSockets.address(of: sockets[0])
        while sockets.count < 10 {
            do {
                sockets.append(try TestSockets.connect(to: place, timeout: 300_000))
            } catch let error as SystemError where error.code == EINPROGRESS {
                break
            }
        }
        var timing = TestNode.fastTiming
        timing.connect = .milliseconds(100)
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
        _ = try await a.start()
        let peer = PeerEndpoint(name: "b", address: place)
        a.transport.setPeers([peer])
        try await a.events.await("no response") { $0 == .dialFailed(peer, problem: "no response") }
        await TestNode.shutdown([a])
    }
}
