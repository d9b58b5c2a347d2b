import ClusterHealth
import MaintenanceCalendar
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import WireFormat

extension AdminRoutes {
    /// Plans maintenance from `at`, an RFC 3339 time in UTC. Labels need not match a target yet.
    func planMaintenance(_ request: WebRequest) async throws -> WebResponse {
        let wanted: (seconds: UInt64, reason: String)
        switch AdminRoutes.maintenance(seconds: request.queryValue("for"), reason: request.queryValue("reason")) {
        case .failure(let mistake): return try refused(refusal(400, "bad_request", mistake.text))
        case .success(let found): wanted = found
        }
        let now: Int64 = SystemClock.wall().milliseconds
        guard let start = request.queryValue("at").flatMap({ Timestamp($0) }), -60_000...366 * 86_400_000 ~= start.milliseconds - now else {
            return try refused(refusal(400, "bad_request", "at: allowed is a time within the next 366 days, such as 2027-03-01T02:00:00Z"))
        }
        guard driver.snapshot.caughtUp else { return try refused(notCaughtUp) }
        let chosen: (subject: MaintenancePlan.Subject, name: String)
        switch (labels(of: request), maintained(request)) {
        case (let labels?, let found):
            chosen = (.labels(labels), "the \(Documents.title(of: labels)) (now \(Words.number(found.targetNames.count)))")
        case (nil, .success(.member(let member))): chosen = (.member(member.id), member.name)
        case (nil, .success(.targets(let names, let title))) where request.queryValue("label") == nil:
            chosen = (.target(names[0]), title ?? names[0])
        case (nil, .success): return try refused(refusal(400, "bad_request", "label: too many or too long"))
        case (nil, .failure(let refusal)): return try refused(refusal)
        }
        let end: Timestamp = Timestamp(milliseconds: start.milliseconds + Int64(wanted.seconds) * 1_000)
        let plan: MaintenancePlan = MaintenancePlan(
            subject: chosen.subject, start: WallTime(milliseconds: start.milliseconds), end: WallTime(milliseconds: end.milliseconds),
            reason: wanted.reason)
        let outcome: OperatorOutcome = await driver.request(.changeRoster(.plan(plan)), within: budget(of: request))
        return try answer(outcome, done: "maintenance of \(chosen.name) is planned from \(start) until \(end)")
    }

    /// The operators' plans that have not begun, for the member, the targets or exactly the labels that a request names.
    func waitingPlans(about request: WebRequest, _ found: Result<Maintained, HTTPError>, in view: ClusterHealthView) -> [MaintenancePlan] {
        // The target may have been removed since.
        let names: Set<String> = Set(found.targetNames + [request.queryValue("member")].compactMap(\.self))
        return view.roster.schedule.upcoming.filter { plan in
            switch (plan.subject, found) {
            case (.member(let id), .success(.member(let member))): member.id == id
            case (.member, _): false
            case (.target(let name), _): names.contains(name)
            case (.labels(let labels), _): !plan.isRecurring && labels == self.labels(of: request)
            }
        }
    }

    func cancel(_ plans: [MaintenancePlan], _ request: WebRequest) async throws -> WebResponse {
        let outcome: OperatorOutcome = await driver.request(.changeRoster(.cancel(plans)), within: budget(of: request))
        let first: Timestamp = Timestamp(milliseconds: plans[0].start.milliseconds)
        let what: String = plans.count == 1 ? "the maintenance planned for \(first) is" : "\(plans.count) planned maintenances are"
        return try answer(outcome, done: "\(what) cancelled")
    }

    /// For the end of a refusal: how to cancel what is planned for a group that these targets are in.
    func hint(about chosen: Maintained, in view: ClusterHealthView) -> String {
        guard case .targets(let names, _) = chosen, let target = view.roster.targets.first(where: { $0.name == names[0] }),
            let plan = view.roster.schedule.upcoming.first(where: { $0.covers(target) }), case .labels(let labels) = plan.subject
        else { return "" }
        let way: String = plan.isRecurring ? "change --maintenance.file" : "give the same labels to 'maintenance off'"
        return ". To cancel what is planned for the \(Documents.title(of: labels)), \(way)"
    }

    /// Ascending by name; nil without any, and for those that no plan can have.
    private func labels(of request: WebRequest) -> [Target.Label]? {
        guard request.queryValue("member") == nil,
            case .success(let question) = Result(catching: { try TargetsQuestion(request.query.filter { $0.name == "label" }) })
        else { return nil }
        let labels: [Target.Label] = question.filter.labels.sorted { $0.name < $1.name }
        let fit: Bool = labels.allSatisfy { max($0.name.utf8.count, $0.value.utf8.count) <= WindowFile.maximumLabelBytes }
        return fit && 1...WindowFile.maximumLabels ~= labels.count && Set(labels.map(\.name)).count == labels.count ? labels : nil
    }
}

extension Result<AdminRoutes.Maintained, AdminRoutes.HTTPError> {
    fileprivate var targetNames: [String] { if case .success(.targets(let names, _)) = self { names } else { [] } }

    func isInMaintenance(in view: ClusterHealthView) -> Bool {
        guard let time = view.clusterTime else { return false }
        if case .success(.member(let member)) = self { return member.maintenance?.holds(at: time) == true }
        let names: Set<String> = Set(targetNames)
        return zip(view.roster.rows, view.roster.targets).contains {
            names.contains($1.name) && view.roster.maintenance(of: $0.id, at: time) != nil
        }
    }
}
