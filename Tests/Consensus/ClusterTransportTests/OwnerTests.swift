import EventLoops
import Glibc
import NodeReplica
import RaftCore
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport
@testable import Streams

@Suite(.ownThreads) struct OwnerTests {
    @Test func `an event is never delivered within a call, and a connection that the owner ends has none`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        let node = nodes[0]
        _ = try await node.awaitOpen(.outbound, to: nodes[1])
        _ = try await node.awaitOpen(.inbound, to: nodes[1])
        let (before, after) = await node.executor.run {
            let before = node.events.count
            node.transport.setPeers([])
            for connection in node.owner.connections.keys.sorted() { node.transport.refuse(connection, .noHello) }
            return (before, node.events.count)
        }
        #expect(after - before == 1, "the line of the refusal, and no event")
        try await node.events.await("closed", from: before) {
            $0 == .linkClosed(NodeID(2), boot: nodes[1].hello.boot, direction: .outbound)
        }
        await TestNode.shutdown(nodes)
    }

    @Test func `sent bytes that stay unacknowledged end a connection, and small frames are not held back`() async throws {
        let nodes = try await TestNode.cluster(of: 2)
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        let options = await nodes[0].transport.withCore { core in
            Result {
                try [TCP_USER_TIMEOUT, TCP_NODELAY].map { try core.links.first?.connection?.socket.value(of: $0, of: Int32(IPPROTO_TCP)) }
            }
        }
        #expect(try options.get() == [600_000, 1])
        await TestNode.shutdown(nodes)
    }
}
