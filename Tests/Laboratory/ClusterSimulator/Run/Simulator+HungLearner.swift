import NodeReplica
import RaftCore
import WireFormat

/// A voter's disk hangs, and it is demoted. It still responds, so an operator later promotes it, and has it replace a voter. Both must fail.
struct HungLearnerDrill: Equatable {
    let learner: Int
    /// Those that must remain.
    let voters: [NodeID]
    /// Beside the settling time, in nanoseconds.
    let duration: Int64
    var isAsked: Bool = false
}

extension Simulator {
    mutating func hangLearner(_ slot: Int, leading: Int, _ governing: Membership) throws(Violation) {
        let id: NodeID = machines[slot].identity.id
        drill = .hungLearner(HungLearnerDrill(learner: slot, voters: governing.voters.filter { $0 != id }, duration: plan.toleranceBound))
        machines[slot].diskStalledUntil = Simulator.forGood
        begin(ActiveFault(kind: .diskStall, slots: [slot]), for: Simulator.forGood)
        try order(.changeMembership(.demote(id)), .change(.demote(id)), at: leading)
    }

    /// - Returns: whether the phase goes on.
    mutating func reliesOnHungLearner() throws(Violation) -> Bool {
        guard case .hungLearner(var state) = drill, !state.isAsked else { return false }
        guard checkers.ledger.configurations.settled?.voters == state.voters, let leading = leadingSlot else {
            throw fail("a voter whose disk hangs was not demoted")
        }
        state.isAsked = true
        drill = .hungLearner(state)
        let learner: Membership.Member = member(state.learner)
        for change in [MembershipChange.promote(learner.id), .replace(random.element(of: state.voters), with: learner)] {
            try order(.changeMembership(change), .change(change), at: leading)
        }
        heap.push(.phaseEnds(number: phaseNumber), at: now + 4 * plan.timing.electionTimeout)
        return true
    }
}
