import RaftCore

// What the probers' reports prove about the dependencies of the targets that are down.
extension OutageRound {
    /// A success counts as proof that a target works without its parent only if it came this long after the parent's "down" verdict. An
    /// earlier probe may have been in flight when the parent failed.
    private static let independenceMilliseconds: UInt64 = 60_000

    /// Works out `responded` and `independent` from the probers' reports.
    ///
    /// - Parameter ready: the reports of the voters that have probe results.
    /// - Returns: the targets for which the reports were consulted.
    mutating func weigh(
        _ ready: [TargetReport], for items: [OpenOutages.Item], after view: ClusterHealthView, all: ProberSet, at time: ClusterTime
    ) -> [TargetID] {
        let targetSet: TargetSet = view.targetSet
        func isMost(at position: Int, _ agrees: (TargetReport, TargetException?) -> Bool) -> Bool {
            let id: TargetID = targetSet.rows[position].id
            let set: ProberSet = targetSet.proberNames(at: position).map { ProberSet(names: $0, in: view.membership) } ?? all
            let voting: [TargetReport] = ready.filter { $0.covers(id) }
            return voting.count { agrees($0, $0.exception(for: id)) } >= set.needed(voting: voting.count)
        }
        /// Whether most probers have probed the target since `askedAt`, with results that agree with its state in the view. If the results
        /// disagree, a new verdict is about to follow.
        func isConfirmed(at position: Int, since askedAt: ClusterTime) -> Bool {
            let row: TargetRow = targetSet.rows[position]
            return isMost(at: position) { report, exception in
                guard let response = report.responses.position(of: row.id, by: \.target), report.responses[response].askedAt >= askedAt
                else {
                    return false
                }
                return exception.map { $0.stage == .lost && row.isUp == false } ?? (row.isUp == true)
            }
        }
        func hasWorked(at position: Int, from: UInt64, until: ClusterTime) -> Bool {
            isMost(at: position) { _, exception in
                guard let exception, exception.stage == .lost, !exception.hasNeverResponded else { return false }
                let success: UInt64 = time.milliseconds - min(time.milliseconds, 100 * UInt64(exception.silenceTenths))
                // Only a success before the target's own "down" verdict counts. A later one may mean that the whole site is back, and that
                // the parent's "up" verdict is still to come.
                return success > from && success < until.milliseconds
            }
        }
        var weighed: [TargetID] = []
        for item in items where item.details.page == nil {
            let id: TargetID = targetSet.rows[item.position].id
            if item.details.awaitsProbes { weighed.append(id) }
            if let inquiry = item.details.inquiry,
                targetSet.subjects(of: inquiry, at: item.position).allSatisfy({ isConfirmed(at: $0, since: inquiry.askedAt) })
            {
                responded.append(id)
            }
            guard item.details.isBehind, let parent = targetSet.dependencies.parent(of: item.position) else { continue }
            let from: UInt64 = targetSet.rows[parent].since.milliseconds &+ Self.independenceMilliseconds
            guard from < item.details.verdictAt.milliseconds else { continue }
            if weighed.last != id { weighed.append(id) }
            if hasWorked(at: item.position, from: from, until: item.details.verdictAt) { independent.append(id) }
        }
        return weighed
    }
}
