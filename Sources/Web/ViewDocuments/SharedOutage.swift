import ClusterHealth

/// The targets of a group that went down at about the same time for the same cause, so that one row can stand for them.
struct SharedOutage {
    /// The targets' positions in the target set.
    let positions: [Int]
    let since: WallTime
    /// The reasons why the targets are down, the most frequent first.
    let reasons: [String]

    static let fewest = 3
    /// Targets share an outage if they went down within this time of their median. If the probe interval is longer, it applies instead.
    private static let spreadMilliseconds: UInt32 = 60_000
    /// These problems count as one cause, because the machines of a dead rack show a mix of them.
    private static let noResponse: [TargetProblem.Kind] = [.silent, .unreachable, .refused, .closed]

    /// Finds the largest shared outage among targets that are down; nil when too few have anything in common.
    init?(among down: [Int], in view: ClusterHealthView) {
        let targetSet: TargetSet = view.targetSet
        let byCause = Dictionary(grouping: down) { position in
            targetSet.rows[position].problem.flatMap { Self.noResponse.contains($0.kind) ? nil : $0.label } ?? ""
        }
        let candidates = byCause.sorted { $0.key < $1.key }.map { Self.aroundMedian($0.value, targetSet) }
        guard let largest = candidates.max(by: { $0.count < $1.count }), largest.count >= Self.fewest,
            let middle = view.failure(ofTargetAt: largest[largest.count / 2])
        else { return nil }
        positions = largest
        since = middle.since
        let counts = Dictionary(largest.compactMap { view.failure(ofTargetAt: $0).map { ($0.reason, 1) } }, uniquingKeysWith: +)
        reasons = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }

    private static func aroundMedian(_ positions: [Int], _ targetSet: TargetSet) -> [Int] {
        let sorted = positions.sorted { targetSet.rows[$0].since < targetSet.rows[$1].since }
        let middle = sorted[sorted.count / 2]
        let median = targetSet.rows[middle].since.milliseconds
        let spread = targetSet.targets[middle].intervalMilliseconds
        return sorted.filter { position in
            let time = targetSet.rows[position].since.milliseconds
            let allowed = max(spreadMilliseconds, spread, targetSet.targets[position].intervalMilliseconds)
            return max(time, median) - min(time, median) <= UInt64(allowed)
        }
    }
}
