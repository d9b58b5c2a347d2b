import ClusterHealth
public import RaftCore
public import WireFormat

/// A node's pure state: its consensus, its view and the gate between writing and sending.
///
/// It takes one input at a time, with the moment it happened, and answers with the effects to carry out in order. It does no input or
/// output and reads no clock, so that a simulator runs exactly what production runs.
public struct Replica: Sendable {
    public let id: NodeID
    public let configuration: ReplicaConfiguration

    var raft: RaftNode
    var view = ClusterHealthView()
    /// The leader's, as of the last round that this process has applied.
    var appliedHolds: PageHolds?
    var observer: Observer
    var clock = ClusterClock()
    var gate = WriteGate()
    var links = LinkTable()
    var heartbeats = HeartbeatTable()
    var counters = ReplicaCounters()

    /// Collects evidence and plans rounds; present while this node leads.
    var planner: RoundPlanner?
    /// The same for watched servers.
    var rosterPlanner: RosterPlanner?
    var sourcePlanner: SourcePlanner?
    var maintenancePlanner: MaintenancePlanner?
    var wishes = RosterWishes()
    /// The round proposed here and not yet applied, with when it was proposed. At most one: each is derived from the view before it.
    var roundInFlight: (index: LogIndex, at: MonotonicInstant)?
    /// The last round proposed here.
    var ownRound: LogPosition?
    var pace = CommitPace()
    /// The last round applied: its term, and when it was proposed here or applied here.
    var lastRound: (term: Term, at: MonotonicInstant)?
    /// As in `ReplicaSnapshot`.
    var firstRoundOfTerm: WallTime?
    /// Whether an applied entry has begun a term of which no round has followed yet.
    var awaitsFirstRound: Bool = false
    /// How old that round is for the readers of this node's copy.
    var roundDate: RoundDate?
    /// When a view last existed as far as this process knows: a round was applied while its own leader led.
    var lastView: LastView?
    /// The machine's last sleep, which the monotonic clock leaves out.
    var sleep: (endedAt: MonotonicInstant, length: Duration)?
    /// What the leader's last heartbeat said.
    var toldTolerance: FailureTolerance?
    var proofs = ProofTable()
    var requests = RequestTable()
    var digests = DigestTable()
    var history: HistoryExchange
    /// The view has a history that the log does not give, so it must be stored.
    var wantsSnapshot = false
    /// A snapshot is being encoded.
    var isEncodingSnapshot = false
    /// When the newest snapshot was taken or received here, or found at the start.
    var snapshotTakenAt: WallTime?
    /// Whom connections are held with.
    var peers: [Membership.Member] = []
    /// Some of them may be no longer needed.
    var mayDropPeers = false

    /// Whom committed changes have removed, as far as this node has applied them.
    public internal(set) var removed = RemovedMembers()

    /// What is committed and not applied yet. While `isApplying`, a job works on the first.
    var unapplied: ArraySlice<Committed> = []
    var isApplying: Bool = false
    /// For the next `ReplicaSnapshot.appliedEntries`.
    var unpublished: [LogEntry] = []
    /// Of the last round in the log, which may not be applied yet.
    var loggedFloors: NodeMap<StoreFloor> = NodeMap()
    var appliedIndex = LogIndex.zero
    var appliedTerm = Term.zero
    /// This machine's latest sample, as measured and as it is told.
    var measuredSample: HealthSample?
    var sample: HealthSample?
    /// To whom, and in which term, the latest sample was attached.
    var sampleSentTo: (leader: NodeID, term: Term)?
    /// This node's newest report about watched servers, and the leader that has it.
    var targetReport: TargetReport?
    var targetReportSentTo: LeaderTerm?
    /// When a large one last left.
    var largeReportSentAt: MonotonicInstant?
    var isStopping = false
    var lastContact = NodeMap<WallTime>()

    var moment: Moment
    var effects: [ReplicaEffect] = []
    var lastDeadline: MonotonicInstant?
    /// Something that a reader may see has changed since the last snapshot.
    var isStale = true

    /// - Parameters:
    ///   - id: this node's incarnation.
    ///   - recovered: what the store held; empty at a first start.
    ///   - seed: of the core's randomness; different on every node and at every start.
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
        history = HistoryExchange(heartbeatInterval: configuration.raft.heartbeatInterval)
        readLoggedFloors()
        guard let snapshot = recovered.snapshot else { return }
        view = try SnapshotCoding.decode(snapshot.bytes)
        appliedIndex = snapshot.position.index
        appliedTerm = snapshot.position.term
        snapshotTakenAt = view.wallTime
        removed = RemovedMembers(recovered: recovered, applied: view.membership)
        if let time = view.clusterTime { clock.applied(time, at: moment.monotonic) }
    }

    /// What is to be done before the first input: whom to connect with, when to wake, what to show.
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
        case .proofRequested(let ticket): requestProof(ticket: ticket)
        case .proofAbandoned(let ticket): proofs.abandon(ticket)
        case .bootstrap(let membership): bootstrap(membership)
        case .changeMembership(let change, let ticket): changeMembership(change, ticket: ticket)
        case .join(let newcomer, let ticket): join(newcomer, ticket: ticket)
        case .transferLeadership(let target, let ticket): transferLeadership(to: target, ticket: ticket)
        case .targetsObserved(let report): observed(report)
        case .changeRoster(let command, let ticket): changeRoster(command, ticket: ticket)
        case .requestAbandoned(let ticket):
            requests.abandon(ticket)
            wishes.abandon(ticket)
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

    var now: MonotonicInstant { moment.monotonic }

    private mutating func advance(to moment: Moment) {
        self.moment = Moment(monotonic: max(self.moment.monotonic, moment.monotonic), wall: moment.wall)
    }

    /// Lets the core's outputs take effect until nothing is left, then sees to timers and readers.
    private mutating func settle() -> [ReplicaEffect] {
        if observer.nextTick <= now {
            observer.tick(at: now)
            isStale = true
        }
        drain()
        planRound()
        askForWaitingProofs()
        drain()
        answerProofs()
        answerFailedTransfers()
        requestSnapshotIfDue()
        if isStale {
            isStale = false
            var state: ReplicaSnapshot = snapshot()
            state.appliedEntries = exchange(&unpublished, with: [])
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
        guard let planner, mayPlan else { return earliest }
        return min(earliest, planner.nextDue)
    }

    /// Carries the core's outputs into effects until it has none.
    private mutating func drain() {
        while true {
            let ready = raft.takeReady()
            for fact in ready.facts { note(fact) }
            for outbound in ready.messages { send(outbound) }
            dropPeers()
            if let write = ready.write { gate.add(write) }
            if ready.write?.entries.isEmpty == false { readLoggedFloors() }
            if let snapshot = ready.snapshot { unapplied.append(.snapshot(snapshot)) }
            for entry in ready.committed { unapplied.append(.entry(entry)) }
            applyCommitted()
            for answer in ready.proofs { proofs.answered(answer) }
            effects += ready.probes.map { .probe($0) }
            let stepped = passGate()
            if ready.isEmpty, !stepped { return }
        }
    }
}
