import ClusterHealth
import RaftCore
import Testing

extension World {
    /// What the leader's scrape says, as the view behind it. Nil while nobody serves one.
    ///
    /// - Parameter former: the view before, whose history goes on.
    func view(at seconds: Int, after former: ClusterHealthView? = nil) throws -> (view: ClusterHealthView, titles: [String])? {
        guard let node = nodes.first(where: \.servesView), let seen = node.view, isCommitting else { return nil }
        return try view(seen, of: members, at: seconds + clockAhead, after: former)
    }

    func membership(_ members: [Member]) -> Membership {
        Membership(
            clusterID: ClusterID(high: 1, low: id.utf8.reduce(0) { $0 &* 257 &+ UInt64($1) }),
            members: members.enumerated().map { number, member in
                Membership.Member(
                    id: NodeID(UInt64(number + 1)), name: member.name, role: member.role == "voter" ? .voter : .learner,
                    address: member.name + ":10311", webURL: "")
            })
    }

    /// - Parameter clock: the leader's wall time, in seconds.
    func view(_ seen: View, of members: [Member], at clock: Int, after former: ClusterHealthView? = nil) throws -> (
        view: ClusterHealthView, titles: [String]
    ) {
        func time(_ wall: Int) -> ClusterTime { ClusterTime(milliseconds: UInt64(max(0, wall + seen.clusterAhead)) * 1_000) }
        func wall(_ seconds: Int) -> WallTime { WallTime(milliseconds: Int64(seconds) * 1_000) }
        let now = time(clock)
        var rows = NodeMap<MemberRow>()
        for (number, member) in members.enumerated() {
            guard let standing = seen.states[member.name] else { continue }
            var row = MemberRow(
                name: member.name, role: member.role == "voter" ? .voter : .learner, address: member.name + ":10311", webURL: "")
            row.state = MemberState.allCases.first { $0.label == standing.state.name } ?? .unknown
            (row.isUp, row.since) = (standing.state.up.map { $0 == 1 }, time(standing.since))
            row.sinceWall = wall(standing.since)
            row.observersReaching = standing.state.up == 1 ? 1 : 0
            row.downReason = DownReason.allCases.first { $0.label == standing.state.reason }
            row.sample = HealthSample(measuredAt: wall(clock), version: "")
            rows[NodeID(UInt64(number + 1))] = row
        }
        let servers = seen.servers
        let standings = servers.standings.sorted { $0.key < $1.key }
        let targets = standings.map { name, _ in
            let labels = (servers.labels[name] ?? [:]).merging(["rack": String(name.prefix { $0 != "-" })]) { $1 }.sorted {
                $0.key < $1.key
            }
            return Target(name: name, address: servers.address(of: name), labels: labels.map { Target.Label(name: $0, value: $1) })
        }
        let targetRows = standings.enumerated().map { number, item in
            let (name, standing) = item
            let reason = TargetProblem(.malformed, reason: standing.state.reason ?? "silent")
            let isNew: Bool = standing.state.up == nil && standing.since == 0
            return TargetRow(
                id: TargetID(UInt32(number + 1)), isUp: isNew ? nil : standing.state.up == 1,
                problem: standing.state.up == 0 ? reason : nil,
                since: time(standing.since), sinceWall: wall(standing.since), timesUp: 0, timesDown: 0,
                changeWeight: servers.flapping.contains(name) ? 9_000 : 0, changedAt: now,
                incident: standing.state.up == 0 ? wall(servers.incidents[name] ?? standing.since) : nil,
                hasNoData: standing.state.up == nil && !isNew)
        }
        let maintained = zip(targetRows, standings).filter { $1.value.state.name == "maintenance" }.map { row, _ in
            TargetSetChange.Maintained(target: row.id, maintenance: Membership.Maintenance(endMilliseconds: 1 << 40, reason: ""))
        }
        var warnings: ClusterWarnings = ClusterWarnings()
        warnings.targets = zip(targetRows, targets).compactMap { row, target in
            let kinds = TargetWarnings(
                TargetWarnings.kinds.filter { servers.committedWarnings(of: target.name).contains($0.label) }.map(\.kind))
            return kinds.isEmpty ? nil : ClusterWarnings.Item(target: row.id, kinds: kinds, raisedAt: now)
        }
        for (node, row) in rows { warnings.probers[node] = ProberTrouble.allCases.first { $0.label == servers.probers[row.name] } }
        let list: TargetSetChange.ListMark = TargetSetChange.ListMark(
            digest: ListDigest(checksum: 1), source: "a", isByHand: true, wallTime: wall(1))
        let stored = TargetSet(
            rows: targetRows, targets: targets, lastID: TargetID(UInt32(targets.count)), list: targets.isEmpty ? nil : list,
            files: NodeMap(),
            maintained: maintained,
            isBlind: servers.isBlind, events: [], revision: 0, chain: 0,
            requiredLevel: targets.contains { $0.proberNames != nil } ? FeatureLevel.probers : FeatureLevel.targets,
            warnings: warnings)
        let targetSet: TargetSet = try #require(stored)
        var recorder: ClusterHealthView = ClusterHealthView(
            membership: keepsDetails ? membership(members) : nil, rows: rows, clusterTime: former?.clusterTime, wallTime: former?.wallTime,
            transitions: [], targetSet: targetSet, uptime: former?.uptime)
        var round: HealthRound = HealthRound(
            clusterTime: now, wallTime: wall(clock), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound()
        if keepsDetails { round.outages = OutageRound(holds: PageHolds()) }
        _ = recorder.apply(round)
        let view = ClusterHealthView(
            membership: membership(members), rows: rows, clusterTime: now,
            wallTime: wall(clock), transitions: [], unwatchedMilliseconds: UInt64(seen.unwatched) * 1_000, targetSet: targetSet,
            uptime: recorder.uptime, unplannedElections: UInt64(seen.unplannedElections))
        return (view, targets.map { servers.titles[$0.name] ?? $0.name })
    }
}
