import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// "Up for" counts no time without data.
@Suite struct UpSinceTests {
    private let documents = Documents(
        own: testedNode, clusterName: "test", version: testedVersion,
        freshness: ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)

    /// A view at 100 ms with three targets: down since 10, up since 10, and up since 90.
    private func view(gapEnds: [Int64], probersReadyAt: [Int64] = []) throws -> ClusterHealthView {
        let zero = ClusterTime(milliseconds: 0)
        let rows = (1...3).map { (number: UInt32) in
            TargetRow(
                id: TargetID(number), isUp: number > 1, problem: number > 1 ? nil : .refused, since: zero,
                sinceWall: WallTime(milliseconds: number == 3 ? 90 : 10), timesUp: 1, timesDown: 1, changeWeight: 0, changedAt: zero)
        }
        let events = probersReadyAt.map {
            TargetSetEvent(kind: .sighted, count: 3, clusterTime: zero, wallTime: WallTime(milliseconds: $0))
        }
        let targetSet = TargetSet(
            rows: rows, targets: (1...3).map { Target(name: "t\($0)", address: "t\($0):80") }, lastID: TargetID(3), list: nil,
            files: NodeMap(), maintained: [], isBlind: false, events: events, revision: 1, chain: 0)
        return ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: zero, wallTime: WallTime(milliseconds: 100), transitions: [],
            unwatched: gapEnds.compactMap { Unwatched(from: WallTime(milliseconds: $0 - 5), to: WallTime(milliseconds: $0)) },
            targetSet: try #require(targetSet))
    }

    @Test(
        arguments: [([], [], 10), ([30, 50], [], 50), ([50], [70], 70), ([50], [40], 50), ([50, 900], [900], 50)]
            as [([Int64], [Int64], Int64)])
    func aTargetIsUpSinceDataCameBack(gapEnds: [Int64], probersReadyAt: [Int64], expected: Int64) throws {
        let found = documents.targets(try view(gapEnds: gapEnds, probersReadyAt: probersReadyAt), TargetsQuestion(), age: .zero)
        #expect(found.targets.map(\.since) == [10, expected, 90].map { Timestamp(milliseconds: $0) })
    }

    @Test(arguments: MemberState.allCases) func onlyARunningMemberStartsAgainAfterAGap(state: MemberState) throws {
        var row = MemberRow(name: "a", role: .voter, address: "a:1", webURL: "")
        (row.state, row.sinceWall) = (state, WallTime(milliseconds: 10))
        let since = try view(gapEnds: [50], probersReadyAt: [70]).shownSince(row)
        #expect(since.milliseconds == (state == .up || state == .degraded ? 50 : 10))
    }
}
