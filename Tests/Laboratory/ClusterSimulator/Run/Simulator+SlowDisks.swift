import NodeReplica
import RaftCore

/// Any number of disks take longer than an election timeout for each write. The view is late, and there is no needless election.
struct SlowDiskDrill: Equatable {
    /// Of one write, in nanoseconds.
    let slowness: Int64
    let term: Term
    /// By when the last leader is elected, if this one dies or a majority without it is better off. Nil when it must stay.
    let electedBy: Int64?
    /// From then on, the leader knows how long its commits take.
    let measuredFrom: Int64
    var served = 0
    var refused = 0
}

extension Simulator {
    /// - Returns: the leader, when it must stay.
    mutating func slowDownDisks(of running: [Int], voting: [Int], leading: Int, _ governing: Membership) throws(Violation) -> NodeID? {
        let timeout = plan.timing.electionTimeout
        let slowness = random.number(from: timeout * 5 / 4, to: timeout * 3)
        let slow = random.number(below: 2) == 0 ? running : running.filter { _ in random.number(below: 3) > 0 }
        let dies = random.number(below: 3) == 0
        let isOutrun = slow.contains(leading) && voting.count { !slow.contains($0) } >= Quorum.majority(of: governing.voters.count)
        let election = dies || isOutrun ? plan.livenessBound + 6 * slowness : 0
        drill = .slowDisks(
            SlowDiskDrill(
                slowness: slowness, term: machines[leading].standing.term, electedBy: dies || isOutrun ? now + election : nil,
                measuredFrom: now + election + plan.timing.healthInterval + 4 * slowness))
        slowDown(slow, to: slowness, .slowDisks, for: Simulator.forGood)
        if dies { try crash(leading, .crash, for: Simulator.forGood) }
        return dies || isOutrun ? nil : machines[leading].identity.id
    }

    /// Votes may split any number of times within the liveness bound. After it, slow disks cause no election.
    func checkElectionInDrill(by slot: Int) throws(Violation) {
        guard case .slowDisks(let state) = drill, let deadline = state.electedBy, now > deadline else { return }
        throw fail("\(machines[slot].name) begins or wins an election \((now - deadline) / RunPlan.millisecond) ms after the bound")
    }

    /// A leader has answered a scrape.
    mutating func countInDrill(isServed: Bool) {
        guard case .slowDisks(var state) = drill, now >= state.measuredFrom else { return }
        if isServed { state.served += 1 } else { state.refused += 1 }
        drill = .slowDisks(state)
    }

    func check(_ drill: SlowDiskDrill) throws(Violation) {
        let writes = "with writes of \(drill.slowness / RunPlan.millisecond) ms"
        guard let leading = leadingSlot else { throw fail("nobody leads, \(writes)") }
        let terms = machines[leading].standing.term.rawValue - drill.term.rawValue
        guard (terms > 0) == (drill.electedBy != nil) else { throw fail("there were \(terms) new terms, \(writes)") }
        // The first slow snapshot may surprise the leader once.
        guard drill.refused <= 1 + drill.served / 9 else {
            throw fail("\(drill.refused) of \(drill.served + drill.refused) scrapes had no view, \(writes)")
        }
    }
}
