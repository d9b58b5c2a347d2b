import ClusterHealth
import EventLoops
import Foundation
import LogStorage
import Logging
import NodeReplica
import RaftCore
import WireFormat

@testable import ExporterNode

/// The node whose driver is tested.
let testedNode = Membership.Member(id: NodeID(7), name: "a", role: .voter, address: "a:1", webURL: "http://a.example:1")

/// The hello of `testedNode`.
let testedHello = Hello(
    protocolVersion: 1, clusterName: "test", clusterID: nil, memberName: testedNode.name, incarnation: testedNode.id, boot: BootID(1),
    programVersion: "1", listenAddress: testedNode.address, webURL: testedNode.webURL, kind: .node, bootstrapped: false)

/// Tests share it, because a loop's thread never ends.
let sharedLoop: Result<LoopExecutor, any Error> = Result { try LoopExecutor(name: "test") }

/// A driver with a store of its own, and without connections.
///
/// - Parameters:
///   - entries: the content of its store at the start.
///   - electionTimeout: how long it follows or leads without a word from the others.
func withDriver(
    stored entries: [LogEntry] = [], electionTimeout: Duration = .milliseconds(100),
    logger: Logger = .silent,
    _ body: (NodeDriver, LogStore) async throws -> Void
) async throws {
    let path = FileManager.default.temporaryDirectory.path + "/driver-\(UUID().uuidString)"
    let (store, _) = try LogStore.open(path: path, cluster: "test", member: testedNode.name, incarnation: testedNode.id)
    let state = RecoveredState(hardState: HardState(term: entries.last?.term ?? .zero), entries: entries)
    try await store.keep(state)
    let replica = try Replica(
        id: testedNode.id,
        configuration: ReplicaConfiguration(
            raft: try RaftConfiguration(heartbeatInterval: .milliseconds(20), electionTimeout: electionTimeout), observer: .standard,
            rounds: .standard, verdict: VerdictSettings()),
        recovered: state, seed: 1, at: SystemClock.moment())
    let settings = NodeSettings(
        own: testedNode, hello: testedHello, start: .member, firstPeers: [], newClusterID: ClusterID(high: 1, low: 1), provesNames: false)
    let driver = NodeDriver(
        executor: try sharedLoop.get(), node: Node(settings: settings, replica: replica), store: store, recorder: nil, events: nil,
        logger: logger)
    try await body(driver, store)
    await driver.shutDown()
    try store.close()
    try FileManager.default.removeItem(atPath: path)
}

extension LogStore {
    func keep(_ state: RecoveredState) async throws {
        guard !state.entries.isEmpty else { return }
        _ = try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Duration, any Error>) in
            write([StorageWrite(number: WriteNumber(1), hardState: state.hardState, entries: state.entries)]) {
                continuation.resume(with: $0)
            }
        }
    }
}
