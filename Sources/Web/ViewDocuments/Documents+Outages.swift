import ClusterHealth
import RaftCore
import StatusDocuments

// The parts of the API documents that describe an ongoing outage.
extension Documents {
    /// Maps each alerting target to the dependent targets whose alerts it holds back. All numbers are positions in the target set.
    func dependents(in view: ClusterHealthView) -> [Int: [Int]] {
        guard !view.targetSet.dependencies.isEmpty else { return [:] }
        let open: OpenOutages = OpenOutages(undecided: view)
        return Dictionary(uniqueKeysWithValues: zip(open.targets.map(\.position), open.waiting(in: view.targetSet)).filter { !$1.isEmpty })
    }

    func page(of status: TargetStatus, _ view: ClusterHealthView, dependents: Int? = nil) -> PageDocument? {
        var document: PageDocument? = page(
            of: status.outage, parent: status.parent?.title,
            ownHold: status.wasUp == true ? nil : view.targetSet.ownHolds.text(at: status.position))
        guard let dependents else { return document }
        document?.waitingTargets = dependents
        document?.text = "\(Words.number(dependents)) \(dependents == 1 ? "target waits" : "targets wait") behind it."
        return document
    }

    /// Describes an outage's alert: since when it is due, or why it is held back. Nil without an outage, or if that is not decided yet.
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

    /// When the member entered its state. For a member that is down, this is the start of its outage, which neither a maintenance nor a
    /// replacement of the node resets.
    func since(_ row: MemberRow, id: NodeID, _ view: ClusterHealthView) -> Timestamp {
        timestamp((row.state == .down ? view.outage(ofMember: id)?.since : nil) ?? view.shownSince(row))
    }
}

extension OwnHolds {
    fileprivate func text(at position: Int) -> String? { milliseconds(at: position).map { DurationText.format(.milliseconds($0)) } }
}

extension ClusterHealthView {
    /// Describes how long the target must be down before it alerts, according to its label `quorum_alert_for`. Nil without the label.
    func hold(of status: TargetStatus) -> String? {
        guard status.target.label(OwnHolds.label) != nil else { return nil }
        guard let own = targetSet.ownHolds.text(at: status.position) else {
            return "--alert.for, because the label \(OwnHolds.label) is invalid"
        }
        return "\(own) before it pages"
    }
}

extension TargetStatus {
    func presentCause(own: PresentCause?) -> PresentCause? {
        let outage: Outage.Details? = state == .maintenance ? nil : self.outage
        return PresentCause(agreed: outage?.lastReason, respondsAgain: outage?.respondsAgain ?? false, own: own)
    }
}
