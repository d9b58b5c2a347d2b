import ClusterHealth
import RaftCore
import WireFormat

// Stores that went back. Each hello carries the floors of all members, and a node whose store is below its own floor ends.

extension Node {
    /// Holds this node back if its store may be an older copy.
    mutating func beginRestart() {
        if restart.isHeldBack { hand(.heldBack) }
    }

    /// Another node's hello tells how much this node has stored.
    mutating func learnFloor(from hello: Hello) {
        if let floor = hello.floors[own.id], let loss = replica.loss(below: floor) {
            return emit(.end(.storeWentBack(own.name, loss)))
        }
        if restart.heard(hello) { hand(.released) }
    }
}

extension Replica {
    /// The voters of the governing configuration; empty before the first one.
    var voters: [NodeID] { raft.membership?.voters ?? [] }

    /// The difference between this node's store and its floor, in words; nil when the store is complete.
    func loss(below floor: StoreFloor) -> String? {
        if raft.lastLogIndex < floor.index { return "it ended at entry \(floor.index), and now ends at \(raft.lastLogIndex)" }
        if raft.currentTerm < floor.term { return "it knew term \(floor.term), and now knows \(raft.currentTerm)" }
        return nil
    }

    /// The newest floors in this node's log, committed or not. They were true when the entry was written.
    var knownFloors: NodeMap<StoreFloor> {
        var floors = view.floors
        var index = raft.lastLogIndex
        while index > appliedIndex, let entry = inspectedEntry(at: index) {
            index = index.previous
            guard case .command(let bytes) = entry.content, let round = Replica.round(in: bytes) else { continue }
            for (member, floor) in round.floors { floors[member] = floor.raised(by: floors[member]) }
            break
        }
        return floors
    }

    /// The round in a command; nil for a command of a later version, which says nothing here.
    private static func round(in bytes: [UInt8]) -> HealthRound? {
        do {
            return try HealthRoundCoding.decode(bytes)
        } catch {
            return nil
        }
    }
}
