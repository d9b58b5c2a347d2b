import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// A cluster in which nothing has happened for the settling time. By then every node must stand exactly as the truth of the run says.

extension Simulator {
    /// The facts of a settled cluster that all its nodes are held against.
    private struct Settled {
        var governing: Membership
        var leader: NodeID
        /// The members with a running process.
        var running: [NodeID]

        /// The voters beyond a majority that run.
        var tolerance: Int {
            max(0, governing.voters.filter(running.contains).count - Quorum.majority(of: governing.voters.count))
        }
    }

    mutating func checkSettled() throws(Violation) {
        guard let view = checkers.stateMachineSafety.view(at: newestApplied), let governing = checkers.ledger.configurations.settled else {
            return
        }
        for member in governing.members {
            // One that went up and down too often stays down for longer.
            guard let slot = slot(of: member.id), let row = view.rows[member.id], !row.flapping else { continue }
            try checkers.detector.settled(row, isRunning: machines[slot].isRunning)
        }
        let running = governing.members.map(\.id).filter { id in slot(of: id).map { machines[$0].isRunning } ?? false }
        guard let leading = leadingSlot, checkers.planted == nil else { return }
        let settled = Settled(governing: governing, leader: machines[leading].identity.id, running: running)
        for slot in machines.indices where machines[slot].isRunning {
            guard let published = machines[slot].published else { continue }
            let wrong =
                difference(of: machines[slot], published, from: settled)
                ?? (slot == leading ? difference(ofLeader: machines[slot], published, from: settled) : nil)
            if let wrong { throw fail(machines[slot].name, wrong) }
        }
        for id in running { if let wrong = difference(of: view, about: id, from: settled) { throw fail("the view", wrong) } }
        try checkSettledServers()
        try checkPace()
        try greetStrangers(leading: leading)
    }

    private func fail(_ name: String, _ words: String) -> Violation {
        Violation("settled-cluster", "\(name), with nothing going on for long enough, \(words)")
    }

    // MARK: Each node

    private func difference(of machine: Machine, _ state: ReplicaSnapshot, from settled: Settled) -> String? {
        let id = machine.identity.id
        guard let own = settled.governing.member(id) else {
            // Only the leader tells it. A node whose members have all moved or been replaced since does not find the leader. Once the
            // leader has forgotten the removal, the node is a guest that asks to join. Such requests get no answer in a settled cluster.
            let leader = slot(of: settled.leader).map { machines[$0].address }
            let isTold = !machine.isJoining && machine.endpoints.contains { $0.address == leader }
            return isTold && checkers.ledger.configurations.hasRemoved(id) ? "runs on, though it was removed" : nil
        }
        if state.status.membership != settled.governing { return "goes by another configuration" }
        if let hello = machine.hello, (own.address, own.webURL) != (hello.listenAddress, hello.webURL) {
            return "is listed at \(own.address) and \(own.webURL), not at \(hello.listenAddress) and \(hello.webURL)"
        }
        if state.status.leader != settled.leader { return "follows \(String(describing: state.status.leader)), not \(settled.leader)" }
        let role: RaftStatus.RoleName = id == settled.leader ? .leader : own.role == .learner ? .learner : .follower
        if state.status.role != role { return "calls itself \(state.status.role), not \(role)" }
        if !state.caughtUp { return "does not call itself ready" }
        if state.timeoutFactorThousandths > 1_200 { return "has a timeout factor of \(state.timeoutFactorThousandths)" }
        for other in settled.governing.members where other.id != id {
            let isUp = state.peers[other.id]?.isUp ?? false
            if isUp != settled.running.contains(other.id) { return "has \(isUp ? "a" : "no") connection with \(other.name)" }
        }
        if let hello = machine.hello, hello.voters != settled.governing.voters || hello.clusterID != settled.governing.clusterID {
            return "greets with another configuration"
        }
        if let hello = machine.hello, state.view.floors.contains(where: { $1.raised(by: hello.floors[$0]) != hello.floors[$0] }) {
            return "greets with lower floors than its view's"
        }
        // A removed node that runs on is connected, and dialled back.
        guard machine.halfOpenUntil < now else { return nil }
        let strange = machine.endpoints.first { endpoint in
            // An operator may have added it again.
            guard let id = endpoint.id, settled.governing.member(id) == nil, checkers.ledger.configurations.hasRemoved(id) else {
                return false
            }
            return !(self.slot(of: id).map { machines[$0].isRunning } ?? false)
        }
        return strange.map { "still dials \($0.name ?? $0.address), which was removed" }
    }

    private func difference(ofLeader machine: Machine, _ state: ReplicaSnapshot, from settled: Settled) -> String? {
        if state.status.failureTolerance != settled.tolerance {
            return "publishes a failure tolerance of \(state.status.failureTolerance ?? -1), it is \(settled.tolerance)"
        }
        let others = settled.governing.members.map(\.id).filter { $0 != machine.identity.id }
        if state.status.progress.nodes != others { return "replicates to \(state.status.progress.nodes), not to \(others)" }
        let wall = machine.clock.wall(at: now)
        let right = machines.count { $0.isRunning && settled.governing.voters.contains($0.identity.id) && $0.clock.isRight(at: now) }
        if state.agreedTime?.isGuess != false, 2 * right > settled.governing.voters.count { return "guesses the time" }
        for id in others where settled.running.contains(id) {
            guard let progress = state.status.progress[id] else { continue }
            if progress.lagEntries > 8 { return "has \(id) \(progress.lagEntries) entries behind" }
            let silence = wall - (state.lastContact[id]?.milliseconds ?? 0)
            // Published when something changes: a round later at most.
            if silence * RunPlan.millisecond > plan.timing.heartbeat * 10 + plan.timing.healthInterval * 2 {
                return "had its last contact with \(id) \(silence) ms ago"
            }
            let trip = state.counters.heartbeatRoundTrip[id] ?? .zero
            if trip <= .zero || trip.wholeNanoseconds > plan.timing.heartbeat * 4 { return "measures \(trip) to \(id) and back" }
        }
        return nil
    }

    private func difference(of view: ClusterHealthView, about id: NodeID, from settled: Settled) -> String? {
        guard let row = view.rows[id], let sample = row.sample else { return "has no sample of \(id)" }
        let age = slot(of: id).map { machines[$0].age(of: sample) } ?? 0
        if age > 4 { return "has a sample of \(row.name) that is \(age) measurements old" }
        let observers = settled.governing.voters.filter { $0 != id && settled.running.contains($0) }.count
        if Int(row.observersReaching) != observers { return "has \(row.observersReaching) observers of \(row.name), not \(observers)" }
        guard settled.governing.voters.contains(id) else { return nil }
        let floor = view.floors[id]?.index.rawValue ?? 0
        // A member acknowledges an entry before the next round is made.
        return floor + 16 < newestApplied.rawValue ? "has a floor of \(floor) for \(row.name) at \(newestApplied)" : nil
    }

    // MARK: What goes on

    /// While nothing happens, a round comes once an interval, and nothing is sent but heartbeats, proofs and these rounds.
    private func checkPace() throws(Violation) {
        let window = plan.timing.healthInterval * 5
        let rounds = checkers.roundPace.proposals.filter { $0.at > now - window }
        // News of a target, or of a member that was flapping, does not wait for the interval, and the next round comes an interval later.
        let early = rounds.count(where: \.isNews)
        guard (4 - early...6).contains(rounds.count - early) else {
            throw fail("the leader", "has proposed \(rounds.count) rounds in five intervals, \(early) of them with news")
        }
    }
}
