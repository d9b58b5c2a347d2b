import ClusterHealth
import RaftCore
import WireFormat

// Detection of stores that were rolled back. A member's floor (`StoreFloor`) is the minimum that its store must contain. Each hello carries
// the floors of all members. A node that finds its store below its own floor heals or exits.

extension Node {
    /// Keeps this node from voting and campaigning while its store might be an old copy (see `Restart`).
    mutating func beginRestart() {
        if restart.isHeldBack { hand(.heldBack) }
    }

    /// Updates the members' floors (`StoreFloor`) in the hello that this node sends on new connections.
    mutating func tellFloors() {
        if neighbours.tell(replica.knownFloors) { emit(.greetWith(neighbours.hello)) }
    }

    /// Checks whether this node's store is below the floor that a peer's hello gives for it. If this node is still waiting after a restart
    /// (see `Restart`), also records that the peer has been heard.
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

    /// Has the driver save a copy of the store if the leader overwrites committed entries. The commit index cannot detect that, because it
    /// is too low after a start. So an entry counts as committed if any member's floor covers it.
    mutating func noteTruncation(from index: LogIndex) {
        if neighbours.hello.floors.contains(where: { $0.value.index >= index }) { emit(.keepReplacedHistory) }
    }

    /// Exits if this node is healing and another process has taken over its name. This node must then be a clone.
    ///
    /// While the original is connected, the other nodes keep dialling the original, so no heartbeats reach the clone. The clone only finds
    /// out when a peer closes the clone's connection in favour of a new one from the original.
    mutating func endIfClone(_ rejection: Rejection, by peer: PeerEndpoint) {
        // Only the refusal of an established connection indicates a clone. During the handshake, `nameTaken` has another meaning: the peer
        // knows this node's name under an earlier incarnation.
        let isDisplaced: Bool = rejection.reason == .nameTaken && neighbours.hello(at: peer.address) != nil
        if isDisplaced, replica.raft.isHealing { emit(.end(.storeWentBack(own.name, .nameTaken))) }
    }
}

extension Replica {
    /// The voters of the current configuration. Empty before the first configuration.
    var voters: [NodeID] { raft.membership?.voters ?? [] }

    /// Whether this node is healing and follows no leader, so that it cannot take part in the cluster. A healing node that follows a leader
    /// no longer waits, because the leader counts its acknowledgements and reports.
    var waitsToHeal: Bool { raft.isHealing && raft.currentLeader == nil }

    /// The newest floors in this node's log, committed or not. An uncommitted entry counts too, because its floors were true when it was
    /// written.
    var knownFloors: NodeMap<StoreFloor> {
        var floors = view.floors
        for (member, floor) in loggedFloors { floors[member] = floor.raised(by: floors[member]) }
        return floors
    }

    /// Sets `loggedFloors` from the last round in the log, or empties it if that round has been applied. This is needed because the view
    /// lags behind the log: after a start, it has only the snapshot's floors.
    mutating func readLoggedFloors() { loggedFloors = floors(through: raft.lastLogIndex) }

    /// This node's floor, as recorded by the newest round that is known to be committed. A floor covers only committed entries, so the log
    /// is committed up to the highest index in `loggedFloors`.
    func readCommittedFloor() -> StoreFloor? { floors(through: loggedFloors.values.map(\.index).max() ?? .zero)[id] }

    /// Reports a truncation if the leader's snapshot, which replaces this node's log, lacks entries that were committed here. That is the
    /// case if the snapshot gives this node a lower floor than it had, because a floor falls only when the logs have forked.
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

    /// The floors of the newest round that has any, at or before the index `last`. Empty if that round has already been applied.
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
