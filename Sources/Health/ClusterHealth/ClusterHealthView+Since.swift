// Computes the "since" time that is shown with a state. After a period without a view, the time shown for "up" restarts, because nobody
// knows what was up during that period. The time shown for "down" does not restart, because alerts identify an incident by it. Only the
// shown time is adjusted, not the view's rows, because replicas of all versions must derive the same rows.

extension ClusterHealthView {
    /// Since when a member is known to be in its state.
    public func shownSince(_ row: MemberRow) -> WallTime {
        switch row.state {
        case .up, .degraded: max(row.sinceWall, resumedAt ?? row.sinceWall)
        case .unknown, .suspect, .down, .maintenance: row.sinceWall
        }
    }

    /// When the last gap in the targets' data ended. In such a gap, no view existed or too few probers were ready. Nil if no gap is
    /// recorded.
    ///
    /// - Complexity: O(`TargetSet.maximumEvents`)
    public var targetsResumedAt: WallTime? {
        [resumedAt, targetSet.events.last { $0.kind == .sighted && isPast($0.wallTime) }?.wallTime].compactMap { $0 }.max()
    }

    private var resumedAt: WallTime? { unwatched.last { isPast($0.to) }?.to }

    /// Whether `time` is not after the last round. A wall clock that was ahead may have recorded times in the future.
    private func isPast(_ time: WallTime) -> Bool { time <= wallTime ?? time }
}

extension TargetRow {
    /// Since when the target is known to be in its state.
    ///
    /// - Parameter resumedAt: the view's `targetsResumedAt`.
    public func shownSince(resumedAt: WallTime?) -> WallTime { isUp == true ? max(sinceWall, resumedAt ?? sinceWall) : sinceWall }
}
