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
        let roster = simulator.targets.shown
        let time = try #require(roster.rows[1].listing.missingSince)
        var idle = RosterChange()
        idle.source = roster.sources.first
        var (early, invented) = (idle, idle)
        early.removed = [roster.rows[1].id]
        invented.added = [Target(name: "s09", address: "s09:80")]
        let down = RosterRound(verdicts: [TargetVerdict(target: roster.rows[1].id, problem: .refused, places: 1)])
        for part in [idle, early, invented].map({ RosterRound(change: $0) }) + [down] {
            let violation = #expect(throws: Violation.self) { try simulator.checkers.targets.imports.proposed(part, at: time, roster) }
            #expect(violation?.checker == "imported-targets")
        }
    }
}
