import ClusterHealth
import RaftCore

// An operator who edits the list, and the entries by which the view follows the world.
extension DeliverySimulation {
    func isSettled(_ target: Subject) -> Bool { now - max(target.changedAt, target.editedAt) > 5_000 }

    mutating func disturbList() {
        for position in targets.indices where targets[position].isListed && isSettled(targets[position]) {
            var target = targets[position]
            // People edit most while something is down.
            guard chance(once: target.isInMaintenance ? 15 : target.awaitsPage ? 12 : target.downSince != nil ? 70 : 400) else { continue }
            switch target.isInMaintenance && chance(once: 2)
                ? "maintain" : pick(["move", "move", "move", "rename", "rename", "team", "hold", "maintain"])
            {
            case "move": (target.moves, target.decidedAt) = (target.moves + 1, now + pick([1_000, 4_000]))
            case "rename": (target.renames, target.decidedAt) = (target.renames + 1, now + pick([1_000, 4_000]))
            case "team": (target.teams, target.interruptedAt) = (target.teams + 1, now)
            case "hold": target.ownHold = pick([nil, 4_000, 25_000, 80_000])
            default:
                target.isInMaintenance.toggle()
                if target.isInMaintenance { target.interruptedAt = now } else { target.resumedAt = now }
                if target.isDownUnseen { (target.isDownUnseen, target.downSince, target.changedAt) = (false, now, now) }
            }
            target.editedAt = now
            targets[position] = target
        }
    }

    /// Commits what has happened since the last call.
    mutating func record() {
        if let site { record(site) } else { recordTargets() }
        func paged(_ subject: Subject, _ outage: Outage.Details?) -> Subject {
            var subject = subject
            subject.page = outage?.page.map { ($0.subject.name, $0.dueAt.milliseconds - Self.epoch) }
            if subject.page != nil, let since = subject.downSince { subject.lastPagedOutage = since }
            return subject
        }
        let open = OpenOutages(recorder, holds: holds)
        targets = targets.map { paged($0, position(of: $0).flatMap { open.details(at: $0) }) }
        members = members.map { paged($0, open.members[id(of: $0)]) }
        guard site == nil else { return }
        checkStory { $0.look(at: $1) }
        records.catchUp(nodes.indices.filter { !nodes[$0].isCutOff }, truth: story.outages)
    }

    func position(of target: Subject) -> Int? { recorder.targetSet.targets.firstIndex { $0.name.hasPrefix(target.name) } }

    func id(of member: Subject) -> NodeID { recorder.rows.first { $1.name == member.name }?.id ?? NodeID(0) }

    mutating func checkStory(_ body: (inout StoryChecks, DeliverySimulation) -> Void) {
        var changed = story
        body(&changed, self)
        story = changed
    }

    private mutating func recordTargets() {
        commit(verdicts)
        if let change = recorder.change(to: targets.filter(\.isListed).map(definition), at: time(now)) {
            commit(TargetSetRound(change: change))
        }
        var change = TargetSetChange()
        change.maintained = listed.filter { $1.isInMaintenance != (recorder.targetSet.maintenance(of: $0.id, at: time(now)) != nil) }.map {
            TargetSetChange.Maintained(target: $0.id, maintenance: $1.isInMaintenance ? .init(endMilliseconds: 1 << 40, reason: "") : nil)
        }
        if !change.maintained.isEmpty { commit(TargetSetRound(change: change)) }
        if verdicts != nil || !change.maintained.isEmpty { commit(verdicts) }
    }

    private var listed: [(TargetRow, Subject)] {
        zip(recorder.targetSet.rows, recorder.targetSet.targets).map { ($0, targets[Int($1.name.dropFirst().prefix(1)) ?? 0]) }
    }

    private var verdicts: TargetSetRound? {
        let all: [TargetVerdict] = listed.compactMap { row, target in
            let isUp = target.downSince == nil && !target.isDownUnseen
            guard row.isUp != isUp, now >= target.decidedAt else { return nil }
            return TargetVerdict(target: row.id, problem: isUp ? nil : TargetProblem(reason: target.reason), probers: 7)
        }
        return all.isEmpty ? nil : TargetSetRound(fit: 7, verdicts: all)
    }

    /// Of probers that probe each target once a second, except in the moments after an edit.
    private var promptReports: [TargetReport] {
        let decided: [TargetRow] = listed.filter { now >= $1.decidedAt }.map(\.0)
        let lost: [TargetException] = decided.filter { $0.isUp == false }.map {
            TargetException(target: $0.id, stage: .lost, silenceTenths: UInt32(time(now).millisecondsSince($0.since) / 100 + 10))
        }
        let answers: [WantedProbe] = recorder.wantedProbes.filter { request in decided.contains { $0.id == request.target } }
        return nodes.indices.map {
            var report = TargetReport(
                observer: NodeID(UInt64($0 + 1)), isFit: true, knownThrough: recorder.targetSet.lastID, exceptions: lost)
            report.responses = answers
            return report
        }
    }

    private func definition(of target: Subject) -> Target {
        let parent = target.parent.flatMap { name in targets.first { $0.name == name } }?.listedName ?? ""
        let labels = [
            ("quorum_alert_for", target.ownHold.map { "\($0)ms" } ?? ""), (Dependencies.label, parent),
            ("severity", target.isCritical ? "" : "warning"), ("team", target.team),
        ]
        return Target(
            name: target.listedName, address: "\(target.name):\(22 + target.moves)",
            labels: labels.filter { !$1.isEmpty }.map { Target.Label(name: $0, value: $1) })
    }

    /// - Parameter reports: nil without a site.
    mutating func commit(_ part: TargetSetRound?, reports: [TargetReport]? = nil) {
        let rows = memberRows
        recorder = ClusterHealthView(
            membership: membership(of: rows), rows: rows, clusterTime: recorder.clusterTime, wallTime: recorder.wallTime, transitions: [],
            targetSet: recorder.targetSet, uptime: recorder.uptime)
        var round = HealthRound(clusterTime: time(now), wallTime: wall(now), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = part
        round.outages = OutageRound(after: recorder, holds: holds, reports: reports ?? promptReports, at: round.clusterTime)
        if reports == nil {
            round.outages?.notes = listed.filter { $1.downSince != nil }.map { OutageRound.Note($0.id, .fails(reason: $1.reason)) }
        }
        _ = recorder.apply(round)
        if site == nil { records.append(recorder) }
    }
}

extension ClusterHealthView {
    /// What a leader makes of `watch apply`; nil when the list is the active one.
    func change(to list: [Target], at time: ClusterTime) -> TargetSetChange? {
        let sorted = list.sorted { $0.name < $1.name }
        guard sorted != targetSet.targets.sorted(by: { $0.name < $1.name }) else { return nil }
        let wall = wallTime ?? WallTime(milliseconds: 0)
        guard let change = try? change(for: .apply(TargetList(sorted), at: "a"), members: membership, at: time, wallTime: wall) else {
            preconditionFailure("the list is refused")
        }
        return change
    }
}
