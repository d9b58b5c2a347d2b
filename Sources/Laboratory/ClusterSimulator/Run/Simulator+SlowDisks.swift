import NodeReplica
import RaftCore

/// Any number of disks take longer than an election timeout for each write. The view is late, and there is no needless election.
struct SlowDiskDrill: Equatable {
    /// Of one write, in nanoseconds.
    let slowness: Int64
    let term: Term
    /// Whether the leader dies, or a majority without it is better off. Otherwise it must stay.
    let needsElection: Bool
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
                slowness: slowness, term: machines[leading].standing.term, needsElection: dies || isOutrun,
                measuredFrom: now + election + plan.timing.healthInterval + 4 * slowness))
        slowDown(slow, to: slowness, .slowDisks, for: Simulator.forGood)
        if dies { try crash(leading, .crash, for: Simulator.forGood) }
        return dies || isOutrun ? nil : machines[leading].identity.id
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
        guard drill.needsElection ? (1...3).contains(terms) : terms == 0 else { throw fail("there were \(terms) new terms, \(writes)") }
        // The first slow snapshot may surprise the leader once.
        guard drill.refused <= 1 + drill.served / 9 else {
            throw fail("\(drill.refused) of \(drill.served + drill.refused) scrapes had no view, \(writes)")
        }
    }
}
