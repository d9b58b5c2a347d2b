import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// One run: a cluster of the same replicas as production, over a virtual clock, network and disks, in one thread, from one seed.
///
/// Everything that happens is an event of the heap, every choice is drawn from the seed, and the checkers are called after every input.
struct Simulator {
    let plan: RunPlan
    let configuration: ReplicaConfiguration
    var random: RandomSource
    /// True virtual time, in nanoseconds.
    var now: Int64 = 0
    var heap = EventHeap<SimulatedEvent>()
    var machines: [Machine] = []
    /// By from × machines + to.
    var links: [Link] = []
    var checkers: Checkers
    var report: RunReport
    var hash = Digest()
    /// Given each event's line, when a trace is wanted.
    var trace: ((String) -> Void)?
    /// Called before each input with its number.
    var announce: ((Int) -> Void)?
    /// Whose inputs are recorded.
    var recording: RecordingRequest?

    var bootstrapping: Membership
    var phase = Phase.forming
    var phaseNumber = 0
    var phaseBegan: Int64 = 0
    /// How long the jobs that apply entries have been made to wait in this phase, and the phase was not extended for.
    var applyDelays: Int64 = 0
    /// The plan's scenario, until its assertion was reached.
    var pendingScenario: Scenario?
    /// Of a bootstrap that never became durable.
    var lostClusterID: ClusterID?
    var weather = Weather()
    var activeFaults: [Int: ActiveFault] = [:]
    var lastFault = 0
    var lastTicket: UInt64 = 0
    /// The view at the newest index anybody has applied, against which transitions are told.
    var newestStates: NodeMap<MemberState> = NodeMap()
    var newestApplied = LogIndex.zero
    var isOver = false
    /// In calm, whom nobody may take leadership from: only others ended, froze or came back.
    var undisturbedLeader: NodeID?
    /// The one thing that happens in calm, and the last command that was carried out.
    var drill: Drill?
    var drilled: UInt64 = 0
    /// The machine whose view is changed by hand, and when it noticed.
    var planted: (slot: Int, noticedAt: Int64?)?
    var restarts = 0
    var refusedStores = 0
    var wipedRefused = 0
    var removedStopped = 0
    var strangersRefused = 0
    var realOpenings = 0
    var rollbacksNoticed = 0
    var storesHealed: Int = 0
    var healingsBesideLeader: Int = 0
    var elections = 0
    var leadersDeposed = 0
    /// Connections that no simulated machine stands behind.
    var strangeConnections: UInt32 = 0
    /// What the node that was greeted last has answered on such a connection.
    var greetingVerdict: GreetingVerdict?
    /// How often a node has said that two processes speak for one store, and whether it is being shown that.
    var twinsTold = 0
    var isShowingTwins = false
    /// The latest answer to an operator who named a node by its address.
    var lookupAnswer: (ticket: UInt64, outcome: NodeLookup.Outcome)?
    /// Some process has run on a copy of another's store.
    var hasClones = false
    /// The changes of the configuration that an operator has asked for lately. Each may still come about until then.
    var wantedChanges: [(change: MembershipChange, until: Int64)] = []
    var lastMove = 0
    /// The machine whose address changes.
    var movingSlot: Int?
    let makeStore: StoreMaker
    var targets: TargetWorld
    /// Present in a story, whose nodes' doings are told.
    var story: StoryNews?

    /// - Parameter targets: the targets; nil to draw them from the plan's seed.
    /// - Throws: when the plan's settings are no valid configuration, which is a mistake of the plan.
    init(
        plan: RunPlan, targets targetPlan: TargetPlan? = nil, makeStore: @escaping StoreMaker = RunRequest.makeModelledStore,
        trace: ((String) -> Void)? = nil,
        announce: ((Int) -> Void)? = nil
    ) throws {
        self.plan = plan
        pendingScenario = plan.scenario
        self.makeStore = makeStore
        self.trace = trace
        self.announce = announce
        configuration = try plan.replicaConfiguration()
        random = RandomSource(seed: plan.seed)
        let drawn: TargetPlan = try targetPlan ?? TargetPlan(plan)
        report = RunReport(seed: plan.seed, plan: plan.summary + (drawn.probers == .all ? "" : " probers"))
        let inside = plan.voters + plan.learners
        let count = inside + plan.spares
        var members: [Membership.Member] = []
        for slot in 0..<count {
            let identity = Identity(number: slot, salt: random.next() >> 24)
            let name = "m\(slot)"
            let store = makeStore(name, identity.id)
            var machine = Machine(
                slot: slot, name: name, identity: identity, store: store, clock: VirtualClock(origin: random.number(from: 0, to: 1 << 50)),
                address: "\(name):1")
            if slot >= inside { machine.state = .outside }
            machine.isJoining = slot >= plan.voters
            machines.append(machine)
            guard slot < plan.voters else { continue }
            members.append(
                Membership.Member(id: identity.id, name: name, role: .voter, address: "\(name):1", webURL: "http://\(name)"))
        }
        links = Array(repeating: Link(), count: count * count)
        targets = TargetWorld(drawn, machines: count, seed: plan.seed)
        bootstrapping = Membership(clusterID: ClusterID(high: random.next(), low: random.next()), members: members)
        checkers = Checkers(
            bootstrapping: bootstrapping, configuration, members: count, plan)
        for _ in machines { checkers.ledger.addDisk() }
    }

    /// Runs to the end of the plan, or to the first violation.
    mutating func run() -> RunReport {
        do throws(Violation) {
            try begin()
            while !isOver, let (at, event) = heap.pop() {
                now = max(now, at)
                try take(event)
            }
        } catch {
            report.violation = error
        }
        finishReport()
        return report
    }

    private mutating func finishReport() {
        report.virtualMilliseconds = now / RunPlan.millisecond
        report.hash = hash.value
        for kind in checkers.ledger.configurations.changes { report.faults.count(kind) }
        if checkers.wall.roundsDespiteClock > 0 { report.faults.count(.wrongClockLed) }
        report.outcomes = [
            checkers.electionSafety.leaders.count, checkers.ledger.committed.count, checkers.scrapes.served, checkers.scrapes.refused,
            restarts, refusedStores, checkers.snapshots.taken, checkers.snapshots.installed, checkers.detector.transitions,
            checkers.detector.alarmsAmidFaults, wipedRefused, removedStopped, strangersRefused, realOpenings,
            rollbacksNoticed, elections, leadersDeposed, storesHealed, healingsBesideLeader,
        ]
        for time in checkers.liveness.times { report.recoveryDelays.add(time / RunPlan.millisecond) }
        for time in checkers.detector.falseDownTimes { report.falseDownDurations.add(time / RunPlan.millisecond) }
        for time in checkers.detector.detectionTimes { report.detectionDelays.add(time / RunPlan.millisecond) }
    }

    mutating func begin() throws(Violation) {
        // By itself, so that the run is the same with and without.
        var rehearsed = RandomSource(seed: plan.seed &* 0x9E6C_63D1 &+ 0x0E4E)
        try ViewRehearsal.check(&rehearsed)
        if targets.plan.isOn { try ProberRehearsal.check(targets.plan.timing, &targets.random) }
        let late = plan.isFoundingTroubled && plan.scenario == nil ? expectLateFounder() : nil
        if plan.scenario?.losesBootstrap == true { machines[0].diskStalledUntil = Simulator.forGood }
        for slot in machines.indices {
            if machines[slot].state == .outside || slot == late {
                checkers.detector.faultBegan(at: slot, now)
            } else {
                try start(slot)
            }
        }
        heap.push(.scrape, at: plan.timing.scrapeInterval)
        for position in plan.faults.indices { scheduleFault(position) }
        scheduleTargetFaults()
        beginPhase(plan.isFoundingTroubled ? .bootstrapping : .forming)
    }

    mutating func take(_ event: SimulatedEvent) throws(Violation) {
        switch event {
        case .deliver(let delivery): try arrived(delivery)
        case .timer(let slot, let boot): try timerFired(slot, boot)
        case .written(let slot, let boot): try writeEnded(slot, boot)
        case .sample(let slot, let boot): try sample(slot, boot)
        case .ping(let slot, let boot): ping(slot, boot)
        case .dial(let from, let to, let attempt): try dial(from, to, attempt)
        case .closed(let from, let to, let connection, let atDialer): try closed(from, to, connection, atDialer: atDialer)
        case .unacknowledged(let from, let to, let connection): unacknowledged(from, to, connection)
        case .start(let slot): try restart(slot)
        case .thaw(let slot, let boot): try thaw(slot, boot)
        case .stopWaited(let slot, let boot): try stopWaited(slot, boot)
        case .encoded(let slot, let boot, let request):
            if machines[slot].boot == boot { try feed(.snapshotEncoded(request.encoded()), to: slot) }
        case .finished(let slot, let boot, let job): if machines[slot].boot == boot { try feed(.finished(job.run()), to: slot) }
        case .fault(let position): try faultDue(position)
        case .faultEnds(let number): try endFault(number)
        case .scrape: try scrape()
        case .scrapeWaited(let slot, let boot, let ticket, let askedAt): try scrapeWaited(slot, boot, ticket, askedAt: askedAt)
        case .phaseEnds(let number): try phaseEnded(number)
        case .founderWiped(let slot):
            if phase == .bootstrapping { try wipeFounder(slot, for: random.around(plan.timing.heartbeat)) }
        case .cloneDials(let fault, let slot, let boot): try cloneDials(fault, of: slot, boot: boot)
        case .strangeCloses(let slot, let boot, let connection): try strangeCloses(slot, boot, connection)
        case .hastyChange(let slot, let boot): try askInHaste(slot, boot)
        case .commandWaited(let slot, let boot, let ticket, let askedAt): try commandWaited(slot, boot, ticket, askedAt: askedAt)
        case .targets(let event): try take(event)
        }
    }

    /// The machine that holds an incarnation's store; nil when none does any more.
    func slot(of id: NodeID) -> Int? { machines.firstIndex { $0.identity.id == id } }
}
