import ClusterHealth
public import RaftCore
import WireFormat

/// One node of a cluster, without input or output.
///
///     var node = Node(settings: settings, replica: replica)
///     var effects = node.start(at: moment)
///     // Carry out the effects in order, then hand in the next event:
///     effects = node.handle(.deadline, at: later)
///
/// It is made of four parts:
/// - `Replica`: consensus and the view.
/// - `Neighbours`: the endpoints to dial, the nodes to refuse, and the removed ones.
/// - `Admission`: founding a cluster, joining one, and taking others in.
/// - `Commands`: requests of operators, done here or forwarded to the leader.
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
    /// Nil when the configured URL always holds.
    var ownURL: OwnURL?
    var ownList = OwnList()
    var ownSources: [OwnSource] = []
    var leaderLink: LeaderLink?
    var uploadTurn: UploadTurn?
    /// Who has the turn, by the leader's last heartbeat.
    var toldUploader: NodeID?
    /// The targets last asked for.
    var watchOrder = WatchOrder(roster: Roster(), turn: 0, places: 1)
    var wantedProbes: ProbeWishes = ProbeWishes()
    /// The newest state that readers have.
    public private(set) var published: ReplicaSnapshot

    private(set) var moment: Moment
    /// Inputs that the replica takes next.
    private var steps: [ReplicaInput] = []
    private var effects: [NodeEffect] = []
    /// The endpoints last asked for.
    private var endpoints: [PeerEndpoint]?
    private var replicaDeadline = MonotonicInstant.never
    /// The deadline last asked for; nil once it has passed.
    private var deadline: MonotonicInstant?
    public private(set) var hasEnded = false

    public init(settings: NodeSettings, replica: Replica) {
        self.replica = replica
        published = replica.currentSnapshot
        moment = replica.moment
        neighbours = Neighbours(hello: settings.hello, firstPeers: settings.firstPeers, maximumGuests: settings.maximumGuests)
        admission = Admission(settings)
        restart = Restart(replica)
        if settings.prefersStoredHost { ownURL = OwnURL(configured: settings.own.webURL, status: published.status, at: now) }
        ownList.isProtected = settings.protectsList
        _ = neighbours.tell(replica.knownFloors)
        _ = neighbours.tell(waitsToHeal: replica.waitsToHeal)
        _ = neighbours.introduce(
            clusterID: admission.foundsAlone && !admission.mayJoin ? admission.newClusterID : nil, asksToJoin: admission.joining != nil,
            voters: replica.voters, foundsAlone: admission.foundsAlone)
    }

    var now: MonotonicInstant { moment.monotonic }

    /// The members in whose place a node with another store answers: their disks were emptied or replaced.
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

    // The same as above, for a recorder or the checkers of a simulator, which watch the replica.

    /// Starts the node. Call `step` while there is a `nextStep`, then `takeEffects`.
    ///
    /// - Returns: the effects of the replica.
    @discardableResult
    public mutating func beginStart(at moment: Moment) -> [ReplicaEffect] {
        advance(to: moment)
        // The hello has news from the store, such as the members' floors.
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
        case .polled(let poll): polled(poll)
        case .proofRequested(let ticket, let budget):
            timers.set(.proof(ticket), at: now + budget)
            hand(.proofRequested(ticket: ticket))
        case .command(.transferLeadership(let target), let ticket, let budget): beginTransfer(to: target, ticket: ticket, within: budget)
        case .command(let command, let ticket, let budget): begin(command, for: .operator(ticket: ticket), within: budget)
        case .lookup(let lookup, let member, let ticket): look(lookup, replacing: member, ticket: ticket)
        case .stopping:
            hand(.stopping)
            // A node without a cluster has no member to tell.
            if replica.membership == nil { emit(.stopAnnounced) }
        }
    }

    /// The next input of the replica; nil when it has taken all.
    public var nextStep: ReplicaInput? { hasEnded ? nil : steps.first }

    /// Lets the replica take its next input.
    ///
    /// - Returns: its effects. They are part of `takeEffects` already.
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

    /// Has the replica take an input after those that wait already.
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
        case .laterMembersWaitedFor: allowFounding()
        case .foundersWaitedFor: joinUnlessFounder()
        case .joinForwarded(let sequence): admission.forgetForwarded(sequence)
        case .proof(let ticket):
            hand(.proofAbandoned(ticket: ticket))
            emit(.answerProof(ticket: ticket, .failed(replica.proofFailureAtExpiry)))
        case .request(let ticket):
            hand(.requestAbandoned(ticket: ticket))
            finish(ticket, nil)
        case .retry(let ticket): retry(ticket)
        case .commandForwarded(let sequence): giveUp(sequence)
        case .lookup(let ticket): end(ticket, .nothing("no response from there"))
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
            if case .heartbeat = message.body { health?.uploader = uploader }
            emit(.send(.raft(message, health), to: peer))
        case .setDeadline(let deadline): replicaDeadline = deadline
        case .answerProof(let ticket, let outcome):
            // Its time may have ended in this very moment.
            if timers.cancel(.proof(ticket)) { emit(.answerProof(ticket: ticket, outcome)) }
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
        case .rosterEvent(let event): emit(.rosterEvent(event))
        case .stopAnnounced: emit(.stopAnnounced)
        case .transferRefused(let refusal): cannotHandOver(refusal)
        case .answerRequest(let ticket, let outcome): finish(ticket, outcome)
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
        let isStricter = neighbours.demand(new.view.roster.requiredLevel)
        if isNews || isStricter, replica.membership != nil { refreshPeers() }
        if !timers.isSet(.tellOwnList) || isAwaitedUpgradeDone { tellOwnList() }
        reportPolls()
        explainOwnList()
        watchTargets()
        requestProbes()
        followTransfers()
        followStoredHost()
    }

    /// The replica wants connections with these members, and with those that must still hear of their removal.
    private mutating func connect(_ members: [Membership.Member]) {
        guard let membership = replica.membership else { return }
        endFounding(in: membership)
        introduce()
        neighbours.connect(members, governing: membership)
        scheduleMoves()
        refreshPeers()
    }

    /// Tells further connections to which cluster this node belongs.
    private mutating func introduce() {
        guard let membership = replica.membership else { return }
        let isNews = neighbours.introduce(
            clusterID: membership.clusterID, asksToJoin: admission.joining?.hasBelonged == false, voters: replica.voters)
        if isNews { emit(.greetWith(neighbours.hello)) }
    }

    /// Dials the right endpoints, and judges all connections again.
    mutating func refreshPeers() {
        let refused = neighbours.refuseAgain(dialling: dialEndpoints())
        for (neighbour, refusal) in refused {
            emit(.refuse(neighbour.connection, refusal))
            lost(neighbour)
        }
        // A guest that is refused is no longer dialled back.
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

    // MARK: News

    private mutating func tell(_ transition: ClusterHealthView.Transition) {
        // Most suspicions are over in a moment: the member is down, or it was reached again.
        if transition.to == .suspect { timers.set(.suspicion(transition.member), at: now + Node.suspicionPatience) }
        emit(.transition(transition))
    }

    private mutating func tellSuspicion(of member: NodeID) {
        guard let row = published.view.rows[member], row.state == .suspect else { return }
        emit(.tell(.warning, "\(row.name) is suspect: some members have lost contact with it, but no majority"))
    }

    private static let suspicionPatience = Duration.seconds(3)

    /// A leader that stops finds no successor. A cluster of one has none to find.
    private mutating func cannotHandOver(_ refusal: TransferRefusal) {
        if refusal == .noSuchVoter, replica.membership?.voters.count ?? 0 > 1 {
            emit(.tell(.warning, "cannot hand over leadership: no other voter responds"))
        }
        emit(.stopAnnounced)
    }

    /// This node as a member of a cluster.
    public var own: Membership.Member { admission.own }

    /// The endpoints that it dials before a membership is known.
    public var firstPeers: [PeerEndpoint] { neighbours.firstPeers }

    /// The name of a node, also of one that has only greeted this one.
    public func name(of node: NodeID) -> String? {
        published.status.membership?.member(node)?.name ?? neighbours.greetedName(of: node)
    }
}
