import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Stores that go back. The disks decide which may, and what a node must know by when. No hello is asked, because a bug in the hellos would
// then switch the fault off.

/// An older copy of a store is in use, and has not healed yet.
struct Rollback {
    /// Of the disk that the copy has replaced.
    var formerTerm: Term = .zero
    /// The nodes whose disks say that this store once had more.
    var witnesses: [NodeID] = []
    /// Whether the present process has been greeted by one of them.
    var isTold: Bool = false
}

extension Simulator {
    // MARK: Backups

    mutating func copyStores() { for slot in machines.indices { copyStore(slot) } }

    /// A machine keeps its oldest copy and some recent ones.
    mutating func copyStore(_ slot: Int) {
        let machine: Machine = machines[slot]
        guard machine.hasProcess, machine.rollback == nil, !machine.store.isReal, !machine.store.isDamaged, machine.store.writing == nil
        else { return }
        if machine.copies.count >= 6 { machines[slot].copies.remove(at: 1) }
        machines[slot].copies.append(Machine.Copy(store: machine.store, disk: disk(slot)))
    }

    // MARK: Restores

    /// Restores one store, while the cluster bears its loss and the disk of every other voter shows that loss.
    mutating func putBack(_ slot: Int) throws(Violation) {
        let id: NodeID = machines[slot].identity.id
        guard machines[slot].hasProcess, machines[slot].rollback == nil, tolerates(losing: id),
            let voters = checkers.ledger.configurations.settled?.voters, voters.contains(id), voters.count > 1
        else { return }
        for copy in machines[slot].copies.reversed() {
            // A process on the copy of an only voter leads at once, which is a stated limit.
            guard let named = try content(of: copy.store)?.membership?.voters, named != [id] else { continue }
            let witnesses: [NodeID] = try witnesses(of: slot, against: copy.disk)
            guard voters.allSatisfy({ $0 == id || witnesses.contains($0) }) else { continue }
            try restore(slot, from: copy)
            machines[slot].rollback?.witnesses = witnesses
            return heap.push(.start(slot: slot), at: now + random.around(plan.timing.electionTimeout))
        }
    }

    /// Restores several stores from copies of different ages, and starts their nodes in any order.
    ///
    /// When all machines are restored, nothing is left of the time after the newest backup. So the run takes that backup at this moment.
    ///
    /// - Parameter isBlackout: whether the other nodes restart too, and so know only what their disks hold.
    /// - Returns: false, with nothing done, when too few machines have a copy.
    mutating func restore(_ count: Int, of voting: [Int], isBlackout: Bool) throws(Violation) -> Bool {
        let voters: [NodeID] = voting.map { machines[$0].identity.id }.sorted()
        let order: [Int] = random.shuffled(voting.count).map { voting[$0] }
        guard voters == checkers.ledger.configurations.settled?.voters,
            !voters.contains(where: checkers.ledger.configurations.lost.contains),
            let newest = order.max(by: { disk($0).lastIndex < disk($1).lastIndex })
        else { return false }
        var chosen: [(slot: Int, copy: Machine.Copy)] = []
        for slot in order where slot != newest && chosen.count < count {
            var usable: [Machine.Copy] = []
            for copy in machines[slot].copies where try content(of: copy.store)?.membership?.voters == voters {
                if try witnesses(of: slot, against: copy.disk).contains(machines[newest].identity.id) { usable.append(copy) }
            }
            if !usable.isEmpty { chosen.append((slot, random.element(of: usable))) }
        }
        guard chosen.count == min(count, voting.count - 1) else { return false }
        let stopped: [Int] = isBlackout ? machines.indices.filter { machines[$0].hasProcess } : chosen.map(\.slot)
        for (slot, copy) in chosen { try restore(slot, from: copy) }
        for slot in stopped {
            try endProcess(slot, .powerLoss, answersDials: false)
            let isFirst: Bool = slot == newest && random.number(below: 4) > 0
            heap.push(.start(slot: slot), at: now + (isFirst ? 0 : random.number(from: 0, to: plan.timing.electionTimeout * 6)))
        }
        for (slot, copy) in chosen {
            let witnesses: [NodeID] = try witnesses(of: slot, against: copy.disk)
            machines[slot].rollback?.witnesses = witnesses
        }
        for slot in machines.indices { checkers.detector.disturbed(slot, now + healingTime) }
        return true
    }

    /// From a restore until its stores have healed or their nodes have ended, in nanoseconds.
    var healingTime: Int64 { plan.timing.electionTimeout * 12 + plan.livenessBound }

    private mutating func restore(_ slot: Int, from copy: Machine.Copy) throws(Violation) {
        try endProcess(slot, .oldStore)
        machines[slot].rollback = Rollback(formerTerm: disk(slot).hardState.term)
        machines[slot].store = copy.store
        checkers.wentBack(machines[slot].identity.id, to: copy.disk, machines[slot].identity.number)
    }

    // MARK: What the disks hold

    private func disk(_ slot: Int) -> Ledger.TrueDisk { checkers.ledger.disks[machines[slot].identity.number] }

    private func content(of store: any SimulatedStore) throws(Violation) -> RecoveredState? {
        var copy: any SimulatedStore = store
        guard !copy.isReal, !copy.isDamaged, case .recovered(let state, _) = try copy.open() else { return nil }
        return state
    }

    /// The nodes on whose disks a committed round says that a store has had more than this.
    private func witnesses(of slot: Int, against copy: Ledger.TrueDisk) throws(Violation) -> [NodeID] {
        var found: [NodeID] = []
        for other in machines where other.slot != slot {
            guard let state = try content(of: other.store), let floor = try floors(in: state)[machines[slot].identity.id] else { continue }
            if floor.index.rawValue > copy.lastIndex { found.append(other.identity.id) }
        }
        return found
    }

    private func floors(in state: RecoveredState) throws(Violation) -> NodeMap<StoreFloor> {
        do throws(WireFormatError) {
            for entry in state.entries.reversed() where checkers.ledger.isCommitted(entry.index.rawValue, term: entry.term.rawValue) {
                if case .command(let bytes) = entry.content { return try HealthRoundCoding.decode(bytes).floors }
            }
            guard let snapshot = state.snapshot else { return NodeMap() }
            return try SnapshotCoding.decode(snapshot.bytes).floors
        } catch {
            throw Violation("recovery", "a disk holds what cannot be read: \(error)")
        }
    }

    // MARK: What must follow

    /// A node on an older copy has taken an input. If it votes before any witness has greeted it, the manual promises nothing more.
    mutating func steppedOnCopy(_ input: ReplicaInput, from before: Machine.Standing, on slot: Int) {
        guard let rollback = machines[slot].rollback else { return }
        if case .linkOpened(let peer, _, _) = input, rollback.witnesses.contains(peer) { machines[slot].rollback?.isTold = true }
        let after: Machine.Standing = machines[slot].standing
        let hasVoted: Bool = after.votedFor != nil && (after.term, after.votedFor) != (before.term, before.votedFor)
        guard hasVoted, !rollback.isTold, !disk(slot).isMarked else { return }
        tell(slot, "votes before it can know of its loss")
        isOver = true
    }

    /// A node that has been told of its loss votes only under the rule of healing, and so with the mark on its disk.
    func checkVote(_ message: Message, onCopyOf slot: Int) throws(Violation) {
        guard machines[slot].rollback?.isTold == true, !disk(slot).isMarked else { return }
        switch message.body {
        case .voteRequest, .voteReply(VoteReply()):
            throw Violation("store-went-back", "\(machines[slot].name) votes on an older copy, though a peer's disk shows the loss")
        default: break
        }
    }

    /// A store is whole again when a leader after the loss has filled it.
    mutating func noteHealing(_ slot: Int) {
        guard let rollback = machines[slot].rollback, !disk(slot).isMarked else { return }
        guard let last = disk(slot).entries.last, last.term > rollback.formerTerm.rawValue else { return }
        machines[slot].rollback = nil
        checkers.ledger.configurations.regain(machines[slot].identity.id)
        storesHealed += 1
    }

    /// A node cannot heal its store. It stays away until an operator has emptied the store.
    mutating func wentBack(_ slot: Int, _ obstacle: HealingObstacle) throws(Violation) {
        guard machines[slot].rollback != nil else {
            throw Violation("store-went-back", "\(machines[slot].name) takes a whole store for an older copy, and ends: \(obstacle)")
        }
        if case .restore(let scenario, _) = drill, scenario != .oldStore, obstacle != .leaderWorks || leadingSlot == nil {
            throw fail("\(machines[slot].name) ends, though it has the present voters and no leader works without it: \(obstacle)")
        }
        rollbacksNoticed += 1
        try endProcess(slot, nil)
        machines[slot].state = .lost
    }

    /// A leader has returned, and each restored node has healed or ended.
    func checkRestores() throws(Violation) {
        guard leadingSlot != nil else { throw fail("no leader has returned after the restore") }
        guard let machine = machines.first(where: { $0.rollback != nil && $0.hasProcess }) else { return }
        throw fail("\(machine.name) runs on an older copy of its store")
    }
}
