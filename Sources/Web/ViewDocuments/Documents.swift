import ClusterHealth
import MetricCatalog
package import NodeReplica
package import RaftCore
package import StatusDocuments

/// The API's documents, made from a snapshot.
package struct Documents: Sendable {
    package let own: Membership.Member
    package let clusterName: String
    package let freshness: ViewFreshness
    package let reader: ViewReader = ViewReader()
    /// Whether the reader may know the targets' secrets, as on the admin socket.
    package var revealsSecrets: Bool = false
    let explainer: (any OwnResults)?
    private let version: String

    package init(own: Membership.Member, clusterName: String, version: String, freshness: ViewFreshness, explainer: (any OwnResults)?) {
        self.own = own
        self.clusterName = clusterName
        self.version = version
        self.freshness = freshness
        self.explainer = explainer
    }

    /// Builds the node's status: its Raft state, the members, a summary of the targets, and planned maintenance.
    ///
    /// - Parameters:
    ///   - versions: the program versions of the peers that this node is connected to.
    ///   - scope: nil for all targets.
    package func status(
        _ snapshot: ReplicaSnapshot, versions: [NodeID: String], isReady: Bool, isServing: Bool, scope: TargetScope? = nil
    ) -> StatusDocument {
        var document: StatusDocument = statusOfMembers(snapshot, versions: versions, isReady: isReady, isServing: isServing)
        document.targets = targetsSummary(snapshot.view, scope)
        document.plannedMaintenance = plannedMaintenance(snapshot.view, scope)
        return document
    }

    /// Determines each member's condition (`MemberStanding`). The cost does not grow with the number of targets.
    ///
    /// - Parameter emptied: the members that have lost their store, so that a node with a different store now responds in their place.
    package func standing(_ snapshot: ReplicaSnapshot, emptied: [NodeID] = [], at moment: Moment) -> ClusterStanding {
        var status: StatusDocument = statusOfMembers(snapshot, versions: [:], isReady: snapshot.caughtUp, isServing: false)
        for position in status.peers.indices where emptied.map(\.description).contains(status.peers[position].id) {
            status.peers[position].hasLostStore = true
        }
        return ClusterStanding(status, replicatedView(snapshot, at: moment))
    }

    private func statusOfMembers(_ snapshot: ReplicaSnapshot, versions: [NodeID: String], isReady: Bool, isServing: Bool) -> StatusDocument
    {
        let status = snapshot.status
        let members = (status.membership?.members ?? []).map { self.document($0, snapshot.view) }.sorted { $0.member < $1.member }
        var document: StatusDocument = StatusDocument(
            node: self.document(status.membership?.member(own.id) ?? own, snapshot.view), cluster: cluster(status.membership),
            version: version,
            startedAt: timestamp(freshness.startedAt.wall), role: status.role.label, term: status.term.rawValue, leader: leader(status),
            commitIndex: status.commitIndex.rawValue, appliedIndex: snapshot.appliedIndex.rawValue,
            lastLogIndex: status.lastLogIndex.rawValue, failureTolerance: status.failureTolerance,
            roundAt: snapshot.view.wallTime.map(timestamp), isReady: isReady, isServing: isServing, peers: peers(snapshot, versions),
            members: members)
        document.healing = HealingDocument(snapshot)
        document.tolerance = snapshot.tolerance.map { tolerance in
            ToleranceDocument(tolerance, members: status.membership) { target in
                snapshot.view.targetSet.position(of: target).map { reader.titles(of: snapshot.view.targetSet).all[$0] }
            }
        }
        if status.leader != nil {
            document.election = ElectionDocument(of: status.term, in: snapshot.view, firstRound: snapshot.firstRoundOfTerm)
        }
        return document
    }

    /// This node's copy of the view, with its age and without a leadership check.
    package func replicatedView(_ snapshot: ReplicaSnapshot, at moment: Moment) -> ViewDocument {
        var document = view(snapshot)
        let age = freshness.age(of: snapshot, at: moment)
        document.leader = leader(snapshot.status)
        document.isConfirmed = false
        document.ageSeconds = age.map { $0 / .seconds(1) }
        document.isStale = freshness.isStale(age, serveLimit: snapshot.serveLimit)
        for position in document.members.indices where document.isStale == true { document.members[position].page?.outdate() }
        return document
    }

    package func view(_ snapshot: ReplicaSnapshot) -> ViewDocument {
        let view = snapshot.view
        let name = names(view)
        let members = view.rows.map { id, row in document(row, id: id, view, snapshot.status) }.sorted { $0.member < $1.member }
        var links: [LinkDocument] = []
        for (observer, report) in view.links {
            for (member, observation) in report.observations where observation != .noOpinion {
                let reason = observation.lossReason?.label
                links.append(LinkDocument(from: name(observer), to: name(member), isUp: !observation.isLost, reason: reason))
            }
        }
        return ViewDocument(
            cluster: cluster(view.membership),
            leader: leader(snapshot.status) ?? LeaderDocument(member: own.name, id: own.id.description, webURL: own.webURL),
            term: snapshot.appliedTerm.rawValue, index: snapshot.appliedIndex.rawValue, roundAt: view.wallTime.map(timestamp),
            members: members, links: links.sorted { ($0.from, $0.to) < ($1.from, $1.to) })
    }

    package func events(_ snapshot: ReplicaSnapshot) -> EventsDocument {
        EventsDocument(
            events: snapshot.view.transitions.map { transition in
                TransitionDocument(
                    member: transition.name, id: transition.member.description, from: transition.from.label, to: transition.to.label,
                    reason: transition.reason?.label, at: timestamp(transition.wallTime))
            },
            unwatched: snapshot.view.unwatched.map { UnwatchedDocument(from: timestamp($0.from), to: timestamp($0.to)) },
            targets: targetEvents(snapshot.view.targetSet))
    }

    package func error(_ failure: LeadershipCheckFailure, _ snapshot: ReplicaSnapshot) -> ErrorDocument {
        ErrorDocument(error: failure.rawValue, message: failure.explanation, leader: leader(snapshot.status))
    }

    /// The leader that this node knows, with its name and web URL if the membership has them.
    package func leader(_ status: RaftStatus) -> LeaderDocument? {
        guard let leader = status.leader else { return nil }
        let member = status.membership?.member(leader)
        return LeaderDocument(member: member?.name, id: leader.description, webURL: member?.webURL)
    }

    private func cluster(_ membership: Membership?) -> ClusterDocument {
        ClusterDocument(name: clusterName, id: membership?.clusterID.description)
    }

    private func peers(_ snapshot: ReplicaSnapshot, _ versions: [NodeID: String]) -> [PeerDocument] {
        let others = (snapshot.status.membership?.members ?? []).filter { $0.id != own.id }
        return others.map { member in
            let link = snapshot.peers[member.id]
            var peer: PeerDocument = PeerDocument(
                member: member.name, id: member.id.description, isLinkUp: link?.isUp ?? false, responds: snapshot.reaches(member.id),
                version: versions[member.id], roundTripSeconds: link?.roundTrip.map { $0 / .seconds(1) })
            if peer.responds == true, snapshot.waitingToHeal.contains(member.id) { peer.waitsToHeal = true }
            return peer
        }.sorted { $0.member < $1.member }
    }

    private func document(_ member: Membership.Member, _ view: ClusterHealthView) -> MemberDocument {
        var item: MemberDocument = MemberDocument(
            member: member.name, id: member.id.description, role: member.role.label, address: member.address, webURL: member.webURL,
            maintenance: member.maintenance.flatMap { document($0, view) })
        item.page = page(of: view.outage(ofMember: member.id))
        return item
    }

    /// Describes a running maintenance. Returns nil if the maintenance has ended.
    func document(_ maintenance: Membership.Maintenance, _ view: ClusterHealthView) -> MaintenanceDocument? {
        guard let now = view.clusterTime, maintenance.holds(at: now), let end = view.end(of: maintenance) else { return nil }
        return MaintenanceDocument(until: timestamp(end), reason: maintenance.reason)
    }

    private func matchIndex(of id: NodeID, _ status: RaftStatus) -> UInt64? {
        guard status.role == .leader else { return nil }
        return (id == status.id ? status.lastLogIndex : status.progress[id]?.matchIndex)?.rawValue
    }

    private func document(_ row: MemberRow, id: NodeID, _ view: ClusterHealthView, _ status: RaftStatus) -> MemberStateDocument {
        let counts = zip(MemberState.allCases, row.transitionsTo).map { TransitionCountDocument(to: $0.label, count: $1) }
        var member: MemberStateDocument = MemberStateDocument(
            member: row.name, id: id.description, role: row.role.label, address: row.address, webURL: row.webURL, state: row.state.label,
            isUp: row.isUp, since: row.sinceWall.milliseconds > 0 ? since(row, id: id, view) : nil,
            downReason: row.downReason?.label,
            isFlapping: row.flapping, observersReaching: row.observersReaching, transitions: counts,
            // Omit the last figures of a member that is down, because they would look current.
            sample: row.isUp == false ? nil : row.sample.map(document), matchIndex: row.isUp == false ? nil : matchIndex(of: id, status),
            maintenance: view.maintenance(of: row).flatMap { document($0, view) })
        member.page = page(of: view.outage(ofMember: id))
        member.proberTrouble = row.isUp == false ? nil : view.targetSet.warnings.probers[id]?.label
        member.respondsAgain = row.respondsAgain ? true : nil
        if id == status.id, status.role == .leader {
            member.lagEntries = 0
            member.lagSeconds = 0
        }
        if let replication = status.progress[id].map({ Replication(of: id, $0, in: view) }) {
            member.lagEntries = replication.lagEntries
            member.lagSeconds = replication.lag / .seconds(1)
        }
        return member
    }

    private func document(_ sample: HealthSample) -> SampleDocument {
        let resources = sample.resources
        return SampleDocument(
            measuredAt: timestamp(sample.measuredAt), version: sample.version, isStopping: sample.stopping,
            degradedReasons: sample.degradedReasons, cpuUsageRatio: resources.cpuUsageMillionths.map { Double($0) / 1e6 },
            load1: resources.load1Thousandths.map { Double($0) / 1e3 }, memoryTotalBytes: resources.memoryTotalBytes,
            memoryAvailableBytes: resources.memoryAvailableBytes, bootedAt: resources.bootTime.map(timestamp),
            filesystems: resources.filesystems.map {
                FilesystemDocument(mountpoint: $0.mountpoint, sizeBytes: $0.sizeBytes, availableBytes: $0.availableBytes)
            },
            raft: sample.raft.map {
                RaftCountersDocument(
                    term: $0.term, electionsStarted: $0.electionsStarted, electionsWon: $0.electionsWon, appliedIndex: $0.appliedIndex)
            })
    }

    private func names(_ view: ClusterHealthView) -> (NodeID) -> String { { id in view.rows[id]?.name ?? id.description } }

    func timestamp(_ time: WallTime) -> Timestamp { Timestamp(milliseconds: time.milliseconds) }
}

extension LeadershipCheckFailure {
    /// The failure's reason as a human-readable sentence.
    var explanation: String {
        switch self {
        case .notLeader: "this node does not lead"
        case .leadershipLost: "this node stopped leading during its leadership check"
        case .noRound: "no health round of this leader's term has been applied yet"
        case .stale: "the last applied health round is too old to be shown as the present"
        case .timeout: "no majority responded in time"
        }
    }
}
