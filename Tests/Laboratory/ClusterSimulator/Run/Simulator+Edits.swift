import ClusterHealth
import FoundationEssentials
import NodeReplica
import RaftCore

// With `--watch.protect`, each process polls its file, and `FileMemory` decides what its node sends.

/// What a machine knows about its target file.
struct SimulatedRecords {
    var memory: FileMemory = FileMemory()
    /// The process, the position of the list and the situation of the last decision.
    var settled: (boot: UInt32, file: Int, situation: FileSituation)?
    var edit: ListEdit?
}

extension Simulator {
    mutating func pollFile(_ slot: Int) throws(Violation) {
        expectPoll(slot)
        try settleFile(slot)
    }

    mutating func expectPoll(_ slot: Int) {
        heap.push(.targets(.poll(slot: slot, boot: machines[slot].boot)), at: now + targets.plan.timing.second.wholeNanoseconds)
    }

    mutating func settleFile(_ slot: Int) throws(Violation) {
        guard machines[slot].isRunning, let file = targets.files[slot], let state = machines[slot].published, state.caughtUp else { return }
        let boot: UInt32 = machines[slot].boot
        let situation: FileSituation = FileSituation(of: state.status.id, in: state.view)
        var records: SimulatedRecords = targets.records[slot]
        if let settled = records.settled, settled == (boot, file, situation) { return }
        if records.settled?.boot != boot { records = SimulatedRecords(memory: try stored(records.memory)) }
        let edit: ListEdit? = records.memory.decide(about: FileReading(targets.lists[file]), situation, state.view.targetSet).edit
        let isNews: Bool = edit != records.edit
        records.settled = (boot, file, situation)
        records.edit = edit
        targets.records[slot] = records
        checkers.targets.lists.wrote(targets.lists[file], machines[slot].identity.id)
        checkers.targets.lists.read(targets.lists[file], on: machines[slot].name, wanting: edit?.list)
        if isNews { try feed(.ownEdit(edit), to: slot) }
    }

    /// Whether a machine has not read its file yet, or the leader has not taken its edit.
    func hasPendingEdit(_ slot: Int) -> Bool {
        guard let state = machines[slot].published, let settled = targets.records[slot].settled else { return true }
        let situation: FileSituation = FileSituation(of: state.status.id, in: state.view)
        return settled != (machines[slot].boot, targets.files[slot] ?? -1, situation) || targets.records[slot].edit != nil
    }

    /// What a new process finds of a memory.
    private func stored(_ memory: FileMemory) throws(Violation) -> FileMemory {
        do {
            return try JSONDecoder().decode(FileMemory.self, from: JSONEncoder().encode(memory))
        } catch {
            throw Violation("own-list", "the memory of a file cannot be stored: \(error)")
        }
    }
}
