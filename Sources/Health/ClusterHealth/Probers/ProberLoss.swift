import RaftCore

/// A group of targets that are unknown because too few of the probers in their label `quorum_probers` are left. Metrics, alerts and the
/// status page all use the texts of this type.
public struct ProberLoss: Equatable, Sendable {
    /// The probers that the targets' label names, such as `a,b`.
    public let probers: String
    /// Which probers are missing and why, such as `prober a is down, x is no voter`.
    public let missing: String
    /// The positions of the affected targets, ascending. There is at least one, and none is in maintenance.
    public let positions: [Int]
    /// Whether maintenance explains the loss: there would be enough probers if those in maintenance were back.
    public let isPlanned: Bool

    /// The most losses that are reported. A limit is needed because `quorum_probers` can contain any names, even of non-voters, so each
    /// target could cause a separate loss.
    fileprivate static let maximumCount: Int = 200
    private static let maximumTitles: Int = 5
    private static let maximumCharacters: Int = 80

    /// This loss with only the targets that `isIncluded` accepts, or nil if it accepts none.
    public func among(_ isIncluded: (Int) -> Bool) -> ProberLoss? {
        let kept: [Int] = positions.filter(isIncluded)
        return kept.isEmpty ? nil : ProberLoss(probers: probers, missing: missing, positions: kept, isPlanned: isPlanned)
    }

    /// A short list of the targets' titles, such as `db1, db2 and 3 more`.
    ///
    /// - Parameter title: returns the title of the target at a position.
    public func titles(_ title: (Int) -> String) -> String {
        let shown: [String] = positions.prefix(Self.maximumTitles).map(title).sorted().map {
            $0.count > Self.maximumCharacters ? $0.prefix(Self.maximumCharacters - 1) + "…" : $0
        }
        return shown.joined(separator: ", ") + (positions.count > shown.count ? " and \(positions.count - shown.count) more" : "")
    }
}

extension ClusterHealthView {
    /// The groups of targets that have too few probers left, sorted by the names of the probers.
    ///
    /// - Complexity: O(targets) while probers are missing, otherwise that of `proberCoverage`.
    public var proberLosses: [ProberLoss] { Array(proberCoverage.compactMap(loss).prefix(ProberLoss.maximumCount)) }

    private func loss(_ coverage: ProberCoverage) -> ProberLoss? {
        guard coverage.isLacking, let names = coverage.group.names, let time = clusterTime else { return nil }
        let positions: [Int] = coverage.group.positions.filter { position in
            let row: TargetRow = targetSet.rows[position]
            return targetSet.isUp(at: position) == nil && !row.isMissing && targetSet.maintenance(of: row.id, at: time) == nil
        }
        guard !positions.isEmpty else { return nil }
        var reasons: [String] = []
        var unplanned: Int = 0
        for name in coverage.lost {
            let voter: (id: NodeID, value: MemberRow)? = rows.first { $1.name == name && $1.role == .voter }
            if voter?.value.state != .maintenance { unplanned += 1 }
            reasons.append(voter.map { "prober \(name) is \(absence(of: $0.id, $0.value))" } ?? "\(name) is no voter")
        }
        return ProberLoss(
            probers: names.joined(separator: ","), missing: reasons.joined(separator: ", "), positions: positions,
            isPlanned: names.count - unplanned >= coverage.fewest)
    }

    private func absence(of node: NodeID, _ row: MemberRow) -> String {
        if row.isUp == false { return row.state == .maintenance ? "down for maintenance" : "down" }
        return targetSet.warnings.probers[node].flatMap { $0 == .notReady ? nil : $0.label } ?? "not ready"
    }
}
