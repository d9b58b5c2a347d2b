public import ClusterHealth
public import RaftCore

/// The members' part of the replicated view, written a second time from the descriptions of its fields.
///
///     var twin = ViewTwin()
///     twin.apply(membership)
///     let transitions = twin.apply(round)
///     // Nil when the program's view says the same:
///     let difference = twin.difference(from: view)
///
/// It decides by `VerdictTwin`, not by the decisions of the round.
public struct ViewTwin {
    private var membership: Membership?
    private var rows = NodeMap<MemberRow>()
    /// In milliseconds; nil before the first round.
    private var now: UInt64?
    private var wall: WallTime?
    private var transitions: [ClusterHealthView.Transition] = []
    private var links = NodeMap<ObserverReport>()
    private var gaps: [Unwatched] = []
    private var unwatchedMilliseconds: UInt64 = 0
    private var floors = NodeMap<StoreFloor>()

    public init() {}

    /// Applies a configuration: new members begin unknown, and nothing is left of those that are gone.
    public mutating func apply(_ membership: Membership) {
        let former = rows
        rows = NodeMap()
        for member in membership.members {
            var row = former[member.id] ?? newcomer(member)
            row.name = member.name
            row.role = member.role
            row.address = member.address
            row.webURL = member.webURL
            row.maintenance = member.maintenance
            rows[member.id] = row
        }
        self.membership = membership
        links = amongMembers(links)
        for gone in floors.nodes where rows[gone] == nil { floors[gone] = nil }
    }

    private func newcomer(_ member: Membership.Member) -> MemberRow {
        var row = MemberRow(name: member.name, role: member.role, address: member.address, webURL: member.webURL)
        if let now, let wall { (row.since, row.sinceWall) = (ClusterTime(milliseconds: now), wall) }
        return row
    }

    /// Applies a round.
    ///
    /// - Returns: the changes of state that it makes.
    public mutating func apply(_ round: HealthRound) -> [ClusterHealthView.Transition] {
        let isFirst = now == nil
        let time = max(round.clusterTime.milliseconds, now ?? 0)
        var news: [ClusterHealthView.Transition] = []
        for member in rows.nodes {
            guard var row = rows[member] else { continue }
            if isFirst { (row.since, row.sinceWall) = (ClusterTime(milliseconds: time), round.wallTime) }
            let former = row.state
            judge(member, &row, round, time)
            if row.state != former {
                (row.since, row.sinceWall) = (ClusterTime(milliseconds: time), round.wallTime)
                row.transitionsTo[Int(row.state.rawValue)] += 1
                news.append(
                    ClusterHealthView.Transition(
                        member: member, name: row.name, from: former, to: row.state, reason: row.downReason,
                        clusterTime: ClusterTime(milliseconds: time), wallTime: round.wallTime))
            }
            rows[member] = row
        }
        (now, wall) = (time, round.wallTime)
        links = amongMembers(round.reports)
        transitions = Array((transitions + news).suffix(256))
        if let gap = round.unwatched {
            gaps = Array((gaps + [gap]).suffix(64))
            unwatchedMilliseconds += UInt64(gap.to.milliseconds - gap.from.milliseconds)
        }
        for (member, floor) in round.floors where rows[member] != nil {
            let known = floors[member] ?? floor
            floors[member] = StoreFloor(index: max(known.index, floor.index), term: max(known.term, floor.term))
        }
        return news
    }

    private func judge(_ member: NodeID, _ row: inout MemberRow, _ round: HealthRound, _ time: UInt64) {
        let voters = membership?.members.filter { $0.role == .voter }.map(\.id) ?? []
        let sample = round.samples[member] ?? row.sample
        let words = voters.compactMap { voter in
            round.reports[voter].map { (observer: voter, word: $0.observations[member] ?? .noOpinion) }
        }
        let twin = VerdictTwin(
            words: words, voterCount: voters.count, member: member, row: row, sample: sample, now: time, settings: round.settings)
        let outcome = twin.outcome()
        (row.state, row.downReason, row.flapping) = (outcome.state, outcome.downReason, outcome.flapping)
        row.sample = sample
        row.observersReaching = UInt32(twin.reaching)
        if twin.isConclusive {
            let isReachable = !twin.isGone && twin.isVouchedFor
            row.reachableSince = isReachable ? row.reachableSince ?? ClusterTime(milliseconds: time) : nil
        }
        let wasUp = row.isUp
        switch row.state {
        case .down: row.isUp = false
        case .unknown: row.isUp = nil
        case .up, .suspect, .degraded: row.isUp = true
        case .maintenance: row.isUp = row.downReason != nil ? false : sample == nil ? nil : true
        }
        row.recentChanges = row.recentChanges.filter { time - $0.milliseconds < UInt64(round.settings.flapWindowMilliseconds) }
        if let wasUp, wasUp != row.isUp { row.recentChanges = (row.recentChanges + [ClusterTime(milliseconds: time)]).suffix(64) }
    }

    /// Who reaches whom, without nodes that are no members and without words about oneself.
    private func amongMembers(_ reports: NodeMap<ObserverReport>) -> NodeMap<ObserverReport> {
        var kept = NodeMap<ObserverReport>()
        for (observer, report) in reports where rows[observer] != nil {
            var observations = NodeMap<Observation>()
            for (member, word) in report.observations where member != observer && rows[member] != nil { observations[member] = word }
            kept[observer] = ObserverReport(observer: report.observer, observations: observations)
        }
        return kept
    }

    // MARK: Comparing

    /// The first difference between this twin and the program's view, in words; nil when there is none.
    public func difference(from view: ClusterHealthView) -> String? {
        if view.membership != membership { return "another configuration" }
        if view.rows.nodes != rows.nodes { return "rows of \(view.rows.nodes), the twin has \(rows.nodes)" }
        for (member, row) in view.rows {
            guard let twin = rows[member], twin != row else { continue }
            return "\(row.name): " + ViewTwin.difference(row, twin)
        }
        if view.clusterTime?.milliseconds != now { return "cluster time \(String(describing: view.clusterTime)), the twin has \(now ?? 0)" }
        if view.wallTime != wall { return "another wall time" }
        if view.transitions != transitions { return "other transitions" }
        if view.links != links { return "other links" }
        if view.unwatched != gaps || view.unwatchedMilliseconds != unwatchedMilliseconds { return "other times without a view" }
        return view.floors == floors ? nil : "other floors"
    }

    private static func difference(_ row: MemberRow, _ twin: MemberRow) -> String {
        let fields: [(name: String, row: String, twin: String)] = [
            ("state", row.state.label, twin.state.label),
            ("isUp", "\(String(describing: row.isUp))", "\(String(describing: twin.isUp))"),
            ("reason", "\(String(describing: row.downReason))", "\(String(describing: twin.downReason))"),
            ("flapping", "\(row.flapping)", "\(twin.flapping)"),
            ("since", "\(row.since.milliseconds) \(row.sinceWall)", "\(twin.since.milliseconds) \(twin.sinceWall)"),
            ("transitions", "\(row.transitionsTo)", "\(twin.transitionsTo)"),
            ("recent changes", "\(row.recentChanges)", "\(twin.recentChanges)"),
            ("reachable since", "\(String(describing: row.reachableSince))", "\(String(describing: twin.reachableSince))"),
            ("observers reaching", "\(row.observersReaching)", "\(twin.observersReaching)"),
            ("sample", "\(String(describing: row.sample))", "\(String(describing: twin.sample))"),
        ]
        let found = fields.first { $0.row != $0.twin } ?? ("name or role", "\(row)", "\(twin)")
        return "\(found.name) \(found.row), the twin has \(found.twin)"
    }
}
