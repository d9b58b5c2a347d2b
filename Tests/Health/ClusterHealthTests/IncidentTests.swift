import Testing

@testable import ClusterHealth

@Suite struct IncidentTests {
    /// The second at which the incident of each target began, when they go down after these pauses.
    private func starts(after pauses: [Double]) -> [Int64?] {
        var cluster = TargetSetFixture(targets: pauses.count)
        for (row, pause) in zip(cluster.view.targetSet.rows, pauses) {
            cluster.pass(seconds: pause)
            cluster.apply(TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: row.id, problem: .silent, probers: 7)]))
        }
        let first = cluster.view.targetSet.rows[0]
        cluster.apply(TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: first.id, problem: nil, probers: 7)]))
        return cluster.view.targetSet.rows.map { $0.incident.map { ($0.milliseconds - first.sinceWall.milliseconds) / 1_000 } }
    }

    @Test func anIncidentOutlivesItsFirstTargetAndClosesAfterAQuietMinute() {
        #expect(starts(after: [0, 1, 60, 61, 1]) == [nil, 0, 0, 122, 122])
    }

    /// The events when targets go down (`-t1`) and come back (`+t1`) after these pauses.
    private func events(_ steps: KeyValuePairs<String, Double>) -> [String] {
        var cluster = TargetSetFixture(targets: 4)
        for (step, pause) in steps {
            cluster.pass(seconds: pause)
            let verdict = TargetVerdict(
                target: cluster.id(String(step.dropFirst())), problem: step.first == "-" ? .silent : nil, probers: 7)
            cluster.apply(TargetSetRound(fit: 7, verdicts: [verdict]))
        }
        return cluster.view.targetSet.events.dropFirst().map { "\($0.kind) \($0.names.joined(separator: " "))" }
    }

    @Test func anIncidentIsOneEvent() {
        #expect(events(["-t1": 0, "-t2": 5, "-t3": 60, "-t4": 61]) == ["down t1 t2 t3", "down t4"])
        #expect(events(["-t1": 0, "-t2": 5, "+t1": 5, "-t3": 5]) == ["down t1 t2 t3", "up t1"])
        #expect(events(["-t1": 0, "+t1": 5, "-t2": 5]) == ["down t1", "up t1", "down t2"])
    }

    @Test func theLastEventOfATargetHasItsState() {
        #expect(events(["-t1": 0, "-t2": 5, "+t2": 5, "-t2": 5]) == ["down t1 t2", "up t2", "down t2"])
    }

    @Test func anIncidentClosesAfterFiveMinutes() {
        #expect(starts(after: [0, 60, 60, 60, 60, 60, 1, 1]) == [nil, 0, 0, 0, 0, 0, 301, 301])
    }
}
