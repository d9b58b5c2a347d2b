import ClusterHealth
import RaftCore
import StatusDocuments

// The parts of the API documents that describe an ongoing outage.
extension Documents {
    /// Maps the position of each alerting target to the positions of the dependent targets that wait behind its alert.
    func dependents(in view: ClusterHealthView) -> [Int: [Int]] {
        guard !view.targetSet.dependencies.isEmpty else { return [:] }
        let open: OpenOutages = OpenOutages(undecided: view)
        return Dictionary(uniqueKeysWithValues: zip(open.targets.map(\.position), open.waiting(in: view.targetSet)).filter { !$1.isEmpty })
    }

    func page(ofTargetAt position: Int, _ view: ClusterHealthView, _ titles: TargetTitles, dependents: Int? = nil) -> PageDocument? {
        var document: PageDocument? = page(
            of: view.outage(ofTargetAt: position), parent: view.targetSet.dependencies.parent(of: position).map { titles.all[$0] },
            ownHold: view.targetSet.rows[position].isUp == true ? nil : view.activeOwnHolds.text(at: position))
        guard let dependents else { return document }
        document?.waitingTargets = dependents
        document?.text = "\(Words.number(dependents)) \(dependents == 1 ? "target waits" : "targets wait") behind it."
        return document
    }

    /// Nil without an outage, and while the history has no decision.
    func page(of outage: Outage.Details?, parent: String? = nil, ownHold: String? = nil) -> PageDocument? {
        guard let wait = outage?.wait else { return outage?.page.map { PageDocument(dueSince: timestamp($0.dueAt)) } }
        let holdNote: String = ownHold.map { " (its hold is \($0))" } ?? ""
        let why: String? =
            switch wait {
            case .maintenance, .noData: nil
            case .hold where outage?.isUnconfirmed == true: "it is being probed after its maintenance"
            case .hold: "it has not been down for long enough" + holdNote
            case .flapping: "a flapping target waits at least five minutes" + holdNote
            case .recovering: "it is recovering"
            case .dependency: "it depends on \(parent ?? "another target")" + holdNote
            case .stopped: "after a clean shutdown, a member gets time to return"
            case .duplicate: "it alerts under its former name"
            }
        let state: String = outage?.hasWaitedLong == true ? "Only a warning so far" : "No alert yet"
        return PageDocument(reason: wait.rawValue, text: why.map { "\(state): \($0)." })
    }

    /// Since when a member is in its state. An outage goes on through a maintenance, and through a replacement of the node.
    func since(_ row: MemberRow, id: NodeID, _ view: ClusterHealthView) -> Timestamp {
        timestamp((row.state == .down ? view.outage(ofMember: id)?.since : nil) ?? view.shownSince(row))
    }
}

extension OwnHolds {
    fileprivate func text(at position: Int) -> String? { milliseconds(at: position).map { DurationText.format(.milliseconds($0)) } }
}

extension ClusterHealthView {
    /// The hold that a target gets by its label `quorum_alert_for`, in words. Nil without the label.
    func hold(ofTargetAt position: Int) -> String? {
        guard targetSet.targets[position].label(OwnHolds.label) != nil else { return nil }
        guard let own = targetSet.ownHolds.text(at: position) else { return "--alert.for, because the label \(OwnHolds.label) is invalid" }
        return appliesOwnHolds ? "\(own) before it pages" : "--alert.for until every member is upgraded, and then \(own)"
    }

    /// The start and the first cause of a target that is down. One that has failed in maintenance has no outage, and only its row.
    func failure(ofTargetAt position: Int) -> (since: WallTime, reason: String)? {
        guard let problem = targetSet.rows[position].problem else { return nil }
        return outage(ofTargetAt: position).map { ($0.since, $0.reason) } ?? (targetSet.rows[position].sinceWall, problem.label)
    }

    func presentCause(ofTargetAt position: Int, own: PresentCause?) -> PresentCause? {
        let isInMaintenance: Bool = clusterTime.flatMap { targetSet.maintenance(of: targetSet.rows[position].id, at: $0) } != nil
        let outage: Outage.Details? = isInMaintenance ? nil : outage(ofTargetAt: position)
        return PresentCause(agreed: outage?.lastReason, respondsAgain: outage?.respondsAgain ?? false, own: own)
    }
}
