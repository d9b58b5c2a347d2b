import ClusterTransport
import NodeReplica
import RaftCore
import TestTraits
import Testing
import WireFormat

/// What the log says of connections. Others decide how often they come and go.
@Suite(.ownThreads) struct LogLineTests {
    private func node(timing: TransportConfiguration.Timing = TestNode.fastTiming) throws -> TestNode {
        try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing)
    }

    @Test(
        "A connection that is cut off is named with its address and what was wrong on it",
        arguments: [
            (Array("GET / HTTP/1.1\r\n\r\n".utf8), RejectionCause.oversized, "HTTP is spoken there"),
            (Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8), .oversized, "HTTP is spoken there"),
            ([0x7F, 0xFF, 0xFF, 0xFF], .oversized, "a frame of 2147483647 bytes, allowed are 16384"),
            ([0x16, 0x03, 0x01, 0x02, 0x00, 0x01], .unexpectedTLS, "TLS is spoken where this node is configured for plaintext"),
            (RawPeer.framed(.ping(Ping(sequence: 1, sentNanoseconds: 1))), .garbage, "the first frame is no hello"),
            ([0, 0, 0, 9], .helloTimeout, "no hello within 300 ms"),
        ])
    func words(bytes: [UInt8], cause: RejectionCause, words: String) async throws {
        let a = try node(timing: cause == .helloTimeout ? TestNode.shortTimeouts : TestNode.fastTiming)
        let stranger = try RawPeer.dial(try await a.start().address, saying: bytes)
        let address = stranger.localAddress
        try await a.awaitRejection(cause)
        for part in ["connection cut off", address, "inbound", cause.rawValue, words] {
            #expect(a.log.warnings(containing: part) == 1, "\(part)")
        }
        await TestNode.shutdown([a])
    }

    @Test func `each member that is refused has a line for each cause and each host`() async throws {
        let a = try node()
        a.owner.refuse { greeting in
            let name = greeting.hello.memberName
            let cause: RejectionCause = greeting.hello.bootstrapped ? .clusterID : .incarnation
            return Refusal(cause: cause, text: "\(name) has \(cause) at \(greeting.host)", member: name)
        }
        let address = try await a.start().address
        var texts: Set<String> = []
        for _ in 0..<2 {
            for (name, host, id) in [
                ("b", "127.0.0.2", nil), ("c", "127.0.0.2", nil), ("b", "127.0.0.3", nil), ("b", "127.0.0.2", ClusterID(high: 1, low: 1)),
            ] {
                let hello = RawPeer.framed(.hello(TestNode.hello(name, incarnation: 2, clusterID: id)))
                _ = try await RawPeer.dial(address, saying: hello, from: host).framesUntilClosed()
                texts.insert("\(name) has \(id == nil ? RejectionCause.incarnation : .clusterID) at \(host)")
            }
        }
        #expect(texts.count == 4 && texts.allSatisfy { a.log.warnings(containing: $0) == 1 }, "\(texts)")
        #expect(await a.transport.statistics().rejectedConnections.values.reduce(0, +) == 8)
        await TestNode.shutdown([a])
    }

    @Test func `a peer that is not reached has one line, and further ones when it is found and lost`() async throws {
        let a = try node()
        _ = try await a.start()
        var b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        let endpoint = try await b.start()
        await b.transport.shutdown()
        a.transport.setPeers([endpoint])
        var position = 0
        func awaitRefusals() async throws {
            for _ in 0..<4 {
                position = try await a.events.await("refused", from: position) { if case .dialRefused = $0 { true } else { false } }
            }
        }
        func counts() -> [Int] {
            [
                a.log.infos(containing: "no connection to a peer"), a.log.infos(containing: "connected to a peer"),
                a.log.warnings(containing: "connection to a peer lost"),
            ]
        }
        try await awaitRefusals()
        #expect(counts() == [1, 0, 0])
        #expect(a.log.infos(containing: "connection refused") == 1 && a.log.infos(containing: endpoint.address) == 1)
        for round in 1...2 {
            b = try await TestNode.restarted(TestNode.hello("b", incarnation: 2), at: endpoint.address)
            position = try await a.awaitOpen(.outbound, to: b, from: position)
            await b.transport.shutdown()
            try await awaitRefusals()
            #expect(counts() == [1, round, round])
        }
        await TestNode.shutdown([a])
    }

    @Test func `many peers that are not reached have thirty lines a minute`() async throws {
        let a = try node()
        _ = try await a.start()
        let host = TestNode.freshHost()
        let peers = (1...40).map { PeerEndpoint(name: "peer-\($0)", address: "\(host):\($0)") }
        a.transport.setPeers(peers)
        for peer in peers { try await a.events.await("\(peer) refused") { $0 == .dialRefused(peer) } }
        #expect(a.log.infos(containing: "no connection to a peer") == 30)
        await TestNode.shutdown([a])
    }
}
