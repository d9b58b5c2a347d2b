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
        guard let start = request.queryValue("at").flatMap({ Timestamp($0) }),
            -60_000...StartTime.maximumDays * 86_400_000 ~= start.milliseconds - now
        else {
            return try refused(
                refusal(
                    400, "bad_request", "at: allowed is a time within the next \(StartTime.maximumDays) days, such as 2027-03-01T02:00:00Z")
            )
        }
        guard driver.snapshot.caughtUp else { return try refused(notCaughtUp) }
        let chosen: (subject: MaintenancePlan.Subject, name: String)
        switch (labels(of: request), maintained(request)) {
        case (let labels?, _): chosen = (.labels(labels), Documents.title(of: labels))
        case (nil, .success(.member(let member))): chosen = (.member(member.id), member.name)
        case (nil, .success(.targets(let names, let title))) where request.queryValue("label") == nil:
            chosen = (.target(names[0]), title ?? names[0])
        case (nil, .success):
            let allowed: String = "\(MaintenanceSchedule.maximumLabels) of \(MaintenanceSchedule.maximumLabelBytes) bytes"
            return try refused(refusal(400, "bad_request", "label: allowed are \(allowed), and no name twice"))
        case (nil, .failure(let refusal)): return try refused(refusal)
        }
        let end: Timestamp = Timestamp(milliseconds: start.milliseconds + Int64(wanted.seconds) * 1_000)
        let plan: MaintenancePlan = MaintenancePlan(
            subject: chosen.subject, start: WallTime(milliseconds: start.milliseconds), end: WallTime(milliseconds: end.milliseconds),
            reason: wanted.reason)
        let outcome: OperatorOutcome = await driver.request(.changeRoster(.plan(plan)), within: budget(of: request))
        let count: Int = driver.snapshot.view.roster.targets.count(where: plan.covers)
        let matches: String = count > 0 ? "; now that is \(Words.number(count))" : "; warning: no target has these labels now"
        let suffix: String = labels(of: request) == nil ? "" : matches
        return try answer(outcome, done: "maintenance of \(chosen.name) is planned from \(start) until \(end)\(suffix)")
    }

    /// Cancels the plans that have not begun, and ends nothing.
    func cancelPlans(_ request: WebRequest) async throws -> WebResponse {
        guard driver.snapshot.caughtUp else { return try refused(notCaughtUp) }
        let (found, view): (Result<Maintained, HTTPError>, ClusterHealthView) = (maintained(request), driver.snapshot.view)
        let waiting: [MaintenancePlan] = plans(about: request, found, in: view).filter { $0.given == nil }
        guard waiting.isEmpty else { return try await cancel(waiting, request) }
        switch found {
        case .failure(let refusal): return try refused(refusal)
        case .success(let chosen):
            let meant: String = labels(of: request).map { "the " + Documents.title(of: $0) } ?? chosen.name
            return try answer(.refused("no plan from --at is waiting for \(meant)" + hint(about: chosen, in: view)), done: "")
        }
    }

    /// The operators' plans for the member, the target or exactly the labels that a request names.
    func plans(about request: WebRequest, _ found: Result<Maintained, HTTPError>, in view: ClusterHealthView) -> [MaintenancePlan] {
        let subject: MaintenancePlan.Subject? =
            switch (request.queryValue("member"), found) {
            case (nil, _): labels(of: request).map { .labels($0) }
            case (_, .success(.member(let member))): .member(member.id)
            // The target may have been removed since.
            case (let name?, _): .target(found.targetNames.first ?? name)
            }
        return view.roster.schedule.plans.filter { !$0.isRecurring && $0.subject == subject && $0.start < $0.end }
    }

    func cancel(_ plans: [MaintenancePlan], _ request: WebRequest) async throws -> WebResponse {
        let outcome: OperatorOutcome = await driver.request(.changeRoster(.cancel(plans)), within: budget(of: request))
        let first: Timestamp = Timestamp(milliseconds: plans[0].start.milliseconds)
        let what: String = plans.count == 1 ? "the maintenance planned for \(first) is" : "\(plans.count) planned maintenances are"
        let ended: String = "the maintenance that began at \(first) has ended, for all that were in it"
        return try answer(outcome, done: plans[0].given == nil ? "\(what) cancelled" : ended)
    }

    /// For the end of a refusal: how to cancel what is planned for a group that these targets are in.
    func hint(about chosen: Maintained, in view: ClusterHealthView) -> String {
        guard case .targets(let names, _) = chosen, let target = view.roster.targets.first(where: { $0.name == names[0] }),
            let plan = view.roster.schedule.upcoming.first(where: { $0.covers(target) }), case .labels(let labels) = plan.subject
        else { return "" }
        let way: String = plan.isRecurring ? "change --maintenance.file" : "give the same labels to 'maintenance off --planned'"
        return ". To cancel what is planned for the \(Documents.title(of: labels)), \(way)"
    }

    /// Ascending by name; nil without any, and for those that no plan can have.
    private func labels(of request: WebRequest) -> [Target.Label]? {
        guard request.queryValue("member") == nil,
            case .success(let question) = Result(catching: { try TargetsQuestion(request.query.filter { $0.name == "label" }) })
        else { return nil }
        let labels: [Target.Label] = question.filter.labels.sorted { $0.name < $1.name }
        let fit: Bool = labels.allSatisfy { max($0.name.utf8.count, $0.value.utf8.count) <= MaintenanceSchedule.maximumLabelBytes }
        return fit && 1...MaintenanceSchedule.maximumLabels ~= labels.count && Set(labels.map(\.name)).count == labels.count ? labels : nil
    }
}

extension Result<AdminRoutes.Maintained, AdminRoutes.HTTPError> {
    fileprivate var targetNames: [String] { if case .success(.targets(let names, _)) = self { names } else { [] } }

    func isInRunningPlan(in view: ClusterHealthView) -> Bool {
        let (names, running): (Set<String>, [MaintenancePlan]) = (Set(targetNames), view.roster.schedule.plans.filter { $0.given != nil })
        return view.roster.targets.contains { target in names.contains(target.name) && running.contains { $0.includes(target) } }
    }

    func isInMaintenance(in view: ClusterHealthView) -> Bool {
        guard let time = view.clusterTime else { return false }
        if case .success(.member(let member)) = self { return member.maintenance?.holds(at: time) == true }
        let names: Set<String> = Set(targetNames)
        return zip(view.roster.rows, view.roster.targets).contains {
            names.contains($1.name) && view.roster.maintenance(of: $0.id, at: time) != nil
        }
    }
}
