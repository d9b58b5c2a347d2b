import ClusterHealth
import RaftCore

// Finds the outage that an alert is about.
extension AlertAnnotator {
    /// The position of an alert's target in the active list. For a `QuorumServerDown`, this also finds a target that has been renamed since
    /// the alert was made.
    func position(of alert: Alert) -> Int? {
        guard alert.name == .serverDown, let closed = closedPage(of: alert) else { return firingPosition(of: alert) }
        if let owner = reading.status(of: TargetID(UInt32(truncatingIfNeeded: closed.owner))) { return owner.position }
        // The target was removed. Another one may have its name now, which counts only if it has taken up the page again.
        return firingPosition(of: alert).flatMap { outages.details(at: $0)?.page?.subject.name == alert.subject.member ? $0 : nil }
    }

    /// The position of the target of an alert that is still firing.
    func firingPosition(of alert: Alert) -> Int? {
        (alert.name == .serverDown ? renamedPosition(of: alert.subject.member) : nil) ?? position(named: alert.subject.member)
    }

    func position(named name: String) -> Int? { byName.position(of: name) { reading[$0].name }.map { byName[$0] } }

    /// The position of the renamed target whose alert still fires under the former name `member`.
    func renamedPosition(of member: String) -> Int? { renamed.position(of: member, by: \.member).map { renamed[$0].position } }

    func member(of alert: Alert) -> (id: NodeID, value: MemberRow)? { reading.view.rows.first { $1.name == alert.subject.member } }

    /// The current outage of the target or member that an alert reports as down. The alert itself may be about an earlier outage.
    func presentOutage(of alert: Alert) -> Outage.Details? {
        if alert.name == .serverDown { return position(of: alert).flatMap { outages.details(at: $0) } }
        return alert.name == .nodeDown ? member(of: alert).flatMap { outages.members[$0.id] } : nil
    }

    /// The latest outages of the alert's target or member, newest first.
    func history(of alert: Alert) -> [Outage] {
        if alert.name == .serverDown { return position(of: alert).map { reading[$0].outages } ?? [] }
        return member(of: alert).flatMap { reading.view.uptime?.nodes.outages(of: $0.id.rawValue) } ?? []
    }

    /// Whether an alert is about the current outage. If there is such an outage, an alert without a start time counts as being about it.
    func isAboutPresentOutage(_ alert: Alert) -> Bool {
        guard let outage = presentOutage(of: alert) else { return false }
        guard let start = alert.start, start != outage.since.alertLabel else { return true }
        // The alert may be about this outage although their start times differ. An old store has no details, so the alert's start came from
        // the target's `TargetRow`, and an edit of the target list may have replaced that row since.
        return outage.isAssumed && hasNotRecovered(alert, since: start)
    }

    /// Whether the history shows that the alert's target or member has not recovered since `time`. False if it has no history.
    func hasNotRecovered(_ alert: Alert, since time: String) -> Bool {
        let history: [Outage] = history(of: alert)
        return !history.isEmpty && history.allSatisfy { ($0.end?.alertLabel ?? time) <= time }
    }

    /// The view's record of `alert` after the alert has ended. It is the latest `ClosedPage` with the same target name and outage start.
    func closedPage(of alert: Alert) -> ClosedPage? {
        let pages: [ClosedPage] = reading.view.uptime?.targets.closedPages ?? []
        let name: String = alert.subject.member
        let own: ArraySlice<Int> = closedByName[closedByName.firstPosition { pages[$0].name < name }...].prefix { pages[$0].name == name }
        return own.last { pages[$0].details.since.alertLabel == alert.start }.map { pages[$0] }
    }
}

extension ClosedPage {
    var name: String { details.page?.subject.name ?? "" }
}
