import ClusterHealth
import ClusterTransport
import Dispatch
import EventLoops
import LogStorage
import Logging
import NodeReplica
import RaftCore
import Synchronization
import WireFormat

/// Carries out the effects of a `Node`, in order. It decides nothing.
///
/// The driver runs on the transport's event loop. So frames, timers and write confirmations reach the node one at a time, and received
/// frames are handled before a timer that became due meanwhile.
actor NodeDriver {
    nonisolated let executor: LoopExecutor
    nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe executor.asUnownedSerialExecutor() }

    private(set) var node: Node
    let store: LogStore
    private let recorder: FlightRecorder?
    let logger: Logger
    var relapses: RelapseLog = RelapseLog()
    /// The inbox for timeline events. Nil if event recording is turned off.
    nonisolated let events: EventInbox?
    /// The received frames for `PeerQuestions`, each with the member that sent it.
    nonisolated let timelineFrames:
        (stream: AsyncStream<(TimelineFrame, NodeID)>, continuation: AsyncStream<(TimelineFrame, NodeID)>.Continuation) =
            AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(64))
    private(set) var transport: ClusterTransport?
    private(set) var watcher: TargetWatcher?
    /// The requests for measurements that are in flight, by sequence number.
    var polls: [UInt64: MeasurementPoll] = [:]
    private var timer: IOLoop.Timer?
    private let snapshotQueue = DispatchQueue(label: "snapshot")
    private let jobQueue: DispatchQueue = DispatchQueue(label: "jobs")
    /// The queue for jobs that apply log entries. It is separate from `jobQueue`, so that other jobs cannot delay the view.
    private let applyQueue: DispatchQueue = DispatchQueue(label: "apply")
    private var sleep: SleepWatch = SleepWatch()
    private(set) var askers = Askers()
    private let published: Mutex<ReplicaSnapshot>
    /// When a leader last replaced committed entries of this store.
    nonisolated let historyReplacedAt: Mutex<WallTime?> = Mutex(nil)
    /// Why the node could not go on; nil while it runs, and after a shutdown.
    private(set) var failure: (any Error)?
    private let ended: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) = AsyncStream.makeStream()

    /// Creates the driver. Call `start` to run the node.
    ///
    /// - Parameter recorder: keeps the inputs of the replica and their effects; nil without `--debug.record`.
    init(executor: LoopExecutor, node: Node, store: LogStore, recorder: FlightRecorder?, events: EventInbox?, logger: Logger) {
        self.events = events
        self.executor = executor
        self.node = node
        self.store = store
        self.recorder = recorder
        self.logger = logger
        published = Mutex(node.published)
    }

    // MARK: For everyone

    /// The newest published state, without a leadership check.
    nonisolated var snapshot: ReplicaSnapshot { published.withLock { $0 } }

    /// Now, by the cluster's wall time. Use it for all that is replicated or deleted by date.
    nonisolated var wall: WallTime { SystemClock.moment().wall(by: published.withLock { $0.agreedTime }) }

    /// Returns when the node has ended, or the task is cancelled. Only one task may wait.
    func waitForEnd() async { for await _ in ended.stream {} }

    /// Attaches the transport and the prober, and starts the node.
    func start(transport: ClusterTransport, watcher: TargetWatcher) {
        self.transport = transport
        self.watcher = watcher
        let moment = SystemClock.moment()
        recorder?.record(.start, at: moment)
        let effects = node.beginStart(at: moment)
        recorder?.record(effects)
        finishSteps(at: moment)
    }

    /// Runs a leadership check (ReadIndex), with `budget` as its timeout.
    func checkLeadership(within budget: Duration) async -> LeadershipCheckOutcome {
        await withCheckedContinuation { continuation in
            let ticket = askers.add(.leadershipCheck(continuation))
            perform(.leadershipCheckRequested(ticket: ticket, within: budget))
        }
    }

    /// Carries out an operator's command.
    ///
    /// - Returns: the command's outcome, which is `.unknown` after a timeout.
    func request(_ command: OperatorRequest.Command, within budget: Duration) async -> OperatorOutcome {
        await withCheckedContinuation { continuation in
            let ticket = askers.add(.command(continuation))
            perform(.command(command, ticket: ticket, within: budget))
        }
    }

    /// Looks up the node that waits to join at an address.
    ///
    /// - Parameter member: the member that the node replaces, or nil if the node is only added.
    func look(_ lookup: NodeLookup, replacing member: NodeID?) async -> NodeLookup.Outcome {
        await withCheckedContinuation { continuation in
            let ticket = askers.add(.lookup(continuation))
            perform(.lookup(lookup, replacing: member, ticket: ticket))
        }
    }

    /// Hands leadership over and announces the stop; returns once that is done or the time is up.
    func stop(within budget: Duration) async {
        await withCheckedContinuation { continuation in
            let ticket = askers.add(.stop(continuation))
            executor.loop.schedule(after: budget) {
                self.assumeIsolated { $0.askers.respond(ticket, .stopped) }
            }
            perform(.stopping)
        }
    }

    func send(_ frame: TimelineFrame, to peer: NodeID) { transport?.send(.timeline(frame), to: peer) }

    /// Cancels the timer, and fails the requests of all waiting tasks.
    func shutDown() { end(with: nil) }

    // MARK: On the event loop

    /// Takes the transport's events, in order, on its event loop.
    nonisolated func handle(_ event: NetworkEvent) { assumeIsolated { $0.route(event) } }

    /// Takes a report of the prober, on the event loop.
    nonisolated func received(_ report: TargetReport) { assumeIsolated { $0.perform(.targetsObserved(report)) } }

    func perform(_ input: NodeInput) {
        if let duration = sleep.takeNew() { perform(.slept(duration)) }
        guard !askers.isClosed else { return askers.respondToAll() }
        let moment = SystemClock.moment()
        node.begin(input, at: moment)
        finishSteps(at: moment)
    }

    private func finishSteps(at moment: Moment) {
        while let step = node.nextStep {
            recorder?.record(RecordedInput(step), at: moment)
            let effects = node.step()
            recorder?.record(effects)
        }
        carryOut(node.takeEffects())
    }

    func carryOut(_ effects: [NodeEffect]) {
        for effect in effects {
            if askers.isClosed { return }
            switch effect {
            case .write(let batch): write(batch)
            case .encodeSnapshot(let request): encode(request)
            case .run(let job): run(job)
            case .setDeadline(let deadline): setTimer(deadline)
            case .greetWith(let hello): transport?.greet(with: hello)
            case .connect(let peers): transport?.setPeers(peers)
            case .probe(let peer): transport?.probe(peer)
            case .accept(let connection, let isTrusted): transport?.accept(connection, isTrusted: isTrusted)
            case .trust(let connection): transport?.trust(connection)
            case .refuse(let connection, let refusal): transport?.refuse(connection, refusal)
            case .close(let connection, let rejection): transport?.close(connection, saying: rejection)
            case .send(let frame, let peer): transport?.send(frame, to: peer)
            case .watch(let order): watcher?.watch(order)
            case .requestProbes(let requests): watcher?.ask(requests)
            case .respondToLeadershipCheck(let ticket, let outcome): askers.respond(ticket, .leadershipCheck(outcome))
            case .respondToCommand(let ticket, let outcome): askers.respond(ticket, .command(outcome))
            case .respondToLookup(let ticket, let outcome): askers.respond(ticket, .lookup(outcome))
            case .stopAnnounced: askers.respondToStops()
            case .publish(let snapshot):
                logCatchingUp(snapshot)
                logPlans(snapshot)
                logHeldLines()
                events?.add(snapshot, after: self.snapshot)
                published.withLock { $0 = snapshot }
            case .log(let fact): log(fact)
            case .transition(let transition): log(transition)
            case .unwatched(let gap): log(gap)
            case .targetSetEvent(let event): log(event)
            case .tell(let urgency, let line): logger.log(level: urgency.level, "\(line)")
            case .divergenceSuspected(let reason): logger.error("\(reason)")
            case .keepReplacedHistory: keepReplacedHistory()
            case .end(let failure): end(with: failure)
            }
        }
    }

    private func write(_ batch: StorageBatch) {
        store.write(batch.writes) { result in
            self.executor.execute {
                self.assumeIsolated { $0.wrote(batch.number, result) }
            }
        }
    }

    private func wrote(_ number: WriteNumber, _ result: Result<Duration, any Error>) {
        switch result {
        case .success(let duration): perform(.written(number, duration: duration))
        case .failure(let error): end(with: error)
        }
    }

    /// Encodes a snapshot off the event loop, because a large snapshot would delay heartbeats there.
    private func encode(_ request: SnapshotRequest) {
        snapshotQueue.async {
            let snapshot = request.encoded()
            self.executor.execute {
                self.assumeIsolated { $0.perform(.snapshotEncoded(snapshot)) }
            }
        }
    }

    private func run(_ job: Job) {
        (job.kind == .apply ? applyQueue : jobQueue).async {
            let outcome: Job.Outcome = job.run()
            self.executor.execute {
                self.assumeIsolated { $0.perform(.finished(outcome)) }
                // Release the job off the event loop. It holds the last copy of the former targets, and freeing them is slow.
                self.jobQueue.async { withExtendedLifetime(job) {} }
            }
        }
    }

    private func setTimer(_ deadline: MonotonicInstant) {
        executor.loop.cancel(timer)
        guard deadline < .never else { return timer = nil }
        let wait = max(.zero, deadline - SystemClock.moment().monotonic)
        timer = executor.loop.schedule(after: wait) {
            self.assumeIsolated { $0.perform(.deadline) }
        }
    }

    /// Stops the driver at a shutdown or after a failure. From then on, nothing may be stored or sent for the node.
    private func end(with error: (any Error)?) {
        guard !askers.isClosed else { return }
        executor.loop.cancel(timer)
        failure = error
        ended.continuation.finish()
        askers.close()
    }
}

extension NodeEffect.Urgency {
    fileprivate var level: Logger.Level {
        switch self {
        case .debug: .debug
        case .notice: .notice
        case .warning: .warning
        case .error: .error
        }
    }
}
