import ClusterHealth
import MaintenanceCalendar
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

extension AdminRoutes {
    /// Plans maintenance from `at`, an RFC 3339 time in UTC. Labels need not match a target yet.
    func planMaintenance(_ request: WebRequest) async throws -> WebResponse {
        let wanted: (seconds: UInt64, reason: String) = try AdminRoutes.maintenance(
            seconds: request.queryValue("for"), reason: request.queryValue("reason"), in: driver.snapshot.view.targetSet)
        let now: Int64 = driver.wall.milliseconds
        guard let start = request.queryValue("at").flatMap({ Timestamp($0) }),
            -60_000...StartTime.maximumDays * 86_400_000 ~= start.milliseconds - now
        else {
            throw HTTPError.badRequest("at: allowed is a time within the next \(StartTime.maximumDays) days, such as 2027-03-01T02:00:00Z")
        }
        guard driver.snapshot.caughtUp else { throw HTTPError.notCaughtUp }
        let chosen: (subject: MaintenancePlan.Subject, name: String)
        if let labels = labels(of: request) {
            let allowed: String = "\(MaintenanceSchedule.maximumLabels) of \(MaintenanceSchedule.maximumLabelBytes) bytes"
            guard Self.fitsPlan(labels) else { throw HTTPError.badRequest("label: allowed are \(allowed), and no name twice") }
            chosen = (.labels(labels), Documents.title(of: labels))
        } else {
            let named: Maintained = try maintained(request)
            chosen = (named.planSubject, named.name)
        }
        let end: Timestamp = Timestamp(milliseconds: start.milliseconds + Int64(wanted.seconds) * 1_000)
        let plan: MaintenancePlan = MaintenancePlan(
            subject: chosen.subject, start: WallTime(milliseconds: start.milliseconds), end: WallTime(milliseconds: end.milliseconds),
            reason: wanted.reason)
        let outcome: OperatorOutcome = await driver.request(.changeTargetSet(.plan(plan)), within: budget(of: request))
        let view: ClusterHealthView = driver.snapshot.view
        let covered: Set<String> = Set(view.targetSet.targets.filter(plan.covers).map(\.name))
        let count: Int = covered.count
        let some: String = "\(Words.number(count)) \(count == 1 ? "target has" : "targets have")"
        let matches: String = count > 0 ? "; \(some) these labels now" : "; warning: no target has these labels now"
        let suffix: String = (labels(of: request) == nil ? "" : matches) + Self.dependents(in: view, of: covered)
        return try respond(outcome, done: "maintenance of \(chosen.name) is planned from \(start) until \(end)\(suffix)")
    }

    /// The request's labels, sorted by name and without duplicates.
    /// Nil if they are missing or invalid, or if the request also has `member`.
    func labels(of request: WebRequest) -> [Target.Label]? {
        guard request.queryValue("member") == nil,
            case .success(let question) = Result(catching: { try TargetsQuestion(request.query.filter { $0.name == "label" }) })
        else { return nil }
        let labels: [Target.Label] = question.filter.labels.sorted { $0.name < $1.name }
        return labels.isEmpty ? nil : labels.indices.filter { $0 == 0 || labels[$0 - 1] != labels[$0] }.map { labels[$0] }
    }

    private static func fitsPlan(_ labels: [Target.Label]) -> Bool {
        labels.allSatisfy { max($0.name.utf8.count, $0.value.utf8.count) <= MaintenanceSchedule.maximumLabelBytes }
            && labels.count <= MaintenanceSchedule.maximumLabels && Set(labels.map(\.name)).count == labels.count
    }
}
