import RaftCore
import WireFormat

/// Tracks how this node enters and leaves a cluster: it bootstraps or joins the cluster, and may later learn that it was removed.
struct Admission: Sendable {
    let own: Membership.Member
    let newClusterID: ClusterID
    let provesNames: Bool
    /// Set while this node may bootstrap a cluster.
    var bootstrap: Bootstrap?
    /// The `--cluster.join` addresses that belong to no initial member.
    private(set) var laterMembers: [String] = []
    /// Whether all ports of this node are open.
    var mayBootstrap = false
    /// Whether this node asks to join if the other nodes have already bootstrapped the cluster without it.
    let mayJoin: Bool
    /// Set while this node asks to join a cluster.
    var joining: Joining?
    /// Decides whether this node believes that it was removed.
    var expulsion = Expulsion()
    /// Requests to join that were passed on to the leader.
    private(set) var forwarded: [ForwardedJoin] = []
    /// The refusals that have been logged, so that each is logged only once.
    private var refusals: [(peer: String, text: String)] = []

    private static let maximumRefusals = 64

    /// A request to join that this node has forwarded to the leader, and whose response is outstanding.
    struct ForwardedJoin: Equatable, Sendable {
        /// The sequence number under which the request was forwarded.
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
        case .bootstrapping(let names, let mayJoin):
            self.mayJoin = mayJoin
            if mayJoin { laterMembers = settings.firstPeers.filter { peer in !names.contains { $0 == peer.name } }.map(\.address) }
            bootstrap = Bootstrap(own: settings.own, initialNames: names, furtherAddresses: laterMembers)
        case .joining:
            joining = Joining(own: settings.own)
            mayJoin = false
        }
    }

    /// Whether `--cluster.initial-members` names only this node, so that it bootstraps a cluster alone. Other nodes must then not count it
    /// as an initial member of their own cluster.
    var bootstrapsAlone: Bool { bootstrap?.initialNames == [own.name] }

    mutating func forward(_ join: ForwardedJoin) { forwarded.append(join) }

    mutating func forgetForwarded(_ sequence: UInt64) { forwarded.removeAll { $0.sequence == sequence } }

    /// Removes and returns the forwarded request that a response belongs to, if the response comes from the leader that was asked.
    mutating func takeForwarded(_ sequence: UInt64, from leader: NodeID) -> ForwardedJoin? {
        guard let position = forwarded.firstIndex(where: { $0.sequence == sequence && $0.leader == leader }) else { return nil }
        return forwarded.remove(at: position)
    }

    /// Records that a peer has refused this node.
    ///
    /// - Returns: a line for the log, or nil if the refusal has been logged already, or `maximumRefusals` is reached.
    mutating func refused(by peer: PeerEndpoint, _ rejection: Rejection) -> String? {
        let name: String = peer.name ?? peer.address
        let earlier: [String] = refusals.filter { $0.text == rejection.text }.map(\.peer)
        guard refusals.count < Admission.maximumRefusals, !earlier.contains(name) else { return nil }
        refusals.append((peer: name, text: rejection.text))
        return "refused by \(name): \(earlier.first.map { "for the same reason as by \($0)" } ?? rejection.text)"
    }
}
