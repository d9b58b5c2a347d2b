import ClusterHealth

extension ClusterHealthView {
    /// Whether `QuorumServersUnwatched` is due: too few probers are ready, or most targets are unknown.
    ///
    /// Some unknown targets do not count: those that alert as down, those that have lost their named probers, and those that wait for their
    /// first probe or for a token.
    ///
    /// - Parameters:
    ///   - losses: the view's `proberLosses`.
    ///   - isDown: whether the target at a position alerts as down.
    ///   - isProbed: whether a probe of the target at a position has ended. The view does not tell that before the first verdict.
    /// - Complexity: O(targets × log targets) while most targets are unknown.
    func lacksMostData(_ overview: RosterOverview, besides losses: [ProberLoss], isDown: (Int) -> Bool, isProbed: (Int) -> Bool) -> Bool {
        guard !roster.rows.isEmpty else { return false }
        if roster.isBlind { return losses.isEmpty || losses.reduce(0) { $0 + $1.positions.count } < overview.count(.unknown) }
        let half: Int = (roster.rows.count - overview.count(.maintenance)) / 2
        guard overview.count(.unknown) > half else { return false }
        let withoutProbers: [Int] = losses.flatMap(\.positions).sorted()
        var withoutData: Int = 0
        for (position, state) in overview.states.enumerated() where state == .unknown && withoutProbers.position(of: position) == nil {
            if !isDown(position), roster.rows[position].hasNoData || isProbed(position) { withoutData += 1 }
        }
        return withoutData > half + targetsWithoutToken
    }
}
