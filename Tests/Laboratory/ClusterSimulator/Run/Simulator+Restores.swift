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
    var formerLastIndex: UInt64 = 0
    /// The leaders that it has deposed.
    var elections: Int = 0
    /// The nodes whose disks say that this store once had more.
    var witnesses: [NodeID] = []
    /// Whether the present process has been greeted by one of them.
    var isTold: Bool = false
}

struct RestoredFollowerDrill: Equatable {
    let scenario: Scenario
    let slot: Int
    /// How many leaders the run has had before.
    let leaders: Int
    let duration: Int64
}

extension Simulator {
    /// Beside a leader, a store heals if it has lost no more entries than this.
    private static let mostLostEntries: UInt64 = 30

    // MARK: Backups

    /// How much longer the first calm lasts, so that the first copy becomes too old to heal beside a leader.
    var agingTime: Int64 { pendingScenario == .oldStore ? plan.timing.healthInterval * 40 : 0 }

    mutating func copyStores() { for slot in machines.indices { copyStore(slot) } }

    /// A machine keeps its oldest copy and some recent ones. Before `oldStore` it keeps all, because the oldest may name other voters.
    mutating func copyStore(_ slot: Int) {
        let machine: Machine = machines[slot]
        guard machine.hasProcess, machine.rollback == nil, !machine.store.isReal, !machine.store.isDamaged, machine.store.writing == nil
        else { return }
        if machine.copies.count >= 6, pendingScenario != .oldStore { machines[slot].copies.remove(at: 1) }
        machines[slot].copies.append(Machine.Copy(store: machine.store, disk: disk(slot)))
    }

    // MARK: Restores

    /// Restores one store, while the cluster bears its loss and the disk of every other voter shows that loss.
    ///
    /// - Parameter scenario: demands a copy with the present voters that is old, or else one that is recent.
    mutating func putBack(_ slot: Int, for scenario: Scenario? = nil) throws(Violation) {
        let id: NodeID = machines[slot].identity.id
        guard machines[slot].hasProcess, machines[slot].rollback == nil, tolerates(losing: id),
            let voters = checkers.ledger.configurations.settled?.voters, voters.contains(id), voters.count > 1
        else { return }
        for copy in machines[slot].copies.reversed() {
            // A process on the copy of an only voter leads at once, which is a stated limit.
            guard let named = try content(of: copy.store)?.membership?.voters, named != [id] else { continue }
            guard scenario == nil || named == voters else { continue }
            guard scenario != .lostWrites || !hasLostMore(copy.disk, than: Rollback(replacing: disk(slot))) else { continue }
            let margin: UInt64 = scenario == .oldStore ? Simulator.mostLostEntries : 0
            let witnesses: [NodeID] = try witnesses(of: slot, against: copy.disk, by: margin)
            guard voters.allSatisfy({ $0 == id || witnesses.contains($0) }) else { continue }
            try restore(slot, from: copy)
            machines[slot].rollback?.witnesses = witnesses
            return heap.push(.start(slot: slot), at: now + random.around(plan.timing.electionTimeout))
        }
    }

    mutating func restoreFollower(_ slot: Int) throws(Violation) {
        guard let scenario = pendingScenario else { return }
        let leaders: Int = checkers.electionSafety.leaders.count
        drill = .restoredFollower(RestoredFollowerDrill(scenario: scenario, slot: slot, leaders: leaders, duration: healingTime))
        try putBack(slot, for: scenario)
        guard machines[slot].rollback != nil else { throw unmet("\(machines[slot].name) has no such copy that the others could notice") }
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
        machines[slot].rollback = Rollback(replacing: disk(slot))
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

    /// The nodes on whose disks a committed round says that a store has had more than this, by more than so many entries.
    private func witnesses(of slot: Int, against copy: Ledger.TrueDisk, by margin: UInt64 = 0) throws(Violation) -> [NodeID] {
        var found: [NodeID] = []
        for other in machines where other.slot != slot {
            guard let state = try content(of: other.store), let floor = try floors(in: state)[machines[slot].identity.id] else { continue }
            if floor.index.rawValue > copy.lastIndex + margin { found.append(other.identity.id) }
        }
        return found
    }

    /// Whether a copy lacks more than the last seconds: many entries, or the two terms that another copy's healing takes.
    private func hasLostMore(_ copy: Ledger.TrueDisk, than rollback: Rollback) -> Bool {
        let term: UInt64 = max(rollback.formerTerm, copy.hardState.term).rawValue
        return rollback.formerLastIndex > copy.lastIndex + Simulator.mostLostEntries || term >= (copy.entries.last?.term ?? 0) + 2
    }

    /// Whether a node waits to heal, and one of the voters that it knows will never run again.
    private func awaitsLostVoter(_ slot: Int) -> Bool {
        guard machines[slot].rollback != nil, let voters = machines[slot].node?.membership?.voters else { return false }
        return voters.contains { voter in self.slot(of: voter).map { [.lost, .outside].contains(machines[$0].state) } ?? true }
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
        guard let rollback = machines[slot].rollback else {
            throw Violation("store-went-back", "\(machines[slot].name) takes a whole store for an older copy, and ends: \(obstacle)")
        }
        if obstacle == .leaderWorks, !hasLostMore(disk(slot), than: rollback) {
            throw Violation("store-went-back", "\(machines[slot].name) ends beside a leader, though it has lost only its last seconds")
        }
        if isRestoreDrill, obstacle != .leaderWorks || leadingSlot == nil {
            throw fail("\(machines[slot].name) ends, though it has the present voters and no leader works without it: \(obstacle)")
        }
        rollbacksNoticed += 1
        try endProcess(slot, nil)
        machines[slot].state = .lost
        if phase == .calm(isSettled: false) { try stopStoresThatCannotHeal() }
    }

    private var isRestoreDrill: Bool {
        switch drill {
        case .restore, .restoredFollower: true
        default: false
        }
    }

    /// A node forces an election in order to heal. The cluster then gets its time to recover again.
    mutating func healsBesideLeader(_ slot: Int) throws(Violation) {
        healingsBesideLeader += 1
        machines[slot].rollback?.elections += 1
        guard let elections = machines[slot].rollback?.elections, elections <= 3 else {
            throw Violation("store-went-back", "\(machines[slot].name) deposes a leader with a whole store, or for the fourth time")
        }
        if [.permanent, .healing, .calm(isSettled: false)].contains(phase) { beginPhase(phase) }
    }

    /// The operator stops each node that waits for a lost voter, in order to give it a new store.
    mutating func stopStoresThatCannotHeal() throws(Violation) {
        for slot in machines.indices.filter(awaitsLostVoter) where machines[slot].hasProcess {
            try endProcess(slot, nil)
            machines[slot].state = .lost
        }
    }

    /// A leader has returned, and each restored node has healed or ended.
    func checkRestores() throws(Violation) {
        guard leadingSlot != nil else { throw fail("no leader has returned after the restore") }
        try checkUnhealedStores()
    }

    /// Only a lost voter keeps a node waiting.
    func checkUnhealedStores() throws(Violation) {
        guard let machine = machines.first(where: { $0.rollback != nil && $0.hasProcess && !awaitsLostVoter($0.slot) }) else { return }
        throw fail("\(machine.name) runs on an older copy of its store")
    }

    func check(_ drill: RestoredFollowerDrill) throws(Violation) {
        try checkRestores()
        let heals: Bool = drill.scenario == .lostWrites
        let machine: Machine = machines[drill.slot]
        guard (machine.rollback == nil) == heals else { throw fail("\(machine.name) has \(heals ? "not healed" : "healed an old copy")") }
        let elections: Int = checkers.electionSafety.leaders.count - drill.leaders
        guard elections == (heals ? 1 : 0) else { throw fail("the store of \(machine.name) has cost \(elections) elections") }
    }
}

extension Rollback {
    fileprivate init(replacing disk: Ledger.TrueDisk) { self.init(formerTerm: disk.hardState.term, formerLastIndex: disk.lastIndex) }
}
