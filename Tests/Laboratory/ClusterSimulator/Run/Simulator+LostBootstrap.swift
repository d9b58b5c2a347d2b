import RaftCore
import WireFormat

// The founder's first write never ends. The others hear the cluster's ID, and then the founder stops.

extension Simulator {
    /// Takes the scenario's next step, at the end of the first phase.
    ///
    /// - Returns: whether the phase goes on.
    mutating func losesBootstrap() throws(Violation) -> Bool {
        guard plan.scenario?.losesBootstrap == true, machines[0].isRunning else { return false }
        let others: Range<Int> = 1..<plan.voters
        guard lostClusterID != nil else {
            guard let clusterID = machines[0].hello?.clusterID else { throw unmet("the first member has not bootstrapped") }
            lostClusterID = clusterID
            for other in others { breakLink(other, 0, dialerAfter: 0, acceptorAfter: 0) }
            heap.push(.phaseEnds(number: phaseNumber), at: now + 2 * plan.transport.firstBackoff + plan.timing.heartbeat)
            return true
        }
        guard others.allSatisfy({ links[position($0, 0)].dialerSees != nil }) else { throw unmet("not all have greeted the founder again") }
        try machines[0].store.fail(.noRoom, &random)
        let isPowerLost: Bool = random.number(below: 2) == 0
        try endProcess(0, isPowerLost ? .powerLoss : .crash, answersDials: !isPowerLost)
        // With `--cluster.join`, the others ask to be added after three seconds.
        heap.push(.phaseEnds(number: phaseNumber), at: now + random.element(of: [plan.timing.heartbeat, 4 * RunPlan.second]))
        return true
    }

    /// The cluster is alive, and so is every initial member.
    mutating func checkSecondBootstrap() throws(Violation) {
        let formed: Membership = checkers.ledger.configurations.committed
        guard let lostClusterID, formed.clusterID != lostClusterID else { throw unmet("the first bootstrap was not lost") }
        if let missing = machines.prefix(plan.voters).first(where: { !$0.isRunning || $0.hello?.clusterID != formed.clusterID }) {
            throw Violation("founding", "\(missing.name) is not in the cluster of the second bootstrap; \(describeCluster())")
        }
        pendingScenario = nil
    }
}
