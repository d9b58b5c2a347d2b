import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// The one thing that happens to a settled cluster, with the outcome that is certain.
enum Drill: Equatable {
    /// A process ends, freezes or stops. The detector's oracle measures it.
    case end
    /// Leadership is handed over to a voter.
    case transfer(to: NodeID, ticket: UInt64)
    /// A member is put aside.
    case inMaintenance(ticket: UInt64)
    /// A running member is removed: it ends by itself.
    case remove(NodeID, ticket: UInt64)
    case demote(NodeID, ticket: UInt64)
    /// A machine outside starts and asks to be taken in.
    case join(slot: Int)
    /// A disk takes nothing any more: its machine calls itself degraded, and does not lead.
    case stall(NodeID)
    case slowDisks(SlowDiskDrill)
    /// Voters start on older copies of their stores. Within so many nanoseconds they heal, but an old copy exits beside a leader.
    case restore(Scenario?, wait: Int64)
    /// A follower starts on an older copy of its store, and the leader works without it.
    case restoredFollower(RestoredFollowerDrill)
    /// A named prober dies: after so many nanoseconds, the targets that it leaves with too few are unknown.
    case proberLost(wait: Int64)
    case narrowLinks(NarrowLinkDrill)
    case narrowLeader(NarrowLeaderDrill)
    case tolerance(ToleranceDrill)
    case hungLearner(HungLearnerDrill)

    /// The one whose assertion it makes.
    var scenario: Scenario? {
        switch self {
        case .slowDisks: .slowDisks
        case .restore(let scenario, _): scenario
        case .restoredFollower(let drill): drill.scenario
        case .proberLost: .privateNetworks
        case .narrowLinks: .narrowLinks
        case .narrowLeader: .narrowLeader
        case .tolerance(let drill): drill.scenario
        case .hungLearner: .hungLearner
        case .end, .transfer, .inMaintenance, .remove, .demote, .join, .stall: nil
        }
    }

    /// What it needs beside the settling time, in nanoseconds.
    var extraTime: Int64 {
        switch self {
        // A node that joins asks twice a second. One that was to found the cluster waits for three seconds first.
        case .join: 6 * RunPlan.second
        case .slowDisks(let drill): 12 * drill.slowness
        case .proberLost(let wait), .restore(_, let wait): wait
        case .restoredFollower(let drill): drill.duration
        case .narrowLinks(let drill): 2 * drill.crossing
        case .narrowLeader(let drill): drill.duration
        case .tolerance(let drill): drill.duration
        case .hungLearner(let drill): drill.duration
        case .end, .transfer, .inMaintenance, .remove, .demote, .stall: 0
        }
    }

    /// The command that must be carried out.
    var ticket: UInt64? {
        switch self {
        case .end, .join, .stall, .slowDisks, .restore, .restoredFollower, .proberLost, .narrowLinks, .narrowLeader, .tolerance,
            .hungLearner:
            nil
        case .transfer(_, let ticket), .inMaintenance(let ticket), .remove(_, let ticket), .demote(_, let ticket): ticket
        }
    }
}

extension Simulator {
    /// Begins a drill.
    ///
    /// - Returns: the leader, when nothing may take leadership from it.
    mutating func beginDrill() throws(Violation) -> NodeID? {
        drill = nil
        guard let governing = checkers.ledger.configurations.settled, let leading = leadingSlot else { return nil }
        let running = governing.members.compactMap { slot(of: $0.id) }.filter { machines[$0].isRunning }
        let voting = running.filter { governing.voters.contains(machines[$0].identity.id) }
        guard voting.count > Quorum.majority(of: governing.voters.count), running.contains(leading) else { return nil }
        let leader = machines[leading].identity.id
        let victim = random.number(below: 2) == 0 ? leading : random.element(of: running)
        let other = voting.first { $0 != leading }.map { machines[$0].identity.id } ?? leader
        let asked = random.element(of: running)
        let id = machines[victim].identity.id
        let isVoter = governing.voters.contains(id)
        if pendingScenario == .slowDisks { return try slowDownDisks(of: running, voting: voting, leading: leading, governing) }
        if pendingScenario == .privateNetworks { return try loseProber() == leading ? nil : leader }
        if pendingScenario == .narrowLinks { return try narrowLinks(askingAt: asked, leading: leading) }
        if pendingScenario == .narrowLeader { return try narrowLeader(leading, askingAt: random.element(of: [leading, leading, asked])) }
        if pendingScenario == .tolerance { return sickenDisks(of: voting, governing) }
        let followers: [Int] = voting.filter { $0 != leading }
        if pendingScenario == .brokenLinks { return breakLinks(between: followers) }
        switch random.number(below: 14) {
        case _ where pendingScenario == .hungLearner:
            try hangLearner(random.element(of: followers), leading: leading, governing)
            return leader
        case _ where pendingScenario == .oldStore || pendingScenario == .lostWrites:
            try restoreFollower(random.element(of: followers))
            return pendingScenario == .oldStore ? leader : nil
        case _ where pendingScenario == .restoredMajority || pendingScenario == .restoredCluster:
            let count: Int = pendingScenario == .restoredCluster ? voting.count : Quorum.majority(of: voting.count)
            guard try beginRestore(count, of: voting) else { throw unmet("too few machines have a copy that the others could notice") }
            return nil
        case 8 where pendingScenario == nil:
            let count: Int = 1 + Int(random.number(below: UInt64(voting.count)))
            return try beginRestore(count, of: voting) ? nil : endOne(victim, leading)
        case 0:
            drill = .transfer(to: other, ticket: lastTicket + 1)
            try order(.transferLeadership(other), .transfer, at: asked)
            return nil
        case 1:
            let time = (machines[asked].node?.inspectedView.clusterTime?.milliseconds ?? 0) + 1_000
            let maintenance = Membership.Maintenance(endMilliseconds: time, reason: RequestOracle.reason(of: lastTicket + 1))
            drill = .inMaintenance(ticket: lastTicket + 1)
            let change = MembershipChange.maintain(id, maintenance)
            try order(.changeMembership(change), .change(change), at: asked)
            return leader
        case 2 where voting.count > 3 || !isVoter:
            drill = .remove(id, ticket: lastTicket + 1)
            try order(.changeMembership(.remove(id)), .change(.remove(id)), at: asked == victim ? leading : asked)
        case 3 where isVoter:
            drill = .demote(id, ticket: lastTicket + 1)
            try order(.changeMembership(.demote(id)), .change(.demote(id)), at: asked)
        case 4, 6, 7:
            guard let outside = machines.indices.first(where: { machines[$0].state == .outside }) else {
                return try endOne(victim, leading)
            }
            drill = .join(slot: outside)
            deafenContact(running, leading)
            try startEmpty(outside)
            return leader
        case 5 where isVoter:
            drill = .stall(id)
            machines[victim].diskStalledUntil = Simulator.forGood
            begin(ActiveFault(kind: .diskStall, slots: [victim]), for: Simulator.forGood)
        case 10 where !targets.plan.isOn: return breakLinks(between: followers)
        case 11 where !targets.plan.isOn: return sickenDisks(of: voting, governing)
        case 12...: return try slowDownDisks(of: running, voting: voting, leading: leading, governing)
        default: return try endOne(victim, leading)
        }
        return victim == leading ? nil : leader
    }

    private mutating func beginRestore(_ count: Int, of voting: [Int]) throws(Violation) -> Bool {
        drill = .restore(pendingScenario, wait: healingTime)
        return try restore(count, of: voting, isBlackout: count == voting.count || random.number(below: 2) == 0)
    }

    /// The member that a newcomer asks first loses its way to the leader. The others can still pass the request on.
    private mutating func deafenContact(_ running: [Int], _ leading: Int) {
        let first = running.min { machines[$0].identity.id < machines[$1].identity.id }
        guard let first, first != leading, running.count > 3, !targets.plan.isOn else { return }
        begin(ActiveFault(kind: .bridge, pairs: pairs([first], [leading]), slots: [first, leading]), for: Simulator.forGood)
    }

    /// Gives a command that disturbs nobody.
    mutating func order(
        _ command: OperatorRequest.Command, _ request: RequestOracle.Request, at slot: Int
    ) throws(Violation) {
        tell(slot, "is asked in a drill: \(command)")
        try self.command(command, request, at: slot, isDrill: true)
    }

    /// A process ends, freezes or stops.
    private mutating func endOne(_ victim: Int, _ leading: Int) throws(Violation) -> NodeID? {
        drill = .end
        let away = plan.timing.downAfter * 3 + plan.livenessBound
        let leader = machines[leading].identity.id
        // One that went up and down too often may be called down still.
        let isMeasured = newestStates[machines[victim].identity.id] != .down
        let wait = victim == leading ? 2 * plan.timing.electionTimeout : 0
        switch random.number(below: 5) {
        case 0, 1:
            if isMeasured { checkers.detector.measure(endOf: victim, now, bound: plan.refusalBound + wait, reason: .refused) }
            try crash(victim, .crash, for: away)
        case 2:
            if isMeasured { checkers.detector.measure(endOf: victim, now, bound: plan.detectionBound, reason: .silent) }
            freeze(victim, .pause, for: away)
        case 3: freeze(victim, .pause, for: plan.timing.electionTimeout * 5)
        default:
            let bound = plan.refusalBound + wait + plan.timing.electionTimeout
            if isMeasured { checkers.detector.measure(endOf: victim, now, bound: bound, reason: .stopped) }
            try stop(victim)
        }
        return victim == leading ? nil : leader
    }

    /// The time for the drill is up.
    func checkDrill() throws(Violation) {
        guard let drill, let governing = checkers.ledger.configurations.settled else { return }
        if let ticket = drill.ticket, drilled != ticket { throw fail("command \(ticket) was not carried out") }
        switch drill {
        case .end, .inMaintenance: break
        case .transfer(let target, _):
            guard leadingSlot.map({ machines[$0].identity.id }) != target else { break }
            throw fail("\(target) does not lead, though leadership was handed over to it")
        case .remove(let id, _):
            guard governing.member(id) == nil else { throw fail("\(id) still belongs") }
            guard let slot = slot(of: id), machines[slot].hasProcess else { break }
            throw fail("\(machines[slot].name) was removed, and runs on")
        case .demote(let id, _):
            guard governing.member(id)?.role == .learner else { throw fail("\(id) is no learner") }
        case .join(let slot):
            let role = governing.member(machines[slot].identity.id)?.role
            let mayStayLearner = !plan.provesNames || governing.voters.count >= 7
            guard role == .voter && plan.provesNames || role == .learner && mayStayLearner else {
                throw fail("\(machines[slot].name) is \(role.map { "a \($0)" } ?? "no member") long after it asked to join")
            }
        case .slowDisks(let drill): try check(drill)
        case .proberLost: try checkLostProber()
        case .narrowLinks(let drill): try check(drill)
        case .narrowLeader(let drill): try check(drill)
        case .tolerance(let drill): try check(drill)
        case .hungLearner(let drill):
            guard governing.voters == drill.voters else { throw fail("a change of the voters relies on a learner whose disk hangs") }
        case .restore: try checkRestores()
        case .restoredFollower(let drill): try check(drill)
        case .stall(let id):
            guard newestStates[id] == .degraded, leadingSlot.map({ machines[$0].identity.id }) != id else {
                throw fail("\(id) has a disk that takes nothing, and is called \(newestStates[id]?.label ?? "nothing")")
            }
        }
    }

    func fail(_ words: String) -> Violation { Violation("drill", words + "; " + describeCluster()) }
}
