import ClusterHealth
import RaftCore

/// From one round to the next, each history grows by the true time between them, and only in the state that the view showed. Only the
/// probers' caution is booked again later, as docs/uptime.md says.
///
/// `TargetHonesty` and `DetectorOracle` compare those states with the world, and `StateMachineSafety` the replicas' histories.
struct UptimeTruth {
    /// Whether the monotonic clocks keep true time.
    let hasTrueRates: Bool
    /// How many milliseconds a round's wall time has been off, at most. `WallTruth` checks that.
    var wallError: Int64 = 0
    /// The milliseconds that a change of leader may lose.
    let tolerance: Int64
    /// The latest ones, committed or not.
    private var proposals: [Proposal] = []

    private struct Proposal {
        let round: HealthRound
        let term: Term
        let milliseconds: Int64
        /// The cluster time since the round before.
        let elapsed: Int64
        /// In the view before the round.
        let accounts: [String: Account]
        /// The true time since the round before, and whether the same leader proposed that.
        let step: (milliseconds: Int64, isSameTerm: Bool)?
    }

    private struct Account {
        let totals: UptimeTotals
        let state: KeyPath<UptimeTotals, Int64>
        /// The member left and returned since the last round. Its new row does not tell the state that this round books.
        var hasReturned: Bool = false
        /// It is down, and its probers only confirm its recovery.
        var respondsAgain: Bool = false
        /// It is down, and no probe has failed since its maintenance.
        var isUnconfirmed: Bool = false
        /// Nil for a member.
        var target: TargetID?
        /// For how long each of the two has been so; the first by the leader's note. Nil when the checker has missed a round since.
        var respondingMilliseconds: Int64?
        var unconfirmedMilliseconds: Int64?
    }

    private static let maximumProposals = 16

    init(hasTrueRates: Bool, tolerance: Int64) {
        self.hasTrueRates = hasTrueRates
        self.tolerance = tolerance
    }

    /// - Parameter view: with the round before this one applied.
    mutating func proposed(_ round: HealthRound, in term: Term, _ view: ClusterHealthView, at now: Int64) throws(Violation) {
        var accounts: [String: Account] = accounts(in: view)
        let milliseconds: Int64 = now / RunPlan.millisecond
        let matches = proposals.filter { $0.round.clusterTime == view.clusterTime && $0.round.wallTime == view.wallTime }
        // Under a frozen wall clock, two rounds may have the same times.
        let last = matches.count == 1 ? matches.first : nil
        if view.uptime != nil, round.uptime != nil { throw Violation("uptime", "a round replaces a history that no node has lost") }
        if let last {
            for (name, before) in last.accounts.sorted(by: { $0.key < $1.key }) {
                guard !before.hasReturned, var after = accounts[name] else { continue }
                var grown: UptimeTotals = after.totals
                grown -= before.totals
                carry(before, to: &after, grown: grown, by: last)
                accounts[name] = after
                grown = withoutCorrection(grown, from: before, to: after)
                guard let step = last.step, !isRight(grown, from: before, step, hasGap: last.round.unwatched != nil) else { continue }
                throw Violation("uptime", "the history of \(name) grew by \(grown) in \(step.milliseconds) ms")
            }
        }
        let step = last.map { (milliseconds - $0.milliseconds, $0.term == term) }
        let elapsed: Int64 = Int64(clamping: round.clusterTime.milliseconds) - Int64(clamping: view.clusterTime?.milliseconds ?? 0)
        proposals.append(Proposal(round: round, term: term, milliseconds: milliseconds, elapsed: elapsed, accounts: accounts, step: step))
        if proposals.count > UptimeTruth.maximumProposals { proposals.removeFirst() }
    }

    /// The growth as it would be if the round had booked no earlier time again. More than the probes have confirmed is left as it is.
    private func withoutCorrection(_ grown: UptimeTotals, from before: Account, to after: Account) -> UptimeTotals {
        var plain: UptimeTotals = grown
        if before.isUnconfirmed, !after.isUnconfirmed {
            // The time since its maintenance has become up or down.
            guard plain.up + plain.down <= after.unconfirmedMilliseconds ?? .max else { return plain }
            if after.state == \.up, plain.up > 0 { (plain.noData, plain.up) = (plain.noData + plain.up, 0) }
            if plain.down > 0 { (plain.noData, plain.down) = (plain.noData + plain.down, 0) }
        } else if after.state == \.up, before.state != \.up, plain.up > 0, plain.up <= after.respondingMilliseconds ?? .max {
            (plain.down, plain.up) = (plain.down + plain.up, 0)
        }
        return plain
    }

    /// Counts the times that a correction may reach back on to the end of a round.
    private func carry(_ before: Account, to after: inout Account, grown: UptimeTotals, by proposal: Proposal) {
        // A wall clock that is set back shortens the time for which all nodes were down, and so the whole history.
        let elapsed: Int64 = max(grown.length, proposal.elapsed)
        after.unconfirmedMilliseconds = before.isUnconfirmed ? before.unconfirmedMilliseconds.map { $0 + elapsed } : 0
        after.respondingMilliseconds = before.respondsAgain ? before.respondingMilliseconds.map { $0 + grown.up + grown.down } : 0
        for note in proposal.round.outages?.notes ?? [] where note.target == before.target {
            if case .responds(let tenths) = note.observation { after.respondingMilliseconds = 100 * Int64(tenths) }
        }
    }

    private func isRight(_ grown: UptimeTotals, from before: Account, _ step: (milliseconds: Int64, isSameTerm: Bool), hasGap: Bool) -> Bool
    {
        let known = before.state == \.noData ? 0 : grown[keyPath: before.state]
        guard abs(grown.up) + abs(grown.down) + abs(grown.maintenance) == known, (0...1).contains(grown.outages) else { return false }
        guard hasTrueRates, before.totals.length > 0 else { return true }
        // As in `UnwatchedTruth`: a new leader may have received the last round late.
        let tolerance = hasGap ? tolerance + step.milliseconds / 2 : tolerance
        let hasTrueWalls = wallError == 0
        let rounding = hasTrueWalls ? 1 : 4 + step.milliseconds / 100
        let isExact = step.isSameTerm || (hasTrueWalls && !hasGap && step.milliseconds < UptimeHistory.longestLeaderChange)
        let (lost, gained) = (isExact ? 0 : tolerance, hasTrueWalls ? 0 : UptimeHistory.longestLeaderChange)
        let truth = (step.milliseconds - rounding - lost)...(step.milliseconds + rounding + gained)
        guard (truth.lowerBound - 2 * wallError...truth.upperBound + 2 * wallError).contains(grown.length) else { return false }
        if hasGap { return known <= tolerance || !hasTrueWalls }
        // Only a wall clock can tell for how long all nodes were down.
        return before.state == \.noData || truth.contains(known) || (!hasTrueWalls && !step.isSameTerm && known < step.milliseconds)
    }

    private func accounts(in view: ClusterHealthView) -> [String: Account] {
        guard let history = view.uptime, let time = view.clusterTime else { return [:] }
        var accounts: [String: Account] = [:]
        for (id, row) in view.rows {
            let state: KeyPath<UptimeTotals, Int64> =
                switch row.state {
                case .up, .suspect, .degraded: \.up
                case .down: \.down
                case .maintenance: \.maintenance
                case .unknown: \.noData
                }
            let totals = history.nodes.totals(of: id.rawValue, last: .max)
            let isNew: Bool = row.since == time && row.transitionsTo.allSatisfy { $0 == 0 }
            // A new member gets its history with the next round.
            if totals.length > 0 { accounts["node \(id)"] = Account(totals: totals, state: state, hasReturned: isNew) }
        }
        for (position, shown) in TargetSetOverview(view.targetSet, at: time).states.enumerated() {
            let state: KeyPath<UptimeTotals, Int64> =
                switch view.targetSet.isBlind ? .unknown : shown {
                case .up, .flapping: \.up
                case .down: \.down
                case .maintenance: \.maintenance
                case .unknown: \.noData
                }
            let totals = history.targets.totals(of: UInt64(view.targetSet.rows[position].id.rawValue), last: .max)
            let outage: Outage.Details? = view.outage(ofTargetAt: position)
            let isUnconfirmed: Bool = outage?.isUnconfirmed ?? false
            accounts[view.targetSet.targets[position].name] = Account(
                totals: totals, state: isUnconfirmed ? \.noData : state, respondsAgain: outage?.respondsAgain ?? false,
                isUnconfirmed: isUnconfirmed, target: view.targetSet.rows[position].id)
        }
        return accounts
    }
}
