import ClusterHealth
import RaftCore

/// Every change of a warning follows from the reports that reached the leader, and no warning ends within a minute.
enum WarningEvidence {
    /// - Parameters:
    ///   - targetSet: of the view that the round was drawn from.
    ///   - fresh: the voters' reports that count.
    ///   - members: nil when no target has named probers.
    static func check(
        _ warnings: ClusterWarnings, at time: ClusterTime, _ targetSet: TargetSet, _ fresh: [TargetReport], voters count: Int,
        _ members: Membership? = nil, minute: Duration
    ) throws(Violation) {
        guard warnings != targetSet.warnings else { throw Violation("log-growth", "a round repeats the warnings") }
        for (row, target) in zip(targetSet.rows, targetSet.targets) {
            let set: Probers? = members.map { Probers(of: target, among: $0.voters, $0) }
            let voters: Int = set?.voters.count ?? count
            let (former, new): (ClusterWarnings.Item?, TargetWarnings) = (
                targetSet.warnings.item(of: row.id), warnings.item(of: row.id)?.kinds ?? []
            )
            let opinions: [WarningOpinion] = (set?.own(fresh) ?? fresh).filter { !$0.skipped.contains(row.id) }.compactMap { report in
                var next: Int = 0
                return row.id <= report.knownThrough ? report.opinions?.opinion(of: row.id, from: &next) : nil
            }
            for (kind, label) in TargetWarnings.kinds where new.contains(kind) != (former?.kinds.contains(kind) ?? false) {
                let isRaised: Bool = new.contains(kind)
                if !isRaised, row.isUp == false, .milliseconds(time.millisecondsSince(row.since) + 10) >= minute * 10 { continue }
                let agreeing: Int = opinions.count { (isRaised ? $0.raises : $0.clears).contains(kind) }
                guard isRaised && kind == .partial ? agreeing > 0 : 2 * agreeing > voters && agreeing >= set?.fewest ?? 1 else {
                    throw Violation("warning-evidence", "\(label) of \(row.id) changes by \(agreeing) of \(voters) voters")
                }
                let isJudged: Bool = row.isUp ?? (kind == .partial)
                guard kind == .certificate || (isJudged && targetSet.maintenance(of: row.id, at: time) == nil) else {
                    throw Violation("warning-evidence", "\(label) of \(row.id) changes while it is not up, or in maintenance")
                }
                if !isRaised, let former, .milliseconds(time.millisecondsSince(former.raisedAt) + 1) < minute {
                    throw Violation(
                        "warning-flap", "\(label) of \(row.id) ends \(time.millisecondsSince(former.raisedAt)) ms after a raise")
                }
            }
        }
        for (prober, trouble) in warnings.probers where trouble != targetSet.warnings.probers[prober] {
            let report: TargetReport? = fresh.first { $0.observer == prober }
            let isShown: Bool =
                switch trouble {
                case .isolated: report?.exceptions.count { $0.stage != .unprobed && !$0.problem.isResponse } ?? 0 > 2
                case .overloaded: report?.isOverloaded == true
                case .notReady: report?.isReady != true
                }
            guard isShown else { throw Violation("warning-evidence", "\(prober) is called \(trouble.label) against its report") }
        }
    }
}
