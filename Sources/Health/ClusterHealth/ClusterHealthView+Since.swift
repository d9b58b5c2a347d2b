// Since when a state is shown. Nobody knows what was up while no view existed, so "up for" starts again afterwards. "Down since" stays,
// because alerts identify an incident by it. The rows themselves do not change: replicas of all versions must derive the same ones.

extension ClusterHealthView {
    /// Since when a member is known to be in its state.
    public func shownSince(_ row: MemberRow) -> WallTime {
        switch row.state {
        case .up, .degraded: max(row.sinceWall, resumedAt ?? row.sinceWall)
        case .unknown, .suspect, .down, .maintenance: row.sinceWall
        }
    }

    /// When the last time without data about targets ended: no view existed, or too few probers were ready. Nil when none is recorded.
    ///
    /// - Complexity: O(`Roster.maximumEvents`)
    public var targetsResumedAt: WallTime? {
        [resumedAt, roster.events.last { $0.kind == .sighted && isPast($0.wallTime) }?.wallTime].compactMap { $0 }.max()
    }

    private var resumedAt: WallTime? { unwatched.last { isPast($0.to) }?.to }

    /// A wall clock that was ahead may have left times in the future.
    private func isPast(_ time: WallTime) -> Bool { time <= wallTime ?? time }
}

extension TargetRow {
    /// Since when the target is known to be in its state.
    ///
    /// - Parameter resumedAt: the view's `targetsResumedAt`.
    public func shownSince(resumedAt: WallTime?) -> WallTime { isUp == true ? max(sinceWall, resumedAt ?? sinceWall) : sinceWall }
}
