import ClusterTransport
import Dispatch
import Glibc
import NodeReplica
import RaftCore
import Streams
import Synchronization
import TestTraits
import Testing
import WireFormat

/// Peers that are dialled by their names.
@Suite(.ownThreads) struct NameTests {
    private func node(_ names: TestNames, timing: TransportConfiguration.Timing = TestNode.fastTiming) throws -> TestNode {
        try TestNode(hello: TestNode.hello("a", incarnation: 1), timing: timing, lookUp: names.addresses)
    }

    private func failure(with problem: String) -> @Sendable (TestEvent) -> Bool {
        {
            if case .dialFailed(_, let said) = $0 { return said == problem }
            return false
        }
    }

    @Test func `names that hang keep no other peer waiting`() async throws {
        let dead = (1...8).map { "dead-\($0).test" }
        let names = TestNames(hanging: dead)
        defer { names.release() }
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        let place = try names.name("b.test", for: try await b.start())
        a.transport.setPeers(dead.map { PeerEndpoint(name: $0, address: "\($0):1") } + [place])
        _ = try await a.awaitOpen(.outbound, to: b)
        await TestNode.shutdown([a, b])
    }

    @Test func `a name has one lookup under way, however often its peer is dialled`() async throws {
        let names = TestNames(hanging: ["dead.test"])
        defer { names.release() }
        var timing = TestNode.fastTiming
        timing.connect = .milliseconds(20)
        let a = try node(names, timing: timing)
        _ = try await a.start()
        a.transport.setPeers([PeerEndpoint(name: "c", address: "dead.test:1")])
        var position = 0
        for _ in 0..<5 {
            position = try await a.events.await(
                "a dial without an answer", from: position, where: failure(with: "no response from the name server"))
        }
        #expect(names.lookups == ["dead.test"])
        await TestNode.shutdown([a])
    }

    @Test func `a peer is found where it was last while its name hangs`() async throws {
        let names = TestNames()
        defer { names.release() }
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        let endpoint = try await b.start()
        a.transport.setPeers([try names.name("b.test", for: endpoint)])
        _ = try await a.awaitOpen(.outbound, to: b)
        names.hang("b.test")
        await b.transport.shutdown()
        let again = try await TestNode.restarted(TestNode.hello("b", incarnation: 2), at: endpoint.address)
        // Without the last address, a dial would wait for longer than the test.
        try await a.events.await("another boot") {
            $0 == .linkOpened(NodeID(2), boot: again.hello.boot, direction: .outbound)
        }
        await TestNode.shutdown([a, again])
    }

    @Test func `a peer that moved is found where its name leads now`() async throws {
        let names = TestNames()
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        let place = try names.name("b.test", for: try await b.start())
        a.transport.setPeers([place])
        _ = try await a.awaitOpen(.outbound, to: b)
        await b.transport.shutdown()
        let host = TestNode.freshHost()
        let moved = try TestNode(hello: TestNode.hello("b", incarnation: 2), listen: "\(host):\(try #require(place.port))")
        _ = try await moved.start()
        names.set("b.test", [host])
        _ = try await a.awaitOpen(.outbound, to: moved)
        await TestNode.shutdown([a, moved])
    }

    @Test func `a peer whose name exists only later is found then`() async throws {
        let names = TestNames()
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        let endpoint = try await b.start()
        a.transport.setPeers([PeerEndpoint(id: NodeID(2), name: "b", address: "b.test:\(try #require(endpoint.port))")])
        try await a.events.await("a name that is not found", where: failure(with: "name not found"))
        _ = try names.name("b.test", for: endpoint)
        _ = try await a.awaitOpen(.outbound, to: b)
        await TestNode.shutdown([a, b])
    }

    @Test func `a peer without an address is dialled where its own connection comes from`() async throws {
        let names = TestNames()
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2), listen: "127.0.0.1:0")
        let (one, other) = (try await a.start(), try await b.start())
        let port = try #require(other.port)
        a.transport.setPeers([PeerEndpoint(id: NodeID(2), name: "b", address: "b.test:\(port)")])
        try await a.events.await("a name that is not found", where: failure(with: "name not found"))
        // Others are connected as well, from elsewhere.
        for number in 3...7 {
            let hello = RawPeer.framed(.hello(TestNode.hello("n\(number)", incarnation: UInt64(number))))
            _ = try RawPeer.dial(one.address, saying: hello, from: "127.0.0.\(number)")
        }
        b.transport.setPeers([one])
        _ = try await a.awaitOpen(.outbound, to: b)
        // It is found there again, although it dials nobody now.
        await b.transport.shutdown()
        let again = try await TestNode.restarted(TestNode.hello("b", incarnation: 2), at: other.address)
        _ = try await a.awaitOpen(.outbound, to: again)
        await TestNode.shutdown([a, again])
    }

    @Test func `a peer is reached at the one of its addresses that answers`() async throws {
        let names = TestNames()
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        let endpoint = try await b.start()
        let place = try names.name("b.test", for: endpoint)
        names.set("b.test", ["fe80::1", TestNode.freshHost(), try #require(endpoint.host), TestNode.freshHost()])
        a.transport.setPeers([place])
        _ = try await a.awaitOpen(.outbound, to: b)
        #expect(!a.events.all.contains { if case .dialRefused = $0 { true } else { false } })
        await TestNode.shutdown([a, b])
    }

    /// `StartTests` checks that the default timeout is long enough for this.
    @Test func `a dial waits for a slow name server`() async throws {
        let names = TestNames()
        let a = try TestNode(
            hello: TestNode.hello("a", incarnation: 1), timing: TestNode.fastTiming,
            lookUp: { host throws(HostLookupFailure) in
                usleep(200_000)
                return try names.addresses(of: host)
            })
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        a.transport.setPeers([try names.name("b.test", for: try await b.start())])
        _ = try await a.awaitOpen(.outbound, to: b)
        #expect(a.events.all.allSatisfy { if case .dialFailed = $0 { false } else { true } })
        await TestNode.shutdown([a, b])
    }

    @Test func `a refusal counts although the name has an address that leads nowhere`() async throws {
        let names = TestNames()
        let a = try node(names)
        _ = try await a.start()
        // A link-local address without its link cannot even be tried.
        names.set("c.test", ["fe80::1", TestNode.freshHost()])
        a.transport.setPeers([PeerEndpoint(name: "c", address: "c.test:9")])
        try await a.events.await("refused") { if case .dialRefused = $0 { true } else { false } }
        await TestNode.shutdown([a])
    }

    @Test func `addresses that cannot be tried say nothing of the peer`() async throws {
        let names = TestNames()
        let a = try node(names)
        _ = try await a.start()
        names.set("c.test", ["fe80::1", "fe80::2"])
        a.transport.setPeers([PeerEndpoint(name: "c", address: "c.test:9")])
        try await a.events.await("failed") { if case .dialFailed = $0 { true } else { false } }
        #expect(!a.events.all.contains { if case .dialRefused = $0 { true } else { false } })
        await TestNode.shutdown([a])
    }

    @Test func `a name that is gone fails while its peer is reached at another address`() async throws {
        let a = try node(TestNames())
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        let (own, working) = (try await a.start(), try await b.start())
        b.transport.setPeers([own])
        a.transport.setPeers([working])
        _ = try await a.awaitOpen(.inbound, to: b)
        _ = try await a.awaitOpen(.outbound, to: b)
        a.transport.setPeers([working, PeerEndpoint(id: NodeID(2), name: "b", address: "b.test:9")])
        try await a.events.await("the failed lookup", where: failure(with: "\(HostLookupFailure.notFound)"))
        await TestNode.shutdown([a, b])
    }

    /// Another machine may have the address by now.
    @Test func `a refusal where only the peer's own connection comes from proves nothing`() async throws {
        let a = try node(TestNames())
        let address = try await a.start().address
        _ = try RawPeer.dial(address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        try await a.events.await("the hello of b") { if case .linkOpened(NodeID(2), _, .inbound) = $0 { true } else { false } }
        a.transport.setPeers([PeerEndpoint(id: NodeID(2), name: "b", address: "b.test:9")])
        try await a.events.await("a dial that failed", where: failure(with: "connection refused"))
        #expect(!a.events.all.contains { if case .dialRefused = $0 { true } else { false } })
        await TestNode.shutdown([a])
    }

    @Test func `addresses in digits are not looked up`() async throws {
        let names = TestNames()
        let a = try node(names)
        let b = try TestNode(hello: TestNode.hello("b", incarnation: 2))
        _ = try await a.start()
        a.transport.setPeers([try await b.start()])
        _ = try await a.awaitOpen(.outbound, to: b)
        #expect(names.lookups.isEmpty)
        await TestNode.shutdown([a, b])
    }

    @Test func `the system knows this machine`() throws {
        let found = try SystemNames.addresses(of: "localhost").compactMap(\.ip)
        #expect(!found.isEmpty && found.allSatisfy { ["127.0.0.1", "::1"].contains($0) }, "\(found)")
        #expect(try SystemNames.addresses(of: "::1").compactMap(\.ip) == ["::1"])
    }
}

/// Names as a test gives them. A lookup of one that hangs ends with the test.
final class TestNames: Sendable {
    private struct State {
        var addresses: [String: [String]] = [:]
        var hanging: Set<String>
        var lookups: [String] = []
    }

    private let state: Mutex<State>
    private let isReleased = DispatchSemaphore(value: 0)

    init(hanging: [String] = []) { state = Mutex(State(hanging: Set(hanging))) }

    /// Every name that was looked up, in order.
    var lookups: [String] { state.withLock { $0.lookups } }

    func set(_ host: String, _ addresses: [String]) { state.withLock { $0.addresses[host] = addresses } }

    func hang(_ host: String) { state.withLock { _ = $0.hanging.insert(host) } }

    /// Ends the lookups that hang.
    func release() { isReleased.signal() }

    /// Gives a node that listens at an address in digits a name.
    func name(_ host: String, for endpoint: PeerEndpoint) throws -> PeerEndpoint {
        let (digits, port) = (try #require(endpoint.host), try #require(endpoint.port))
        set(host, [digits])
        return PeerEndpoint(id: endpoint.id, name: endpoint.name, address: "\(host):\(port)")
    }

    func addresses(of host: String) throws(HostLookupFailure) -> [SocketAddress] {
        let (known, hangs) = state.withLock { state in
            state.lookups.append(host)
            return (state.addresses[host] ?? [], state.hanging.contains(host))
        }
        if hangs {
            isReleased.wait()
            isReleased.signal()
        }
        guard !known.isEmpty else { throw .notFound }
        return known.compactMap { SocketAddress(ip: $0, port: 0) }
    }
}

extension PeerEndpoint {
    fileprivate var host: String? { address.split(separator: ":").first.map { String($0) } }
    fileprivate var port: Int? { address.split(separator: ":").last.flatMap { Int($0) } }
}
