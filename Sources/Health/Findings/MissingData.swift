import ClusterHealth

extension ViewReading {
    /// Whether `QuorumServersUnwatched` is due: too few probers are ready, or most targets are unknown.
    ///
    /// An unknown target does not count if it alerts as down, if too few of the probers in its label `quorum_probers` are left, or if it
    /// waits for its first probe or for an OAuth2 token.
    ///
    /// - Parameters:
    ///   - losses: the view's `proberLosses`.
    ///   - isDown: whether the target alerts as down.
    ///   - isProbed: whether a probe of the target has ended. The caller must say so, because the view does not know before the target's
    ///     first verdict.
    /// - Complexity: O(targets × log targets) while most targets are unknown.
    func lacksMostData(besides losses: [ProberLoss], isDown: (TargetStatus) -> Bool, isProbed: (TargetStatus) -> Bool) -> Bool {
        guard !isEmpty else { return false }
        if isBlind { return losses.isEmpty || losses.reduce(0) { $0 + $1.positions.count } < overview.count(.unknown) }
        let half: Int = (count - overview.count(.maintenance)) / 2
        guard overview.count(.unknown) > half else { return false }
        let withoutProbers: [Int] = losses.flatMap(\.positions).sorted()
        var withoutData: Int = 0
        for status in self where status.state == .unknown && withoutProbers.position(of: status.position) == nil {
            if !isDown(status), !status.hasData || isProbed(status) { withoutData += 1 }
        }
        return withoutData > half + view.targetsWithoutToken
    }
}
