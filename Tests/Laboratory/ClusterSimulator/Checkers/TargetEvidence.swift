import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// Every verdict about targets follows from reports that reached the leader, and every entry about them changes something.
///
/// The reports are counted again by the words of the documentation, not by the rule. More than half of the probers that can judge must
/// agree, and at least two. With a single voter, its own probes decide. All that holds among the `Probers` of each target, and no verdict
/// rests on another voter.
struct TargetEvidence {
    /// The reports that reached each leader.
    private var leaders: [NodeID: Heard] = [:]
    /// The last report of each process.
    private var own: [NodeID: TargetReport] = [:]

    private struct Heard {
        var term: Term
        var newest: [NodeID: (report: TargetReport, at: MonotonicInstant)] = [:]
        let ledAt: MonotonicInstant
        /// When it last made a round while enough probers could judge, by `Probers.key`.
        var couldJudge: [String: MonotonicInstant] = [:]
    }

    /// How long a report counts.
    var freshness = Duration.seconds(3)
    /// For how long too few probers can judge, before no state is known: three intervals.
    var blindAfter = Duration.zero

    // MARK: What happens

    mutating func started(_ id: NodeID) { own[id] = nil }

    mutating func led(_ id: NodeID, _ term: Term, local: MonotonicInstant) {
        leaders[id] = Heard(term: term, ledAt: local)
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
    /// - Parameter targetSet: of the view that the round was drawn from.
    mutating func looked(
        by id: NodeID, in term: Term, _ targetSet: TargetSet, voters: [NodeID], _ members: Membership? = nil, local: MonotonicInstant
    ) {
        let fresh = reports(at: id, in: term, of: voters, local: local)
        guard fresh.count >= Quorum.majority(of: voters.count) else { return }
        for set in Probers.all(in: targetSet, among: voters, members) where certain(fresh, set).count >= set.fewest {
            leaders[id]?.couldJudge[set.key] = local
        }
    }

    /// A leader has put a round into its log.
    ///
    /// - Parameter targetSet: of the view that the round was drawn from.
    func proposed(
        _ part: TargetSetRound, in entry: LogEntry, by id: NodeID, _ targetSet: TargetSet, voters: [NodeID], _ members: Membership? = nil,
        local: MonotonicInstant
    ) throws(Violation) {
        let hasMarks = !part.verdicts.isEmpty || !part.dataLost.isEmpty || !part.dataRegained.isEmpty || part.warnings != nil
        let isNews = part.change.map { $0 != TargetSetChange() } ?? (part.isBlind.map { $0 != targetSet.isBlind } ?? hasMarks)
        guard isNews else { throw Violation("log-growth", "entry \(entry.index) of \(id) changes nothing about targets") }
        guard part.change == nil else { return }
        let fresh = reports(at: id, in: entry.term, of: voters, local: local)
        let sets: [Probers] = Probers.all(in: targetSet, among: voters, members)
        // Without the reports of a majority, no state is known.
        let isHeard = fresh.count >= Quorum.majority(of: voters.count)
        let losesSets: Bool = sets.count > 1 && part.isBlind == nil && part.dataRegained.isEmpty && part.warnings == nil
        guard isHeard || ((part.isBlind == true || losesSets) && part.verdicts.isEmpty) else {
            throw fail(id, entry, "judges servers by the reports of \(fresh.count) probers of \(voters.count)")
        }
        for set in sets {
            let objection: String? = objectionToGivingUp(set, isHeard ? fresh : [], by: id, wasBlind: targetSet.isBlind, local: local)
            if part.isBlind == true, let objection { throw fail(id, entry, "says that no prober can judge, and \(objection)") }
            for target in part.dataLost where set.has(target) && !set.own(fresh).contains(where: { lacksResult($0, of: target) }) {
                guard let objection = sets.count > 1 ? objection : "it has only one set" else { continue }
                throw fail(id, entry, "says that \(target) has no data, all probers have a result, and \(objection)")
            }
        }
        for verdict in part.verdicts {
            guard let set = sets.first(where: { $0.has(verdict.target) }) else {
                throw fail(id, entry, "judges \(verdict.target), which is not watched")
            }
            func named(by bits: UInt8) -> [NodeID] { voters.indices.filter { bits >> $0 & 1 == 1 }.map { voters[$0] } }
            guard named(by: verdict.probers).allSatisfy(set.voters.contains) else {
                throw Violation("named-probers", "round \(entry.index) judges \(verdict.target) by \(named(by: verdict.probers))")
            }
            let voting = set.own(fresh).filter { named(by: part.fit & ~verdict.abstaining).contains($0.observer) }
            guard certain(fresh, set).allSatisfy(voting.contains), voting.allSatisfy({ mayVote($0, among: set.own(fresh), set) }) else {
                throw fail(id, entry, "counts the votes of \(voting.map(\.observer))")
            }
            try check(verdict, voting, set, id, entry)
        }
    }

    /// The fresh ones that have reached a leader.
    func reports(at id: NodeID, in term: Term, of voters: [NodeID], local: MonotonicInstant) -> [TargetReport] {
        let newest = leaders[id]?.term == term ? leaders[id]?.newest ?? [:] : [:]
        return voters.compactMap { newest[$0] }.filter { local - $0.at < freshness }.map(\.report)
    }

    /// Why the targets of a set must not become unknown for lack of probers; nil when they may.
    ///
    /// - Parameter wasBlind: all are unknown already, and those stay so whose probers have not been heard yet.
    private func objectionToGivingUp(
        _ set: Probers, _ fresh: [TargetReport], by id: NodeID, wasBlind: Bool, local: MonotonicInstant
    ) -> String? {
        if wasBlind, 2 * set.own(fresh).count <= set.voters.count { return nil }
        let able: Int = certain(fresh, set).count
        if able >= set.fewest { return "\(able) of \(set.key) can" }
        guard !wasBlind, let since = leaders[id].map({ $0.couldJudge[set.key] ?? $0.ledAt }), local - since < blindAfter else { return nil }
        return "enough of \(set.key) could \(local - since) ago"
    }

    private func lacksResult(_ report: TargetReport, of target: TargetID) -> Bool {
        report.skipped.contains(target) || report.exceptions.contains { $0.target == target && $0.stage == .unprobed }
    }

    /// A prober that reaches almost nothing abstains while another one reaches clearly more.
    private func mayVote(_ report: TargetReport, among fresh: [TargetReport], _ set: Probers) -> Bool {
        let own = reach(report, set)
        let isOverruled = fresh.filter(\.isReady).map { reach($0, set) }.contains { !$0.isLow && $0.count > 2 * own.count + 1 }
        return report.isReady && !(own.isLow && isOverruled)
    }

    /// The reports that must count. A prober may also abstain while another one is not ready.
    private func certain(_ all: [TargetReport], _ set: Probers) -> [TargetReport] {
        let fresh: [TargetReport] = set.own(all)
        let areAllReady: Bool = fresh.count(where: \.isReady) == set.voters.count
        return fresh.filter { mayVote($0, among: fresh, set) && (areAllReady || !reach($0, set).isLow) }
    }

    private func reach(_ report: TargetReport, _ set: Probers) -> (count: Int, isLow: Bool) {
        let probed = set.rows.count { $0.id <= report.knownThrough && !lacksResult(report, of: $0.id) }
        let count = probed - report.exceptions.count { $0.stage != .unprobed && !$0.problem.isResponse && set.has($0.target) }
        return (count, probed > 2 && count * 10 < probed)
    }

    private func check(_ verdict: TargetVerdict, _ fit: [TargetReport], _ set: Probers, _ id: NodeID, _ entry: LogEntry) throws(Violation) {
        guard !set.rows.contains(where: { $0.id == verdict.target && $0.isUp == verdict.isUp }) else {
            throw Violation("log-growth", "entry \(entry.index) of \(id) says of \(verdict.target) what the view says already")
        }
        let agreeing = fit.count { report in
            guard !report.skipped.contains(verdict.target) else { return false }
            let exception = report.exceptions.first { $0.target == verdict.target }
            return verdict.isUp ? exception == nil && verdict.target <= report.knownThrough : exception?.stage == .lost
        }
        guard agreeing * 2 > fit.count, agreeing >= set.fewest else {
            let state = verdict.isUp ? "up" : "down"
            throw fail(id, entry, "calls \(verdict.target) \(state) by \(agreeing) of the \(fit.count) probers that can judge")
        }
    }

    private func fail(_ id: NodeID, _ entry: LogEntry, _ words: String) -> Violation {
        Violation("target-evidence", "round \(entry.index) of \(id) in term \(entry.term) \(words)")
    }
}
