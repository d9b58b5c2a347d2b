import ClusterHealth
import NodeReplica
import RaftCore

// Trials: with the cluster alive, servers die, and the phase goes on until they are shown down.

extension Simulator {
    /// Whether the phase goes on, because of the targets.
    mutating func servesTrial() throws(Violation) -> Bool {
        guard targets.plan.isOn, !checkers.liveness.isWaiting else { return false }
        if let trial = targets.trial, try isUndecided(trial) { return true }
        if let end = targets.uplinkTrialEnds {
            guard now >= end else { return true }
            targets.uplinkTrialEnds = nil
            if pendingScenario == .lostUplinks { pendingScenario = nil }
        }
        if try awaitsFile() { return true }
        if try losesList() { return true }
        if targets.stage.phase != phaseNumber { targets.stage = (phaseNumber, 0) }
        targets.stage.next += 1
        switch phase {
        case .bootstrapping, .chaos, .calm(isSettled: true): return false
        case .forming, .permanent, .healing:
            healServers()
            guard targets.shown.list != nil else {
                if let leader = leadingSlot { try applyList(0, at: leader) }
                return false
            }
            guard phase != .forming, targets.stage.next == 1, targets.random.number(below: 4) == 0 else { return false }
            return beginTrial(isCalm: false)
        case .calm(isSettled: false): return try prepareCalm()
        }
    }

    /// Whether the cluster has yet to hear of the file of a member that runs.
    ///
    /// The node asks the leader, and once more when there was no answer.
    private mutating func awaitsFile() throws(Violation) -> Bool {
        guard phase == .calm(isSettled: false), let governing = checkers.ledger.configurations.settled else { return false }
        let untold = machines.first { machine in
            let id = machine.identity.id
            guard let file = targets.files[machine.slot], machine.isRunning, governing.member(id) != nil else { return false }
            return targets.plan.protectsFiles ? hasPendingEdit(machine.slot) : targets.shown.files[id] != targets.lists[file].digest
        }
        guard let untold else { return false }
        if targets.filesDue.phase != phaseNumber { targets.filesDue = (phaseNumber, now + 17 * RunPlan.second) }
        guard now < targets.filesDue.at else {
            throw Violation("own-list", "the cluster has not heard of the file of \(untold.name), with nothing going on for long enough")
        }
        heap.push(.phaseEnds(number: phaseNumber), at: now + RunPlan.second / 2)
        return true
    }

    /// Takes the next step of the scenario `lostList`, once the cluster has heard of all files.
    ///
    /// - Returns: whether an offer was lost just now, so that `awaitsFile` has to wait for another one.
    private mutating func losesList() throws(Violation) -> Bool {
        guard pendingScenario == .lostList, phase == .calm(isSettled: false) else { return false }
        guard !targets.hasLostList else {
            pendingScenario = nil
            return false
        }
        let followers: [Int] = voterSlots.filter { $0 != leadingSlot }
        guard let leading = leadingSlot, !followers.isEmpty else { throw unmet("there is no leader with a follower") }
        let slot: Int = targets.random.element(of: followers)
        let lastArrival: Int64 = links[position(slot, leading)].lastArrival
        // So far, each file lists all servers.
        targets.files[slot] = targets.writeList(of: targets.servers.indices.dropLast().map(TargetWorld.name(of:)))
        try readFile(slot)
        guard links[position(slot, leading)].lastArrival > lastArrival else { throw unmet("\(machines[slot].name) has sent no offer") }
        loseFrames(from: slot, to: leading)
        targets.hasLostList = true
        targets.filesDue = (0, 0)
        guard try awaitsFile() else { throw unmet("the cluster knows the new list already") }
        return true
    }

    /// In calm, a minority of the probers loses its way to some servers. Once that is old, some racks die, one after another.
    private mutating func prepareCalm() throws(Violation) -> Bool {
        switch targets.stage.next {
        case 1:
            healServers()
            guard !targets.shown.rows.isEmpty else { return false }
            // The probers take turns by the wall clock.
            for slot in machines.indices { machines[slot].clock.correctWall() }
            let voters = voterSlots
            let order = targets.random.shuffled(voters.count).prefix(Quorum.tolerance(of: voters.count))
            if targets.random.number(below: 2) == 0, pendingScenario?.losesUplinks != true {
                let server = targets.random.element(of: Array(targets.servers.indices))
                for position in order {
                    begin(ActiveTargetFault(kind: .halfDeafProber, servers: [server], prober: voters[position]), for: Simulator.forGood)
                }
            }
            // In a new cluster no target has been flapping, and the probes only have to reach their slots.
            let intervals: Int64 = pendingScenario == nil ? 10 : 3
            heap.push(.phaseEnds(number: phaseNumber), at: now + longest(\.interval) * intervals + longest(\.connectTimeout))
        case 2 where pendingScenario?.losesUplinks == true: try beginUplinkTrial()
        case 2 where pendingScenario?.killsRack == true:
            let rack: [Int] = servers(inRackOf: 0).filter(steadyServers.contains)
            guard rack.count >= 2 else { throw unmet("only \(rack) of the rack are up and steady") }
            kill(rack, .rackDiesAlone, isCalm: true)
        case 2...7: return beginTrial(isCalm: true)
        default: return false
        }
        return true
    }

    /// Of all targets on all machines, in nanoseconds.
    private func longest(_ part: (TargetTiming) -> Duration) -> Int64 {
        let timings = machines.indices.flatMap { slot in targets.shown.targets.map { targets.plan.timing(of: $0, on: slot) } }
        return part(timings.max { part($0) < part($1) } ?? targets.plan.timing.ofPlainTarget).wholeNanoseconds
    }

    // MARK: Trials

    /// Most probers, but not all, lose their uplinks for a while. No target may go down, neither then nor when they return.
    ///
    /// Their private networks go on working.
    private mutating func beginUplinkTrial() throws(Violation) {
        guard steadyServers.count == targets.servers.count else { throw unmet("only \(steadyServers) are up and steady") }
        let voters: [Int] = voterSlots
        targets.hasRouters = targets.random.number(below: 4) == 0
        let cycle = longest(\.interval) + longest(\.connectTimeout)
        let duration = targets.random.number(from: targets.plan.interval, to: 3 * cycle)
        let count = Int(targets.random.number(from: Int64(Quorum.majority(of: voters.count)), to: Int64(voters.count)))
        let shared: [Int] = targets.servers.indices.filter { targets.labels.first(of: $0) == nil }
        for position in targets.random.shuffled(voters.count).prefix(count) {
            begin(ActiveTargetFault(kind: .uplinkLost, servers: shared, prober: voters[position]), for: duration)
        }
        let end = now + duration + cycle + 4 * longest(\.interval)
        targets.uplinkTrialEnds = end
        heap.push(.phaseEnds(number: phaseNumber), at: end)
    }

    /// The machines of the voters; none while the configuration changes.
    private var voterSlots: [Int] { (checkers.ledger.configurations.settled?.voters ?? []).compactMap { slot(of: $0) } }

    /// The others are called down still, were lost so often that a prober hesitates, or have probers of whom no verdict is promised.
    private var steadyServers: [Int] {
        // Before calm, only a majority of all voters is sure to reach the leader.
        let sets: [Probers] = proberSets.filter { set in
            targets.plan.probers == .all || (canDecide(set) && (set.isAll || phase == .calm(isSettled: false)))
        }
        return targets.servers.indices.filter { server in
            let listed: [TargetRow] = rows(of: [server]).map(\.row)
            return targets.servers[server].isUp && !listed.isEmpty
                && listed.allSatisfy { row in
                    guard row.isUp == true, !row.isMissing, let set = sets.first(where: { $0.has(row.id) }) else { return false }
                    return running(set).allSatisfy { checkers.targets.honesty.isSteady(row.id, from: $0) }
                }
        }
    }

    private mutating func beginTrial(isCalm: Bool) -> Bool {
        let steady: [Int] = steadyServers
        guard !voterSlots.isEmpty, !steady.isEmpty else { return false }
        let first: Int = targets.random.element(of: steady)
        let rack: [Int] = servers(inRackOf: first).filter(steady.contains)
        kill(targets.random.element(of: [[first], [first], rack, rack, steady]), .serversDie, isCalm: isCalm)
        return true
    }

    private mutating func kill(_ victims: [Int], _ kind: FaultKind, isCalm: Bool) {
        let timings = voterSlots.flatMap { slot in rows(of: victims).map { targets.plan.timing(of: $0.target, on: slot) } }
        // Elsewhere, a prober that has died may still say that it reaches them. Then the others must first rule out their own isolation.
        let dispute = longest(\.interval) * 2 + longest(\.connectTimeout) + 2 * plan.timing.electionTimeout
        let bound = (timings.map(bound(for:)).max() ?? 0) + (isCalm ? 0 : dispute)
        targets.trial = TargetTrial(
            victims: victims, since: now, deadline: now + bound, targets: targets.shown.targets, ids: targets.shown.rows.map(\.id))
        begin(ActiveTargetFault(kind: kind, servers: victims), for: Simulator.forGood)
        heap.push(.phaseEnds(number: phaseNumber), at: now + bound)
    }

    /// How long after its death a server may be shown up, where all probers can judge. Each prober probes it within an interval and an
    /// eighth, confirms the failure, and waits for that answer too.
    private func bound(for timing: TargetTiming) -> Int64 {
        let travel = plan.network.latency + plan.network.jitter + plan.disk.latency + plan.disk.jitter
        let probing = timing.interval * 9 / 8 + max(timing.confirmation, timing.connectTimeout) + timing.connectTimeout
        return probing.wholeNanoseconds + 10 * plan.timing.heartbeat + 4 * travel
    }

    /// A file and a source may both list a server, under two names.
    private func rows(of servers: [Int]) -> [(row: TargetRow, target: Target)] {
        zip(targets.shown.rows, targets.shown.targets).filter { servers.contains(TargetWorld.server(named: $1.name)) }
    }

    /// Whether a late poll or command has changed the targets since a trial began.
    private func isVoid(_ trial: TargetTrial) -> Bool {
        trial.targets != targets.shown.targets || trial.ids != targets.shown.rows.map(\.id)
            || rows(of: trial.victims).contains { $0.row.isMissing }
    }

    /// Whether all victims are shown down, or nobody can tell any more.
    var isDecided: Bool {
        guard let trial = targets.trial else { return false }
        return isVoid(trial) || rows(of: trial.victims).allSatisfy { $0.row.isUp == false }
    }

    /// - Returns: whether the trial goes on.
    private mutating func isUndecided(_ trial: TargetTrial) throws(Violation) -> Bool {
        let waited = (now - trial.since) / RunPlan.millisecond
        guard isDecided else {
            guard now >= trial.deadline else { return true }
            let names = rows(of: trial.victims).filter { $0.row.isUp != false }.map(\.target.name)
            throw Violation("target-detection", "\(names) died \(waited) ms ago and are not shown down; \(describeCluster())")
        }
        targets.trial = nil
        guard pendingScenario?.killsRack == true else { return false }
        guard !isVoid(trial) else { throw unmet("the targets have changed") }
        pendingScenario = nil
        let dead = rows(of: trial.victims)
        try WholeRack.check(dead.map(\.row), targets.plan.timing(of: dead[0].target, on: 0))
        return false
    }

    // MARK: Calm

    /// With nothing going on, each server that enough probers reach is shown up.
    func checkSettledServers() throws(Violation) {
        guard targets.plan.isOn, !areProbersNew else { return }
        try checkLackingProbers()
        let sets: [Probers] = proberSets
        // Recoveries share rounds, a second apart.
        let wait = targets.plan.timing.second.wholeNanoseconds + bound(for: targets.plan.timing.ofPlainTarget)
        for (row, target) in zip(targets.shown.rows, targets.shown.targets) where row.isUp != true || row.hasNoData || targets.shown.isBlind
        {
            guard let set = sets.first(where: { $0.has(row.id) }) else { continue }
            let voters: [NodeID] = set.voters
            let reaching = running(set).count { slot in
                // One outside a private network may reach this target, and abstain because of the others.
                if targets.plan.probers != .all, isIsolated(slot, in: set) { return false }
                return checkers.targets.honesty.reaches(row.id, from: slot, since: local(slot).moved(byNanoseconds: -wait))
            }
            guard reaching >= max(Quorum.majority(of: voters.count), set.fewest) else { continue }
            let state = targets.shown.isBlind || row.hasNoData ? "unknown" : row.isUp == nil ? "new" : "down"
            throw Violation("settled-servers", "\(target.name) is called \(state), \(reaching) of \(voters.count) probers reach it")
        }
    }

    /// In calm, only processes end. That changes the state of no server.
    func checkUndisturbed(_ row: TargetRow, named name: String, wasKnown: Bool, isUp: Bool) throws(Violation) {
        let server = TargetWorld.server(named: name)
        if targets.uplinkTrialEnds != nil, !isUp { throw Violation("false-down", "\(name) is shown down, and only uplinks were lost") }
        guard phase == .calm(isSettled: true), wasKnown else { return }
        guard isUp != targets.servers[server].isUp else { return }
        guard !isUp else { throw Violation("undisturbed-server", "\(name) is dead, and is shown up") }
        guard let set = proberSets.first(where: { $0.has(row.id) }) else { return }
        let (voters, reaching): ([NodeID], Int) = (set.voters, running(set).count { checkers.targets.honesty.reaches(row.id, from: $0) })
        guard reaching >= Quorum.majority(of: voters.count) else { return }
        throw Violation("undisturbed-server", "\(name) is shown down, and \(reaching) probers of \(voters.count) reach it")
    }

    /// All targets have become unknown. In calm, they may not while enough probers of a set run that are not isolated, because those vote.
    func checkBlindness() throws(Violation) {
        guard phase == .calm(isSettled: true) else { return }
        let members: Membership = checkers.ledger.configurations.committed
        for set in Probers.all(in: targets.shown, among: members.voters, members) {
            let voting: [Int] = set.voters.compactMap { slot(of: $0) }.filter { slot in
                machines[slot].startedAt < phaseBegan && hasRun(slot, machines[slot].boot, since: phaseBegan) && !isIsolated(slot, in: set)
            }
            guard voting.count >= (set.isAll ? 2 : set.fewest) else { continue }
            throw Violation("undisturbed-server", "all targets are unknown, though \(voting.map { machines[$0].name }) are not isolated")
        }
    }

    /// Whether fewer than a tenth of a set's targets respond to a prober, and at least three do not.
    private func isIsolated(_ slot: Int, in set: Probers) -> Bool {
        let since: MonotonicInstant = local(slot).moved(byNanoseconds: phaseBegan - now)
        let missed: Int = set.rows.count { row in
            let server: Int = server(of: row)
            guard targets.cuts[slot * targets.servers.count + server] == 0 else { return true }
            // One that was flapping stays lost for some probes after its repair.
            if targets.servers[server].isUp { return !checkers.targets.honesty.reaches(row.id, from: slot, since: since) }
            return !targets.sees(targets.servers[server].lastWords ?? .silent)
        }
        return missed >= 3 && (set.rows.count - missed) * 10 < set.rows.count
    }
}
