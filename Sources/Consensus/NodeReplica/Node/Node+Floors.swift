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
        guard restart.isHeldBack else { return }
        restart.heard(hello)
        if restart.hasHeardAll || published.status.leader != nil { return endRestart() }
        guard restart.hasHeardMajority, !timers.isSet(.votersWaitedFor) else { return }
        timers.set(.votersWaitedFor, at: now + replica.configuration.raft.electionTimeout)
    }

    mutating func endRestart() {
        if restart.end() { hand(.released) }
    }

    /// The leader replaces entries. After a start, only the floors in the former log tell that some of them were committed.
    mutating func noteTruncation(from index: LogIndex) {
        if neighbours.hello.floors.contains(where: { $0.value.index >= index }) { emit(.keepReplacedHistory) }
    }

    /// A clone gets no heartbeats, because the others go on dialling its original. It learns of the original when that connects again.
    mutating func endIfClone(_ rejection: Rejection, by peer: PeerEndpoint) {
        // A peer that knows only this node's predecessor refuses for the same reason, but it does so before the connection stands.
        let isDisplaced: Bool = rejection.reason == .nameTaken && neighbours.hello(at: peer.address) != nil
        if isDisplaced, replica.raft.isHealing { emit(.end(.storeWentBack(own.name, .nameTaken))) }
    }
}

extension Replica {
    /// The voters of the governing configuration; empty before the first one.
    var voters: [NodeID] { raft.membership?.voters ?? [] }

    /// Whether this node knows that it cannot take part. Once it follows a leader again, its acknowledgements and reports count.
    var waitsToHeal: Bool { raft.isHealing && raft.currentLeader == nil }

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
