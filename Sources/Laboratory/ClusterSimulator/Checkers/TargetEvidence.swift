import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// Every verdict about watched servers follows from reports that reached the leader, and every entry about them changes something.
///
/// The reports are counted again by the words of the documentation, not by the rule. More than half of the places that can judge must
/// agree, and at least two. With a single voter, its own probes decide.
struct TargetEvidence {
    /// The reports that reached each leader.
    private var leaders: [NodeID: Heard] = [:]
    /// The last report of each process.
    private var own: [NodeID: TargetReport] = [:]

    private struct Heard {
        var term: Term
        var newest: [NodeID: (report: TargetReport, at: MonotonicInstant)] = [:]
        /// When it last made a round while enough places could judge. Before the first one, when it began to lead.
        var couldJudge: MonotonicInstant
    }

    /// How long a report counts.
    var freshness = Duration.seconds(3)
    /// For how long too few places can judge, before no state is known: three intervals.
    var blindAfter = Duration.zero

    // MARK: What happens

    mutating func started(_ id: NodeID) { own[id] = nil }

    mutating func led(_ id: NodeID, _ term: Term, local: MonotonicInstant) {
        leaders[id] = Heard(term: term, couldJudge: local)
        if let report = own[id] { leaders[id]?.newest[id] = (report, local) }
    }

    /// A node's own prober has reported to it.
    mutating func observed(_ report: TargetReport, by id: NodeID, leading term: Term?, local: MonotonicInstant) {
        own[id] = report
        if let term, leaders[id]?.term == term { leaders[id]?.newest[id] = (report, local) }
    }

    /// A heartbeat's reply is handed to a node that leads.
    mutating func delivered(
        _ message: Message, _ health: HealthAttachment?, from sender: NodeID, to id: NodeID, term: Term, local: MonotonicInstant
    ) {
        guard let report = health?.targets, report.observer == sender, message.term == term, leaders[id]?.term == term else { return }
        leaders[id]?.newest[sender] = (report, local)
    }

    // MARK: Rounds

    /// A leader has made a round, after a look at the reports. One about a command is made without that look.
    ///
    /// - Parameter roster: of the view that the round was drawn from.
    mutating func looked(by id: NodeID, in term: Term, _ roster: Roster, voters: [NodeID], local: MonotonicInstant) {
        guard let heard = leaders[id], heard.term == term, !roster.rows.isEmpty else { return }
        let fresh = voters.compactMap { heard.newest[$0] }.filter { local - $0.at < freshness }
        let certain = fresh.count { mustVote($0.report, among: fresh.map(\.report), voters, roster) }
        guard fresh.count >= Quorum.majority(of: voters.count), certain >= min(2, voters.count) else { return }
        leaders[id]?.couldJudge = local
    }

    /// A leader has put a round into its log.
    ///
    /// - Parameter roster: of the view that the round was drawn from.
    func proposed(
        _ part: RosterRound, in entry: LogEntry, by id: NodeID, _ roster: Roster, voters: [NodeID], local: MonotonicInstant
    ) throws(Violation) {
        let hasMarks = !part.verdicts.isEmpty || !part.dataLost.isEmpty || !part.dataRegained.isEmpty || part.warnings != nil
        let isNews = part.change.map { $0 != RosterChange() } ?? (part.isBlind.map { $0 != roster.isBlind } ?? hasMarks)
        guard isNews else { throw Violation("log-growth", "entry \(entry.index) of \(id) changes nothing about watched servers") }
        guard part.change == nil else { return }
        let fresh = reports(at: id, in: entry.term, of: voters, local: local)
        let fit = fresh.filter { mustVote($0, among: fresh, voters, roster) }
        // Without the reports of a majority, no state is known.
        let isHeard = fresh.count >= Quorum.majority(of: voters.count)
        guard isHeard || (part.isBlind == true && part.verdicts.isEmpty) else {
            throw fail(id, entry, "judges servers by the reports of \(fresh.count) places of \(voters.count)")
        }
        if part.isBlind == true, isHeard, fit.count >= min(2, voters.count) {
            throw fail(id, entry, "says that no place can judge, and \(fit.count) can")
        }
        if part.isBlind == true, let since = leaders[id]?.couldJudge, local - since < blindAfter {
            throw fail(id, entry, "says that no place can judge, and enough could \(local - since) ago")
        }
        for target in part.dataLost
        where !fresh.contains(where: { $0.exceptions.contains { $0.target == target && $0.stage == .unprobed } }) {
            throw fail(id, entry, "says that \(target) has no data, and all places have a result")
        }
        guard !part.verdicts.isEmpty else { return }
        let voting = fresh.filter { report in voters.firstIndex(of: report.observer).map { part.fit >> $0 & 1 == 1 } ?? false }
        guard fit.allSatisfy(voting.contains), voting.allSatisfy({ mayVote($0, among: fresh, roster) }) else {
            throw fail(id, entry, "counts the votes of \(voting.map(\.observer))")
        }
        for verdict in part.verdicts { try check(verdict, voting, roster, voters, id, entry) }
    }

    /// The fresh ones that have reached a leader.
    func reports(at id: NodeID, in term: Term, of voters: [NodeID], local: MonotonicInstant) -> [TargetReport] {
        let newest = leaders[id]?.term == term ? leaders[id]?.newest ?? [:] : [:]
        return voters.compactMap { newest[$0] }.filter { local - $0.at < freshness }.map(\.report)
    }

    /// A prober that reaches almost nothing abstains while another one reaches clearly more.
    private func mayVote(_ report: TargetReport, among fresh: [TargetReport], _ roster: Roster) -> Bool {
        let own = reach(report, roster)
        let isOverruled = fresh.filter(\.isReady).map { reach($0, roster) }.contains { !$0.isLow && $0.count > 2 * own.count + 1 }
        return report.isReady && !(own.isLow && isOverruled)
    }

    /// It may also abstain while another one is not ready.
    private func mustVote(_ report: TargetReport, among fresh: [TargetReport], _ voters: [NodeID], _ roster: Roster) -> Bool {
        mayVote(report, among: fresh, roster) && (!reach(report, roster).isLow || fresh.count(where: \.isReady) == voters.count)
    }

    private func reach(_ report: TargetReport, _ roster: Roster) -> (count: Int, isLow: Bool) {
        let exceptions = report.exceptions.filter { roster.position(of: $0.target) != nil }
        let probed = roster.rows.count { $0.id <= report.knownThrough } - exceptions.count { $0.stage == .unprobed }
        let count = probed - exceptions.count { $0.stage != .unprobed && !$0.problem.isAnswer }
        return (count, probed > 2 && count * 10 < probed)
    }

    private func check(
        _ verdict: TargetVerdict, _ fit: [TargetReport], _ roster: Roster, _ voters: [NodeID], _ id: NodeID, _ entry: LogEntry
    ) throws(Violation) {
        guard let row = roster.position(of: verdict.target).map({ roster.rows[$0] }) else {
            throw fail(id, entry, "judges \(verdict.target), which is not watched")
        }
        guard row.isUp != verdict.isUp else {
            throw Violation("log-growth", "entry \(entry.index) of \(id) says of \(verdict.target) what the view says already")
        }
        let agreeing = fit.count { report in
            let exception = report.exceptions.first { $0.target == verdict.target }
            return verdict.isUp ? exception == nil && verdict.target <= report.knownThrough : exception?.stage == .lost
        }
        guard agreeing * 2 > fit.count, agreeing >= min(2, voters.count) else {
            let state = verdict.isUp ? "up" : "down"
            throw fail(id, entry, "calls \(verdict.target) \(state) by \(agreeing) of the \(fit.count) places that can judge")
        }
    }

    private func fail(_ id: NodeID, _ entry: LogEntry, _ words: String) -> Violation {
        Violation("target-evidence", "round \(entry.index) of \(id) in term \(entry.term) \(words)")
    }
}
