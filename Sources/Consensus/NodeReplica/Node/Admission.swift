import RaftCore
import WireFormat

/// How a node comes to belong: it founds a cluster, joins one, or learns that it was removed.
struct Admission: Sendable {
    let own: Membership.Member
    let newClusterID: ClusterID
    let provesNames: Bool
    /// Set while this node may found a cluster.
    var bootstrap: Bootstrap?
    /// The addresses to join by that are no initial member's. The cluster may have grown to them, and outlived its initial members.
    private(set) var laterMembers: [String] = []
    /// Whether all ports of this node are open, and `laterMembers` have had their time to respond.
    var isFoundingAllowed = false
    /// Whether this node asks to be taken in when the others have founded the cluster without it.
    let mayJoin: Bool
    /// Set while this node asks to be taken in.
    var joining: Joining?
    /// Decides whether this node believes that it was removed.
    var expulsion = Expulsion()
    /// Requests to join that were passed on to the leader.
    private(set) var forwarded: [ForwardedJoin] = []
    /// Refusals that were told already.
    private var refusals: [String] = []

    private static let maximumRefusals = 64

    /// A request to join on its way to the leader, or its answer on its way back.
    struct ForwardedJoin: Equatable, Sendable {
        /// Its number on the way to the leader.
        let sequence: UInt64
        let leader: NodeID
        let request: JoinRequest
    }

    init(_ settings: NodeSettings) {
        own = settings.own
        newClusterID = settings.newClusterID
        provesNames = settings.provesNames
        switch settings.start {
        case .member: mayJoin = false
        case .founding(let names, let mayJoin):
            bootstrap = Bootstrap(own: settings.own, initialNames: names)
            self.mayJoin = mayJoin
            if mayJoin { laterMembers = settings.firstPeers.filter { peer in !names.contains { $0 == peer.name } }.map(\.address) }
        case .joining:
            joining = Joining(own: settings.own)
            mayJoin = false
        }
    }

    /// Whether this node is its only initial member. Other founders must not count on it.
    var foundsAlone: Bool { bootstrap?.initialNames == [own.name] }

    mutating func forward(_ join: ForwardedJoin) { forwarded.append(join) }

    mutating func forgetForwarded(_ sequence: UInt64) { forwarded.removeAll { $0.sequence == sequence } }

    /// Takes the request that an answer belongs to, if the answer comes from the leader that was asked.
    mutating func takeForwarded(_ sequence: UInt64, from leader: NodeID) -> ForwardedJoin? {
        guard let position = forwarded.firstIndex(where: { $0.sequence == sequence && $0.leader == leader }) else { return nil }
        return forwarded.remove(at: position)
    }

    /// A peer will not talk to this node.
    ///
    /// - Returns: a line for the log; nil when it was told already.
    mutating func refused(by peer: PeerEndpoint, _ rejection: Rejection) -> String? {
        let line = "refused by \(peer.name ?? peer.address): \(rejection.text)"
        guard refusals.count < Admission.maximumRefusals, !refusals.contains(line) else { return nil }
        refusals.append(line)
        return line
    }
}
