public import ClusterHealth
import RaftCore
import StatusDocuments

/// The events between two views: of the list, the targets and the membership. The members' states come as transitions instead.
public struct ViewChanges {
    public private(set) var events: [RecordedEvent] = []
    private let old: ClusterHealthView
    private let new: ClusterHealthView
    /// By the leader's clock, so that all nodes record about the same.
    private let time: Int64

    /// - Complexity: O(targets) if the roster has changed, and otherwise O(targets in maintenance).
    public init(from old: ClusterHealthView, to new: ClusterHealthView, now: Int64) {
        (self.old, self.new, time) = (old, new, new.wallTime == old.wallTime ? now : new.wallTime?.milliseconds ?? now)
        compareMembers()
        if old.roster.revision != new.roster.revision {
            // Arrays that share their storage compare in constant time.
            if old.roster.targets != new.roster.targets { compareLists() }
            compareStates()
            compareWarnings()
        }
        compareMaintenance()
    }

    private mutating func add(_ kind: RecordedEvent.Kind, _ subjects: [String], _ summary: String) {
        if !subjects.isEmpty { events.append(RecordedEvent(kind, of: subjects, summary, at: time)) }
    }

    private mutating func compareMembers() {
        guard let before = old.membership, let after = new.membership, before != after else { return }
        for member in before.members where after.member(member.id) == nil { add(.member, [member.name], "removed from the cluster") }
        for member in after.members {
            let (former, role): (Membership.Member?, String) = (before.member(member.id), member.role == .voter ? "voter" : "learner")
            if former?.role != member.role { add(.member, [member.name], former == nil ? "added as a \(role)" : "made a \(role)") }
            if let former, former.address != member.address { add(.member, [member.name], "moved to \(member.address)") }
        }
    }

    private mutating func compareLists() {
        let before: [Target] = old.roster.targets
        var left: [String: Int] = Dictionary(before.indices.lazy.map { (before[$0].name, $0) }) { first, _ in first }
        var changes: [String: [String]] = [:]
        let author: String? = new.roster.list.map { $0.isByHand ? "watch apply" : "the files of \($0.source)" }
        func note(_ verb: String, _ target: Target) {
            changes["\(verb) by \(target.source.isEmpty ? author ?? "a list" : "Prometheus")", default: []].append(target.name)
        }
        for target in new.roster.targets {
            let former: Target? = left.removeValue(forKey: target.name).map { before[$0] }
            if former != target { note(former == nil ? "added" : "changed", target) }
        }
        for position in left.values.sorted() { note("removed", before[position]) }
        for (summary, names) in changes.sorted(by: { $0.key < $1.key }) { add(.list, names, summary) }
    }

    private mutating func compareStates() {
        if old.roster.isBlind != new.roster.isBlind {
            let summary: String = new.roster.isBlind ? "no target has data, for lack of probers" : "the targets have data again"
            events.append(RecordedEvent(.gap, summary, at: time))
        }
        for position in new.roster.rows.indices {
            let row: TargetRow = new.roster.rows[position]
            let former: TargetRow? = old.roster.position(of: row.id).map { old.roster.rows[$0] }
            guard former != row else { continue }
            let (name, since): (String, Int64) = (new.roster.targets[position].name, row.sinceWall.milliseconds)
            let hasChanged: Bool = former?.isUp != row.isUp || former?.timesDown != row.timesDown
            if hasChanged, let reason = row.problem?.label {
                events.append(RecordedEvent(.down, of: [name], "down: \(Words.failure(reason))", fields: ["reason": reason], at: since))
            } else if hasChanged, row.isUp == true, row.timesDown > 0 {
                // The first success of a target that has never been down is no event.
                let length: UInt64? = former.flatMap { $0.isUp == false ? row.since.millisecondsSince($0.since) : nil }
                let detail: String = length.map { ", after \(Words.span(seconds: Double($0) / 1_000))" } ?? ""
                events.append(RecordedEvent(.up, of: [name], "up", detail: detail, at: since))
            } else if row.hasNoData != (former?.hasNoData ?? false) {
                add(.state, [name], row.hasNoData ? "without data" : "no longer without data")
            }
        }
    }

    private mutating func compareWarnings() {
        let (before, after): (ClusterWarnings, ClusterWarnings) = (old.roster.warnings, new.roster.warnings)
        guard before.targets != after.targets else { return }
        for id in Set((before.targets + after.targets).map(\.target)).sorted() {
            let (had, has): (TargetWarnings, TargetWarnings) = (before.item(of: id)?.kinds ?? [], after.item(of: id)?.kinds ?? [])
            for (kind, label) in TargetWarnings.kinds where had.contains(kind) != has.contains(kind) {
                let words: String = kind == .partial ? "lost by some probers" : kind == .certificate ? "near certificate expiry" : label
                add(.warning, names(of: [id]), has.contains(kind) ? words : "no longer marked as \(words)")
            }
        }
    }

    /// Maintenance also expires, which changes no roster.
    private mutating func compareMaintenance() {
        guard let then = old.clusterTime, let now = new.clusterTime else { return }
        let before: [TargetID] = old.roster.targetsInMaintenance(at: then)
        let after: [TargetID] = new.roster.targetsInMaintenance(at: now)
        guard before != after || old.roster.maintained != new.roster.maintained else { return }
        add(.maintenance, names(of: before.filter { new.roster.maintenance(of: $0, at: now) == nil }), "out of maintenance")
        let begun: [TargetID] = after.filter {
            old.roster.maintenance(of: $0, at: then)?.reason != new.roster.maintenance(of: $0, at: now)?.reason
        }
        let byReason: [String: [TargetID]] = Dictionary(grouping: begun) { new.roster.maintenance(of: $0, at: now)?.reason ?? "" }
        for (reason, ids) in byReason.sorted(by: { $0.key < $1.key }) { add(.maintenance, names(of: ids), "in maintenance: \"\(reason)\"") }
    }

    private func names(of ids: [TargetID]) -> [String] { ids.compactMap(new.roster.position(of:)).map { new.roster.targets[$0].name } }
}
