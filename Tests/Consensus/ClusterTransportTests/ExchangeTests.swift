import EventLoops
import NodeReplica
import RaftCore
import Streams
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport

@Suite(.ownThreads) struct ExchangeTests {
    @Test func `two nodes connect in both directions and measure round trips`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        for (one, other) in [(nodes[0], nodes[1]), (nodes[1], nodes[0])] {
            _ = try await one.awaitOpen(.outbound, to: other)
            _ = try await one.awaitOpen(.inbound, to: other)
            try await one.events.await("round trip") {
                if case .contact(other.hello.incarnation, let roundTrip?) = $0 { return roundTrip > .zero && roundTrip < .seconds(120) }
                return false
            }
            try await one.events.await("hello") {
                if case .hello(let seen) = $0 { return seen.hello.memberName == other.hello.memberName && seen.direction == .outbound }
                return false
            }
        }
        let peer = try #require(await nodes[0].transport.statistics().peers.first)
        #expect(peer.outboundOpen && peer.inboundOpen && peer.roundTrip != nil)
        #expect(peer.programVersion == "0", "what its hello told")
        #expect(peer.endpoint.id == NodeID(2) && peer.sentFrames > 0 && peer.receivedBytes > 0)
        await TestNode.shutdown(nodes)
    }

    @Test func `three nodes all hear each other, and nobody hears what was meant for another`() async throws {
        let nodes = try await TestNode.cluster(of: 3)
        for one in nodes { for other in nodes where other !== one { _ = try await one.awaitOpen(.outbound, to: other) } }
        for one in nodes {
            for other in nodes where other !== one {
                one.transport.send(
                    numbered(one.hello.incarnation.rawValue * 10 + other.hello.incarnation.rawValue), to: other.hello.incarnation)
            }
        }
        for one in nodes {
            for other in nodes where other !== one {
                let number = other.hello.incarnation.rawValue * 10 + one.hello.incarnation.rawValue
                try await one.events.await("frame") { $0 == .frame(from: other.hello.incarnation, numbered(number)) }
            }
            let frames = one.events.all.filter { if case .frame = $0 { true } else { false } }
            #expect(frames.count == 2)
        }
        await TestNode.shutdown(nodes)
    }

    @Test func `frames stay in order, large and small`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let count: UInt64 = 900
        for number in 1...count {
            nodes[0].transport.send(numbered(number), to: NodeID(2))
            if number % 300 == 0 { nodes[0].transport.send(bulky(3 << 20), to: NodeID(2)) }
        }
        try await nodes[1].events.await("the last frame", within: .seconds(30)) { $0 == .frame(from: NodeID(1), numbered(count)) }
        let frames = nodes[1].events.all.compactMap { event -> Frame? in
            if case .frame(_, let frame) = event { return frame }
            return nil
        }
        var expected: [Frame] = []
        for number in 1...count {
            expected.append(numbered(number))
            if number % 300 == 0, number < count { expected.append(bulky(3 << 20)) }
        }
        #expect(frames.prefix(expected.count).elementsEqual(expected))
        #expect(await nodes[0].transport.statistics().peers.first?.droppedFrames == 0)
        await TestNode.shutdown(nodes)
    }

    @Test func `only a heartbeat overtakes a long append while that is being encoded`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        let transport: ClusterTransport = nodes[0].transport
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let heartbeat: Frame = .raft(Message(term: Term(1), body: .heartbeat(Heartbeat(commit: .zero, round: 1))), nil)
        let others: [Frame] = [bulky(3 << 20), bulky(1), bulky(4 << 20), numbered(1)]
        await nodes[0].executor.run { for frame in others + [heartbeat] { transport.send(frame, to: NodeID(2)) } }
        for last in [heartbeat, numbered(1)] { try await nodes[1].events.await("a frame") { $0 == .frame(from: NodeID(1), last) } }
        let positions: [Int] = nodes[1].events.all.compactMap { event in
            if case .frame(_, let frame) = event { (others + [heartbeat]).firstIndex(of: frame) } else { nil }
        }
        #expect(positions == [4, 0, 1, 2, 3])
        await TestNode.shutdown(nodes)
    }

    @Test func `a backlog leaves as fast as the peer takes it, without another frame to push it`() async throws {
        var timing = TestNode.fastTiming
        timing.ping = .seconds(600)
        let nodes = try [1, 2].map { try TestNode(hello: TestNode.hello("n\($0)", incarnation: $0), timing: timing) }
        _ = try await nodes[0].start()
        nodes[0].transport.setPeers([try await nodes[1].start()])
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        for _ in 0..<5 { nodes[0].transport.send(bulky(3 << 20), to: NodeID(2)) }
        nodes[0].transport.send(numbered(1), to: NodeID(2))
        try await nodes[1].events.await("the last frame") { $0 == .frame(from: NodeID(1), numbered(1)) }
        let peer = try #require(await nodes[0].transport.statistics().peers.first)
        #expect(peer.queuedFrames == 0 && peer.queuedBytes == 0 && peer.droppedFrames == 0)
        await TestNode.shutdown(nodes)
    }

    @Test func `frames of every kind arrive as they were sent`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let frames: [Frame] = [
            .joinRequest(JoinRequest(sequence: 1, incarnation: NodeID(1), name: "a", address: "a:1", webURL: "http://a")),
            .joinReply(JoinReply(sequence: 2, outcome: .refused("not now", retry: true))),
            .operatorRequest(OperatorRequest(sequence: 3, command: .transferLeadership(NodeID(2)))),
            .operatorReply(OperatorReply(sequence: 4, refusal: "no leader", index: .zero)), numbered(5),
        ]
        for frame in frames { nodes[0].transport.send(frame, to: NodeID(2)) }
        try await nodes[1].events.await("the last frame") { $0 == .frame(from: NodeID(1), numbered(5)) }
        #expect(nodes[1].events.all.filter { if case .frame = $0 { true } else { false } } == frames.map { .frame(from: NodeID(1), $0) })
        await TestNode.shutdown(nodes)
    }

    @Test func `members without a cluster identity see each other's hellos, known by address only`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2, clusterID: ClusterID(high: 3, low: 4)))
        _ = try await a.start()
        let address = try await b.start().address
        a.transport.setPeers([PeerEndpoint(name: nil, address: address)])
        try await a.events.await("hello of b") {
            guard case .hello(let seen) = $0 else { return false }
            return seen.dialled?.address == address && seen.hello.bootstrapped && seen.hello.clusterID == ClusterID(high: 3, low: 4)
                && seen.hello.listenAddress == address
        }
        try await b.events.await("hello of a") {
            guard case .hello(let seen) = $0 else { return false }
            return seen.direction == .inbound && seen.hello.memberName == "a" && seen.hello.clusterID == nil
        }
        let known = PeerEndpoint(id: NodeID(2), name: "b", address: address)
        #expect(await a.transport.statistics().peers.map(\.endpoint) == [known], "as its hello told")
        a.transport.send(numbered(5), to: NodeID(2))
        try await b.events.await("frame routed by the learned identity") { $0 == .frame(from: NodeID(1), numbered(5)) }
        await TestNode.shutdown([a, b])
    }

    @Test func `a frame for a stranger is counted and dropped`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        nodes[0].transport.send(numbered(1), to: NodeID(99))
        #expect(await nodes[0].transport.statistics().unroutableFrames == 1)
        await TestNode.shutdown(nodes)
    }

    @Test func `a peer is known as it was named last, on the connection that stands`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let position = nodes[0].events.count
        for id in [NodeID(2), NodeID(3)] {
            let endpoint = PeerEndpoint(id: id, name: "renamed", address: nodes[1].address)
            nodes[0].transport.setPeers([endpoint])
            #expect(await nodes[0].transport.statistics().peers.map(\.endpoint) == [endpoint])
            nodes[0].transport.send(numbered(id.rawValue), to: id)
            try await nodes[1].events.await("a frame for \(id)") { $0 == .frame(from: NodeID(1), numbered(id.rawValue)) }
        }
        #expect(!nodes[0].events.all[position...].contains { if case .linkClosed(_, _, .outbound) = $0 { true } else { false } })
        await TestNode.shutdown(nodes)
    }

    @Test(arguments: [false, true])
    func `the last frame for a peer leaves although the peer is removed at once`(followsLargeFrame: Bool) async throws {
        let nodes = try await TestNode.cluster(of: 2)
        let transport = nodes[0].transport
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        await nodes[0].executor.run {
            if followsLargeFrame { transport.send(bulky(600 << 10), to: NodeID(2)) }
            transport.send(numbered(7), to: NodeID(2))
            transport.setPeers([])
        }
        try await nodes[1].events.await("the last frame") { $0 == .frame(from: NodeID(1), numbered(7)) }
        await TestNode.shutdown(nodes)
    }

    @Test func `frames for a peer that has moved take the connection that works`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        let former = PeerEndpoint(id: NodeID(2), name: "b", address: "\(TestNode.freshHost()):9")
        nodes[0].transport.setPeers([former, PeerEndpoint(id: NodeID(2), name: "b", address: nodes[1].address)])
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        nodes[0].transport.send(numbered(7), to: NodeID(2))
        try await nodes[1].events.await("the frame") { $0 == .frame(from: NodeID(1), numbered(7)) }
        await TestNode.shutdown(nodes)
    }

    private static let hasIPv6 = (try? SocketAddress(ip: "::1", port: 0).map(Listener.check)) != nil

    @Test(.enabled(if: hasIPv6, "needs IPv6")) func `an IPv6 address is told in brackets, and its host without them`() async throws {
        let nodes = try [1, 2].map { try TestNode(hello: TestNode.hello("n\($0)", incarnation: $0), listen: "[::1]:0") }
        let address = "[::1]:\(try await nodes[0].transport.start().port)"
        _ = try await nodes[1].transport.start()
        nodes[1].transport.setPeers([PeerEndpoint(name: "n1", address: address)])
        try await nodes[1].events.await("the hello of the dialled node") {
            if case .hello(let seen) = $0 { return seen.hello.listenAddress == address && seen.host == "::1" }
            return false
        }
        try await nodes[0].events.await("the hello of the dialler") {
            if case .hello(let seen) = $0 { return seen.direction == .inbound && seen.host == "::1" }
            return false
        }
        await TestNode.shutdown(nodes)
    }

    @Test(.enabled(if: hasIPv6, "needs IPv6")) func `a name may lead to an IPv6 address as well`() async throws {
        let names = TestNames()
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), lookUp: names.addresses)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2), listen: "[::1]:0")
        _ = try await a.start()
        let port = try await b.transport.start().port
        names.set("b.test", [TestNode.freshHost(), "::1"])
        a.transport.setPeers([PeerEndpoint(name: "b", address: "b.test:\(port)")])
        _ = try await a.awaitOpen(.outbound, to: b)
        await TestNode.shutdown([a, b])
    }

    @Test func `a peer that is removed is let go, and one that is added is dialled`() async throws {
        let nodes = try await TestNode.cluster(of: 3)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[2])
        let before = await nodes[0].transport.statistics().peers
        let position = nodes[0].events.count
        nodes[0].transport.setPeers(before.map(\.endpoint).filter { $0.name != "b" })
        try await nodes[0].events.await("b let go", from: position) {
            $0 == .linkClosed(NodeID(2), boot: nodes[1].hello.boot, direction: .outbound)
        }
        nodes[0].transport.setPeers(before.map(\.endpoint))
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1], from: position)
        let closed = nodes[0].events.all[position...].filter { if case .linkClosed(NodeID(3), _, .outbound) = $0 { true } else { false } }
        #expect(closed.isEmpty)
        await TestNode.shutdown(nodes)
    }
}
