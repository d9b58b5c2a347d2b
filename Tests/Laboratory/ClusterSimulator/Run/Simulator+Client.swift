import NodeReplica
import RaftCore

// The client: scrapes every node, like Prometheus, and holds the answers against one another.

extension Simulator {
    mutating func scrape() throws(Violation) {
        heap.push(.scrape, at: now + random.around(plan.timing.scrapeInterval))
        let running = machines.indices.filter { machines[$0].isRunning }
        guard !running.isEmpty else { return }
        let timesViews: Bool = [.narrowLeader, .tolerance, .brokenLinks].contains(drill?.scenario)
        let asked = checkers.liveness.isWaiting || timesViews ? running : [random.element(of: running)]
        for slot in asked where machines[slot].isRunning {
            lastTicket += 1
            checkers.scrapes.asked(ticket: lastTicket, checkers.ledger)
            checkers.history.asked(ticket: lastTicket, at: now)
            let budget = plan.timing.electionTimeout + random.number(from: 0, to: plan.timing.electionTimeout)
            let event = SimulatedEvent.scrapeWaited(slot: slot, boot: machines[slot].boot, ticket: lastTicket, askedAt: now)
            heap.push(event, at: now + budget * 5 / 4)
            try feed(.leadershipCheckRequested(ticket: lastTicket, within: .nanoseconds(budget)), to: slot)
        }
    }

    mutating func responded(_ ticket: UInt64, _ outcome: LeadershipCheckOutcome, by slot: Int) throws(Violation) {
        var canonical = checkers.stateMachineSafety.view(at: .zero)
        if case .confirmed(let snapshot) = outcome { canonical = checkers.stateMachineSafety.view(at: snapshot.appliedIndex) }
        let elections = checkers.electionSafety
        var isProven = false
        if case .confirmed = outcome { isProven = true }
        if machines[slot].standing.isLeader { countInDrill(isServed: isProven) }
        try timeViewsBesideNarrowLeader(isServed: isProven)
        try checkers.rounds.responded(
            machines[slot].identity.id, ticket: ticket, isProven: isProven, term: machines[slot].standing.term,
            voters: machines[slot].node?.membership?.voters ?? [], at: report.events)
        if checkers.planted == machines[slot].identity.id { return checkers.gaveUp(ticket: ticket) }
        let served = try checkers.scrapes.responded(
            machines[slot].identity.id, ticket: ticket, outcome, local: machines[slot].clock.moment(at: now).monotonic,
            limit: configuration.serveLimit, canonical: canonical, leader: { elections.leader(of: $0) }, checkers.ledger)
        try checkers.history.responded(machines[slot].identity.id, ticket: ticket, outcome, at: now, checkers.ledger.configurations)
        if let served, case .confirmed(let snapshot) = outcome { noteTolerance(snapshot, roundProposedAt: served.roundProposedAt) }
        guard let served, checkers.liveness.isWaiting else { return }
        checkers.liveness.scraped(served)
    }

    /// A scrape is answered within its time, because Prometheus would take a silent node for dead.
    mutating func scrapeWaited(_ slot: Int, _ boot: UInt32, _ ticket: UInt64, askedAt: Int64) throws(Violation) {
        guard checkers.scrapes.isWaiting(ticket) else { return }
        guard machines[slot].boot == boot, machines[slot].hasProcess else { return checkers.gaveUp(ticket: ticket) }
        guard hasRun(slot, boot, since: askedAt) else {
            // It was frozen meanwhile: as much time again.
            return heap.push(.scrapeWaited(slot: slot, boot: boot, ticket: ticket, askedAt: now), at: now * 2 - askedAt)
        }
        throw Violation("unanswered", "\(machines[slot].name) has not answered scrape \(ticket)")
    }

    /// Whether a process has run without a pause.
    func hasRun(_ slot: Int, _ boot: UInt32, since instant: Int64) -> Bool {
        machines[slot].boot == boot && machines[slot].isRunning && machines[slot].thawedAt < instant
    }
}
