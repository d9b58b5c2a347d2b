import ClusterHealth
public import RaftCore
public import WireFormat

/// A node's pure replicated state: its Raft core, its view, and the gate that holds messages back until their writes are durable.
///
/// The replica takes one input at a time, with the time at which it happened, and returns the effects to carry out in order. It does no I/O
/// and reads no clock, so the simulator runs exactly the code that production runs.
public struct Replica: Sendable {
    public let id: NodeID
    public let configuration: ReplicaConfiguration

    var raft: RaftNode
    var view = ClusterHealthView()
    /// How long an outage must last before it pages, as the leader stated it in the last round that this process has applied.
    var appliedHolds: PageHolds?
    var observer: Observer
    var clock = ClusterClock()
    var wallClock: MajorityClock = MajorityClock()
    var gate = WriteGate()
    var links = LinkTable()
    var heartbeats = HeartbeatTable()
    var counters = ReplicaCounters()

    /// Present while this node leads.
    var planners: LeaderPlanners?
    var targetSetQueue = TargetSetQueue()
    /// The log position of the last round that this node has proposed.
    var ownRound: LogPosition?
    var age: ViewAge
    /// The failure tolerance that the leader's last heartbeat reported.
    var toldTolerance: FailureTolerance?
    var leadershipChecks = LeadershipCheckTable()
    var requests = RequestTable()
    var digests = DigestTable()
    var history: HistoryExchange
    /// Set when the view has uptime history that did not come from this node's log. A restart would lose that history, so a snapshot must
    /// be taken to store it.
    var wantsSnapshot = false
    /// For each edit of the targets since the last snapshot, the number of targets. A restart goes through all of them again.
    var targetsToReplay: Int = 0
    var isEncodingSnapshot = false
    /// When this node took or received its newest snapshot. For a snapshot that was loaded at the start, it is the wall time of the
    /// snapshot's view.
    var snapshotTakenAt: WallTime?
    /// The nodes to which this node keeps connections.
    var peers: [Membership.Member] = []
    /// Set when `peers` may contain nodes that no longer need a connection.
    var mayDropPeers = false

    /// The members that were removed by the committed changes which this node has applied.
    public internal(set) var removed = RemovedMembers()

    var applying: ApplyQueue = ApplyQueue()
    /// How much each voter's store must at least contain (`StoreFloor`), according to the last round in the log. That round may not be
    /// applied yet. Empty if it was already applied when `readLoggedFloors` last ran.
    var loggedFloors: NodeMap<StoreFloor> = NodeMap()
    /// This node's own `StoreFloor`, according to the committed rounds that were in its log when the process started. `noteReplacement`
    /// uses it to detect that a leader's snapshot lacks committed entries.
    var floorAtStart: StoreFloor?
    var reports: OwedReports = OwedReports()
    var lastContact = NodeMap<WallTime>()

    var moment: Moment
    var effects: [ReplicaEffect] = []
    var lastDeadline: MonotonicInstant?
    /// Whether anything visible to readers has changed since the last `ReplicaSnapshot` was published.
    var isStale = true

    /// - Parameters:
    ///   - id: this node's incarnation.
    ///   - recovered: what the store held; empty at a first start.
    ///   - seed: the seed of the core's randomness, which must differ between nodes and between starts.
    /// - Throws: `WireFormatError` for a snapshot that this version cannot read.
    public init(
        id: NodeID, configuration: ReplicaConfiguration, recovered: RecoveredState, seed: UInt64, at moment: Moment
    ) throws(WireFormatError) {
        self.id = id
        self.configuration = configuration
        self.moment = moment
        raft = RaftNode(
            id: id, configuration: configuration.raft, recovered: recovered, seed: seed, now: moment.monotonic)
        observer = Observer(configuration: configuration.observer, startedAt: moment.monotonic)
        age = ViewAge(configuration)
        history = HistoryExchange(heartbeatInterval: configuration.raft.heartbeatInterval)
        readLoggedFloors()
        floorAtStart = readCommittedFloor()
        guard let snapshot = recovered.snapshot else { return }
        view = try SnapshotCoding.decode(snapshot.bytes)
        applying = ApplyQueue(after: snapshot.position)
        snapshotTakenAt = view.wallTime
        removed = RemovedMembers(recovered: recovered, applied: view.membership)
        if let time = view.clusterTime { clock.applied(time, at: moment.monotonic) }
    }

    /// Returns the effects to carry out before the first input: the peers to connect to, the first deadline, and the state to publish.
    public mutating func start(at moment: Moment) -> [ReplicaEffect] {
        advance(to: moment)
        if let membership = raft.membership { membershipChanged(membership) }
        return settle()
    }

    /// Takes one input.
    ///
    /// - Returns: the effects to carry out, in order.
    public mutating func handle(_ input: ReplicaInput, at moment: Moment) -> [ReplicaEffect] {
        advance(to: moment)
        switch input {
        case .received(let message, let health, let sender): received(message, health: health, from: sender)
        case .contact(let peer, let roundTrip): contact(peer, roundTrip: roundTrip)
        case .said(let peer, let waitsToHeal): observer.said(by: peer, waitsToHeal: waitsToHeal)
        case .receiving(let peer): receiving(from: peer)
        case .linkOpened(let peer, let boot, let direction): linkOpened(peer, boot: boot, direction: direction)
        case .linkClosed(let peer, let boot, let direction): linkClosed(peer, boot: boot, direction: direction)
        case .dialRefused(let peer): dialRefused(peer)
        case .sample(let sample): measured(sample)
        case .written(let number, let duration): written(number, duration: duration)
        case .deadline: raft.deadlineReached(now: now)
        case .leadershipCheckRequested(let ticket): requestLeadershipCheck(ticket: ticket)
        case .leadershipCheckAbandoned(let ticket): leadershipChecks.abandon(ticket)
        case .bootstrap(let membership): bootstrap(membership)
        case .changeMembership(let change, let ticket): changeMembership(change, ticket: ticket)
        case .join(let newcomer, let ticket): join(newcomer, ticket: ticket)
        case .transferLeadership(let target, let ticket): transferLeadership(to: target, ticket: ticket)
        case .targetsObserved(let report): observed(report)
        case .changeTargetSet(let command, let ticket): changeTargetSet(command, ticket: ticket)
        case .requestAbandoned(let ticket):
            requests.abandon(ticket)
            targetSetQueue.abandon(ticket)
        case .snapshotEncoded(let snapshot): encoded(snapshot)
        case .finished(let outcome): finished(outcome)
        case .slept(let duration): woke(after: duration)
        case .leaderAbandoned: raft.abandonLeader(now: now)
        case .heldBack: raft.holdBack()
        case .greeted(let peer, let floor, let voters): raft.greeted(by: peer, floor: floor, voters: voters, now: now)
        case .released: raft.release(now: now)
        case .stopping: stop()
        }
        return settle()
    }

    /// `moment`, with the cluster's wall time in place of this machine's.
    var agreedMoment: Moment { Moment(monotonic: now, wall: moment.wall(by: wallClock.agreed)) }
    var now: MonotonicInstant { moment.monotonic }
    var appliedIndex: LogIndex { applying.applied.index }
    var appliedTerm: Term { applying.applied.term }

    private mutating func advance(to moment: Moment) {
        self.moment = Moment(monotonic: max(self.moment.monotonic, moment.monotonic), wall: moment.wall)
    }

    /// Finishes an input. Processes the core's outputs, plans a round if one is due, publishes the state, sets the next deadline, and
    /// returns all effects.
    private mutating func settle() -> [ReplicaEffect] {
        if observer.nextTick <= now {
            observer.tick(at: now)
            isStale = true
        }
        drain()
        planRound()
        startWaitingLeadershipChecks()
        drain()
        respondToLeadershipChecks()
        respondToFailedTransfers()
        requestSnapshotIfDue()
        if isStale {
            isStale = false
            var state: ReplicaSnapshot = snapshot()
            state.appliedEntries = applying.takeUnpublished()
            effects.append(.publish(state))
        }
        let deadline = nextDeadline
        if deadline != lastDeadline {
            lastDeadline = deadline
            effects.append(.setDeadline(deadline))
        }
        let due = effects
        effects = []
        return due
    }

    private var nextDeadline: MonotonicInstant {
        let earliest = min(raft.nextDeadline, observer.nextTick)
        guard let planners, mayPlan else { return earliest }
        return min(earliest, planners.nextDue)
    }

    /// Turns the core's outputs into effects until no output is left.
    private mutating func drain() {
        while true {
            let ready = raft.takeReady()
            for fact in ready.facts { note(fact) }
            for outbound in ready.messages { send(outbound) }
            dropPeers()
            if let received = ready.write?.snapshot, received.log == .replace { noteReplacement(by: received.snapshot) }
            if let write = ready.write { gate.add(write) }
            if ready.write?.entries.isEmpty == false { readLoggedFloors() }
            applying.add(ready)
            applyCommitted()
            for result in ready.leadershipChecks { leadershipChecks.responded(result) }
            effects += ready.probes.map { .probe($0) }
            let stepped = passGate()
            if ready.isEmpty, !stepped { return }
        }
    }
}
