import Foundation
import Testing

struct DeliverySimulationTests {
    /// `QUORUM_DELIVERY_SEEDS` asks for more runs.
    @Test func aPageArrivesOrIsReportedMissing() {
        let seeds = ProcessInfo.processInfo.environment["QUORUM_DELIVERY_SEEDS"].flatMap(UInt64.init) ?? 20
        var reached = Set<DeliveryChecks.Premise>()
        for seed in 1...seeds {
            var simulation = DeliverySimulation(seed: seed)
            simulation.run(minutes: 20)
            #expect(simulation.checks.violations == [], "seed \(seed)")
            reached.formUnion(simulation.checks.reached)
        }
        #expect(Set(DeliveryChecks.Premise.allCases).subtracting(reached) == [])
    }
}
