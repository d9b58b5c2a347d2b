import ClusterHealth
import RaftCore
import StatusDocuments

/// The events of one log entry, from the views before and after it.
struct ViewChanges {
    private(set) var events: [RecordedEvent] = []
    /// The targets that have no verdict yet, and that an edit of the list has put in the place of a down target. They are tracked here
    /// because a target that is down during maintenance has no outage that would record this.
    private(set) var movedWhileDown: Set<TargetID>
    private let old: ClusterHealthView
    private let new: ClusterHealthView
    private let oldReading: ViewReading
    private let newReading: ViewReading
    /// The time of the events. It is by the leader's clock, so that all nodes record the same time.
    private let time: Int64

    private static let ofMember: [String: String?] = ["of": "member"]

    /// - Complexity: O(targets) if the target set or a history has changed, and otherwise O(targets in maintenance).
    init(from oldReading: ViewReading, to newReading: ViewReading, movedWhileDown: Set<TargetID>) {
        self.oldReading = oldReading
        self.newReading = newReading
        old = oldReading.view
        new = newReading.view
        self.movedWhileDown = movedWhileDown
        time = new.wallTime?.milliseconds ?? 0
        if let gap = new.unwatched.last, gap != old.unwatched.last {
            let span: String = Words.span(seconds: Double(gap.milliseconds) / 1_000)
            events.append(RecordedEvent(.gap, "monitoring resumed, after \(span) without a working leader", at: gap.to.milliseconds))
        }
        compareMembers()
        compareMemberStates()
        let isRevised: Bool = old.targetSet.revision != new.targetSet.revision
        // Comparing the lists takes constant time if the list is unchanged, because both arrays then share their storage.
        if isRevised, old.targetSet.targets != new.targetSet.targets { compareLists() }
        compareMaintenance()
        var told: Set<TargetID> = []
        for (number, outage) in Self.outages(from: old.uptime?.targets, to: new.uptime?.targets) {
            let id: TargetID = TargetID(UInt32(truncatingIfNeeded: number))
            told.insert(id)
            for name in names(of: [id]) { add(outage, of: name) }
        }
        if isRevised { compareStates(except: told) }
        compareWarnings()
    }

    private static func outages(from old: UptimeLedger?, to new: UptimeLedger?) -> [(id: UInt64, outage: Outage)] {
        old.flatMap { new?.changedOutages(since: $0) } ?? []
    }

    private mutating func add(_ outage: Outage, of name: String, fields: [String: String?] = [:]) {
        var fields: [String: String?] = fields
        guard let end = outage.end else {
            fields["reason"] = outage.reason
            let summary: String = outage.reason.isEmpty ? "down" : "down: \(Words.failure(outage.reason))"
            return events.append(RecordedEvent(.down, of: [name], summary, fields: fields, at: outage.start.milliseconds))
        }
        let seconds: Int64 = outage.seconds
        fields["seconds"] = String(seconds)
        let detail: String = ", after \(Words.length(seconds: seconds, unwatched: new.secondsUnwatched(during: outage)))"
        events.append(RecordedEvent(.up, of: [name], "up", detail: detail, fields: fields, at: end.milliseconds))
    }

    private mutating func add(_ kind: RecordedEvent.Kind, _ subjects: [String], _ summary: String, fields: [String: String?] = [:]) {
        if !subjects.isEmpty { events.append(RecordedEvent(kind, of: subjects, summary, fields: fields, at: time)) }
    }

    private mutating func compareMembers() {
        guard let before = old.membership, let after = new.membership, before != after else { return }
        for member in before.members where after.member(member.id) == nil { add(.member, [member.name], "removed from the cluster") }
        for member in after.members {
            let former: Membership.Member? = before.member(member.id)
            let role: String = member.role == .voter ? "voter" : "learner"
            if former?.role != member.role { add(.member, [member.name], former == nil ? "added as a \(role)" : "made a \(role)") }
            if let former, former.address != member.address { add(.member, [member.name], "moved to \(member.address)") }
        }
    }

    private mutating func compareMemberStates() {
        let outages: [(id: UInt64, outage: Outage)] = Self.outages(from: old.uptime?.nodes, to: new.uptime?.nodes)
        for (id, row) in new.rows {
            let former: MemberState = old.rows[id]?.state ?? .unknown
            let outage: Outage? = outages.first { $0.id == id.rawValue }?.outage
            if let outage { add(outage, of: row.name, fields: Self.ofMember) }
            if row.flapping, row.respondsAgain, old.rows[id]?.respondsAgain == false {
                add(.state, [row.name], CauseRow.flappingPredicate, fields: Self.ofMember)
            }
            guard row.state != former else { continue }
            switch row.state {
            case .maintenance: add(.maintenance, [row.name], "in maintenance")
            case .degraded, .unknown: add(.state, [row.name], row.state.label)
            case .up where outage == nil && former != .suspect && former != .unknown:
                add(.up, [row.name], former == .maintenance ? "up, and out of maintenance" : "up", fields: Self.ofMember)
            // Record no event for `suspect`, which usually ends in a moment, or for a member's first report.
            case .up, .down, .suspect: if former == .maintenance { add(.maintenance, [row.name], "out of maintenance") }
            }
        }
    }

    private mutating func compareLists() {
        let before: [Target] = oldReading.map(\.target)
        let after: [Target] = newReading.map(\.target)
        var left: Set<Int> = Set(before.indices)
        let predecessors: [Int: Int] = Dictionary(new.predecessors(since: old).map { ($0.new, $0.old) }) { first, _ in first }
        var changes: [String: [String]] = [:]
        var heirs: [(new: Int, old: Int)] = []
        var edits: [String: [TargetEdit]] = [:]
        let author: String? = new.targetSet.list.map { $0.isByHand ? "watch apply" : "the files of \($0.source)" }
        func summary(_ verb: String, _ target: Target) -> String {
            "\(verb) by \(target.source.isEmpty ? author ?? "a list" : "Prometheus")"
        }
        for (position, target) in after.enumerated() {
            let id: TargetID = newReading[position].id
            guard let former = oldReading.status(of: id)?.position ?? predecessors[position] else {
                changes[summary("added", target), default: []].append(target.name)
                continue
            }
            if wasDown(oldReading[former]) { movedWhileDown.insert(id) }
            guard before[former].name == target.name else {
                heirs.append((position, former))
                continue
            }
            left.remove(former)
            guard before[former] != target else { continue }
            edits[summary("changed", target), default: []].append(TargetEdit(from: before[former], to: target))
        }
        for (summary, group) in edits {
            for (change, names) in TargetEdit.namesByChange(group) { changes["\(summary): \(change)"] = names }
        }
        for heir in heirs {
            let target: Target = after[heir.new]
            let former: String = before[heir.old].name
            let isRenamed: Bool = left.remove(heir.old) != nil
            // The timeline masks the former name too, so both names would read alike.
            let isOnlyMasked: Bool = isRenamed && MaskedName.isForm(target.name, of: former)
            if isRenamed, !isOnlyMasked {
                events.append(RecordedEvent(.list, of: [former], summary("renamed", target), detail: ", to \(target.name)", at: time))
            }
            let detail: String = isOnlyMasked ? ", to mask a secret" : ", with the history of \(former)"
            let verb: String = isOnlyMasked ? "renamed" : "added"
            events.append(RecordedEvent(.list, of: [target.name], summary(verb, target), detail: detail, at: time))
            events[events.count - 1].formerName = RecordedEvent.key(former)
        }
        for position in left.sorted() { changes[summary("removed", before[position]), default: []].append(before[position].name) }
        for (summary, names) in changes.sorted(by: { $0.key < $1.key }) { add(.list, names, summary) }
    }

    private func wasDown(_ status: TargetStatus) -> Bool { status.wasUp.map { !$0 } ?? movedWhileDown.contains(status.id) }

    /// Adds events for the verdicts that neither open nor close an outage.
    private mutating func compareStates(except told: Set<TargetID>) {
        if oldReading.isBlind != newReading.isBlind {
            let summary: String = newReading.isBlind ? "no target has data, for lack of probers" : "the targets have data again"
            events.append(RecordedEvent(.gap, summary, at: time))
        }
        for (former, status) in newReading.changes(since: oldReading) where !told.contains(status.id) {
            let name: String = status.name
            let hasOutage: Bool = status.outages.first.map { $0.end == nil } ?? false
            if let reason = status.lastProblem?.label, status.state == .maintenance, !hasOutage, !wasDown(former) {
                add(.down, [name], "down: \(Words.failure(reason)), during maintenance", fields: ["reason": reason, "maintenance": "true"])
            } else if status.wasUp == true, !hasOutage, wasDown(former) {
                add(.up, [name], "up")
            } else if status.isMarkedWithoutData != former.isMarkedWithoutData {
                add(.state, [name], status.isMarkedWithoutData ? "without data" : "no longer without data")
            }
        }
        movedWhileDown = movedWhileDown.filter { id in newReading.status(of: id).map { $0.wasUp == nil } ?? false }
    }

    private mutating func compareWarnings() {
        let before: ClusterWarnings = old.targetSet.warnings
        let after: ClusterWarnings = new.targetSet.warnings
        guard before.targets != after.targets else { return }
        for id in Set((before.targets + after.targets).map(\.target)).sorted() {
            let had: TargetWarnings = before.item(of: id)?.kinds ?? []
            let has: TargetWarnings = after.item(of: id)?.kinds ?? []
            for (kind, label) in TargetWarnings.kinds where had.contains(kind) != has.contains(kind) {
                let words: String = kind == .certificate ? "near certificate expiry" : WarningDocument.words(label)
                add(.warning, names(of: [id]), has.contains(kind) ? words : "no longer marked as \(words)")
            }
        }
    }

    /// Adds events for targets that enter or leave maintenance. This runs for every entry, because a maintenance can expire without a
    /// change of the target set.
    private mutating func compareMaintenance() {
        guard let then = old.clusterTime, let now = new.clusterTime else { return }
        let before: [TargetID] = old.targetSet.targetsInMaintenance(at: then)
        let after: [TargetID] = new.targetSet.targetsInMaintenance(at: now)
        guard before != after || old.targetSet.maintained != new.targetSet.maintained else { return }
        add(.maintenance, names(of: before.filter { new.targetSet.maintenance(of: $0, at: now) == nil }), "out of maintenance")
        let begun: [TargetID] = after.filter {
            old.targetSet.maintenance(of: $0, at: then)?.reason != new.targetSet.maintenance(of: $0, at: now)?.reason
        }
        let byReason: [String: [TargetID]] = Dictionary(grouping: begun) { new.targetSet.maintenance(of: $0, at: now)?.reason ?? "" }
        for (reason, ids) in byReason.sorted(by: { $0.key < $1.key }) {
            // A plan or a window may be older than the target whose key it quotes, and the event outlives that target.
            add(.maintenance, names(of: ids), "in maintenance: \"\(new.targetSet.masking(prose: reason))\"")
        }
    }

    private func names(of ids: [TargetID]) -> [String] { ids.compactMap { newReading.status(of: $0)?.name } }
}
