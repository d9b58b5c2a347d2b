import ClusterHealth

/// The targets of a group that went down at about the same time for the same cause, so that one row can stand for them.
struct SharedOutage {
    let targets: [TargetStatus]
    let since: WallTime
    /// The reasons why the targets are down, the most frequent first.
    let reasons: [String]

    static let fewest = 3
    /// Targets share an outage if they went down within this time of their median. If the probe interval is longer, it applies instead.
    private static let spreadMilliseconds: UInt32 = 60_000
    /// These problems count as one cause, because the machines of a dead rack show a mix of them.
    private static let noResponse: [TargetProblem.Kind] = [.silent, .unreachable, .refused, .closed]

    /// Finds the largest shared outage among targets that are down; nil when too few have anything in common.
    init?(among down: [TargetStatus]) {
        let byCause = Dictionary(grouping: down) { $0.problem.flatMap { Self.noResponse.contains($0.kind) ? nil : $0.label } ?? "" }
        let candidates = byCause.sorted { $0.key < $1.key }.map { Self.aroundMedian($0.value) }
        guard let largest = candidates.max(by: { $0.count < $1.count }), largest.count >= Self.fewest,
            let middle = largest[largest.count / 2].failure
        else { return nil }
        targets = largest
        since = middle.since
        let counts = Dictionary(largest.compactMap { $0.failure.map { ($0.reason, 1) } }, uniquingKeysWith: +)
        reasons = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }

    private static func aroundMedian(_ targets: [TargetStatus]) -> [TargetStatus] {
        let sorted = targets.sorted { $0.verdictAt < $1.verdictAt }
        let middle = sorted[sorted.count / 2]
        let median = middle.verdictAt.milliseconds
        let spread = middle.target.intervalMilliseconds
        return sorted.filter { status in
            let time = status.verdictAt.milliseconds
            let allowed = max(spreadMilliseconds, spread, status.target.intervalMilliseconds)
            return max(time, median) - min(time, median) <= UInt64(allowed)
        }
    }
}
