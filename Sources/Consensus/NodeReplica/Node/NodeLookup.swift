public import RaftCore
import WireFormat

/// A look at the node that waits at an address, before an operator takes it in.
public struct NodeLookup: Equatable, Sendable {
    public let name: String
    public let address: String

    public init(name: String, address: String) {
        self.name = name
        self.address = address
    }

    /// The outcome: the node, which waits or is a member already, or the reason why there is none, in one line.
    public enum Finding: Equatable, Sendable {
        case node(Membership.Member)
        case nothing(String)
    }

    /// The outcome that a failed dial shows; nil when the event is about another address.
    func finding(in event: NetworkEvent) -> Finding? {
        switch event {
        case .refusedByPeer(let peer, let rejection) where peer.address == address:
            // The peer's own advice is for a recovered cluster, and would have the operator wipe the members.
            guard rejection.reason == .otherCluster else { return .nothing("it refuses: \(rejection.text)") }
            return .nothing("it belongs to another cluster, or has another --cluster.name")
        case .dialFailed(let peer, let problem, let isRefused) where peer.address == address:
            return .nothing(isRefused ? "connection refused: no process listens there" : problem)
        case .greeted, .closed, .frame, .pinged, .contact, .progress, .dialFailed, .refusedByPeer: return nil
        }
    }

    /// The outcome once a node has answered at the address.
    ///
    /// - Parameter refusal: the reason why this node refuses the connection. A node that takes the place of a member with its name shows
    ///   another incarnation than the known one, so that is no reason here.
    func finding(_ hello: Hello, refusal: Refusal?, members: Membership? = nil) -> Finding {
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
