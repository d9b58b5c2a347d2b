import ClusterHealth
import Exposition
import RaftCore

/// The view as the leader's metrics read it.
struct ScrapedView: MetricFacts {
    static let scope = MetricDefinition.Scope.confirmedLeader

    let facts: ViewFacts
    /// The members, sorted by name. Of rows with the same name only the first counts, because one repeated series would fail the scrape.
    let members: [NamedMember]
    let targets: [TargetFacts]
    /// These two are empty for the families that change with every heartbeat.
    var outages: ScrapedOutages?
    var dueLabels: [Labels] = []

    init(_ facts: ViewFacts, targets: [TargetFacts]) {
        self.facts = facts
        let sorted = facts.view.rows.map { NamedMember($0.id, $0.value, in: facts) }.sorted { $0.name < $1.name }
        members = sorted.reduce(into: []) { if $0.last?.name != $1.name { $0.append($1) } }
        self.targets = targets
    }
}

/// A member of the view with its label rendered once, for all of its series. A class, because a row is costly to copy.
final class NamedMember: Sendable {
    let id: NodeID
    let labels: Labels
    let row: MemberRow
    let since: WallTime?
    let maintenance: (reason: String, end: WallTime?)?
    let tracking: ViewFacts.LeaderTracking
    let replication: Replication?

    init(_ id: NodeID, _ row: MemberRow, in facts: ViewFacts) {
        self.id = id
        labels = Labels(("member", row.name))
        self.row = row
        since = row.sinceWall.milliseconds == 0 ? nil : facts.view.shownSince(row)
        maintenance = facts.view.maintenance(of: row).map { ($0.reason, facts.view.end(of: $0)) }
        tracking = facts.tracking
        replication = id == tracking.leader ? nil : tracking.progress[id].map { Replication(of: id, $0, in: facts.view) }
    }

    var name: String { row.name }

    /// The member's latest health sample. Nil while the member is down, because its stale values would look current.
    var report: HealthSample? { row.isUp == false ? nil : row.sample }
}

extension Series<ScrapedView> {
    /// No series for members, for a metric that only targets have.
    static let noMembers = Series(labels: ["member"]) { _ in [] }

    static func perMember(_ read: @escaping @Sendable (NamedMember) -> (some SampleValue)?) -> Series {
        Series(labels: ["member"]) { $0.members.compactMap { member in read(member).map { Sample(member.labels, $0.metricValue) } } }
    }

    /// Makes several series for each member, which differ in `label`. `read` returns each series' label value and sample value.
    static func perMember(by label: String, _ read: @escaping @Sendable (NamedMember) -> [(String, some SampleValue)]) -> Series {
        Series(labels: ["member", label]) { view in
            view.members.flatMap { member in read(member).map { Sample(member.labels.adding(label, $0), $1.metricValue) } }
        }
    }

    /// Makes a series with the value 1 for each member. `read` returns the value of `label`, or nil to omit the member.
    static func constantPerMember(_ label: String, _ read: @escaping @Sendable (NamedMember) -> String?) -> Series {
        perMember(by: label) { read($0).map { [($0, true)] } ?? [] }
    }
}
