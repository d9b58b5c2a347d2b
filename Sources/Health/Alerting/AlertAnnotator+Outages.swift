public import ClusterHealth
import RaftCore

// Finds the outage that an alert is about.
extension AlertAnnotator {
    /// The target of an alert. That of `QuorumServerDown` may have another name by now.
    func position(of alert: Alert) -> Int? {
        let closed: ClosedPage? = alert.name == .serverDown ? closedPage(of: alert) : nil
        return closed.flatMap { view.roster.position(of: TargetID(UInt32(truncatingIfNeeded: $0.owner))) } ?? firingPosition(of: alert)
    }

    /// The same, of an alert that fires.
    func firingPosition(of alert: Alert) -> Int? {
        position(named: alert.subject.member) ?? (alert.name == .serverDown ? renamedPosition(of: alert.subject.member) : nil)
    }

    func position(named name: String) -> Int? { byName.position(of: name) { view.roster.targets[$0].name }.map { byName[$0] } }

    /// The target whose alert fires under a former name.
    func renamedPosition(of member: String) -> Int? { renamed.position(of: member, by: \.member).map { renamed[$0].position } }

    func member(of alert: Alert) -> (id: NodeID, value: MemberRow)? { view.rows.first { $1.name == alert.subject.member } }

    /// The present outage of the target or member that an alert says is down. The alert may be about an earlier one.
    func presentOutage(of alert: Alert) -> Outage.Details? {
        if alert.name == .serverDown { return position(of: alert).flatMap { outages.details(at: $0) } }
        return alert.name == .nodeDown ? member(of: alert).flatMap { outages.members[$0.id] } : nil
    }

    /// The latest outages of that target or member, newest first.
    func history(of alert: Alert) -> [Outage] {
        if alert.name == .serverDown { return position(of: alert).map(view.outages(ofTargetAt:)) ?? [] }
        return member(of: alert).flatMap { view.uptime?.nodes.outages(of: $0.id.rawValue) } ?? []
    }

    /// Whether an alert is about the present outage. One that does not tell its start may be.
    func isAboutPresentOutage(_ alert: Alert) -> Bool {
        guard let outage = presentOutage(of: alert) else { return false }
        guard let start = alert.start, start != outage.since.alertLabel else { return true }
        // An earlier version may have taken the start from a row that an edit has replaced since.
        return outage.isAssumed && hasNotRecovered(alert, since: start)
    }

    /// False without a history.
    func hasNotRecovered(_ alert: Alert, since time: String) -> Bool {
        let history: [Outage] = history(of: alert)
        return !history.isEmpty && history.allSatisfy { ($0.end?.alertLabel ?? time) <= time }
    }

    /// The latest closed page with the member and the start of a target's alert.
    func closedPage(of alert: Alert) -> ClosedPage? {
        let (pages, name): ([ClosedPage], String) = (view.uptime?.targets.closedPages ?? [], alert.subject.member)
        let own: ArraySlice<Int> = closedByName[closedByName.firstPosition { pages[$0].name < name }...].prefix { pages[$0].name == name }
        return own.last { pages[$0].details.since.alertLabel == alert.start }.map { pages[$0] }
    }
}

extension ClosedPage {
    var name: String { details.page?.subject.name ?? "" }
}

extension ClusterHealthView {
    /// Whether every member would continue alerts with the labels of this version. Version 0.3 would replace them, and page again.
    public var identifiesOutages: Bool { member(below: FeatureLevel.outageIdentity) == nil }
}
