import ClusterHealth
import Exposition
import Findings
import RaftCore

/// The open outages of a view, as the metrics read them. A round that changes no target's outage reuses all that is about targets.
struct ScrapedOutages: Sendable {
    private let reading: ViewReading
    private(set) var open: OpenOutages
    private(set) var due: DueList
    /// The labels of the targets' series of `quorum_page_waiting`.
    let waitingTargets: [Labels]

    init(_ facts: ViewFacts, after former: ScrapedOutages?) {
        let reading: ViewReading = facts.reading
        self.reading = reading
        if let former, former.reading.hasSameTargetOutages(as: reading) {
            var open: OpenOutages = former.open
            open.followMembers(of: reading.view)
            self.open = open
            due = former.due.following(reading, open, isProbed: { facts.isProbed($0.id) })
            waitingTargets = former.waitingTargets
            return
        }
        let open: OpenOutages = OpenOutages(reading.view, holds: facts.decisions.holds)
        let members: [String] = reading.view.rows.map { $0.value.name }
        self.open = open
        due = DueList(reading, open, isProbed: { facts.isProbed($0.id) })
        waitingTargets = open.targets.compactMap { item in
            let name: String = reading[item.position].name
            guard let wait = item.details.wait, !members.contains(name) else { return nil }
            return Labels(("member", name), ("role", "target"), ("reason", wait.rawValue))
        }
    }
}
