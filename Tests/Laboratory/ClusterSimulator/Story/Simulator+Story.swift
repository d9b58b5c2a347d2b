import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Stories: no phases, no faults of its own, and everything that the nodes do is told.

extension Simulator {
    /// All voters start, and found the cluster as soon as time passes.
    mutating func beginStory() throws(Violation) {
        phase = .chaos
        for slot in machines.indices {
            if machines[slot].state == .outside { checkers.detector.faultBegan(at: slot, now) } else { try start(slot) }
        }
    }

    mutating func pass(_ duration: Duration) throws(Violation) {
        let end = now + duration.wholeNanoseconds
        while let next = heap.nextInstant, next <= end, let (at, event) = heap.pop() {
            now = max(now, at)
            try take(event)
        }
        now = end
    }

    /// The names and times by which a machine's process is told of.
    func storyWords(_ slot: Int) -> StoryWords {
        StoryWords(
            names: machines.map { ($0.identity.id, $0.name) } + (story?.formerStores ?? []),
            clusterID: checkers.ledger.configurations.committed.clusterID, local: local(slot))
    }

    mutating func noteStory(_ effect: NodeEffect, by slot: Int) {
        guard StoryNews.isWorthTelling(effect) else { return }
        let words = storyWords(slot)
        story?.note(effect, by: machines[slot].name, at: now, words)
    }

    /// The disk of a machine is replaced. Its next process begins with an empty store, and asks to join.
    mutating func replaceDisk(_ slot: Int) throws(Violation) {
        try endProcess(slot, .wipe)
        story?.formerStores.append((machines[slot].identity.id, "the former \(machines[slot].name)"))
        renew(slot)
        machines[slot].isJoining = true
        machines[slot].state = .down(answersDials: true)
    }

    /// A reader asks a node for the view.
    mutating func scrapeInStory(_ slot: Int) throws(Violation) {
        lastTicket += 1
        checkers.scrapes.asked(ticket: lastTicket, checkers.ledger)
        checkers.history.asked(ticket: lastTicket, at: now)
        try feed(.leadershipCheckRequested(ticket: lastTicket, within: .seconds(1)), to: slot)
    }

    /// An operator gives a command, and waits long for the answer.
    mutating func askInStory(_ command: OperatorRequest.Command, _ request: RequestOracle.Request, at slot: Int) throws(Violation) {
        for slot in machines.indices { checkers.detector.disturbed(slot, now) }
        try self.command(command, request, at: slot, isDrill: true)
    }
}
