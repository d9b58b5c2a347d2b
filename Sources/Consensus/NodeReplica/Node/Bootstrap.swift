public import RaftCore
public import WireFormat

/// Collects the hellos of the initial members at a first start, until the cluster may be bootstrapped.
///
/// Only the member whose name sorts first bootstraps, and only when **every** initial member has responded and none has ever belonged to a
/// cluster. Otherwise two wiped nodes out of three would bootstrap a second cluster.
///
/// The further nodes in `--cluster.join` must have responded too. The cluster may have grown to those nodes, and then lost the stores of
/// all its initial members.
public struct Bootstrap: Equatable, Sendable {
    private let own: Membership.Member
    let initialNames: [String]
    /// The initial members that have responded, as their latest hellos describe them.
    private var responders: [Membership.Member] = []
    /// The further addresses in `--cluster.join` at which no node has responded yet.
    public private(set) var awaitedAddresses: [String]
    /// A one-line reason why this node will not bootstrap a cluster, or nil.
    public private(set) var refusal: String?

    /// - Parameters:
    ///   - initialNames: all initial members, this one included.
    ///   - furtherAddresses: the addresses in `--cluster.join` that belong to no initial member.
    public init(own: Membership.Member, initialNames: [String], furtherAddresses: [String] = []) {
        self.own = own
        self.initialNames = initialNames.sorted()
        awaitedAddresses = self.initialNames.first == own.name ? furtherAddresses : []
    }

    /// The members of the new cluster, once this node may bootstrap it. Otherwise nil.
    public var bootstrapMembers: [Membership.Member]? {
        guard refusal == nil, awaitedAddresses.isEmpty, initialNames.first == own.name else { return nil }
        let members = initialNames.compactMap { $0 == own.name ? own : responder(named: $0) }
        return members.count == initialNames.count ? members : nil
    }

    /// The names of the initial members that have not responded yet.
    public var missing: [String] { initialNames.filter { $0 != own.name && responder(named: $0) == nil } }

    /// Records an initial member's hello. If that member already belongs to a cluster, this node must not bootstrap another.
    public mutating func take(_ hello: Hello) {
        guard initialNames.contains(hello.memberName), hello.memberName != own.name else { return }
        if hello.clusterID != nil || hello.bootstrapped {
            // The sender already belongs to a cluster. Set `refusal` only if this node's name sorts first, which makes it the member that
            // bootstraps. Any other member keeps waiting, because the first member may just have bootstrapped the sender's cluster.
            guard initialNames.first == own.name else { return }
            refusal =
                "\(hello.memberName) already belongs to cluster \(hello.clusterID?.description ?? "of another time"): this node will "
                + "not bootstrap another. \(RepairAdvice.storeCheck(of: own.name)) Only if the store is gone, run "
                + "'quorum-exporter members remove \(own.name)' on \(hello.memberName) if it lists that member, and restart \(own.name) "
                + "with --cluster.join"
            return
        }
        responders.removeAll { $0.name == hello.memberName }
        responders.append(
            Membership.Member(
                id: hello.incarnation, name: hello.memberName, role: .voter, address: hello.listenAddress, webURL: hello.webURL))
    }

    /// Records that the node at `address` has responded without a cluster.
    public mutating func foundNoCluster(at address: String) { awaitedAddresses.removeAll { $0 == address } }

    private func responder(named name: String) -> Membership.Member? { responders.first { $0.name == name } }
}
