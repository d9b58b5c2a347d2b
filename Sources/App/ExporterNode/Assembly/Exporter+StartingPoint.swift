import Addresses
import ExporterConfiguration
import LogStorage
import Logging
import NodeReplica
import RaftCore

// Whether a node bootstraps a cluster, joins one, or returns to its own.
extension Exporter {
    /// Throws if a node that bootstrapped a cluster of its own is now given several `--cluster.initial-members`. The node cannot become
    /// part of another cluster, because the two logs would conflict.
    ///
    /// A larger cluster that has shrunk to this one member is different: it may start with its old flags. Only an uncompacted log shows
    /// whether the node has always been alone. So if the log has been compacted, the node starts and logs a warning.
    static func refuseToOutgrow(_ cluster: NodeConfiguration.Cluster, _ recovered: RecoveredStore) throws {
        guard let last = recovered.membership, last.members.count == 1, cluster.initialMembers.count > 1 else { return }
        let wasAlwaysAlone = recovered.entries.allSatisfy { entry in
            if case .membership(let membership) = entry.content { membership.members.count == 1 } else { true }
        }
        guard recovered.entries.first?.index.rawValue == 1, wasAlwaysAlone else { return }
        throw ConfigurationErrors(lines: [
            """
            --cluster.initial-members: \(cluster.member) has been a cluster of its own since its first start, and cannot become a member \
            of another one with its old data. \(growthAdvice(cluster))
            """
        ])
    }

    private static func growthAdvice(_ cluster: NodeConfiguration.Cluster) -> String {
        """
        \(RepairAdvice.storeCheck(of: cluster.member)) To grow its cluster and keep the targets, replace --cluster.initial-members by \
        --cluster.advertise-address=\(cluster.advertiseAddress), and start the others with an empty storage path and \
        --cluster.join=\(cluster.advertiseAddress) (docs/operating.md#from-one-node-to-three). Only if the others have the data that you \
        want, give this node an empty --storage.path and --cluster.join instead
        """
    }

    /// Decides whether the node bootstraps, joins, or returns as a member.
    /// The store decides if it has a cluster, and otherwise the flags do.
    static func startingPoint(
        _ recovered: RecoveredStore, _ cluster: NodeConfiguration.Cluster, own: Membership.Member, logger: Logger
    ) -> StartingPoint {
        guard let clusterID = recovered.clusterID else { return cluster.initialMembers.isEmpty ? .joining : .bootstrapping }
        let names = recovered.membership?.members.map(\.name).sorted().joined(separator: ", ") ?? "unknown members"
        logger.info("returns to the cluster of \(names)", metadata: ["cluster_id": "\(clusterID)"])
        if recovered.membership?.members.count == 1, cluster.initialMembers.count > 1 {
            let advice: String = growthAdvice(cluster)
            logger.warning("this node is the only member of its cluster, and --cluster.initial-members is ignored. \(advice)")
        }
        let start = NodeSettings.Start.returning(own.id, to: recovered.membership, mayJoin: !cluster.joinAddresses.isEmpty)
        if start == .joining { return .joining }
        if recovered.membership?.member(own.id)?.role == .learner {
            logger.info("this node is a learner and has no vote. To give it one: quorum-exporter members promote \(own.name)")
        }
        return .member
    }

    enum StartingPoint {
        case bootstrapping, joining, member

        func start(_ cluster: NodeConfiguration.Cluster) -> NodeSettings.Start {
            switch self {
            case .bootstrapping: .bootstrapping(initialNames: initialNames(cluster), mayJoin: !cluster.joinAddresses.isEmpty)
            case .joining: .joining
            case .member: .member
            }
        }

        /// The endpoints to dial before a membership is known.
        func peers(_ cluster: NodeConfiguration.Cluster) -> [PeerEndpoint] {
            guard self != .member else { return [] }
            let bootstrapMembers = cluster.initialMembers.filter { $0.name != cluster.member }
            // `--cluster.join` and `--cluster.initial-members` may name the same nodes.
            let others = cluster.joinAddresses.filter { address in !cluster.initialMembers.contains { $0.address == address } }
            return bootstrapMembers.map { PeerEndpoint(name: $0.name, address: $0.address.description) }
                + others.map { PeerEndpoint(name: nil, address: $0.description) }
        }
    }

    private static func initialNames(_ cluster: NodeConfiguration.Cluster) -> [String] {
        cluster.initialMembers.isEmpty ? [cluster.member] : cluster.initialMembers.map(\.name)
    }
}
