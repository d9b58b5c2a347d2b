import ClusterHealth
import RaftCore
import WireFormat

/// Decides from the other side's hello alone whether to refuse a connection.
struct HelloCheck {
    /// The hello that this node sends.
    let own: Hello
    /// The incarnation that belongs to each member's name. Empty before a configuration is known, and while there is no leader.
    var members: [(name: String, id: NodeID)] = []
    /// The name of the member at each address. Empty while there is no leader.
    var addresses: [(address: String, name: String)] = []
    /// Whether `members` is certainly complete. Only the leader can tell.
    var isComplete = false
    /// Incarnations that this node has seen removed.
    var removed: [NodeID] = []
    /// The lowest `FeatureLevel` that a node needs to understand the log.
    var requiredLevel: UInt32 = 0
    /// The endpoint that this node has dialled; nil on an inbound connection.
    let expected: PeerEndpoint?

    /// The reason to refuse the connection; nil when there is none.
    ///
    /// The checks run from the most basic cause to the most specific, because an earlier cause often explains a later one. A node without a
    /// cluster ID is accepted, because it is about to bootstrap or join a cluster.
    func refusal(of hello: Hello) -> Refusal? {
        protocolRefusal(hello) ?? clusterRefusal(hello) ?? levelRefusal(hello) ?? nameRefusal(hello) ?? incarnationRefusal(hello)
            ?? addressRefusal(hello)
    }

    private func protocolRefusal(_ hello: Hello) -> Refusal? {
        let supported = Hello.protocolVersions
        if supported.contains(hello.protocolVersion) { return nil }
        return Refusal(
            cause: .protocolVersion,
            text: "protocol version \(hello.protocolVersion), supported are \(supported.lowerBound) to \(supported.upperBound)")
    }

    private func clusterRefusal(_ hello: Hello) -> Refusal? {
        if hello.clusterName != own.clusterName {
            return Refusal(cause: .clusterName, text: "member of cluster \"\(hello.clusterName)\", this is \"\(own.clusterName)\"")
        }
        if hello.boot == own.boot {
            return Refusal(
                cause: .selfConnection,
                text: "the dialled address leads to this node itself, \"\(own.memberName)\". Check --cluster.member on this machine, and "
                    + "the addresses in --cluster.initial-members and --cluster.join")
        }
        if let theirs = hello.clusterID, let ours = own.clusterID, theirs != ours {
            return Refusal(
                cause: .clusterID,
                text: "cluster \"\(own.clusterName)\" has the identity \(theirs) on \"\(hello.memberName)\", and \(ours) on "
                    + "\"\(own.memberName)\". One of them was recovered or bootstrapped again. \(sideToWipe(hello)) with --cluster.join "
                    + "and an empty --storage.path")
        }
        return nil
    }

    /// Advises which cluster to keep if two clusters have the same name. The nodes at both ends of the connection log this text, so it
    /// refers to them by name, and not as "this node".
    private func sideToWipe(_ hello: Hello) -> String {
        let sides: [(one: Hello, other: Hello)] = [(own, hello), (hello, own)]
        // If `other` lists `one` as a voter but not the reverse, then `one` was recovered from the cluster of `other`. Only `recover` moves
        // an incarnation into another cluster, and it drops the former members from the recovered node's voters.
        for (one, other) in sides where other.voters.contains(one.incarnation) && !one.voters.contains(other.incarnation) {
            return "Keep \"\(one.memberName)\", unless it was recovered by mistake. Stop the former members, such as "
                + "\"\(other.memberName)\", and start them"
        }
        for (one, other) in sides where one.voters == [one.incarnation] && other.voters.count > 1 {
            return "\"\(one.memberName)\" is its cluster's only voter. \(RepairAdvice.storeCheck(of: one.memberName)) If they are right, "
                + "and you have not recovered it and do not need its history, keep \"\(other.memberName)\": run "
                + "'quorum-exporter members remove \(one.memberName)' there if it lists that member, "
                + "then stop \"\(one.memberName)\", and start it"
        }
        return "First check the --storage.path of both nodes, and that their disks are mounted. "
            + "After 'recover', keep the recovered node and those that have joined it. Otherwise keep the side that has your history. "
            + "Stop the nodes of the other side, and start them"
    }

    private func levelRefusal(_ hello: Hello) -> Refusal? {
        if hello.featureLevel < FeatureLevel.oldestPeer {
            // This node has been upgraded already, so the advice must not stop another node that the quorum needs.
            let old: String = "\"\(hello.memberName)\""
            let new: String = "\"\(own.memberName)\""
            // Each release meets only the one before it. Level 12 is that of 2.0.0.
            let next: String = hello.featureLevel < 12 ? "2.0.0" : "2.1.0"
            return Refusal(
                cause: .protocolVersion,
                text: """
                    \(old) runs version \(hello.programVersion), and \(new) runs \(own.programVersion), which needs 2.1.0 or later on all \
                    nodes. If most voters run a version before \(next), install \(next) on \(new) first, and then on the others, one at a \
                    time. Otherwise upgrade \(old). Or stop all nodes, and upgrade them together. Their data is kept
                    """)
        }
        if hello.featureLevel >= requiredLevel { return nil }
        let text = "version \(hello.programVersion) lacks a feature that this cluster uses. Install version \(own.programVersion) there"
        return Refusal(cause: .protocolVersion, text: text)
    }

    private func nameRefusal(_ hello: Hello) -> Refusal? {
        if hello.kind == .agent {
            return Refusal(cause: .memberName, text: "\"\(hello.memberName)\" is an agent, and only nodes may connect")
        }
        if hello.memberName == own.memberName {
            return Refusal(cause: .memberName, text: "\"\(hello.memberName)\" is this node's own name, two processes use it")
        }
        if let name = expected?.name, name != hello.memberName {
            return Refusal(cause: .memberName, text: "\"\(hello.memberName)\" responds where \"\(name)\" was dialled")
        }
        return nil
    }

    private func incarnationRefusal(_ hello: Hello) -> Refusal? {
        let known = members.first { $0.name == hello.memberName }?.id ?? expected?.id
        if let known, known != hello.incarnation {
            let name: String = hello.memberName
            return Refusal(
                cause: .incarnation,
                text: """
                    "\(name)" runs without its old store, with the ID \(hello.incarnation) instead of \(known). \
                    \(RepairAdvice.storeCheck(of: name)) Its log begins with the path in use. If you find the store, restart \(name) on \
                    it. Only if the store is gone, run 'quorum-exporter members remove \(name)' at a node of the cluster. If \(name) then \
                    does not join by itself, start it with --cluster.join and an empty --storage.path. Without a quorum, \
                    \(RepairAdvice.withoutQuorum)
                    """)
        }
        if known == nil, let other = members.first(where: { $0.id == hello.incarnation })?.name {
            return Refusal(cause: .memberName, text: "\"\(hello.memberName)\" has the store of member \"\(other)\"")
        }
        // A cluster ID in the hello shows that the peer was a member, unless the peer still asks to join. A joining peer may have learnt
        // the ID from an uncommitted change that added it and was then overwritten.
        let hasBelonged = (hello.clusterID != nil && !hello.asksToJoin) || removed.contains(hello.incarnation)
        if known == nil, isComplete, hasBelonged, !members.isEmpty {
            return Refusal(
                cause: .removed,
                text: "\"\(hello.memberName)\" was removed from the cluster. To return, that node must start with --cluster.join and an "
                    + "empty --storage.path")
        }
        return nil
    }

    /// Refuses a non-member that advertises a member's address. Only inbound connections are checked, because on an outbound one the peer's
    /// address is the one that was dialled.
    private func addressRefusal(_ hello: Hello) -> Refusal? {
        guard expected == nil, !members.contains(where: { $0.name == hello.memberName }),
            let holder = addresses.first(where: { $0.address == hello.listenAddress })?.name, holder != hello.memberName
        else { return nil }
        return Refusal(
            cause: .address,
            text:
                "\"\(hello.memberName)\" would be dialled at \(hello.listenAddress), where member \"\(holder)\" is. Give it an address of "
                + "its own with --cluster.advertise-address; if \"\(holder)\" is gone for good, 'quorum-exporter members remove \(holder)' "
                + "at a node of the cluster first. Without a quorum, \(RepairAdvice.withoutQuorum)")
    }
}
