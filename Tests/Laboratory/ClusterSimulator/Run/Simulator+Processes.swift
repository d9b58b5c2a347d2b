import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Processes: their inputs, their effects, their ends and their starts.

extension Simulator {
    // MARK: Starting

    /// A process starts on what its store gives.
    mutating func start(_ slot: Int) throws(Violation) {
        let identity = machines[slot].identity
        switch try machines[slot].store.open() {
        case .refused(let error):
            try checkers.recovery.refused(identity.id, error, isDamaged: machines[slot].store.isDamaged)
            refusedStores += 1
            machines[slot].state = .lost
            tell(slot, "store refused: \(error)")
        case .recovered(let recovered, let undecided):
            checkers.decide(undecided, identity, recovered)
            if machines[slot].store.isReal { realOpenings += 1 }
            try checkers.recovery.recovered(identity.id, recovered, checkers.ledger.disks[identity.number])
            let moment = machines[slot].clock.moment(at: now)
            checkers.started(identity, at: moment.monotonic)
            machines[slot].isLater = plan.isMixed && random.number(below: 2) == 0
            if machines[slot].isLater { report.faults.count(.laterVersion) }
            let head = RecordingHead(
                programVersion: "simulated", id: identity.id, configuration: configuration, recovered: recovered, seed: random.next(),
                moment: moment)
            let node: SimulatedNode
            do throws(WireFormatError) {
                node = SimulatedNode(Node(settings: settings(slot, recovered), replica: try head.replica()))
            } catch {
                throw Violation("recovery", "\(identity.id) cannot read its own snapshot: \(error)")
            }
            machines[slot].boot += 1
            machines[slot].startedAt = now
            machines[slot].state = .running
            checkers.detector.back(slot)
            machines[slot].standing = Machine.Standing(node)
            machines[slot].node = node
            machines[slot].backlog = []
            machines[slot].deadline = .never
            machines[slot].armedAt = nil
            machines[slot].effectsUntilCrash = nil
            machines[slot].endpoints = []
            machines[slot].published = nil
            machines[slot].rollback?.isTold = false
            for peer in machines.indices where peer != slot { links[position(slot, peer)].learned = nil }
            tell(slot, "starts as boot \(machines[slot].boot) with a log after \(recovered.start)")
            beginRecording(head, on: slot)
            record(.start, at: moment, on: slot)
            let effects = node.start(at: moment)
            machines[slot].recorder?.effects(effects)
            let boot = machines[slot].boot
            while let next = node.nextStep { try step(next, of: node, on: slot, at: moment) }
            try carryOut(node.takeEffects(), on: slot)
            guard machines[slot].boot == boot, machines[slot].hasProcess else { return }
            heap.push(.sample(slot: slot, boot: boot), at: now)
            heap.push(.ping(slot: slot, boot: boot), at: now + random.number(from: 0, to: plan.timing.pingInterval))
            expectFile(slot)
            try feed(.portsOpened, to: slot)
        }
    }

    mutating func restart(_ slot: Int) throws(Violation) {
        guard case .down = machines[slot].state, !machines[slot].isAway else { return }
        restarts += 1
        try start(slot)
        if machines[slot].isRunning { checkers.detector.faultEnded(at: slot, now) }
    }

    // MARK: Inputs

    /// Hands an event to the process, or to its backlog while it is frozen.
    mutating func feed(_ input: NodeInput, to slot: Int) throws(Violation) {
        switch machines[slot].state {
        case .running: try perform(input, on: slot)
        case .frozen:
            if machines[slot].backlog.count < Simulator.maximumBacklog { machines[slot].backlog.append(input) }
        case .down, .lost, .outside: break
        }
    }

    private static let maximumBacklog = 65_536

    private mutating func perform(_ input: NodeInput, on slot: Int) throws(Violation) {
        guard let node = machines[slot].node else { return }
        let moment = machines[slot].clock.moment(at: now)
        let standing = machines[slot].standing
        node.begin(input, at: moment)
        while let next = node.nextStep { try step(next, of: node, on: slot, at: moment) }
        let boot = machines[slot].boot
        try carryOut(node.takeEffects(), on: slot)
        if machines[slot].standing != standing, machines[slot].boot == boot, machines[slot].isRunning { try look(at: slot, node) }
        if checkers.liveness.isWaiting { noteLevel() }
    }

    /// Holds what the node has told its readers against its state.
    private mutating func look(at slot: Int, _ node: SimulatedNode) throws(Violation) {
        let id = machines[slot].identity.id
        guard id != checkers.planted, let published = machines[slot].published else { return }
        try checkers.published.looked(published, of: id, machines[slot].standing, node, newestTerm: checkers.electionSafety.newestTerm)
        if targets.plan.isOn { try checkOrder(slot, published) }
    }

    /// The replica takes one input, before the eyes of all checkers.
    private mutating func step(_ input: ReplicaInput, of node: SimulatedNode, on slot: Int, at moment: Moment) throws(Violation) {
        let before = machines[slot].standing
        let lastTerm = before.isLeader ? node.inspectedTerm(at: before.last) ?? .zero : .zero
        report.events += 1
        announce?(report.events)
        record(RecordedInput(input), at: moment, on: slot)
        let voters = node.membership?.voters ?? []
        checkers.handedIn(
            input, to: machines[slot].identity.id, leading: before.isLeader ? before.term : nil,
            voters: voters, at: report.events, local: moment.monotonic)
        if case .bootstrap(let membership) = input {
            let id = machines[slot].identity.id
            try Founding.check(membership.members, against: bootstrapping, by: id, checkers.ledger) { founder in
                guard let other = machines.first(where: { $0.name == founder.name }), other.identity.id != founder.id else { return false }
                let seen = [links[position(slot, other.slot)].dialerSees, links[position(other.slot, slot)].acceptorSees]
                return seen.contains { $0?.identity == other.identity }
            }
            checkers.ledger.configurations.founded(membership)
        }
        checkers.wall.read(moment.wall, by: machines[slot].identity.id, isLeader: before.isLeader, voters: voters, at: now)
        let stale = checkers.peerMatch.handedIn(input, before, node)
        let effects = node.step()
        machines[slot].recorder?.effects(effects)
        let after = Machine.Standing(node)
        machines[slot].standing = after
        steppedOnCopy(input, from: before, on: slot)
        note(input, after, effects.count, on: slot)
        for index in stride(from: before.applied.rawValue, to: after.applied.rawValue, by: 1).map({ LogIndex($0 + 1) }) where after.isLeader
        {
            if case .command = node.inspectedEntry(at: index)?.content {
                checkers.scrapes.applied(index, after.term, local: moment.monotonic)
            }
        }
        for effect in effects {
            switch effect {
            case .respondToRequest(_, .membershipRefused(.nameTaken)): wipedRefused += 1
            case .log(.storageStalled(let isStalled)):
                let id = machines[slot].identity.id
                // A process that was frozen has yet to hear that its write is done.
                if hasRun(slot, machines[slot].boot, since: now - plan.timing.electionTimeout) {
                    try checkers.stalledDisk.said(isStalled, by: id, writing: writing(slot))
                }
            default: break
            }
        }
        let isNews = try checkers.stepped(
            machines[slot].identity, from: before, lastTerm: lastTerm, to: after, node, effects: effects.count, at: now,
            local: moment.monotonic)
        let proposedAt = checkers.scrapes.proposedLocally(after.commit, after.term)
        checkers.stalledDisk.stepped(machines[slot].identity.id, after, proposedAt: proposedAt, local: moment.monotonic)
        try checkers.peerMatch.stepped(machines[slot].identity.id, input, stale, after, node, checkers.ledger)
        try checkers.responded(
            input, effects, by: machines[slot].identity.id, to: after, node, local: moment.monotonic, writing: writing(slot))
        if case .deadline = input, after.isLeader {
            try checkers.awake(machines[slot].identity.id, node, local: moment.monotonic, writing: writing(slot))
        }
        if isNews { try noteView(node.inspectedView, at: after.applied) }
    }

    private mutating func note(_ input: ReplicaInput, _ standing: Machine.Standing, _ effects: Int, on slot: Int) {
        hash.add(UInt64(bitPattern: now))
        hash.add(UInt64(slot) << 32 | UInt64(effects))
        hash.add(standing.term.rawValue)
        hash.add(standing.commit.rawValue << 32 ^ standing.last.rawValue)
        guard trace != nil else { return }
        tell(
            slot,
            "\(words(for: input)) → term \(standing.term)\(standing.isLeader ? " leads" : "") log \(standing.last) durable "
                + "\(standing.durable) commit \(standing.commit) applied \(standing.applied) effects \(effects)")
    }

    /// Tells what the view at a newly reached index says other than the one before.
    private mutating func noteView(_ view: ClusterHealthView, at index: LogIndex) throws(Violation) {
        try checkers.transitionCounters.applied(index, view)
        guard index > newestApplied else { return }
        let proposedAt = (newestApplied.rawValue + 1...index.rawValue)
            .compactMap { checkers.scrapes.proposedAt($0, checkers.ledger.committed[Int($0) - 1].entry.term) }.min()
        newestApplied = index
        if targets.plan.isOn { try noteTargetSet(view.targetSet, at: index) }
        for (member, row) in view.rows {
            let from = newestStates[member] ?? .unknown
            guard from != row.state, let slot = slot(of: member) else { continue }
            newestStates[member] = row.state
            tell(slot, "is called \(row.state.label) at \(index)")
            try checkers.detector.changed(
                slot, row.name, from: from, to: row.state, isRunning: machines[slot].isRunning, reason: row.downReason,
                proposedAt: proposedAt ?? 0, at: now)
        }
    }

    // MARK: Effects

    mutating func carryOut(_ effects: [NodeEffect], on slot: Int) throws(Violation) {
        let boot = machines[slot].boot
        for effect in effects {
            guard machines[slot].boot == boot, machines[slot].hasProcess else { return }
            if let left = machines[slot].effectsUntilCrash {
                if left <= 0 { return try crash(slot, .crashBetweenEffects, for: random.around(plan.timing.electionTimeout)) }
                machines[slot].effectsUntilCrash = left - 1
            }
            try carryOut(effect, on: slot)
        }
    }

    private mutating func carryOut(_ effect: NodeEffect, on slot: Int) throws(Violation) {
        let identity = machines[slot].identity
        if story != nil { noteStory(effect, by: slot) }
        switch effect {
        case .write(let batch):
            for write in batch.writes { try checkers.handedOut(write, identity) }
            try beginWrite(batch, on: slot)
        case .send(let frame, let peer):
            if case .raft(let message, let health) = frame {
                try checkVote(message, onCopyOf: slot)
                try checkers.sent(
                    message, health, by: identity, to: peer, at: report.events, local: local(slot), writing: writing(slot))
            }
            try send(frame, from: slot, to: peer)
        case .setDeadline(let deadline): setTimer(slot, deadline)
        case .respondToLeadershipCheck(let ticket, let outcome): try responded(ticket, outcome, by: slot)
        case .respondToCommand(let ticket, let outcome): try answeredCommand(ticket, outcome, by: slot)
        case .probe(let peer):
            if let peer = self.slot(of: peer) { redial(slot, peer, after: 0) }
        case .greetWith(let hello): machines[slot].hello = hello
        case .connect(let endpoints): try connect(endpoints, of: slot)
        case .accept(let connection, _): accept(connection)
        case .refuse(let connection, let refusal): end(connection, refusal)
        case .close(let connection, _): end(connection, nil)
        case .log(let fact): try note(fact, by: slot)
        case .stopAnnounced:
            // The kernel still delivers what the process has sent before its end.
            let wait = 2 * (plan.network.latency + plan.network.jitter)
            heap.push(.stopWaited(slot: slot, boot: machines[slot].boot), at: now + wait)
        case .encodeSnapshot(let request):
            let wait = random.around(plan.timing.heartbeat)
            heap.push(.encoded(slot: slot, boot: machines[slot].boot, request), at: now + wait)
        case .run(let job):
            let delay = random.number(from: 0, to: plan.timing.heartbeat)
            if job.kind == .apply { applyDelays += delay }
            heap.push(.finished(slot: slot, boot: machines[slot].boot, job), at: now + delay)
        case .divergenceSuspected(let reason):
            // With one view changed by hand, nodes may differ before a majority has told which one is right.
            if planted == nil { try checkers.peerCorrectness.diverged(identity.id, reason) }
        case .keepReplacedHistory: throw Violation("commit-agreement", "\(identity.id) says that committed entries are replaced")
        case .end(.diverged(let reason, _)): try diverged(slot, reason)
        case .end(.removed): try removed(slot)
        case .end(.storeWentBack(_, let obstacle)): try wentBack(slot, obstacle)
        case .tell(_, let line):
            tell(slot, line)
            guard line.hasPrefix("two processes claim to be") else { break }
            twinsTold += 1
            guard !hasClones, !isShowingTwins else { break }
            throw Violation("twins", "\(machines[slot].name) says without a reason: \(line)")
        case .publish(let state): machines[slot].published = state
        case .respondToLookup(let ticket, let outcome): lookupAnswer = (ticket, outcome)
        case .watch(let order): watch(order, from: slot)
        case .requestProbes(let requests): ask(requests, of: slot)
        case .transition, .unwatched, .targetSetEvent, .trust: break
        }
    }

    private mutating func note(_ fact: RaftFact, by slot: Int) throws(Violation) {
        let id = machines[slot].identity.id
        if trace != nil { tell(slot, "\(fact)") }
        switch fact {
        case .becameLeader(let term):
            if let leader = undisturbedLeader {
                throw Violation("disturbed-leader", "\(id) took leadership from \(leader), which nothing had disturbed")
            }
            if let replica = machines[slot].node {
                try checkers.becameLeader(id, term: term, replica, at: report.events, local: local(slot))
            }
            try checkElectionInDrill(by: slot)
            expectHaste(slot)
        case .startedElection:
            try checkElectionInDrill(by: slot)
            elections += 1
            try checkers.bounds.startedElection(id, at: now)
        case .steppedDown(_, .higherTerm):
            if hasRun(slot, machines[slot].boot, since: now - plan.timing.electionTimeout) { leadersDeposed += 1 }
        case .healsBesideLeader: try healsBesideLeader(slot)
        case .malformedMessage(let sender, let reason): try checkers.peerCorrectness.malformed(id, from: sender, reason)
        default: break
        }
    }

    // MARK: Timers

    private mutating func setTimer(_ slot: Int, _ deadline: MonotonicInstant) {
        machines[slot].deadline = deadline
        arm(slot)
    }

    /// Sees to it that an event comes at the deadline, or before it.
    mutating func arm(_ slot: Int) {
        let deadline = machines[slot].deadline
        guard deadline != .never, !machines[slot].clock.isSuspended else { return }
        let due = max(now, machines[slot].clock.trueInstant(forLocal: deadline.nanoseconds))
        if let armed = machines[slot].armedAt, armed <= due { return }
        machines[slot].armedAt = due
        heap.push(.timer(slot: slot, boot: machines[slot].boot), at: due)
    }

    mutating func timerFired(_ slot: Int, _ boot: UInt32) throws(Violation) {
        guard machines[slot].boot == boot, machines[slot].armedAt == now else { return }
        machines[slot].armedAt = nil
        guard machines[slot].isRunning else { return }
        if machines[slot].clock.monotonic(at: now) < machines[slot].deadline.nanoseconds { return arm(slot) }
        machines[slot].deadline = .never
        try feed(.deadline, to: slot)
    }

    mutating func sample(_ slot: Int, _ boot: UInt32) throws(Violation) {
        guard machines[slot].boot == boot, machines[slot].hasProcess else { return }
        heap.push(.sample(slot: slot, boot: boot), at: now + plan.timing.healthInterval)
        // A frozen process measures nothing.
        guard machines[slot].isRunning else { return }
        var sample: HealthSample = machines[slot].measure(at: now)
        sample.windowsDigest = windowsDigest(of: slot)
        try feed(.sample(sample), to: slot)
    }

    // MARK: Endings

    /// The process ends at once. What its transaction had reached stays on the disk, or none of it does.
    ///
    /// - Parameter kind: what is counted; nil for nothing.
    mutating func endProcess(_ slot: Int, _ kind: FaultKind?, answersDials: Bool = true) throws(Violation) {
        guard machines[slot].hasProcess else { return }
        if let kind { report.faults.count(kind) }
        tell(slot, "ends: \(kind?.label ?? "of itself")")
        if machines[slot].state == .frozen {
            checkers.detector.faultEnded(at: slot, now)
            checkers.detector.holdUpEnded(now)
        }
        let writes = try machines[slot].store.crash(&random)
        checkers.stored(writes, by: machines[slot].identity)
        machines[slot].state = .down(answersDials: answersDials)
        machines[slot].node = nil
        machines[slot].endpoints = []
        machines[slot].backlog = []
        machines[slot].clock.resume(at: now)
        checkers.detector.faultBegan(at: slot, now)
        checkers.detector.gone(slot, now)
        processGone(slot, answersDials: answersDials)
    }

    /// Ends a process and starts another after a while.
    mutating func crash(_ slot: Int, _ kind: FaultKind?, answersDials: Bool = true, for duration: Int64) throws(Violation) {
        try endProcess(slot, kind, answersDials: answersDials)
        heap.push(.start(slot: slot), at: now + duration)
    }

    mutating func thaw(_ slot: Int, _ boot: UInt32) throws(Violation) {
        guard machines[slot].boot == boot, machines[slot].state == .frozen, !machines[slot].isAway else { return }
        machines[slot].state = .running
        machines[slot].thawedAt = now
        let sleep: Duration? = machines[slot].clock.sleep(until: now)
        machines[slot].clock.resume(at: now)
        checkers.honesty.thawed(machines[slot].identity.id, after: local(slot) - machines[slot].frozenSince)
        tell(slot, "runs on")
        let backlog: [NodeInput] = (sleep.map { [.slept($0)] } ?? []) + machines[slot].backlog
        machines[slot].backlog = []
        // A disk may have been lost while a request to join waited here.
        for input in backlog where mayArrive(input, at: slot) { try feed(input, to: slot) }
        checkers.detector.faultEnded(at: slot, now)
        checkers.detector.holdUpEnded(now)
        arm(slot)
        proberThawed(slot)
    }

    /// A process that was told to stop has waited long enough, or was told that everybody knows.
    mutating func stopWaited(_ slot: Int, _ boot: UInt32) throws(Violation) {
        guard machines[slot].boot == boot, machines[slot].hasProcess else { return }
        if story != nil { return try endProcess(slot, .cleanStop) }
        let away = drill == nil ? random.around(plan.timing.electionTimeout) : plan.timing.downAfter * 3 + plan.livenessBound
        try crash(slot, .cleanStop, for: away)
    }

    /// One line of the trace.
    func tell(_ slot: Int, _ words: @autoclosure () -> String) {
        guard let trace else { return }
        trace("\(now / 1_000)us #\(report.events) \(machines[slot].name) \(words())")
    }
}
