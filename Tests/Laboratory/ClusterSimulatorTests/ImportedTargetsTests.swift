import ClusterHealth
import RaftCore
import Testing

@testable import ClusterSimulator

@Suite struct ImportedTargetsTests {
    @Test func roundsThatBreakTheRulesOfSourcesAreFound() throws {
        var story = Story()
        for command in ["cluster 1 servers=2", "run 5s", "source p lists m0 s00 s01", "run 10s", "source p lists m0 s00", "run 1s"] {
            _ = try story.perform(command)
        }
        let simulator = try #require(story.simulator)
        let targetSet = simulator.targets.shown
        let time = try #require(targetSet.rows[1].listing.missingSince)
        var idle = TargetSetChange()
        idle.source = targetSet.sources.first
        var (early, invented) = (idle, idle)
        early.removed = [targetSet.rows[1].id]
        invented.added = [Target(name: "s09", address: "s09:80")]
        let down = TargetSetRound(verdicts: [TargetVerdict(target: targetSet.rows[1].id, problem: .refused, probers: 1)])
        for part in [idle, early, invented].map({ TargetSetRound(change: $0) }) + [down] {
            let violation = #expect(throws: Violation.self) { try simulator.checkers.targets.imports.proposed(part, at: time, targetSet) }
            #expect(violation?.checker == "imported-targets")
        }
    }
}
