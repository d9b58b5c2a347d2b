import NodeReplica
import RaftCore
import WireFormat

// Members that come and go: joins, an operator's changes, hand-overs, wiped disks.

extension Simulator {
    mutating func churn(_ kind: FaultKind, for duration: Int64) throws(Violation) {
        switch kind {
        case .join: try takeIn()
        case .wipe: try wipeOne(for: duration)
        case .transfer: try askForTransfer()
        default: try askOperator(for: kind)
        }
    }

    /// How a machine belongs to a configuration, whatever its role.
    func member(_ slot: Int) -> Membership.Member {
        let machine = machines[slot]
        return Membership.Member(
            id: machine.identity.id, name: machine.name, role: .voter, address: machine.address,
            webURL: machine.movedWebURL ?? "http://\(machine.name)",
            extra: machine.isLater ? LaterVersion.field(UInt8(truncatingIfNeeded: slot)) : [])
    }

    /// The settings of a process: the store names the members, or the flags do at a first start.
    mutating func settings(_ slot: Int, _ recovered: RecoveredState) -> NodeSettings {
        let hasMembership = recovered.membership != nil
        let clusterID = recovered.membership?.clusterID
        let own = member(slot)
        let hello = Hello(
            protocolVersion: 1, clusterName: "simulated", clusterID: clusterID, memberName: own.name, incarnation: own.id,
            boot: BootID(UInt64(machines[slot].identity.number) << 32 | UInt64(machines[slot].boot + 1)), programVersion: "simulated",
            listenAddress: own.address, webURL: own.webURL, kind: .node, bootstrapped: hasMembership)
        machines[slot].hello = hello
        let others = machines.filter { $0.slot != slot }
        let isFounder = slot < plan.voters
        // Each process draws its own, as in production.
        var drawn: RandomSource = RandomSource(seed: bootstrapping.clusterID.low ^ hello.boot.rawValue)
        var settings = NodeSettings(
            own: own, hello: hello, start: .member, firstPeers: [], newClusterID: ClusterID(high: drawn.next(), low: drawn.next()),
            provesNames: plan.provesNames)
        if hasMembership {
            settings.start = .returning(own.id, to: recovered.membership, mayJoin: machines[slot].isJoining)
            guard settings.start == .joining else { return settings }
        }
        if !hasMembership, isFounder, !machines[slot].isJoining {
            settings.start = .bootstrapping(
                initialNames: bootstrapping.members.map(\.name), mayJoin: plan.scenario == .lostBootstrapWithJoin)
            settings.firstPeers = others.filter { other in bootstrapping.members.contains { $0.name == other.name } }
                .map { PeerEndpoint(name: $0.name, address: $0.address) }
        } else if !hasMembership, machines[slot].identity.number.isMultiple(of: 2) {
            // All machines may have the same flags. This one finds the cluster founded without it.
            let names = others.filter { $0.state != .outside }.map(\.name) + [own.name]
            settings.start = .bootstrapping(initialNames: names, mayJoin: true)
            settings.firstPeers = others.map { PeerEndpoint(name: $0.name, address: $0.address) }
        } else {
            settings.start = .joining
            settings.firstPeers = others.map { PeerEndpoint(name: nil, address: $0.address) }
        }
        return settings
    }

    // MARK: Asking to be taken in

    /// A machine outside the cluster starts with an empty store and asks to join.
    private mutating func takeIn() throws(Violation) {
        let outside = machines.indices.filter { machines[$0].state == .outside }
        guard !outside.isEmpty else { return }
        try startEmpty(random.element(of: outside))
    }

    mutating func startEmpty(_ slot: Int) throws(Violation) {
        // An operator may have added it and removed it again before it ever ran.
        if machines[slot].boot > 0 || checkers.ledger.configurations.hasRemoved(machines[slot].identity.id) { renew(slot) }
        machines[slot].isJoining = true
        machines[slot].state = .down(answersDials: true)
        try restart(slot)
    }

    /// The machine's store is gone; the next one is another incarnation.
    mutating func renew(_ slot: Int) {
        checkers.ledger.configurations.lose(machines[slot].identity.id)
        let identity = Identity(number: checkers.ledger.disks.count, salt: random.next() >> 24)
        machines[slot].identity = identity
        machines[slot].store = makeStore(machines[slot].name, identity.id)
        machines[slot].rollback = nil
        machines[slot].copies = []
        checkers.ledger.addDisk()
    }

    /// A disk is wiped, or replaced after its store was refused; the machine comes back under its name and asks to join.
    private mutating func wipeOne(for duration: Int64) throws(Violation) {
        let broken = machines.indices.filter { machines[$0].state == .lost }
        let candidates = broken.isEmpty ? machines.indices.filter { machines[$0].hasProcess } : broken
        guard !candidates.isEmpty else { return }
        let slot = random.element(of: candidates)
        guard tolerates(losing: machines[slot].identity.id) else { return }
        try endProcess(slot, nil)
        report.faults.count(.wipe)
        tell(slot, "is wiped")
        renew(slot)
        machines[slot].isJoining = true
        machines[slot].state = .down(answersDials: true)
        heap.push(.start(slot: slot), at: now + duration)
    }

    func mayArrive(_ input: NodeInput, at slot: Int) -> Bool {
        guard case .network(.frame(.joinRequest(let request), _)) = input else { return true }
        // A view that was changed by hand would travel to a new node in a snapshot.
        return !plan.isCalm && mayJoin(request.incarnation, at: slot)
    }

    /// Whether a request to join may reach a node: the configuration may change now, and the cluster bears the loss of one more disk.
    func mayJoin(_ newcomer: NodeID, at slot: Int) -> Bool {
        // With faults outside a majority of the governing configuration, and in calm, that configuration stays.
        guard phase == .chaos || phase == .healing || drill == .join(slot: self.slot(of: newcomer) ?? -1) else { return false }
        // Two disks that fail at once, one of them just made to count, are beyond what a cluster can bear.
        let voters = machines[slot].node?.membership?.voters ?? []
        return checkers.ledger.configurations.keepsMajority(of: voters + [newcomer])
    }

    // MARK: The operator

    private mutating func askOperator(for kind: FaultKind) throws(Violation) {
        if let slot = randomAsked() { try askOperator(for: kind, at: slot) }
    }

    private mutating func askOperator(for kind: FaultKind, at slot: Int) throws(Violation) {
        guard let membership = machines[slot].node?.membership else { return }
        guard let change = change(kind, membership), isSensible(change, membership) else { return }
        tell(slot, "is asked by the operator: \(change)")
        if case .replace(let old, let new) = change { checkers.ledger.configurations.mayReplace(old, with: new.id) }
        wantedChanges.removeAll { $0.until < now }
        wantedChanges.append((change, until: now + 30 * plan.timing.electionTimeout))
        try command(.changeMembership(change), .change(change), at: slot)
    }

    /// Somebody came to lead: within about the time its first entry takes to be committed, the operator may want a change of it.
    mutating func expectHaste(_ slot: Int) {
        guard plan.isHasty, phase == .chaos, random.number(below: 3) > 0 else { return }
        let wait = random.number(from: 0, to: 2 * (plan.network.latency + plan.disk.latency))
        heap.push(.hastyChange(slot: slot, boot: machines[slot].boot), at: now + wait)
    }

    mutating func askInHaste(_ slot: Int, _ boot: UInt32) throws(Violation) {
        guard phase == .chaos, machines[slot].boot == boot, machines[slot].isRunning else { return }
        try askOperator(for: random.element(of: [.promote, .demote, .remove, .replace]), at: slot)
    }

    /// Mostly the leader; else somebody who will refuse, or whose leadership is over.
    mutating func randomAsked() -> Int? {
        let running = machines.indices.filter { machines[$0].isRunning }
        guard !running.isEmpty else { return nil }
        let leader = running.filter { machines[$0].standing.isLeader }.max { machines[$0].standing.term < machines[$1].standing.term }
        if let leader, random.number(below: 8) > 0 { return leader }
        return random.element(of: running)
    }

    private mutating func change(_ kind: FaultKind, _ membership: Membership) -> MembershipChange? {
        let learners = membership.members.filter { $0.role == .learner }.map(\.id)
        let lost = membership.members.map(\.id).filter { checkers.ledger.configurations.lost.contains($0) }
        let all = lost.isEmpty || random.number(below: 3) == 0 ? membership.members.map(\.id) : lost
        switch kind {
        case .promote: return learners.isEmpty ? nil : .promote(random.element(of: learners))
        case .demote: return membership.voters.isEmpty ? nil : .demote(random.element(of: membership.voters))
        case .remove: return all.isEmpty ? nil : .remove(random.element(of: all))
        default:
            let newcomers = machines.indices.map { member($0) }.filter { newcomer in
                membership.member(newcomer.id) == nil && !checkers.ledger.configurations.hasRemoved(newcomer.id)
                    && self.slot(of: newcomer.id).map { machines[$0].isJoining } ?? false
            }
            // A new node may have joined by itself already.
            let successors: [Membership.Member] = newcomers.isEmpty ? membership.members.filter { $0.role == .learner } : newcomers
            guard !all.isEmpty, !successors.isEmpty else { return nil }
            return .replace(random.element(of: all), with: random.element(of: successors))
        }
    }

    /// Whether the cluster bears the loss of a disk, also if a change comes about that an operator has asked for lately.
    func tolerates(losing id: NodeID) -> Bool {
        let configurations = checkers.ledger.configurations
        guard configurations.tolerates(losing: id) else { return false }
        return wantedChanges.allSatisfy { wanted in
            wanted.until < now
                || configurations.possible.allSatisfy {
                    configurations.keepsMajority(of: Simulator.voters(of: $0, after: wanted.change), without: id)
                }
        }
    }

    private static func voters(of membership: Membership, after change: MembershipChange) -> [NodeID] {
        switch change {
        case .add, .relocate, .maintain: membership.voters
        case .promote(let node): membership.voters + [node]
        case .demote(let node), .remove(let node), .replace(let node, with: _): membership.voters.filter { $0 != node }
        }
    }

    /// An operator does not throw away the majority that still has its disks, and seldom all redundance.
    private mutating func isSensible(_ change: MembershipChange, _ membership: Membership) -> Bool {
        let voters = Simulator.voters(of: membership, after: change)
        guard checkers.ledger.configurations.keepsMajority(of: voters) else { return false }
        return voters.count > 2 || voters.count >= membership.voters.count || random.number(below: 4) == 0
    }

    private mutating func askForTransfer() throws(Violation) {
        guard let slot = randomAsked(), let voters = machines[slot].node?.membership?.voters else { return }
        let target = voters.isEmpty || random.number(below: 2) == 0 ? nil : random.element(of: voters)
        try command(.transferLeadership(target), .transfer, at: slot)
    }

    // MARK: Answers

    mutating func command(
        _ command: OperatorRequest.Command, _ request: RequestOracle.Request, at slot: Int, isDrill: Bool = false
    ) throws(Violation) {
        lastTicket += 1
        checkers.requests.asked(ticket: lastTicket, request)
        if case .transferLeadership(let target) = command {
            checkers.transfers.asked(ticket: lastTicket, target: target, of: machines[slot].standing)
        }
        if !isDrill { for slot in machines.indices { checkers.detector.disturbed(slot, now) } }
        let timeout = plan.timing.electionTimeout * (isDrill ? 20 : random.element(of: [1, 3, 20]))
        let event = SimulatedEvent.commandWaited(slot: slot, boot: machines[slot].boot, ticket: lastTicket, askedAt: now)
        // A leader that is lost right before the end may still have answered.
        heap.push(event, at: now + timeout * 5 / 4 + RunPlan.second)
        try feed(.command(command, ticket: lastTicket, within: .nanoseconds(timeout)), to: slot)
    }

    mutating func commandWaited(_ slot: Int, _ boot: UInt32, _ ticket: UInt64, askedAt: Int64) throws(Violation) {
        guard checkers.requests.isWaiting(ticket) else { return }
        guard machines[slot].boot == boot, machines[slot].hasProcess else { return checkers.requests.gaveUp(ticket: ticket) }
        guard hasRun(slot, boot, since: askedAt) else {
            return heap.push(.commandWaited(slot: slot, boot: boot, ticket: ticket, askedAt: now), at: now * 2 - askedAt)
        }
        throw Violation("unanswered", "\(machines[slot].name) has not answered command \(ticket)")
    }

    mutating func answeredCommand(_ ticket: UInt64, _ outcome: OperatorOutcome, by slot: Int) throws(Violation) {
        tell(slot, "answers command \(ticket): \(outcome)")
        if ticket > TargetWorld.firstTicket {
            let id = machines[slot].identity.id
            try checkPlanAnswer(outcome, ticket: ticket, of: id)
            let now = heldServers(targets.servers.indices.map { TargetWorld.name(of: $0) })
            return try checkers.targets.lists.responded(id, ticket: ticket, outcome) { names in now.filter { names.contains($0.name) } }
        }
        if case .done = outcome { drilled = ticket }
        try checkers.transfers.responded(ticket: ticket, isDone: outcome == .done(nil), by: machines[slot].identity.id)
        switch try checkers.requests.responded(machines[slot].identity.id, ticket: ticket, outcome, checkers.ledger) {
        case .nothing: break
        case .changed:
            if drill == nil { for slot in machines.indices { checkers.detector.disturbed(slot, now) } }
        case .transferred: report.faults.count(.transfer)
        }
    }

    /// A node says that it was removed, and its process ends. It may be started again as it is, or anew with an empty store.
    mutating func removed(_ slot: Int) throws(Violation) {
        guard checkers.ledger.configurations.hasRemoved(machines[slot].identity.id) else {
            throw Violation("removal", "\(machines[slot].identity.id) says it was removed, and no committed configuration did so")
        }
        removedStopped += 1
        try endProcess(slot, nil)
        if drill != nil || story != nil { return machines[slot].state = .outside }
        switch random.number(below: 3) {
        case 0: machines[slot].state = .outside
        case 1: heap.push(.start(slot: slot), at: now + random.around(plan.timing.electionTimeout))
        default: try startEmpty(slot)
        }
    }
}
