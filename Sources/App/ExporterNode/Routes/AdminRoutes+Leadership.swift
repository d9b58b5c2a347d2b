import MetricsServer
import NodeReplica
import RaftCore
import WireFormat

extension AdminRoutes {
    /// Transfers the leadership. The node's `LeadershipTransfer` decides the result.
    func transfer(_ request: WebRequest) async throws -> WebResponse {
        let target: Membership.Member? = try request.queryValue("to").map(named)
        if let target, target.id == driver.snapshot.status.leader { CommandEvents.affectsNothing() }
        let outcome: OperatorOutcome = await driver.request(.transferLeadership(target?.id), within: budget(of: request))
        let status: RaftStatus = driver.snapshot.status
        let winner: Membership.Member? = target ?? status.leader.flatMap { status.membership?.member($0) }
        return try respond(outcome, done: "\(winner?.name ?? "another voter") leads")
    }
}
