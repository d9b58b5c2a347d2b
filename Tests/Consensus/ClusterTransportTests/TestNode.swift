import ClusterTransport
import EventLoops
import Glibc
import Logging
import NodeReplica
import RaftCore
import Streams
import Synchronization
import WireFormat

/// One transport on loopback, with an address of its own so that tests that run side by side share no port.
final class TestNode: Sendable {
    let hello: Hello
    let transport: ClusterTransport
    let executor: LoopExecutor
    let events = EventRecorder()
    let owner: TestOwner
    let log: LogLines
    let listenAddress: String

    private let endpoint = Mutex<PeerEndpoint?>(nil)
    private static let lastAddress = Mutex(1)
    private static let lastBoot = Mutex<UInt64>(0)

    private static let executors = Result { try (0..<4).map { try LoopExecutor(name: "transport \($0)") } }

    /// One of a few that all tests share, because an executor never stops.
    static func sharedExecutor() throws -> LoopExecutor { try executors.get().shuffled()[0] }

    /// An address of the loopback network that no other test uses, not even one of another process that runs at the same time.
    static func freshHost() -> String {
        let number = lastAddress.withLock { last -> Int in
            last += 1
            return last
        }
        return "127.\(1 + getpid() % 250).\(1 + number / 250).\(1 + number % 250)"
    }

    static func hello(
        _ name: String, incarnation: UInt64, cluster: String = "test", clusterID: ClusterID? = nil, version: UInt32 = 1
    ) -> Hello {
        let boot = lastBoot.withLock { last -> UInt64 in
            last += 1
            return last
        }
        return Hello(
            protocolVersion: version, clusterName: cluster, clusterID: clusterID, memberName: name, incarnation: NodeID(incarnation),
            boot: BootID(boot), programVersion: "0", listenAddress: "", webURL: "", kind: .node, bootstrapped: clusterID != nil)
    }

    init(
        hello: Hello, listen: String? = nil, advertise: String? = nil, security: TransportSecurity = .plaintext(beyondLoopback: false),
        limits: TransportConfiguration.Limits = .init(), timing: TransportConfiguration.Timing = TestNode.fastTiming,
        lookUp: @escaping HostLookup = SystemNames.addresses
    ) throws {
        self.hello = hello
        let address = listen ?? "\(TestNode.freshHost()):0"
        listenAddress = address
        let log = LogLines(events)
        self.log = log
        let owner = TestOwner(events)
        self.owner = owner
        let configuration = try TransportConfiguration(
            listenAddress: address, advertiseAddress: advertise, security: security, limits: limits, timing: timing, lookUp: lookUp)
        executor = try TestNode.sharedExecutor()
        transport = try ClusterTransport(
            configuration: configuration, hello: hello, executor: executor,
            logger: Logger(threshold: .debug, write: log.record), onEvent: { owner.handle($0) })
        owner.own(transport)
    }

    static var fastTiming: TransportConfiguration.Timing {
        var timing = TransportConfiguration.Timing()
        timing.ping = .milliseconds(20)
        timing.maximumBackoff = .milliseconds(200)
        // Longer than any test waits, so that load cannot make them expire.
        timing.inboundSilence = .seconds(600)
        timing.connect = .seconds(600)
        timing.hello = .seconds(600)
        timing.unacknowledged = .seconds(600)
        return timing
    }

    static var shortTimeouts: TransportConfiguration.Timing {
        var timing = fastTiming
        timing.hello = .milliseconds(300)
        return timing
    }

    /// Starts and gives the endpoint under which others dial it.
    func start() async throws -> PeerEndpoint {
        let address = try await transport.start()
        let endpoint = PeerEndpoint(id: hello.incarnation, name: hello.memberName, address: address.description)
        self.endpoint.withLock { $0 = endpoint }
        return endpoint
    }

    /// A node that listens where another one did, after that one's shutdown.
    static func restarted(_ hello: Hello, at address: String) async throws -> TestNode {
        let node = try TestNode(hello: hello, listen: address)
        _ = try await node.start()
        return node
    }

    /// Where it is dialled, once started.
    var address: String { endpoint.withLock { $0?.address ?? "" } }

    func awaitOpen(_ direction: LinkDirection, to peer: TestNode, from: Int = 0) async throws -> Int {
        try await events.await("link \(direction) of \(hello.memberName) to \(peer.hello.memberName)", from: from) {
            $0 == .linkOpened(peer.hello.incarnation, boot: peer.hello.boot, direction: direction)
        }
    }

    @discardableResult
    func awaitRejection(_ cause: RejectionCause, from: Int = 0) async throws -> Int {
        try await events.await("rejection \(cause)", from: from) {
            $0 == .rejected(cause)
        }
    }

    /// Nodes that know and dial each other, started; named a, b, c… with incarnations 1, 2, 3….
    static func cluster(of count: Int, security: (String) -> TransportSecurity = { _ in .plaintext(beyondLoopback: false) }) async throws
        -> [TestNode]
    {
        let names = ["a", "b", "c", "d", "e"].prefix(count)
        var nodes: [TestNode] = []
        for (position, name) in names.enumerated() {
            nodes.append(try TestNode(hello: hello(name, incarnation: UInt64(position + 1)), security: security(name)))
        }
        var endpoints: [PeerEndpoint] = []
        for node in nodes { endpoints.append(try await node.start()) }
        for node in nodes { node.transport.setPeers(endpoints) }
        return nodes
    }

    static func shutdown(_ nodes: [TestNode]) async {
        for node in nodes { await node.transport.shutdown() }
    }
}

/// A log that keeps its lines. Each connection that the transport cuts off has one, so it also tells of those.
final class LogLines: Sendable {
    private let lines = Mutex<[(level: Logger.Level, text: String)]>([])
    private let events: EventRecorder

    init(_ events: EventRecorder) { self.events = events }

    func record(_ entry: Logger.Entry) {
        lines.withLock { $0.append((entry.level, "\(entry.message) \(entry.metadata)")) }
        guard entry.message == "connection cut off", let reason = entry.metadata["reason"] else { return }
        if let cause = RejectionCause(rawValue: reason) { events.record(.rejected(cause)) }
    }

    func infos(containing text: String) -> Int { count(.info, text) }

    func warnings(containing text: String) -> Int { count(.warning, text) }

    func errors(containing text: String) -> Int { count(.error, text) }

    private func count(_ level: Logger.Level, _ text: String) -> Int {
        lines.withLock { $0.count { $0.level == level && $0.text.contains(text) } }
    }
}

/// A consensus frame that carries a number.
func numbered(_ number: UInt64) -> Frame {
    .raft(Message(term: Term(1), body: .appendReply(.accepted(match: LogIndex(number)))), nil)
}

/// A consensus frame of about `size` bytes.
func bulky(_ size: Int) -> Frame {
    let entry = LogEntry(index: LogIndex(1), term: Term(1), content: .command(Array(repeating: 7, count: size)))
    let request = AppendRequest(previousIndex: .zero, previousTerm: .zero, entries: [entry], commit: .zero)
    return .raft(Message(term: Term(1), body: .append(request)), nil)
}
