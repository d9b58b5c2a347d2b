import NodeReplica
import RaftCore

/// Some disks or links are faulty. Once the failure tolerance has been n for a while, n voters die, and the view must return.
struct ToleranceDrill: Equatable {
    /// Of one write on a disk that still works, in nanoseconds.
    let slowness: Int64
    /// What the tolerance must be, because all disks are equally slow; nil when they are not.
    let expected: Int?
    /// When the leader's word begins to count.
    let trustedFrom: Int64
    /// Beside the settling time.
    let duration: Int64
    var scenario: Scenario = .tolerance
    /// The least that a leader with a view has said since then.
    var tolerance: Int?
    var stoppedAt: Int64?
    var hasReturned: Bool = false
}

extension Simulator {
    /// - Returns: nil, because the leader's disk may be among them.
    mutating func sickenDisks(of voting: [Int], _ governing: Membership) -> NodeID? {
        let timeout: Int64 = plan.timing.electionTimeout
        let spare: Int = voting.count - Quorum.majority(of: governing.voters.count)
        let sick: [Int] = random.shuffled(voting.count).prefix(Int(random.number(from: 1, to: Int64(spare) + 1))).map { voting[$0] }
        var (slowness, expected): (Int64, Int?) = (0, nil)
        switch random.number(below: 4) {
        case 0:
            (slowness, expected) = (random.number(from: timeout * 5 / 4, to: timeout * 3), spare)
            slowDown(voting, to: slowness, .slowDisks, for: Simulator.forGood)
        case 1:
            slowness = random.logarithmic(from: timeout * 5 / 4, to: timeout * 12)
            slowDown(sick, to: slowness, .slowDisks, for: Simulator.forGood)
        default:
            for slot in sick { machines[slot].diskStalledUntil = Simulator.forGood }
            begin(ActiveFault(kind: .diskStall, slots: sick), for: Simulator.forGood)
        }
        let notice: Int64 = plan.timing.healthInterval + plan.toleranceBound
        drill = .tolerance(
            ToleranceDrill(slowness: slowness, expected: expected, trustedFrom: now + notice, duration: notice + 4 * slowness))
        return nil
    }

    /// Cuts at least one link between followers, in one direction or in both.
    ///
    /// - Returns: nil, because the leader will be among those that die.
    mutating func breakLinks(between followers: [Int]) -> NodeID? {
        let all: [(from: Int, to: Int)] = pairs(followers, followers)
        let count: Int = Int(random.number(from: 1, to: Int64(followers.count) + 1))
        let cut: [(from: Int, to: Int)] = random.shuffled(all.count).prefix(count).map { all[$0] }
        begin(ActiveFault(kind: .bridge, pairs: cut, slots: Array(machines.indices)), for: Simulator.forGood)
        let notice: Int64 = plan.brokenLinkBound
        drill = .tolerance(ToleranceDrill(slowness: 0, expected: nil, trustedFrom: now + notice, duration: notice, scenario: .brokenLinks))
        return nil
    }

    /// A scrape has got a view.
    mutating func noteTolerance(_ snapshot: ReplicaSnapshot, roundProposedAt: Int64) {
        guard case .tolerance(var state) = drill, now >= state.trustedFrom else { return }
        if let stoppedAt = state.stoppedAt {
            if roundProposedAt > stoppedAt { state.hasReturned = true }
        } else if let said = snapshot.status.failureTolerance {
            state.tolerance = min(state.tolerance ?? said, said)
        }
        drill = .tolerance(state)
    }

    /// Kills as many voters as may fail, those with healthy disks and links first.
    ///
    /// - Returns: whether the phase goes on.
    mutating func stopsTolerated() throws(Violation) -> Bool {
        guard case .tolerance(var state) = drill, state.stoppedAt == nil else { return false }
        guard let tolerance = state.tolerance else { throw fail("there is no view, although a majority of the disks works") }
        guard tolerance == state.expected ?? tolerance else { throw fail("equally slow disks lower the failure tolerance to \(tolerance)") }
        let voters: [Int] = (checkers.ledger.configurations.settled?.voters ?? []).compactMap { slot(of: $0) }
        let running: [Int] = random.shuffled(voters.count).map { voters[$0] }.filter { machines[$0].isRunning }
        if state.scenario == .brokenLinks, Set(running.map { machines[$0].standing.last }).count > 1 {
            // The premise: if only one survivor reaches a majority, Raft elects it only while its log is as long as theirs.
            guard now < state.trustedFrom + 2 * plan.settlingTime else { throw fail("the voters' logs are never level") }
            heap.push(.phaseEnds(number: phaseNumber), at: now + plan.timing.heartbeat / 7)
            return true
        }
        let healthy: [Int] = running.filter { slot in
            let reachesAll: Bool = running.allSatisfy { isClear(slot, $0) && isClear($0, slot) }
            return reachesAll && machines[slot].diskSlowness == 0 && !machines[slot].hasSickDisk(at: now)
        }
        state.stoppedAt = now
        drill = .tolerance(state)
        for slot in (healthy + running.filter { !healthy.contains($0) }).prefix(tolerance) {
            try crash(slot, .crash, for: Simulator.forGood)
        }
        heap.push(.phaseEnds(number: phaseNumber), at: now + plan.settlingTime + 12 * state.slowness)
        return true
    }

    func check(_ drill: ToleranceDrill) throws(Violation) {
        guard drill.hasReturned else { throw fail("the failure tolerance was \(drill.tolerance ?? 0), and that many deaths end the view") }
    }
}
