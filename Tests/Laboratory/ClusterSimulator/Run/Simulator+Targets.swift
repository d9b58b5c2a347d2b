import ClusterHealth
import NodeReplica
import ProbeScheduling
import RaftCore
import WireFormat

// Targets: each machine has a prober of its own, as production has it, and a file that lists the servers.

/// What can be due for targets.
enum TargetEvent {
    /// A prober has probes to begin or to end, or a report to make.
    case prober(slot: Int, boot: UInt32)
    /// A process reads its file.
    case file(slot: Int, boot: UInt32)
    /// With `--watch.protect`, a process compares its file with its view again.
    case poll(slot: Int, boot: UInt32)
    case fault(position: Int)
    case faultEnds(number: Int)
}

extension Simulator {
    mutating func take(_ event: TargetEvent) throws(Violation) {
        switch event {
        case .prober(let slot, let boot):
            guard machines[slot].boot == boot, targets.probers[slot]?.boot == boot, targets.probers[slot]?.armedAt == now else { return }
            targets.probers[slot]?.armedAt = nil
            // One that is frozen is woken when it runs on.
            if machines[slot].isRunning { try probe(from: slot) }
        case .file(let slot, let boot):
            if machines[slot].boot == boot { try readFile(slot) }
        case .poll(let slot, let boot):
            if machines[slot].boot == boot { try pollFile(slot) }
        case .fault(let position): try targetFaultDue(position)
        case .faultEnds(let number): endTargetFault(number)
        }
    }

    // MARK: Probers

    /// A node wants exactly the targets of an order probed.
    mutating func watch(_ order: WatchOrder, from slot: Int) {
        let moment = machines[slot].clock.moment(at: now)
        let boot = machines[slot].boot
        if targets.probers[slot]?.boot != boot {
            let prober = Prober(timing: targets.plan.timing, startedAt: moment.monotonic)
            targets.probers[slot] = SimulatedProber(boot: boot, core: prober, reportedAt: now)
            checkers.targets.honesty.started(slot)
            checkers.targets.opinions.started(slot)
            checkers.targets.opinions.thresholds = targets.plan.thresholds
        }
        if targets.probers[slot]?.servers.isEmpty == true { beginWarmUp(slot) }
        let share: ProberShare = order.share
        let own: [(TargetID, Target)] = share.targets(of: order.targetSet)
        let (ids, listed): ([TargetID], [Target]) = (own.map(\.0), own.map(\.1))
        // A node may get a target back before these end. Its prober no longer knows them then.
        targets.probers[slot]?.underWay.removeAll { ids.isEmpty || share.skipped.contains($0.target) }
        let settings = ProberTiming(targets.plan.timing, for: listed) { targets.plan.timeout(of: $0.module, on: slot) }
        let thresholds: [WarningThresholds] = Array(repeating: targets.plan.thresholds, count: ids.count)
        let timings = listed.map { targets.plan.timing(of: $0, on: slot) }
        targets.probers[slot]?.servers = ids.indices.map { (ids[$0], TargetWorld.server(named: listed[$0].name), timings[$0]) }
        targets.probers[slot]?.skipped = order.targetSet.rows.map(\.id).filter { !ids.contains($0) }
        targets.probers[slot]?.core.watch(
            ids, timings: timings, thresholds: thresholds, settings: settings, maintained: order.maintained, share: share,
            knownThrough: order.targetSet.lastID, turn: order.turn, of: order.proberCount,
            at: moment.monotonic,
            wall: moment.wall)
        checkers.targets.opinions.watches(ids, from: slot)
        checkers.targets.honesty.watches(
            ids, timings: timings, named: share.parts.map { ($0.targets, $0.set.voters.count) }, from: slot, at: moment.monotonic)
        armProber(slot)
    }

    /// A node's pages wait for newer probes.
    mutating func ask(_ requests: ExtraProbes, of slot: Int) {
        guard targets.probers[slot]?.boot == machines[slot].boot else { return }
        let moment = machines[slot].clock.moment(at: now)
        checkers.targets.honesty.wished(requests, at: slot)
        targets.probers[slot]?.core.ask(requests, at: moment.monotonic)
        armProber(slot)
    }

    /// Each voter probes exactly those servers in its view that name it or nobody, and no other node probes any.
    func checkOrder(_ slot: Int, _ published: ReplicaSnapshot) throws(Violation) {
        let isVoter = published.view.membership?.member(machines[slot].identity.id)?.role == .voter
        let prober = targets.probers[slot].flatMap { $0.boot == machines[slot].boot ? $0 : nil }
        let (watched, targetSet) = (prober?.servers ?? [], published.view.targetSet)
        var wanted: [TargetRow] = isVoter ? targetSet.rows : []
        if isVoter, targets.plan.probers != .all {
            let own: [NodeID] = [machines[slot].identity.id]
            wanted = zip(wanted, targetSet.targets).filter { Probers(of: $1, among: own, published.view.membership).voters == own }.map(\.0)
        }
        guard watched.count != wanted.count || zip(watched, wanted).contains(where: { $0.target != $1.id }) else { return }
        throw Violation("watch-order", "\(machines[slot].name) probes \(watched.map(\.target)), its view has \(wanted.map(\.id))")
    }

    /// Ends and begins probes, and reports. This is the loop of production's prober, without its sockets.
    private mutating func probe(from slot: Int) throws(Violation) {
        let moment = machines[slot].clock.moment(at: now)
        while let first = targets.probers[slot]?.underWay.first, first.ends <= now {
            targets.probers[slot]?.underWay.removeFirst()
            guard first.hasResult else {
                checkers.targets.honesty.endedWithoutResult(first.target, from: slot)
                targets.probers[slot]?.core.endedWithoutResult(first.target, at: moment.monotonic)
                continue
            }
            checkers.targets.honesty.ended(
                first.target, isAnswered: first.problem == nil, isSeen: targets.sees(first.problem), from: slot, at: moment.monotonic)
            let took: Duration = .nanoseconds(first.ends - first.began)
            let isRegular: Bool? = targets.probers[slot]?.core.ended(
                first.target, first.problem, facts: ProbeFacts(duration: took), at: moment.monotonic)
            checkers.targets.opinions.ended(
                first.target, latency: first.problem == nil ? took : nil, isRegular: isRegular == true, from: slot, at: moment.monotonic)
        }
        for target in targets.probers[slot]?.core.takeDue(at: moment.monotonic, wall: moment.wall) ?? [] {
            guard let (_, server, timing) = targets.probers[slot]?.servers.first(where: { $0.target == target }) else { continue }
            let latency = 2 * (plan.network.latency + targets.random.number(from: 0, to: plan.network.jitter + 1))
            let (problem, wait) = targets.outcome(of: server, timing, from: slot, latency: latency)
            let hasResult = !targets.isObstructed(server, from: slot)
            checkers.targets.honesty.began(target, from: slot, at: moment.monotonic)
            targets.probers[slot]?.begin(target, at: now, ends: now + (hasResult ? wait : latency), problem, hasResult: hasResult)
        }
        var report: TargetReport?
        if let prober = targets.probers[slot], prober.core.revision > 0, now >= reportDue(prober) {
            targets.probers[slot]?.reportedAt = now
            targets.probers[slot]?.reportedRevision = prober.core.revision
            report = prober.core.report(observer: machines[slot].identity.id, at: moment.monotonic)
        }
        armProber(slot)
        guard let report else { return }
        guard !report.isReady || report.skipped == targets.probers[slot]?.skipped else {
            throw Violation("named-probers", "\(machines[slot].name) says that it skips \(report.skipped), and skips others")
        }
        try checkers.targets.honesty.said(report, from: slot, machines[slot].identity.id, at: moment.monotonic)
        try checkers.targets.opinions.said(report, of: targets.probers[slot]?.servers.map(\.target) ?? [], from: slot, at: moment.monotonic)
        try feed(.targetsObserved(report), to: slot)
    }

    /// Soon after a change, and else once a second: a report counts for three.
    private func reportDue(_ prober: SimulatedProber) -> Int64 {
        prober.reportedAt
            + (prober.core.revision == prober.reportedRevision ? targets.plan.timing.second.wholeNanoseconds : plan.timing.heartbeat)
    }

    /// Sees to it that an event comes when a prober has something to do.
    mutating func armProber(_ slot: Int) {
        guard let prober = targets.probers[slot], prober.boot == machines[slot].boot, !machines[slot].clock.isSuspended else { return }
        var due = reportDue(prober)
        if let first = prober.underWay.first { due = min(due, first.ends) }
        let next = prober.core.nextDue
        if next != .never { due = min(due, machines[slot].clock.trueInstant(forLocal: next.nanoseconds)) }
        due = max(now, due)
        if let armed = prober.armedAt, armed <= due, armed >= now { return }
        targets.probers[slot]?.armedAt = due
        heap.push(.targets(.prober(slot: slot, boot: prober.boot)), at: due)
    }

    /// A process runs on.
    mutating func proberThawed(_ slot: Int) {
        let isDisturbed = checkers.targets.honesty.stoodStill(slot, from: machines[slot].frozenSince, to: local(slot))
        if isDisturbed { beginWarmUp(slot) }
        armProber(slot)
    }

    private mutating func beginWarmUp(_ slot: Int) {
        let plain = targets.plan.timing.ofPlainTarget
        checkers.targets.honesty.warmAt[slot] = local(slot) + plain.pace + plain.timeout
    }

    // MARK: Lists

    /// A process looks at its file soon after its start.
    mutating func expectFile(_ slot: Int) {
        if targets.plan.protectsFiles, targets.plan.hasFiles, targets.plan.isOn { expectPoll(slot) }
        guard targets.files[slot] != nil else { return }
        heap.push(.targets(.file(slot: slot, boot: machines[slot].boot)), at: now + plan.timing.heartbeat)
    }

    mutating func readFile(_ slot: Int) throws(Violation) {
        guard let file = targets.files[slot] else { return }
        let list = targets.lists[file]
        if let inForce = targets.shown.list, inForce.digest != list.digest { report.faults.count(.oldList) }
        if targets.plan.protectsFiles { return try settleFile(slot) }
        checkers.targets.lists.wrote(list, machines[slot].identity.id)
        try feed(.ownList(list), to: slot)
    }

    /// A machine's file gets another content: a new one, or that of an older copy.
    mutating func changeFile(_ slot: Int, isOld: Bool) throws(Violation) {
        targets.files[slot] = isOld ? Int(targets.random.number(below: UInt64(targets.lists.count))) : targets.writeList()
        countIfCut(.listChanged)
        tell(slot, "has another file, list \(targets.files[slot] ?? 0)")
        try readFile(slot)
    }

    /// Now and then, a file changes right before its node loses the connection to the leader, so that the new list is lost. The node
    /// must tell it again.
    mutating func loseOwnList() throws(Violation) {
        guard targets.plan.hasFiles, targets.plan.isOn, targets.random.number(below: 3) == 0, let leading = leadingSlot else { return }
        let others = machines.indices.filter { $0 != leading && machines[$0].isRunning && targets.files[$0] != nil }
        guard !others.isEmpty else { return }
        let slot = targets.random.element(of: others)
        try changeFile(slot, isOld: false)
        loseFrames(from: slot, to: leading)
    }

    /// Resets a node's connection to the leader, which loses the frames in flight.
    mutating func loseFrames(from slot: Int, to leading: Int) {
        breakLink(slot, leading, dialerAfter: plan.network.latency, acceptorAfter: 0)
        checkers.detector.disturbed(slot, now)
        checkers.detector.disturbed(leading, now)
    }

    private mutating func countIfCut(_ kind: FaultKind) {
        report.faults.count(kind)
        let isCut = activeFaults.values.contains { [.isolate, .bridge, .swizzle, .cutOneWay].contains($0.kind) }
        if isCut { report.faults.count(.listInPartition) }
    }

    /// An operator puts a list in force.
    mutating func applyList(_ position: Int, at slot: Int) throws(Violation) {
        guard machines[slot].isRunning else { return }
        countIfCut(.listApplied)
        targets.lastTicket += 1
        let list = targets.lists[position]
        checkers.targets.lists.asked(for: list, ticket: targets.lastTicket)
        tell(slot, "is told to watch list \(position)")
        let command = OperatorRequest.Command.changeTargetSet(.apply(list, at: machines[slot].name))
        try feed(.command(command, ticket: targets.lastTicket, within: .seconds(10)), to: slot)
    }

    /// An operator sets servers aside for a while, or takes them back.
    ///
    /// - Parameter duration: in nanoseconds; nil to take them back.
    mutating func setServersAside(_ names: [String], for duration: Int64?, at slot: Int) throws(Violation) {
        guard machines[slot].isRunning, let time = machines[slot].node?.inspectedView.clusterTime else { return }
        report.faults.count(.serversAside)
        targets.lastTicket += 1
        let length = UInt64(max(1, (duration ?? 0) / RunPlan.millisecond))
        let isBack = duration == nil
        let maintenance = Membership.Maintenance(
            endMilliseconds: time.milliseconds + length, reason: RequestOracle.reason(of: targets.lastTicket))
        checkers.targets.lists.asked(
            toSetAside: names, isBack ? nil : maintenance, ticket: targets.lastTicket, held: isBack ? heldServers(names) : [])
        tell(slot, "is told to \(isBack ? "take back" : "set aside") \(names)")
        let command = OperatorRequest.Command.changeTargetSet(.maintain(names, isBack ? nil : maintenance))
        try feed(.command(command, ticket: targets.lastTicket, within: .seconds(10)), to: slot)
    }

    /// The servers among these that are in maintenance for longer than a leader's clock may be ahead of the view.
    func heldServers(_ names: [String]) -> [TargetLists.Held] {
        let time = checkers.stateMachineSafety.view(at: newestApplied)?.clusterTime?.milliseconds ?? 0
        let lead = 4 * (plan.timing.electionTimeout + plan.timing.healthInterval) / RunPlan.millisecond
        return TargetLists.Held.among(names, in: targets.shown, at: time + UInt64(lead))
    }

    // MARK: Verdicts

    /// Tells what the target set at a newly reached index says other than the one before.
    mutating func noteTargetSet(_ targetSet: TargetSet, at index: LogIndex) throws(Violation) {
        guard targetSet.revision != targets.shown.revision else { return }
        let former = targets.shown
        targets.shown = targetSet
        noteProbers(since: former)
        let raised: Int = targetSet.warnings.targets.count { !(former.warnings.item(of: $0.target)?.kinds ?? []).isSuperset(of: $0.kinds) }
        report.faults.count(.warningRaised, raised)
        let waiting: [String] = former.schedule.upcoming.map(\.reason)
        report.faults.count(.planBegun, targetSet.schedule.plans.count { $0.given != nil && waiting.contains($0.reason) })
        try checkers.targets.lists.shows(targetSet, at: index.rawValue)
        for (row, target) in zip(targetSet.rows, targetSet.targets) {
            guard let old = former.position(of: row.id).map({ former.rows[$0] }), old.isUp != row.isUp, let isUp = row.isUp else {
                continue
            }
            if trace != nil { trace?("\(now / 1_000)us #\(report.events) \(target.name) is called \(isUp ? "up" : "down") at \(index)") }
            try checkUndisturbed(row, named: target.name, wasKnown: old.isUp != nil, isUp: isUp)
        }
        if targetSet.isBlind, !former.isBlind { try checkBlindness() }
        if isDecided { heap.push(.phaseEnds(number: phaseNumber), at: now) }
    }
}
