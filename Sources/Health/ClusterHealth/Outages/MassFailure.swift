/// The time in which most targets alert.
public struct MassFailure: Equatable, Sendable {
    /// The incident in which most targets were lost, or later the last of them.
    public let incident: WallTime
    public let down: Int
    /// Without those in maintenance.
    public let all: Int
    public let isCritical: Bool
    /// Nil while it lasts.
    public internal(set) var closedAt: ClusterTime?

    /// How many the history keeps, each for as long as a `ClosedPage`.
    static let maximumKept: Int = 16
}

extension MassFailure {
    /// Nil unless most targets are down.
    ///
    /// - Parameters:
    ///   - alerting: the outages whose alerts fire.
    ///   - former: the incident of the mass failure so far.
    /// - Complexity: O(targets)
    public init?(_ overview: RosterOverview, alerting: [OpenOutages.Item], after former: WallTime?) {
        let rows: [TargetRow] = overview.roster.rows
        guard let latestAlert = alerting.map(\.details.since).max() else { return nil }
        var incidents: [WallTime?] = rows.indices.map { overview.states[$0] == .down ? rows[$0].incident : nil }
        for item in alerting { incidents[item.position] = item.details.incident }
        let latest: WallTime = incidents.compactMap(\.self).max() ?? latestAlert
        let unknown: Int = overview.unknown(among: alerting)
        if let former {
            guard overview.roster.isBlind || overview.isMostDown(alerting: alerting) else { return nil }
            let areAllLost: Bool = !overview.roster.isBlind && overview.count(.up) + overview.count(.flapping) == 0
            incident = areAllLost ? max(former, latest) : former
        } else {
            // After an edit, all targets may await a verdict. That must not make the few that alert a majority.
            let edited: Int = rows.count { $0.isUp == nil && $0.timesUp > 0 }
            // It waits for a target of the latest incident, so that the two share a notification.
            guard overview.count(.down) > 0, overview.isMost(alerting.count, unknownAsDown: max(unknown, edited)), latest <= latestAlert
            else { return nil }
            incident = latest
        }
        (down, all) = (overview.count(.down) + unknown, rows.count - overview.count(.maintenance))
        isCritical = alerting.contains { overview.roster.targets[$0.position].isCritical }
    }
}

extension RosterOverview {
    /// A target without data counts as down while its alert fires.
    func isMostDown(alerting: [OpenOutages.Item]) -> Bool {
        let unknown: Int = unknown(among: alerting)
        return isMost(count(.down) + unknown, unknownAsDown: unknown)
    }

    fileprivate func unknown(among items: [OpenOutages.Item]) -> Int { items.count { states[$0.position] == .unknown } }
}
