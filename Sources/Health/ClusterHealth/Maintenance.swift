public import RaftCore

extension Membership.Maintenance {
    /// Whether the maintenance is still running at `time`.
    public func holds(at time: ClusterTime) -> Bool { endMilliseconds > time.milliseconds }
}

extension ClusterHealthView {
    /// The maintenance that a member is in as of the last round; nil when it is in none.
    public func maintenance(of row: MemberRow) -> Membership.Maintenance? {
        guard let clusterTime, let maintenance = row.maintenance, maintenance.holds(at: clusterTime) else { return nil }
        return maintenance
    }

    /// When a maintenance ends by the wall clock, to the second; nil before the first round.
    public func end(of maintenance: Membership.Maintenance) -> WallTime? {
        guard let clusterTime, let wallTime else { return nil }
        let (left, overflow) = maintenance.endMilliseconds.subtractingReportingOverflow(clusterTime.milliseconds)
        let wait = overflow ? 0 : Int64(clamping: left)
        let (end, isBeyond) = wallTime.milliseconds.addingReportingOverflow(wait)
        let deadline: Int64 = maintenanceDates.deadline(of: maintenance)?.wall.milliseconds ?? .max
        // Round down to the second. The two clocks drift slightly, so the milliseconds would change with every round.
        return isBeyond ? nil : WallTime(milliseconds: (min(end, deadline) / 1_000) * 1_000)
    }
}
