import ClusterHealth
public import RaftCore
import WireFormat

/// One node of a cluster, as a pure value that does no I/O.
///
///     var node = Node(settings: settings, replica: replica)
///     var effects = node.start(at: moment)
///     // Carry out the effects in order, then hand in the next event:
///     effects = node.handle(.deadline, at: later)
///
/// Its main parts are these:
/// - `Replica`: consensus and the view.
/// - `Neighbours`: the endpoints to dial, the nodes to refuse, and the removed ones.
/// - `Admission`: bootstrapping a cluster, joining one, and adding other nodes.
/// - `Commands`: requests of operators, done here or forwarded to the leader.
/// - `OwnList`, `OwnSources`: the targets from this node's files and imports, on their way to the leader.
/// - `ProbeOrders`: what this node's prober is to probe.
/// - `OwnURL`: the web URL that this node advertises.
///
/// It reads no clock and draws no random numbers, so a simulator runs exactly the node that production runs.
public struct Node: Sendable {
    public internal(set) var replica: Replica
    var neighbours: Neighbours
    var admission: Admission
    var commands = Commands()
    var transfers: [LeadershipTransfer] = []
    var timers = Timers()
    var restart: Restart
    /// Chooses the web URL that this node advertises. Nil if the node always advertises its configured URL.
    var ownURL: OwnURL?
    var leaderLink: LeaderLink?
    var ownList: OwnList
    var ownSources: OwnSources = OwnSources()
    var uploads: UploadTurns = UploadTurns()
    var probeOrders: ProbeOrders = ProbeOrders()
    /// The state that was last published to readers.
    public private(set) var published: ReplicaSnapshot

    private(set) var moment: Moment
    /// The inputs that are queued for the replica.
    private var steps: [ReplicaInput] = []
    private var effects: [NodeEffect] = []
    /// The endpoints of the last `NodeEffect.connect`.
    private var endpoints: [PeerEndpoint]?
    private var replicaDeadline = MonotonicInstant.never
    /// The deadline of the last `NodeEffect.setDeadline`, or nil once it has passed.
    private var deadline: MonotonicInstant?
    public private(set) var hasEnded = false

    public init(settings: NodeSettings, replica: Replica) {
        self.replica = replica
        published = replica.currentSnapshot
        moment = replica.moment
        neighbours = Neighbours(hello: settings.hello, firstPeers: settings.firstPeers, maximumGuests: settings.maximumGuests)
        admission = Admission(settings)
        ownList = OwnList(of: admission.own)
        restart = Restart(replica)
        if settings.prefersStoredHost { ownURL = OwnURL(configured: settings.own.webURL, status: published.status, at: now) }
        _ = neighbours.tell(replica.knownFloors)
        _ = neighbours.tell(waitsToHeal: replica.waitsToHeal)
        _ = neighbours.introduce(
            clusterID: admission.bootstrapsAlone && !admission.mayJoin ? admission.newClusterID : nil, asksToJoin: admission.joining != nil,
            voters: replica.voters, bootstrapsAlone: admission.bootstrapsAlone)
    }

    var now: MonotonicInstant { moment.monotonic }

    /// The members whose name is now used by a node with a different store, because their disks were wiped or replaced.
    public var membersWithoutTheirStore: [NodeID] { neighbours.membersWithoutTheirStore(at: now) }

    // MARK: Inputs

    /// Starts the node.
    ///
    /// - Returns: the effects to carry out, in order.
    public mutating func start(at moment: Moment) -> [NodeEffect] {
        beginStart(at: moment)
        while nextStep != nil { _ = step() }
        return takeEffects()
    }

    /// Takes one event.
    ///
    /// - Returns: the effects to carry out, in order.
    public mutating func handle(_ input: NodeInput, at moment: Moment) -> [NodeEffect] {
        begin(input, at: moment)
        while nextStep != nil { _ = step() }
        return takeEffects()
    }

    // MARK: In single steps

    // These methods do the work of `start` and `handle` one step at a time, so that the recorder and the simulator's checkers can observe
    // each input of the replica.

    /// Starts the node. Call `step` while there is a `nextStep`, then `takeEffects`.
    ///
    /// - Returns: the effects of the replica.
    @discardableResult
    public mutating func beginStart(at moment: Moment) -> [ReplicaEffect] {
        advance(to: moment)
        // Give the transport the hello first, because the hello now includes data from the store, such as the members' floors.
        emit(.greetWith(neighbours.hello))
        let effects = replica.start(at: moment)
        route(effects)
        refreshPeers()
        followStoredHost()
        beginRestart()
        beginJoining()
        return effects
    }

    /// Takes one event. Call `step` while there is a `nextStep`, then `takeEffects`.
    public mutating func begin(_ input: NodeInput, at moment: Moment) {
        guard !hasEnded else { return }
        advance(to: moment)
        switch input {
        case .network(let event): happened(event)
        case .portsOpened: portsOpened()
        case .deadline: deadlineReached()
        case .written(let number, let duration): hand(.written(number, duration: duration))
        case .snapshotEncoded(let snapshot): hand(.snapshotEncoded(snapshot))
        case .finished(let outcome):
            if case .compared(let position, let report, let flaw) = outcome.value {
                send(report, flaw: flaw, ofSourceAt: position)
            } else {
                hand(.finished(outcome))
            }
        case .slept(let duration): hand(.slept(duration))
        case .sample(let sample): hand(.sample(sample))
        case .targetsObserved(let report): hand(.targetsObserved(report))
        case .ownList(let list, let formerReadings):
            ownList.received(list, formerReadings: formerReadings)
            tellOwnList()
        case .ownEdit(let edit):
            ownList.received(edit)
            tellOwnList()
        case .polled(let poll): polled(poll)
        case .leadershipCheckRequested(let ticket, let budget):
            timers.set(.leadershipCheck(ticket), at: now + budget)
            hand(.leadershipCheckRequested(ticket: ticket))
        case .command(.transferLeadership(let target), let ticket, let budget): beginTransfer(to: target, ticket: ticket, within: budget)
        case .command(let command, let ticket, let budget): begin(command, for: .operator(ticket: ticket), within: budget)
        case .lookup(let lookup, let member, let ticket): look(lookup, replacing: member, ticket: ticket)
        case .stopping:
            hand(.stopping)
            // If this node belongs to no cluster, there is nobody to tell of the stop, so the shutdown may continue at once.
            if replica.membership == nil { emit(.stopAnnounced) }
        }
    }

    /// The next queued input of the replica, or nil if there is none.
    ///
    /// The getter changes nothing. It is `mutating` because the caller would otherwise copy the whole node, which takes 8 kB.
    public var nextStep: ReplicaInput? { mutating get { hasEnded ? nil : steps.first } }

    /// Passes the next queued input to the replica.
    ///
    /// - Returns: the replica's effects, for observation only. `takeEffects` returns what the caller must carry out.
    public mutating func step() -> [ReplicaEffect] {
        guard !hasEnded, !steps.isEmpty else { return [] }
        let effects = replica.handle(steps.removeFirst(), at: moment)
        route(effects)
        return effects
    }

    /// The effects of the last event, in order.
    public mutating func takeEffects() -> [NodeEffect] {
        let next = min(replicaDeadline, timers.next)
        if next != deadline, !hasEnded {
            deadline = next
            effects.append(.setDeadline(next))
        }
        defer { effects = [] }
        return effects
    }

    // MARK: Shared by all parts

    /// Queues an input for the replica.
    mutating func hand(_ input: ReplicaInput) { steps.append(input) }

    mutating func emit(_ effect: NodeEffect) {
        guard !hasEnded else { return }
        effects.append(effect)
        if case .end = effect { hasEnded = true }
    }

    private mutating func advance(to moment: Moment) {
        self.moment = Moment(monotonic: max(self.moment.monotonic, moment.monotonic), wall: moment.wall)
    }

    private mutating func deadlineReached() {
        deadline = nil
        while let event = timers.takeDue(at: now) { due(event) }
        guard replicaDeadline <= now else { return }
        replicaDeadline = .never
        hand(.deadline)
    }

    private mutating func due(_ event: Timers.Event) {
        switch event {
        case .askToJoin: askToJoin()
        case .bootstrapTimedOut: joinUnlessBootstrapMember()
        case .joinForwarded(let sequence): admission.forgetForwarded(sequence)
        case .leadershipCheck(let ticket):
            hand(.leadershipCheckAbandoned(ticket: ticket))
            emit(.respondToLeadershipCheck(ticket: ticket, .failed(replica.leadershipCheckFailureAtExpiry)))
        case .request(let ticket):
            hand(.requestAbandoned(ticket: ticket))
            finish(ticket, nil)
        case .retry(let ticket): retry(ticket)
        case .commandForwarded(let sequence): giveUp(sequence)
        case .lookup(let ticket): giveUpLookup(ticket)
        case .transfers: followTransfers()
        case .checkAddresses: checkAddresses()
        case .passOnMoves: passOnMoves()
        case .suspicion(let member): tellSuspicion(of: member)
        case .tellOwnList: tellOwnList()
        case .reportPolls: reportPolls()
        case .votersWaitedFor: endRestart()
        }
    }

    // MARK: Effects of the replica

    private mutating func route(_ effects: [ReplicaEffect]) {
        for effect in effects where !hasEnded { route(effect) }
        if !hasEnded { doubtForwarded() }
    }

    private mutating func route(_ effect: ReplicaEffect) {
        switch effect {
        case .write(let batch):
            emit(.write(batch))
            tellFloors()
        case .send(let message, var health, let peer):
            if case .heartbeat = message.body { health?.uploader = uploads.uploader(at: now) }
            emit(.send(.raft(message, health), to: peer))
        case .setDeadline(let deadline): replicaDeadline = deadline
        case .respondToLeadershipCheck(let ticket, let outcome):
            // The request may just have timed out, in which case it has had its response already.
            if timers.cancel(.leadershipCheck(ticket)) { emit(.respondToLeadershipCheck(ticket: ticket, outcome)) }
        case .publish(let snapshot): publish(snapshot)
        case .probe(let peer): emit(.probe(peer))
        case .connect(let members): connect(members)
        case .log(.cannotHeal(let obstacle)): emit(.end(.storeWentBack(own.name, obstacle)))
        case .log(let fact):
            emit(.log(fact))
            if case .logTruncated(let index) = fact { noteTruncation(from: index) }
            if case .forked = fact { emit(.keepReplacedHistory) }
        case .transition(let transition): tell(transition)
        case .unwatched(let gap): emit(.unwatched(gap))
        case .targetSetEvent(let event): emit(.targetSetEvent(event))
        case .stopAnnounced: emit(.stopAnnounced)
        case .transferRefused(let refusal): cannotHandOver(refusal)
        case .respondToRequest(let ticket, let outcome): finish(ticket, outcome)
        case .encodeSnapshot(let request): emit(.encodeSnapshot(request))
        case .run(let job): emit(.run(job))
        case .removed: emit(.end(.removed))
        case .divergenceSuspected(let reason): emit(.divergenceSuspected(reason))
        case .diverged(let reason): emit(.end(.diverged(reason, member: own.name)))
        }
    }

    private mutating func publish(_ new: ReplicaSnapshot) {
        published = new
        emit(.publish(new))
        let leader = new.status.leader
        let isNews = neighbours.follows(leader, applied: new.view.membership, removed: replica.removed.incarnations)
        tellFloors()
        if neighbours.tell(waitsToHeal: replica.waitsToHeal) { emit(.greetWith(neighbours.hello)) }
        if isNews, new.status.role == .leader { scheduleAddressCheck() }
        if leader != nil {
            admission.expulsion.follows()
            endRestart()
        }
        if admission.joining?.learn(applied: new.view.membership) == true { introduce() }
        let isStricter = neighbours.demand(new.view.targetSet.requiredLevel)
        if isNews || isStricter, replica.membership != nil { refreshPeers() }
        followTargetSet()
        followTransfers()
        followStoredHost()
    }

    /// Handles `ReplicaEffect.connect`. `members` may include removed members that still have to be told of their removal.
    private mutating func connect(_ members: [Membership.Member]) {
        guard let membership = replica.membership else { return }
        endBootstrap(in: membership)
        introduce()
        neighbours.connect(members, governing: membership)
        scheduleMoves()
        refreshPeers()
    }

    /// Puts the cluster's ID and voters into the hello that this node sends on new connections.
    private mutating func introduce() {
        guard let membership = replica.membership else { return }
        let isNews = neighbours.introduce(
            clusterID: membership.clusterID, asksToJoin: admission.joining?.hasBelonged == false, voters: replica.voters)
        if isNews { emit(.greetWith(neighbours.hello)) }
    }

    /// Updates the endpoints to dial, and checks all open connections again.
    mutating func refreshPeers() {
        let refused = neighbours.refuseAgain(dialling: dialEndpoints())
        for (neighbour, refusal) in refused {
            emit(.refuse(neighbour.connection, refusal))
            lost(neighbour)
        }
        // Compute the endpoints again, because this node no longer dials a non-member that it has just refused.
        if !refused.isEmpty { _ = dialEndpoints() }
        for connection in neighbours.newlyTrusted() { emit(.trust(connection)) }
    }

    private mutating func dialEndpoints() -> [PeerEndpoint] {
        let wanted = neighbours.endpoints(looks: commands.lookups.map { PeerEndpoint(name: $0.lookup.name, address: $0.lookup.address) })
        if wanted != endpoints {
            endpoints = wanted
            emit(.connect(wanted))
        }
        return wanted
    }

    // MARK: Log messages

    private mutating func tell(_ transition: ClusterHealthView.Transition) {
        // Delay the warning about a suspect member, because that state usually ends in a moment: the member is declared down, or is reached
        // again.
        if transition.to == .suspect { timers.set(.suspicion(transition.member), at: now + Node.suspicionTimeout) }
        emit(.transition(transition))
    }

    private mutating func tellSuspicion(of member: NodeID) {
        guard let row = published.view.rows[member], row.state == .suspect else { return }
        emit(.tell(.warning, "\(row.name) is suspect: some members have lost contact with it, but no majority"))
    }

    private static let suspicionTimeout = Duration.seconds(3)

    /// Lets a leader's shutdown continue although no voter can take over. A warning is logged if there are other voters and none of them is
    /// usable.
    private mutating func cannotHandOver(_ refusal: TransferRefusal) {
        if refusal == .noSuchVoter, replica.membership?.voters.count ?? 0 > 1 {
            emit(.tell(.warning, "cannot hand over leadership: no other voter responds"))
        }
        emit(.stopAnnounced)
    }

    /// This node as a member of a cluster.
    public var own: Membership.Member { admission.own }

    /// The endpoints that this node dials before it knows a configuration.
    public var firstPeers: [PeerEndpoint] { neighbours.firstPeers }

    /// The name of a member, or of a non-member that has connected to this node.
    public func name(of node: NodeID) -> String? {
        published.status.membership?.member(node)?.name ?? neighbours.greetedName(of: node)
    }
}
