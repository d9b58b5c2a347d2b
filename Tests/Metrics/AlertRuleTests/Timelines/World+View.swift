import ClusterHealth
import RaftCore
import Testing

extension World {
    /// What the leader's scrape says, as the view behind it. Nil while nobody serves one.
    ///
    /// - Parameter former: the view before, whose history goes on.
    func view(at seconds: Int, after former: ClusterHealthView? = nil) throws -> (view: ClusterHealthView, titles: [String])? {
        guard let seen = nodes.first(where: \.servesView)?.view, isCommitting else { return nil }
        func time(_ wall: Int) -> ClusterTime { ClusterTime(milliseconds: UInt64(max(0, wall - clockAhead)) * 1_000) }
        func wall(_ seconds: Int) -> WallTime { WallTime(milliseconds: Int64(seconds) * 1_000) }
        let now = time(seconds + clockAhead)
        var rows = NodeMap<MemberRow>()
        for (number, member) in members.enumerated() {
            guard let standing = seen.states[member.name] else { continue }
            var row = MemberRow(
                name: member.name, role: member.role == "voter" ? .voter : .learner, address: member.name + ":10311", webURL: "")
            row.state = MemberState.allCases.first { $0.label == standing.state.name } ?? .unknown
            (row.isUp, row.since) = (standing.state.up.map { $0 == 1 }, time(standing.since))
            row.downReason = DownReason.allCases.first { $0.label == standing.state.reason }
            let level: UInt32 = olderMembers.contains(member.name) ? FeatureLevel.plans : FeatureLevel.own
            row.sample = HealthSample(measuredAt: wall(seconds), version: "", featureLevel: level)
            rows[NodeID(UInt64(number + 1))] = row
        }
        let listed = rows.map { Membership.Member(id: $0, name: $1.name, role: $1.role, address: $1.address, webURL: "") }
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
                changeWeight: servers.flapping.contains(name) ? 9_000 : 0, changedAt: now, incident: servers.incidents[name].map(wall),
                hasNoData: standing.state.up == nil && !isNew)
        }
        let maintained = zip(targetRows, standings).filter { $1.value.state.name == "maintenance" }.map { row, _ in
            RosterChange.Maintained(target: row.id, maintenance: Membership.Maintenance(endMilliseconds: 1 << 40, reason: ""))
        }
        var warnings: ClusterWarnings = ClusterWarnings()
        warnings.targets = zip(targetRows, targets).compactMap { row, target in
            let kinds = TargetWarnings(
                TargetWarnings.kinds.filter { servers.committedWarnings(of: target.name).contains($0.label) }.map(\.kind))
            return kinds.isEmpty ? nil : ClusterWarnings.Item(target: row.id, kinds: kinds, raisedAt: now)
        }
        for (node, row) in rows { warnings.probers[node] = ProberTrouble.allCases.first { $0.label == servers.probers[row.name] } }
        let stored = Roster(
            rows: targetRows, targets: targets, lastID: TargetID(UInt32(targets.count)), list: nil, files: NodeMap(),
            maintained: maintained,
            isBlind: servers.isBlind, events: [], revision: 0, chain: 0,
            requiredLevel: targets.contains { $0.proberNames != nil } ? FeatureLevel.probers : FeatureLevel.watchedServers,
            warnings: warnings)
        let roster: Roster = try #require(stored)
        var recorder: ClusterHealthView = ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: former?.clusterTime, wallTime: former?.wallTime, transitions: [], roster: roster,
            uptime: former?.uptime)
        var round: HealthRound = HealthRound(
            clusterTime: now, wallTime: wall(seconds + clockAhead), ruleVersion: 0, settings: VerdictSettings())
        round.roster = RosterRound()
        _ = recorder.apply(round)
        let view = ClusterHealthView(
            membership: Membership(clusterID: ClusterID(high: 1, low: 1), members: listed), rows: rows, clusterTime: now,
            wallTime: wall(seconds + clockAhead), transitions: [], roster: roster, uptime: recorder.uptime)
        return (view, targets.map { servers.titles[$0.name] ?? $0.name })
    }
}
