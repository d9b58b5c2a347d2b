import Testing

@testable import ClusterSimulator

/// Rare cases that certain seeds begin with.
@Suite struct ScenarioTests {
    @Test func theSeedsOfTheShortestBatchHaveEachScenario() {
        #expect(Set((UInt64(1)...25).compactMap(Scenario.scheduled(for:))) == Set(Scenario.allCases))
    }

    /// The others take longer, and are left to the batch.
    @Test(arguments: [Scenario.divergence, .lostBootstrap, .lostBootstrapWithJoin])
    func aScenarioReachesItsAssertion(scenario: Scenario) throws {
        for seed in UInt64(1)...2 {
            var simulator: Simulator = try Simulator(plan: RunPlan(seed: seed, eventBudget: 0, scenario: scenario))
            #expect(simulator.run().violation == nil)
            #expect(simulator.pendingScenario == nil)
        }
    }

    @Test(arguments: Scenario.allCases)
    func aRunThatPassesItsScenarioByFails(scenario: Scenario) throws {
        var simulator: Simulator = try Simulator(plan: RunPlan(seed: 1, eventBudget: 0, scenario: scenario))
        simulator.phase = .healing
        #expect(try objection { try simulator.phaseEnded(simulator.phaseNumber) } == "scenario")
    }
}
