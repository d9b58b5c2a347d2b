import ClusterHealth
import RaftCore
import WireFormat

// Detection of stores that were rolled back. Each hello carries the floors of all members, and a node whose store is below its own floor
// heals or exits.

extension Node {
    /// Keeps this node from voting and campaigning while its store might be an old copy (see `Restart`).
    mutating func beginRestart() {
        if restart.isHeldBack { hand(.heldBack) }
    }

    /// Puts the newest floors into the hello of new connections.
    mutating func tellFloors() {
        if neighbours.tell(replica.knownFloors) { emit(.greetWith(neighbours.hello)) }
    }

    /// Compares this node's store with the floor in a peer's hello, and counts that peer towards the end of the wait after a restart.
    mutating func learnFloor(from hello: Hello) {
        let floor: StoreFloor? = hello.floors[own.id]
        if replica.raft.isHealing || floor.map(replica.raft.isBelow) == true {
            hand(.greeted(by: hello.incarnation, floor: floor, voters: hello.voters))
            // Healing needs every peer's list of voters, so also pass on the hellos that arrived before the rollback was detected.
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

    /// Asks for a copy of the store if the leader overwrites committed entries. After a start, the commit index does not show which entries
    /// of the log were committed. The floors that this node read from its log do, so they decide.
    mutating func noteTruncation(from index: LogIndex) {
        if neighbours.hello.floors.contains(where: { $0.value.index >= index }) { emit(.keepReplacedHistory) }
    }

    /// Exits if this node is healing and another process has taken over its name. This node must then be a clone.
    ///
    /// A clone cannot learn that from a leader's heartbeats while the original is connected, because the other nodes keep dialling the
    /// original. It finds out when a new connection of the original displaces its own.
    mutating func endIfClone(_ rejection: Rejection, by peer: PeerEndpoint) {
        // A peer that knows the name under an earlier incarnation also refuses with `nameTaken`, but it does so before the connection is
        // established. So only the refusal of an established connection counts.
        let isDisplaced: Bool = rejection.reason == .nameTaken && neighbours.hello(at: peer.address) != nil
        if isDisplaced, replica.raft.isHealing { emit(.end(.storeWentBack(own.name, .nameTaken))) }
    }
}

extension Replica {
    /// The voters of the current configuration. Empty before the first configuration.
    var voters: [NodeID] { raft.membership?.voters ?? [] }

    /// Whether this node is healing and follows no leader, so that it cannot take part in the cluster. Once it follows a leader again, its
    /// acknowledgements and reports count.
    var waitsToHeal: Bool { raft.isHealing && raft.currentLeader == nil }

    /// The newest floors in this node's log, committed or not. An uncommitted entry counts too, because its floors were true when it was
    /// written.
    var knownFloors: NodeMap<StoreFloor> {
        var floors = view.floors
        for (member, floor) in loggedFloors { floors[member] = floor.raised(by: floors[member]) }
        return floors
    }

    /// Sets `loggedFloors` from the last round in the log, unless that round has been applied. This is needed because the view lags behind
    /// the log: after a start, it has only the snapshot's floors.
    mutating func readLoggedFloors() { loggedFloors = floors(through: raft.lastLogIndex) }

    /// This node's floor in the newest round of its log that is known to be committed. Floors cover only committed entries, so every round
    /// up to the highest of `loggedFloors` is committed.
    func readCommittedFloor() -> StoreFloor? { floors(through: loggedFloors.values.map(\.index).max() ?? .zero)[id] }

    /// Checks whether a leader's snapshot, which replaces the log, lacks entries that were committed here, and reports them as truncated. A
    /// node's floor never falls unless the logs have forked. So entries are lost if the snapshot has a lower floor for this node.
    mutating func noteReplacement(by snapshot: Snapshot) {
        let committed: StoreFloor? = view.floors[id]?.raised(by: floorAtStart) ?? floorAtStart
        floorAtStart = nil
        do {
            guard let committed, let theirs = try SnapshotCoding.floors(in: snapshot.bytes)[id], theirs.index < committed.index
            else { return }
            note(.logTruncated(from: theirs.index.next))
        } catch {
            // Ignore the error here. The node exits when it tries to load this snapshot.
        }
    }

    /// The floors of the last round through an index. Empty if the view has them already.
    private func floors(through last: LogIndex) -> NodeMap<StoreFloor> {
        var floors: NodeMap<StoreFloor> = NodeMap()
        var index: LogIndex = last
        while index > appliedIndex, floors.isEmpty, let entry = raft.entry(at: index) {
            index = index.previous
            guard case .command(let bytes) = entry.content else { continue }
            do {
                floors = try HealthRoundCoding.floors(in: bytes)
            } catch {
                // Ignore the error here. The node exits when it tries to apply this entry.
            }
        }
        return floors
    }
}
