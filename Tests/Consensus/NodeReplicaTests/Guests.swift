import RaftCore
import WireFormat

@testable import NodeReplica

/// Hellos and greetings for tests, of nodes whose address is their name.
enum Guests {
    /// Of a node whose boot has the number of its incarnation.
    static func hello(
        _ name: String, incarnation: UInt64, cluster: String = "test", clusterID: ClusterID? = nil, version: UInt32 = 1, boot: UInt64? = nil
    ) -> Hello {
        Hello(
            protocolVersion: version, clusterName: cluster, clusterID: clusterID, memberName: name, incarnation: NodeID(incarnation),
            boot: BootID(boot ?? incarnation), programVersion: "0", listenAddress: "\(name):1", webURL: "", kind: .node,
            bootstrapped: clusterID != nil)
    }

    /// On a connection that the other side has dialled.
    static func inbound(_ hello: Hello) -> Greeting { Greeting(hello: hello, host: "10.0.0.\(hello.boot.rawValue % 250)") }

    /// On a connection that this node has dialled.
    static func outbound(_ hello: Hello) -> Greeting {
        Greeting(hello: hello, dialled: PeerEndpoint(name: hello.memberName, address: hello.listenAddress), host: "10.0.0.1")
    }
}
