public import RaftCore
import WireFormat

/// A query for the node that runs at an address, made before an operator adds that node.
public struct NodeLookup: Equatable, Sendable {
    public let name: String
    public let address: String
    /// How long the address is dialled before the lookup fails.
    let timeout: Duration

    /// This outlasts an earlier dial that times out, the backoff after it, and a new dial.
    public static let longestTimeout: Duration = .seconds(5)

    public init(name: String, address: String, within timeout: Duration = longestTimeout) {
        self.name = name
        self.address = address
        self.timeout = min(timeout, Self.longestTimeout)
    }

    /// The lookup's result: the node, which is waiting or is already a member, or a one-line reason why no suitable node was found.
    public enum Outcome: Equatable, Sendable {
        case node(Membership.Member)
        case nothing(String)
    }

    /// The lookup's result if the event is a rejection by the node at its address. Otherwise nil.
    func outcome(in event: NetworkEvent) -> Outcome? {
        switch event {
        case .refusedByPeer(let peer, let rejection) where peer.address == address:
            // If the node belongs to another cluster, do not show the text of its rejection. That text assumes that one of the two clusters
            // came from `recover`, and could tell the operator to wipe this cluster's members.
            guard rejection.reason == .otherCluster else { return .nothing("it refuses: \(rejection.text)") }
            return .nothing("it belongs to another cluster, or has another --cluster.name")
        case .greeted, .closed, .frame, .pinged, .contact, .progress, .dialFailed, .refusedByPeer: return nil
        }
    }

    /// The lookup's result once a node has responded at the address.
    ///
    /// - Parameter refusal: why this node refuses the connection, if it does. A refusal for a different incarnation does not fail the
    ///   lookup, because the node may be about to replace a member of the same name.
    func outcome(_ hello: Hello, refusal: Refusal?, members: Membership? = nil) -> Outcome {
        if let refusal, ![.incarnation, .memberName, .clusterID].contains(refusal.cause) { return .nothing(refusal.text) }
        guard hello.memberName == name else { return .nothing("the node there calls itself \(hello.memberName)") }
        if let member = members?.member(hello.incarnation), hello.clusterID == members?.clusterID { return .node(member) }
        if let cluster = hello.clusterID {
            return .nothing("it belongs to cluster \(cluster) already; only a node with an empty storage path can be added")
        }
        return .node(
            Membership.Member(id: hello.incarnation, name: name, role: .learner, address: address, webURL: hello.webURL))
    }
}
