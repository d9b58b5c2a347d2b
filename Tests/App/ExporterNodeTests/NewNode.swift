import ClusterTransport
import Logging
import NodeReplica
import RaftCore
import TargetProbes

@testable import ExporterNode

/// Runs a body with the driver of a node that belongs to no cluster yet. It has no connections.
///
/// - Parameter peers: the addresses that it dials. The name of each is what stands before the colon.
func withNewNode(
    _ start: NodeSettings.Start, peers: [String], logger: Logger = LogLines().logger, _ body: (NodeDriver) async throws -> Void
) async throws {
    try await withDriver { member, store in
        let endpoints = peers.map { PeerEndpoint(name: $0.split(separator: ":").first.map(String.init), address: $0) }
        let settings = NodeSettings(
            own: testedNode, hello: testedHello, start: start, firstPeers: endpoints, newClusterID: ClusterID(high: 1, low: 1),
            provesNames: false)
        let node = Node(settings: settings, replica: await member.node.replica)
        let driver = NodeDriver(executor: member.executor, node: node, store: store, recorder: nil, events: nil, logger: logger)
        let transport = try ClusterTransport(
            configuration: try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false)),
            hello: testedHello, executor: driver.executor, logger: logger, onEvent: { _ in })
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: logger) { _ in }
        await driver.start(transport: transport, watcher: watcher)
        try await body(driver)
        await driver.shutDown()
    }
}
