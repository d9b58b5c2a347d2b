import NodeReplica
import RaftCore

// A view that is changed by hand: its replica must notice, and nobody else may.

extension Simulator {
    /// Changes the view of one replica as broken memory would.
    mutating func plantDivergence() {
        // A node that has not joined yet has no view to compare.
        let candidates = machines.indices.filter { slot in
            machines[slot].isRunning && bootstrapping.members.contains { $0.id == machines[slot].identity.id }
        }
        guard !candidates.isEmpty else { return }
        let slot = random.element(of: candidates)
        planted = (slot, nil)
        checkers.planted = machines[slot].identity.id
        machines[slot].node?.damageView()
        tell(slot, "holds another view from now on")
    }

    /// A replica says that its view differs: its process ends, and stays so until somebody has looked at it.
    mutating func diverged(_ slot: Int, _ reason: String) throws(Violation) {
        guard planted?.slot == slot else { return try checkers.peerCorrectness.diverged(machines[slot].identity.id, reason) }
        tell(slot, reason)
        planted?.noticedAt = now
        try endProcess(slot, nil)
        machines[slot].state = .lost
    }

    /// The time is up in which the digests must have shown it.
    mutating func checkDivergence() throws(Violation) {
        guard let planted else { throw unmet("nothing was planted") }
        pendingScenario = nil
        guard planted.noticedAt == nil else { return }
        throw Violation("divergence", "\(machines[planted.slot].name) goes on with a view that was changed by hand")
    }
}
