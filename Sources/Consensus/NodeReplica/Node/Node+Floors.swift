import ClusterHealth
import RaftCore
import WireFormat

// Stores that went back. Each hello carries the floors of all members, and a node whose store is below its own floor heals or ends.

extension Node {
    /// Holds this node back if its store may be an older copy.
    mutating func beginRestart() {
        if restart.isHeldBack { hand(.heldBack) }
    }

    /// Puts the newest floors into the hello of further connections.
    mutating func tellFloors() {
        if neighbours.tell(replica.knownFloors) { emit(.greetWith(neighbours.hello)) }
    }

    /// Another node's hello tells how much this node has stored.
    mutating func learnFloor(from hello: Hello) {
        let floor: StoreFloor? = hello.floors[own.id]
        if replica.raft.isHealing || floor.map(replica.raft.isBelow) == true {
            hand(.greeted(by: hello.incarnation, floor: floor, voters: hello.voters))
            // Healing depends on the voters that each peer names, also one that greeted before the loss was known.
            for other in neighbours.senders where other.incarnation != hello.incarnation {
                hand(.greeted(by: other.incarnation, floor: nil, voters: other.voters))
            }
        }
        if restart.heard(hello) { hand(.released) }
    }

    /// A clone gets no heartbeats, because the others go on dialling its original. It learns of the original when that connects again.
    mutating func endIfClone(_ rejection: Rejection) {
        if rejection.reason == .nameTaken, replica.raft.isHealing { emit(.end(.storeWentBack(own.name, .nameTaken))) }
    }
}

extension Replica {
    /// The voters of the governing configuration; empty before the first one.
    var voters: [NodeID] { raft.membership?.voters ?? [] }

    /// The newest floors in this node's log, committed or not. They were true when the entry was written.
    var knownFloors: NodeMap<StoreFloor> {
        var floors = view.floors
        for (member, floor) in loggedFloors { floors[member] = floor.raised(by: floors[member]) }
        return floors
    }

    /// Reads the floors of the log's last round, unless the view has them already. After a start, the view is only the snapshot's.
    mutating func readLoggedFloors() {
        loggedFloors = NodeMap()
        var index = raft.lastLogIndex
        while index > appliedIndex, loggedFloors.isEmpty, let entry = raft.entry(at: index) {
            index = index.previous
            guard case .command(let bytes) = entry.content else { continue }
            do {
                loggedFloors = try HealthRoundCoding.floors(in: bytes)
            } catch {
                // The node ends when it applies this entry.
            }
        }
    }
}
