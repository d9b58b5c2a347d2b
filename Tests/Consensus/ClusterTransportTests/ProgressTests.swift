import NodeReplica
import RaftCore
import TestTraits
import Testing
import WireFormat

@testable import ClusterTransport

@Suite(.ownThreads) struct ProgressTests {
    @Test func `a frame that arrives slowly is told before it is whole`() async throws {
        let nodes = try await TestNode.cluster(of: 1)
        let (node, frame) = (nodes[0], RawPeer.framed(bulky(2 << 20)))
        let peer = try RawPeer.dial(node.address, saying: RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))))
        try await node.events.await("the hello") { if case .linkOpened = $0 { true } else { false } }
        var sent = 0
        while !node.events.all.contains(.progress(NodeID(2))), sent < frame.count / 2 {
            peer.say(Array(frame[sent..<sent + 600]))
            sent += 600
            try await Task.sleep(for: .milliseconds(30))
        }
        #expect(node.events.all.contains(.progress(NodeID(2))))
        peer.say(Array(frame[sent...]))
        try await node.events.await("the frame") { $0 == .frame(from: NodeID(2), bulky(2 << 20)) }
        await TestNode.shutdown(nodes)
    }

    @Test(arguments: [(0, 1_500), (60, 1_500), (150, 3_600), (900, 6_000)] as [(Int, Int64)])
    func `a connection over a long path is given up later`(roundTrip: Int, limit: Int64) {
        #expect(TransportConfiguration.Timing().unacknowledged(roundTrip: .milliseconds(roundTrip)) == .milliseconds(limit))
    }
}
