package import ClusterHealth
import MetricCatalog
package import NodeReplica
package import RaftCore
package import StatusDocuments

extension ReplicaSnapshot {
    /// Whether a peer responds to this node. If the failure detector (`Observer`) has no opinion, the peer counts as not responding.
    /// Otherwise lost voters would seem to be back whenever one voter returns, because the detector then briefly withdraws its opinions.
    package func reaches(_ peer: NodeID) -> Bool {
        MemberStanding.Contact(isLinkUp: peers[peer]?.isUp ?? false, isHeard: observations[peer].map { $0 == .reaching }) == .responds
    }
}

extension ToleranceDocument {
    init(_ tolerance: FailureTolerance, members: Membership?, title: (TargetID) -> String?) {
        func names(_ nodes: [NodeID]) -> [String] { nodes.compactMap { members?.member($0)?.name }.sorted() }
        self.init(
            quorum: tolerance.ofQuorum, targets: tolerance.ofTargets?.probers, dependent: tolerance.ofTargets?.dependent ?? 0,
            indispensable: names(tolerance.ofTargets?.indispensable ?? []))
        if let targets = tolerance.ofTargets, !names(targets.lacking).isEmpty {
            dependentTitles = targets.examples.compactMap(title)
            withoutResults = names(targets.lacking)
        }
        guard let faults = tolerance.faults else { return }
        let pairs: [[String]] = faults.brokenLinks.map { names([$0.lower, $0.higher]) }
        lagging = names(faults.lagging)
        brokenLinks = pairs.filter { $0.count == 2 }.sorted { $0.lexicographicallyPrecedes($1) }
    }
}

extension ElectionDocument {
    /// Describes why the leader of a term was elected. Returns nil while the view lacks the cause.
    ///
    /// - Parameter firstRound: the time of that leader's first round. If this round ended a period without a view, the text says that there
    ///   was no working leader. It cannot say why, because the view does not tell a lost quorum from split votes.
    package init?(of term: Term, in view: ClusterHealthView, firstRound: WallTime?) {
        guard let cause = view.electionCause(in: term) else { return nil }
        let followsGap: Bool = view.unwatched.contains { $0.to == firstRound }
        let reason: String =
            switch cause {
            case .start where followsGap, .timeout where followsGap: "the cluster had been without a working leader"
            case .leaderExited where followsGap: "the former leader's process exited, and the cluster had been without a working leader"
            case .start: "it had seen no leader since its own start"
            case .leaderExited: "the former leader's process exited"
            case .timeout: "heartbeats timed out"
            case .handover: "the former leader handed over"
            case .slowLink: "the link to the former leader was too slow"
            }
        self.init(cause: cause.label, text: "It was elected because \(reason).")
    }
}

extension HealingDocument {
    /// Describes the voters that wait to heal, which means to vote again after their store has lost data. Nil if there are none.
    package init?(_ snapshot: ReplicaSnapshot) {
        guard let healing = snapshot.status.healing, let membership = snapshot.status.membership else { return nil }
        func names(_ voters: [NodeID]) -> [String] { voters.map { membership.member($0)?.name ?? $0.description }.sorted() }
        // Healing needs a reply from every other voter. If some of the awaited voters are unreachable, list only those. The reachable ones
        // may merely have restarted, and a restarted voter does not reply until it reaches a majority.
        let absent: [NodeID] = healing.awaited.filter { !snapshot.reaches($0) }
        let knowsNewest: Bool = absent == healing.awaited && !absent.isEmpty && !healing.hasLeader
        self.init(
            members: names(healing.healing), awaited: names(absent.isEmpty ? healing.awaited : absent),
            newest: knowsNewest ? names([healing.newest]).first : nil, hasLeader: healing.hasLeader)
    }
}
