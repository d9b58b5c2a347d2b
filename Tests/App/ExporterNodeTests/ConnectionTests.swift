import ClusterHealth
import ClusterTransport
import Logging
import NodeReplica
import RaftCore
import Streams
import Synchronization
import TargetProbes
import TestSupport
import Testing
import WireFormat

@testable import ExporterNode

/// A node's answers to others on real connections.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct ConnectionTests {
    /// The connections of another node, without the node behind them. They accept everybody.
    private final class Caller: Sendable {
        let hello: Hello
        private let events = Mutex<[NetworkEvent]>([])
        private let started = Mutex<ClusterTransport?>(nil)

        init(_ name: String, id: UInt64, boot: UInt64 = 1, cluster: String = "test") {
            hello = Hello(
                protocolVersion: 1, clusterName: cluster, clusterID: ClusterID(high: 1, low: 1), memberName: name, incarnation: NodeID(id),
                boot: BootID(boot + 100), programVersion: "0.\(boot)", listenAddress: "", webURL: "", kind: .node, bootstrapped: true)
        }

        var transport: ClusterTransport? { started.withLock { $0 } }
        var all: [NetworkEvent] { events.withLock { $0 } }

        /// - Returns: where it is dialled.
        func start() async throws -> String {
            let transport = try ClusterTransport(
                configuration: try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false)),
                hello: hello, executor: try sharedLoop.get(), logger: LogLines().logger
            ) { [self] event in
                if case .greeted(let connection, _) = event { self.transport?.accept(connection, isTrusted: true) }
                events.withLock { $0.append(event) }
            }
            started.withLock { $0 = transport }
            return "127.0.0.1:\(try await transport.start().port)"
        }

        /// Waits for an event.
        func first<Value>(_ what: String, _ body: (NetworkEvent) -> Value?) async throws -> Value {
            var found: Value?
            try await eventually(what) {
                found = all.compactMap(body).first
                return found != nil
            }
            return try #require(found)
        }
    }

    /// Runs a node whose cluster has another voter, and that voter's connections.
    private func withNode(
        lines: LogLines = LogLines(), _ body: (_ node: NodeDriver, _ address: String, _ voter: Caller) async throws -> Void
    ) async throws {
        let voter = Caller("b", id: 8)
        let other = Membership.Member(id: NodeID(8), name: "b", role: .voter, address: try await voter.start(), webURL: "")
        let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: [testedNode, other])
        let stored = [LogEntry(index: LogIndex(1), term: Term(1), content: .membership(membership))]
        try await withDriver(stored: stored, logger: lines.logger) { driver, _ in
            let transport = try ClusterTransport(
                configuration: try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false)),
                hello: testedHello, executor: driver.executor, logger: lines.logger, onEvent: { driver.handle($0) })
            let watcher = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: lines.logger) { _ in }
            await driver.start(transport: transport, watcher: watcher)
            let address = "127.0.0.1:\(try await transport.start().port)"
            voter.transport?.setPeers([PeerEndpoint(id: testedNode.id, name: testedNode.name, address: address)])
            try await body(driver, address, voter)
            await transport.shutdown()
        }
        await voter.transport?.shutdown()
    }

    @Test func membersDialEachOtherAndEachFrameIsAnswered() async throws {
        try await withNode { driver, _, voter in
            let hello = try await voter.first("a hello") { event in
                if case .greeted(_, let greeting) = event, greeting.dialled == nil { greeting.hello } else { nil }
            }
            #expect(hello.memberName == "a" && hello.clusterID == ClusterID(high: 1, low: 1) && hello.voters == [testedNode.id, NodeID(8)])
            // Without a leader, it asks for votes.
            let term = try await voter.first("a question for a vote") { event in
                if case .frame(.raft(let message, _), _) = event, case .preVoteRequest = message.body { message.term } else { nil }
            }
            #expect(term == Term(2))
            let beats = Task {
                var round: UInt64 = 0
                while !Task.isCancelled {
                    round += 1
                    let heartbeat = Message(term: Term(9), body: .heartbeat(Heartbeat(commit: LogIndex(1), round: round)))
                    voter.transport?.send(.raft(heartbeat, nil), to: testedNode.id)
                    try await Task.sleep(for: .milliseconds(20))
                }
            }
            let report = try await voter.first("an answer to a heartbeat") { event in
                if case .frame(.raft(let message, let health), _) = event, case .heartbeatReply = message.body, message.term == Term(9) {
                    health?.report
                } else {
                    nil
                }
            }
            #expect(report.observer == testedNode.id)
            beats.cancel()
            let peer = try #require(await driver.transport?.statistics().peers.first)
            #expect(peer.endpoint.name == "b" && peer.outboundOpen && peer.inboundOpen && peer.programVersion == "0.1")
        }
    }

    @Test func aNodeOfAnotherClusterIsToldWhyItIsRefused() async throws {
        try await withNode { driver, address, _ in
            let stranger = Caller("x", id: 11, cluster: "other")
            _ = try await stranger.start()
            stranger.transport?.setPeers([PeerEndpoint(name: nil, address: address)])
            let rejection = try await stranger.first("a refusal") { event in
                if case .refusedByPeer(_, let rejection) = event { rejection } else { nil }
            }
            #expect(rejection.reason == .otherCluster && rejection.text == "member of cluster \"other\", this is \"test\"")
            let counts = try #require(await driver.transport?.statistics().rejectedConnections)
            #expect(counts[.clusterName] ?? 0 > 0 && counts[.clusterID] == 0, "\(counts)")
            await stranger.transport?.shutdown()
        }
    }

    /// A process was started with a copy of another one's store.
    @Test func theOlderOfTwoProcessesOfOneMemberIsToldOfTheOther() async throws {
        try await withNode { _, address, voter in
            _ = try await voter.first("a connection") { event in
                if case .greeted(_, let greeting) = event { greeting.dialled } else { nil }
            }
            let twin = Caller("b", id: 8, boot: 2)
            _ = try await twin.start()
            twin.transport?.setPeers([PeerEndpoint(id: testedNode.id, name: testedNode.name, address: address)])
            let rejection = try await voter.first("a refusal") { event in
                if case .refusedByPeer(_, let rejection) = event { rejection } else { nil }
            }
            #expect(rejection.reason == .nameTaken && rejection.text == "another process claims to be \"b\" from 127.0.0.1")
            await twin.transport?.shutdown()
        }
    }
}
