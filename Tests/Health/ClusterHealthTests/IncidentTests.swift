import Testing

@testable import ClusterHealth

@Suite struct IncidentTests {
    /// The second at which the incident of each target began, when they go down after these pauses.
    private func starts(after pauses: [Double]) -> [Int64?] {
        var cluster = RosterFixture(targets: pauses.count)
        for (row, pause) in zip(cluster.view.roster.rows, pauses) {
            cluster.pass(seconds: pause)
            cluster.apply(RosterRound(fit: 7, verdicts: [TargetVerdict(target: row.id, problem: .silent, places: 7)]))
        }
        let first = cluster.view.roster.rows[0]
        cluster.apply(RosterRound(fit: 7, verdicts: [TargetVerdict(target: first.id, problem: nil, places: 7)]))
        return cluster.view.roster.rows.map { $0.incident.map { ($0.milliseconds - first.sinceWall.milliseconds) / 1_000 } }
    }

    @Test func anIncidentOutlivesItsFirstTargetAndClosesAfterAQuietMinute() {
        #expect(starts(after: [0, 1, 60, 61, 1]) == [nil, 0, 0, 122, 122])
    }

    @Test func anIncidentClosesAfterFiveMinutes() {
        #expect(starts(after: [0, 60, 60, 60, 60, 60, 1, 1]) == [nil, 0, 0, 0, 0, 0, 301, 301])
    }
}
