import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import WireFormat

// A leader reports a transfer as done when it steps down, which is before the election. The operator gets the election's result.

extension AdminRoutes {
    /// A voter may have failed during the election, and a leader before 0.5.0 does not say which voters keep up.
    private static let longestWaitForVoters: Duration = .seconds(5)

    func transfer(_ request: WebRequest) async throws -> WebResponse {
        var target: Membership.Member?
        if let name = request.queryValue("to") {
            switch named(name) {
            case .failure(let refusal): return try refused(refusal)
            case .success(let found): target = found
            }
        }
        let before: ReplicaSnapshot = driver.snapshot
        let end = ContinuousClock.now + budget(of: request)
        let outcome = await driver.request(.transferLeadership(target?.id), within: budget(of: request))
        switch outcome {
        case .refused, .unavailable: return try answer(outcome, done: "")
        case .done, .ended, .unknown: break
        }
        if let target, target.id == before.status.leader { return try answer(outcome, done: "\(target.name) leads") }

        let status: RaftStatus? = try await snapshot(until: end) { $0.status.term > before.status.term && $0.status.leader != nil }?.status
        let winner: Membership.Member? = status?.leader.flatMap { status?.membership?.member($0) }
        if let winner, winner.id != before.status.leader, target == nil || target?.id == winner.id {
            try await waitForVoters(of: before, until: end)
            return try answer(.done(nil), done: "\(winner.name) leads")
        }
        if case .unknown = outcome { return try answer(outcome, done: "") }
        guard let winner else {
            let advice: String = "Run 'quorum-exporter status' before you try again"
            return try answer(.unknown("the leader has stepped down, and this node knows of no new one yet. \(advice)"), done: "")
        }
        let loser: String = target?.name ?? "the chosen voter"
        return try answer(.refused("\(loser) did not take over, and \(winner.name) was elected instead"), done: "")
    }

    /// Waits for the voters that kept up before. A new leader refuses a command that needs a voter which has none of its entries yet.
    private func waitForVoters(of before: ReplicaSnapshot, until end: ContinuousClock.Instant) async throws {
        guard let excused = before.tolerance?.faults?.lagging else { return }
        _ = try await snapshot(until: min(end, .now + AdminRoutes.longestWaitForVoters)) {
            $0.tolerance?.faults?.lagging.allSatisfy(excused.contains) ?? false
        }
    }

    /// The first snapshot that meets a condition, or nil when the time is up.
    private func snapshot(until end: ContinuousClock.Instant, where isMet: (ReplicaSnapshot) -> Bool) async throws -> ReplicaSnapshot? {
        repeat {
            let snapshot: ReplicaSnapshot = driver.snapshot
            if isMet(snapshot) { return snapshot }
            try await Task.sleep(for: .milliseconds(10))
        } while ContinuousClock.now < end
        return nil
    }
}
