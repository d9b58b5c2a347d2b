import Foundation
import TestSupport
import Testing

@Suite(.slow) struct DeliverySimulationTests {
    /// `QUORUM_DELIVERY_SEEDS` asks for more runs.
    @Test func aPageArrivesOrIsReportedMissing() {
        let seeds = ProcessInfo.processInfo.environment["QUORUM_DELIVERY_SEEDS"].flatMap(UInt64.init) ?? 20
        var (reached, receipts) = (Set<DeliveryChecks.Premise>(), Set<ReceiptChecks.Premise>())
        var resolves: Set<ResolveChecks.Premise> = []
        var (stories, records) = (Set<StoryChecks.Premise>(), Set<RecordChecks.Premise>())
        for seed in 1...seeds {
            var simulation = DeliverySimulation(seed: seed)
            simulation.wait(1_200)
            #expect(simulation.violations == [], "seed \(seed)")
            reached.formUnion(simulation.checks.reached)
            stories.formUnion(simulation.story.reached)
            records.formUnion(simulation.records.reached)
            resolves.formUnion(simulation.resolves.reached)
            receipts.formUnion(simulation.receipts.reached)
        }
        // A failure that lasts through two attempts at one unsilenced page is too rare to leave to the seeds.
        var scheduled = DeliverySimulation(seed: nil)
        scheduled.wait(20)
        scheduled.set("pager", isBroken: true)
        scheduled.set("t0", isDown: true)
        scheduled.wait(200)
        #expect(scheduled.violations == [])
        receipts.formUnion(scheduled.receipts.reached)
        #expect(Set(DeliveryChecks.Premise.allCases).subtracting(reached) == [])
        #expect(Set(StoryChecks.Premise.allCases).subtracting(stories) == [])
        #expect(Set(RecordChecks.Premise.allCases).subtracting(records) == [])
        #expect(Set(ResolveChecks.Premise.allCases).subtracting(resolves) == [])
        #expect(Set(ReceiptChecks.Premise.allCases).subtracting(receipts) == [])
    }

    @Test(arguments: NotifierModel.PlantedBug.allCases) func aPlantedBugIsFound(bug: NotifierModel.PlantedBug) {
        // A second outage after a silenced one, within one incident, is too rare to leave to the seeds.
        var simulation = DeliverySimulation(seed: nil, bug: bug)
        let name = bug == .membersLackSince ? "m0" : "t1"
        simulation.wait(20)
        for one in ["t0", name] { simulation.set(one, isDown: true) }
        simulation.wait(30)
        simulation.silence(name)
        for (isDown, seconds) in [(false, Int64(6)), (true, 100)] {
            simulation.set(name, isDown: isDown)
            simulation.wait(seconds)
        }
        let found = simulation.violations
        #expect(found.first?.contains("nobody is notified of \(name)") == true, "\(found)")
    }
}
