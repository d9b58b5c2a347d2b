import ClusterTransport
import NodeReplica
import RaftCore
import Streams
import TestTraits
import Testing
import WireFormat

@Suite(.ownThreads) struct StartTests {
    @Test func `an address that cannot be listened on is named, with the reason`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        let taken = try await a.start().address
        // The second one is set aside for documentation.
        for (address, problem) in [(taken, "the address is in use"), ("192.0.2.1:7", "the address is not this machine's")] {
            let b = try TestNode(
                hello: TestNode.hello("b", incarnation: 2), listen: address, advertise: "b.example:7",
                security: .plaintext(beyondLoopback: true))
            let error = await #expect(throws: TransportConfigurationError.self) { try await b.start() }
            #expect(error == .cannotListen(address: address, problem: problem))
            #expect(error?.description == "cannot listen on \(address): \(problem)")
            await b.transport.shutdown()
        }
        await TestNode.shutdown([a])
    }

    /// The side that ends a connection first keeps its port for a minute.
    @Test func `a node can start again at once at an address where it has just ended a connection`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        a.owner.refuse { _ in .noHello }
        let address = try await a.start().address
        for _ in 0..<3 {
            _ = try await RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))).framesUntilClosed()
        }
        await a.transport.shutdown()
        let again = try await TestNode.restarted(TestNode.hello("a", incarnation: 1), at: address)
        #expect(again.address == address)
        await TestNode.shutdown([again])
    }

    @Test("The others are told the advertised address, or the one that is listened on", arguments: ["a.example:7", nil])
    func advertised(address: String?) async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), listen: "localhost:0", advertise: address)
        let place = "localhost:\(try await a.transport.start().port)"
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await b.start()
        b.transport.setPeers([PeerEndpoint(name: "a", address: place)])
        try await b.events.await("the hello") {
            if case .hello(let seen) = $0 { return seen.hello.listenAddress == address ?? place }
            return false
        }
        #expect(a.transport.certificateExpirySeconds == nil)
        #expect(try !a.transport.reloadCertificates(), "there are none")
        await TestNode.shutdown([a, b])
    }

    @Test func `a shutdown ends every connection, with and without a hello`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1))
        let address = try await a.start().address
        var peers = [try RawPeer.dial(address, saying: [])]
        peers.append(try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2)))))
        try await a.events.await("the hello") { if case .linkOpened = $0 { true } else { false } }
        #expect(await a.transport.statistics().inboundConnections == 2)
        await a.transport.shutdown()
        // Far less than the time for a hello.
        for peer in peers { _ = try await peer.framesUntilClosed() }
    }

    @Test("Plaintext beyond loopback must be allowed", arguments: ["0.0.0.0:0", "[::]:0", "192.0.2.1:1", "a.example:1"])
    func beyondLoopback(address: String) throws {
        #expect(throws: TransportConfigurationError.plaintextBeyondLoopback(address)) {
            try TransportConfiguration(listenAddress: address)
        }
        _ = try TransportConfiguration(listenAddress: address, security: .plaintext(beyondLoopback: true))
    }

    @Test func `malformed addresses and impossible limits are named`() {
        #expect(throws: TransportConfigurationError.malformedAddress("nowhere")) { try TransportConfiguration(listenAddress: "nowhere") }
        #expect(throws: TransportConfigurationError.malformedAddress("x:0")) {
            try TransportConfiguration(listenAddress: "127.0.0.1:0", advertiseAddress: "x:0")
        }
        var limits = TransportConfiguration.Limits()
        limits.queuedBytes = 1
        #expect { try TransportConfiguration(listenAddress: "127.0.0.1:0", limits: limits) } throws: {
            "\($0)".hasPrefix("queuedBytes is 1")
        }
    }

    @Test func `each limit has a smallest and a largest value`() throws {
        typealias Limits = TransportConfiguration.Limits
        let ranges: [(String, WritableKeyPath<Limits, Int>, ClosedRange<Int>)] = [
            ("frameBytes", \.frameBytes, 1_024...WireLimits.frameBytes), ("helloBytes", \.helloBytes, 1_024...(64 << 10)),
            ("queuedFrames", \.queuedFrames, 1...1_000_000), ("queuedBytes", \.queuedBytes, (64 << 10)...(1 << 30)),
            ("guestFrameBytes", \.guestFrameBytes, 1_024...(64 << 10)), ("strangerConnections", \.strangerConnections, 1...65_536),
            ("peers", \.peers, 1...WireLimits.nodes),
        ]
        for (name, limit, range) in ranges {
            var limits = Limits()
            (limits.helloBytes, limits.guestFrameBytes) = (1_024, 1_024)
            // The other limits depend on this one.
            if limit != \.frameBytes { limits.frameBytes = 64 << 10 }
            for value in [range.lowerBound, range.upperBound] {
                limits[keyPath: limit] = value
                _ = try TransportConfiguration(listenAddress: "127.0.0.1:0", limits: limits)
            }
            for value in [range.lowerBound - 1, range.upperBound + 1, 0, .min, .max] {
                limits[keyPath: limit] = value
                #expect(throws: TransportConfigurationError.outOfRange(name: name, value: value, range: range)) {
                    try TransportConfiguration(listenAddress: "127.0.0.1:0", limits: limits)
                }
            }
        }
    }

    /// A node learns within two seconds that a path carries again, and calls a member down after three.
    @Test func `the usual waits suit peers that are far away, and find a path again soon`() {
        let timing = TransportConfiguration.Timing()
        #expect(timing.connect + timing.maximumBackoff <= .seconds(2))
        // There and back may take half a second, and TLS needs it three times.
        #expect(timing.connect >= .milliseconds(500) && timing.hello >= .milliseconds(1_500))
        #expect(timing.ping <= .milliseconds(500) && timing.inboundSilence >= timing.ping * 10)
    }

    @Test func `each wait has to be between a millisecond and an hour`() throws {
        let waits: [(String, WritableKeyPath<TransportConfiguration.Timing, Duration>)] = [
            ("connect", \.connect), ("hello", \.hello), ("ping", \.ping), ("maximumBackoff", \.maximumBackoff),
            ("unacknowledged", \.unacknowledged), ("inboundSilence", \.inboundSilence),
        ]
        for (name, wait) in waits {
            var timing = TransportConfiguration.Timing()
            for amount in [Duration.milliseconds(1), .seconds(3_600)] {
                timing[keyPath: wait] = amount
                _ = try TransportConfiguration(listenAddress: "127.0.0.1:0", timing: timing)
            }
            for amount in [Duration.zero, .seconds(3_600) + .milliseconds(1)] {
                timing[keyPath: wait] = amount
                #expect { try TransportConfiguration(listenAddress: "127.0.0.1:0", timing: timing) } throws: { "\($0)".hasPrefix(name) }
            }
        }
    }

    @Test func `no event comes after the shutdown, and a second shutdown is harmless`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        await nodes[0].transport.shutdown()
        let count = nodes[0].events.count
        await nodes[0].transport.shutdown()
        await nodes[1].transport.shutdown()
        #expect(nodes[0].events.count == count)
    }
}
