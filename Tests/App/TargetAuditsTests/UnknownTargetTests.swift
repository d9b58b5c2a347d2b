import ClusterHealth
import ProbeRuntime
import RaftCore
import TargetAudits
import Testing

@testable import Findings
@testable import TargetProbes

@Suite struct UnknownTargetTests {
    /// The keys of the findings about one target that has had no verdict since it was added.
    ///
    /// - Parameter outcome: of this prober's latest probe; nil before its first one.
    private func findings(_ outcome: ProbeResult.Outcome?, afterSeconds seconds: UInt64, isInMaintenance: Bool = false) throws -> [String] {
        let (id, target, start) = (TargetID(1), Target(name: "db", address: "db:1"), ClusterTime(milliseconds: 0))
        let row = TargetRow(
            id: id, isUp: nil, problem: nil, since: start, sinceWall: WallTime(milliseconds: 1), timesUp: 0, timesDown: 0, changeWeight: 0,
            changedAt: start)
        let maintained = TargetSetChange.Maintained(target: id, maintenance: Membership.Maintenance(endMilliseconds: 1 << 40, reason: ""))
        let stored: TargetSet? = TargetSet(
            rows: [row], targets: [target], lastID: id, list: nil, files: NodeMap(), maintained: isInMaintenance ? [maintained] : [],
            isBlind: false, events: [], revision: 0, chain: 0)
        let targetSet: TargetSet = try #require(stored)
        let view = ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: ClusterTime(milliseconds: seconds * 1_000), wallTime: WallTime(milliseconds: 1),
            transitions: [], targetSet: targetSet)
        var measurements = ProbeMeasurements()
        measurements.keep([id], timings: [TargetTiming(of: target, defaults: .standard)])
        if let outcome { measurements.record(ProbeMeasurements.Latest(ProbeResult(outcome: outcome)), recent: RecentProbes(), of: id) }
        return TargetAudit.unknownTargets(view, measurements: measurements).compactMap { $0?.key }
    }

    @Test func aTargetWithoutAResultIsAFindingUnlessItIsInMaintenance() throws {
        let outcome: ProbeResult.Outcome = .noResult(.module("missing"))
        #expect(try findings(outcome, afterSeconds: 600) == ["targets_unknown:module"])
        #expect(try findings(outcome, afterSeconds: 600, isInMaintenance: true) == [])
    }

    @Test func aTargetIsNoFindingUntilEveryProberHasHadItsTurn() throws {
        #expect(try findings(nil, afterSeconds: 600) == [])
        #expect(try findings(.success, afterSeconds: 1) == [])
        #expect(try findings(.success, afterSeconds: 600) == ["targets_unknown:votes"])
    }
}
