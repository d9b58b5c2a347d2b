import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments
import WatchList
import WireFormat

extension AdminRoutes {
    /// Asks the leader to end a running maintenance or, with `onlyPlans`, to cancel the plans that have not begun.
    /// This node uses its own view only to resolve names and to word the response.
    func endMaintenance(_ request: WebRequest, onlyPlans: Bool) async throws -> WebResponse {
        if let plan = strandedPlan(of: request, onlyPlans: onlyPlans) {
            if case .target(let name) = plan.subject { CommandEvents.affects([name.published]) }
            let outcome: OperatorOutcome = await end(plan.subject, onlyPlans: plan.given == nil, within: budget(of: request))
            guard case .ended(_, let summary) = outcome else { return try respond(outcome, done: "") }
            return try respond(outcome, done: Self.words(summary, "1 target"))
        }
        // The names are resolved before the command changes the view. An unknown one is an error only if the leader refuses too.
        let found: Result<Maintained, HTTPError> = Result { () throws(HTTPError) in try maintained(request) }
        let subject: MaintenancePlan.Subject
        do {
            subject = if let labels = labels(of: request) { .labels(labels) } else { try found.get().planSubject }
        } catch {
            // Pass an unknown name on to the leader. The target may be so new that this node does not know it yet.
            guard error.status == 409, let name = request.queryValue("member") else { throw error }
            subject = .target(name)
            // The leader compares only checksums, so it would take an unlisted URL for a listed one with the same checksum.
            if driver.snapshot.view.targetSet.targets.contains(where: subject.covers) { throw error }
        }
        let outcome: OperatorOutcome = await end(subject, onlyPlans: onlyPlans, within: budget(of: request))
        switch outcome {
        case .ended(_, let summary):
            let name: String = if case .success(let chosen) = found, !chosen.isPlural { chosen.name } else { "1 target" }
            return try respond(outcome, done: Self.words(summary, name))
        case .refused(let reason, let code):
            let chosen: Maintained = try found.get()
            let meant: String = labels(of: request).map { "the " + Documents.title(of: $0) } ?? chosen.name
            let whose: String = code == .noPlanWaiting ? " for \(meant)" : ""
            throw HTTPError(409, "refused", verbatim: reason + whose + hint(about: chosen))
        case .done, .unavailable, .unknown: return try respond(outcome, done: "")
        }
    }

    /// The plan without a target that the request cancels. Its name counts first, because that name may now be the title or the address of
    /// another target. `--planned` also cancels such a plan after it has begun, because it keeps nothing in maintenance.
    private func strandedPlan(of request: WebRequest, onlyPlans: Bool) -> MaintenancePlan? {
        guard request.queryValue("label") == nil, let name = request.queryValue("member") else { return nil }
        return driver.snapshot.view.targetSet.strandedPlans(named: name).first { onlyPlans || $0.given != nil }
    }

    private func end(_ subject: MaintenancePlan.Subject, onlyPlans: Bool, within budget: Duration) async -> OperatorOutcome {
        let command: OperatorRequest.Command = .changeTargetSet(.end(subject, onlyPlans: onlyPlans))
        if let flaw = flaw(in: command) { return .refused("the name or the labels cannot be sent to the leader: \(flaw)") }
        return await driver.request(command, within: budget)
    }

    /// Returns the message that tells the operator which maintenance was ended or cancelled.
    ///
    /// - Parameter name: what the message calls the member or target, if only one has left maintenance.
    private static func words(_ summary: MaintenanceEnding.Summary, _ name: String) -> String {
        func text(_ time: WallTime) -> String { Timestamp(milliseconds: time.milliseconds).description }
        switch summary {
        case .released(let count, let wasPlanned, let next):
            let who: String = count == 1 ? "\(name) is" : "\(Words.number(Int(count))) targets are"
            let also: String = wasPlanned ? ", not even in that of a running plan or window" : ""
            return "\(who) no longer in maintenance\(also)" + (next.map { "; the one from \(text($0)) stays planned" } ?? "")
        case .cancelled(1, let first): return "the maintenance planned for \(text(first)) is cancelled"
        case .cancelled(let count, _): return "\(count) planned maintenances are cancelled"
        case .withdrawn(let start): return "the maintenance that began at \(text(start)) has ended, for all that were in it"
        }
    }

    /// Returns a hint to append to a refusal. It says how to cancel the next plan for the chosen member, or for the first chosen target.
    /// Without such a plan, the hint is empty.
    private func hint(about chosen: Maintained) -> String {
        let targetSet: TargetSet = driver.snapshot.view.targetSet
        let next: MaintenancePlan?
        let name: String
        switch chosen {
        case .member(let member):
            name = member.name
            next = targetSet.schedule.upcoming.first { $0.subject == .member(member.id) }
        case .targets(let names, let title):
            guard let target = targetSet.targets.first(where: { $0.name == names[0] }) else { return "" }
            name = title ?? target.name
            next = targetSet.schedule.upcoming.first { $0.covers(target) }
        }
        guard let next else { return "" }
        guard case .labels(let labels) = next.subject else {
            return ". To cancel what is planned for \(name), give that name to 'maintenance off --planned'"
        }
        let advice: String = next.isRecurring ? "change --maintenance.file" : "give the same labels to 'maintenance off --planned'"
        return ". To cancel what is planned for the \(Documents.title(of: labels)), \(advice)"
    }
}
