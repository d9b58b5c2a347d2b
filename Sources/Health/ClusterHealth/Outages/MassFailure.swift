/// A period in which the alerts of most targets fire.
public struct MassFailure: Equatable, Sendable {
    /// The start of the `Incident` in which most targets went down. If all remaining targets go down in a later incident, this changes to
    /// the start of the later incident.
    public let incident: WallTime
    public let down: Int
    /// The number of all targets, except for those in maintenance.
    public let all: Int
    public let isCritical: Bool
    /// When the mass failure ended. Nil while it lasts.
    public internal(set) var closedAt: ClusterTime?

    /// How many mass failures the history keeps. After a mass failure has ended, it is kept for `ClosedPage.keptMilliseconds`.
    static let maximumKept: Int = 16
}

/// What a mass failure needs to know of an outage whose alert fires.
public struct PagingOutage: Sendable {
    let position: Int
    let since: WallTime
    let incident: WallTime
}

extension PagingOutage {
    public init(_ item: OpenOutages.Item) { self.init(position: item.position, since: item.details.since, incident: item.details.incident) }
}

extension MassFailure {
    /// Returns nil unless an alert fires and most targets are down. While the target set is blind, a firing alert is enough to continue the
    /// current mass failure.
    ///
    /// - Parameters:
    ///   - alerting: the outages whose alerts fire.
    ///   - former: the incident of the current mass failure, or nil if there is none.
    /// - Complexity: O(targets)
    public init?(_ overview: TargetSetOverview, alerting: [PagingOutage], after former: WallTime?) {
        let rows: [TargetRow] = overview.targetSet.rows
        guard let latestAlert = alerting.lazy.map(\.since).max() else { return nil }
        // The conditions below imply this one, which spares most outages their passes over all targets.
        guard former != nil || overview.isMost(alerting.count) else { return nil }
        var incidents: [WallTime?] = rows.indices.map { overview.states[$0] == .down ? rows[$0].incident : nil }
        for item in alerting { incidents[item.position] = item.incident }
        let latest: WallTime = incidents.compactMap(\.self).max() ?? latestAlert
        let unknown: Int = overview.unknown(among: alerting)
        if let former {
            guard overview.targetSet.isBlind || overview.isMostDown(alerting: alerting) else { return nil }
            let areAllLost: Bool = !overview.targetSet.isBlind && overview.count(.up) + overview.count(.flapping) == 0
            incident = areAllLost ? max(former, latest) : former
        } else {
            // An edit of the list can leave nearly all targets without a verdict. `isMost` must count those targets too, or the few
            // alerting targets would look like a majority.
            let edited: Int = rows.count { $0.isUp == nil && $0.timesUp > 0 }
            // Begin a mass failure only once a target of the latest incident has a firing alert. The mass failure's alert then shares a
            // notification with that target's alert.
            guard overview.count(.down) > 0, overview.isMost(alerting.count, unknownAsDown: max(unknown, edited)), latest <= latestAlert
            else { return nil }
            incident = latest
        }
        down = overview.count(.down) + unknown
        all = rows.count - overview.count(.maintenance)
        isCritical = alerting.contains { overview.targetSet.targets[$0.position].isCritical }
    }
}

extension TargetSetOverview {
    /// Whether most targets are down. A target without data counts as down while its alert fires.
    func isMostDown(alerting: [PagingOutage]) -> Bool {
        let unknown: Int = unknown(among: alerting)
        return isMost(count(.down) + unknown, unknownAsDown: unknown)
    }

    fileprivate func unknown(among items: [PagingOutage]) -> Int { items.count { states[$0.position] == .unknown } }
}
