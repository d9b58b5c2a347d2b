import NodeReplica
import RaftCore
import Testing
import WireFormat

@testable import ClusterSimulator

/// Checkers that look at a cluster in which nothing has happened for long enough.
@Suite struct SettledClusterTests {
    /// The checker that objects to a settled cluster after a change by hand.
    private func look(_ change: (inout Simulator, _ leader: Int) throws -> Void = { _, _ in }) throws -> String? {
        var simulator = try SettledClusterTests.settled()
        let leader = try #require(simulator.leadingSlot)
        return try objection {
            try change(&simulator, leader)
            try simulator.checkSettled()
        }
    }

    /// A cluster whose run is about to look at it.
    ///
    /// - Parameter seed: its faults only come in the chaos that is left out here.
    static func settled(seed: UInt64 = 4) throws -> Simulator {
        var simulator = try Simulator(plan: RunPlan(seed: seed, eventBudget: 0))
        try simulator.begin()
        func run(while goesOn: (Simulator) -> Bool) throws {
            while goesOn(simulator), let (at, event) = simulator.heap.pop() {
                simulator.now = at
                try simulator.take(event)
            }
        }
        try run { $0.phase == .forming }
        simulator.beginPhase(.calm(isSettled: false))
        let end = simulator.now + simulator.plan.settlingTime
        try run { $0.now < end }
        return simulator
    }

    @Test func aNodeThatDoesNotStandWhereItShouldIsFound() throws {
        #expect(try look() == nil)
        #expect(try look { simulator, leader in simulator.machines[leader].published?.caughtUp = false } == "settled-cluster")
        #expect(try look { simulator, leader in simulator.machines[leader].published?.peers = NodeMap() } == "settled-cluster")
    }

    /// The node answers a greeting by its own hello. So one that is said to have another boot seems to greet itself without noticing.
    @Test func aWrongAnswerToAGreetingIsFound() throws {
        #expect(try look { simulator, leader in simulator.machines[leader].hello?.boot = BootID(77) } == "greeting")
    }

    @Test func aStrangerWhoIsHeardIsFound() throws {
        // A member's connection stands in for the stranger's.
        let found = try look { simulator, leader in
            let others = simulator.machines.indices
            let member = try #require(others.first { simulator.links[simulator.position($0, leader)].acceptorSees != nil })
            let at = simulator.position(member, leader)
            let connection = Simulator.connectionID(at, simulator.links[at].connection, atDialer: false)
            try simulator.provoke(leader, on: connection, as: simulator.strangerHello(number: 1))
        }
        #expect(found == "stranger")
    }

    /// A node of the same cluster is none to take in.
    @Test func aWrongFindingAtAnAddressIsFound() throws {
        #expect(try look { simulator, leader in try simulator.lookUp(at: leader) } == nil)
        let found = try look { simulator, leader in
            simulator.machines[leader].hello?.clusterID = nil
            try simulator.lookUp(at: leader)
        }
        #expect(found == "lookup")
    }
}
