import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import Redaction
import StatusDocuments
import ViewDocuments
import WireFormat

extension AdminRoutes {
    /// The longest maintenance, in seconds. An operator would forget a maintenance that lasts longer than a month.
    static let maximumMaintenanceSeconds: UInt64 = 30 * 86_400

    /// Puts a member, a target or a group of targets in maintenance. The end is set in cluster time, which every node knows from its
    /// applied view to within one round.
    func beginMaintenance(_ request: WebRequest) async throws -> WebResponse {
        let chosen: Maintained
        switch maintained(request) {
        case .failure(let refusal): return try refused(refusal)
        case .success(let found): chosen = found
        }
        let wanted: (seconds: UInt64, reason: String)
        switch AdminRoutes.maintenance(seconds: request.queryValue("for"), reason: request.queryValue("reason")) {
        case .failure(let error): return try refused(refusal(400, "bad_request", error.text))
        case .success(let found): wanted = found
        }
        let view = driver.snapshot.view
        // Until this node has caught up, the cluster time in its view is out of date.
        guard driver.snapshot.caughtUp, let now = view.clusterTime else { return try refused(notCaughtUp) }
        let maintenance = Membership.Maintenance(endMilliseconds: now.milliseconds + wanted.seconds * 1_000, reason: wanted.reason)
        let outcome = await driver.request(chosen.command(maintenance), within: budget(of: request))
        let end = view.end(of: maintenance).map { " until \(Timestamp(milliseconds: $0.milliseconds))" } ?? ""
        let note: String = note(onMaintaining: chosen, in: view).map { "; " + $0 } ?? ""
        let behind: String = Self.dependents(in: view, of: chosen.targetNames)
        return try respond(outcome, done: "\(chosen.name) \(chosen.isPlural ? "are" : "is") in maintenance\(end)\(behind)\(note)")
    }

    /// A clause for the response that says how many other targets depend on the named ones. Empty if none does.
    static func dependents(in view: ClusterHealthView, of names: Set<String>) -> String {
        let targetSet: TargetSet = view.targetSet
        let chosen: [Int] = targetSet.targets.indices.filter { names.contains(targetSet.targets[$0].name) }
        let behind: [Int] = targetSet.dependencies.descendants(of: chosen)
        guard !behind.isEmpty else { return "" }
        let who: String = behind.count == 1 ? "1 target depends" : "\(Words.number(behind.count)) targets depend"
        let areParentsCritical: Bool = behind.compactMap(targetSet.dependencies.parent(of:)).allSatisfy { targetSet.targets[$0].isCritical }
        let effect: String =
            ": while the parent is down, a target that is not in maintenance itself warns after five minutes, and does not page"
        return "; \(who) on \(chosen.count == 1 ? "it" : "them")\(areParentsCritical ? effect : "")"
    }

    var notCaughtUp: HTTPError {
        refusal(503, "no_round", "this node has not caught up with the cluster yet; try again in a moment")
    }

    /// The subject of a maintenance: a member, or targets. Names are unique across members and targets.
    enum Maintained {
        case member(Membership.Member)
        /// The names of one or more targets. `title` is set if the request named a single target.
        case targets([String], title: String? = nil)

        var name: String {
            switch self {
            case .member(let member): member.name
            case .targets(let names, let title): names.count == 1 ? title ?? names[0] : "\(Words.number(names.count)) targets"
            }
        }

        var targetNames: Set<String> {
            switch self {
            case .member: []
            case .targets(let names, _): Set(names)
            }
        }

        var isPlural: Bool {
            switch self {
            case .member: false
            case .targets(let names, _): names.count > 1
            }
        }

        func command(_ maintenance: Membership.Maintenance?) -> OperatorRequest.Command {
            switch self {
            case .member(let member): .changeMembership(.maintain(member.id, maintenance))
            case .targets(let names, _): .changeTargetSet(.maintain(names, maintenance))
            }
        }
    }

    /// The member or target that the request names in `member`, or all targets that have every `label` of the request.
    func maintained(_ request: WebRequest) -> Result<Maintained, HTTPError> {
        let labels = request.query.filter { $0.name == "label" }
        let name = request.queryValue("member")
        guard labels.isEmpty else {
            guard name == nil else { return .failure(refusal(400, "bad_request", "member and label cannot be combined")) }
            return servers(with: labels).map { .targets($0) }
        }
        let member = named(name)
        guard case .failure(let refusal) = member, let name, !name.isEmpty else { return member.map { .member($0) } }
        let view: ClusterHealthView = driver.snapshot.view
        let targetSet = view.targetSet
        guard !targetSet.targets.isEmpty else { return .failure(refusal) }
        let titles: TargetTitles = TargetTitles(targetSet.targets)
        let meant: [Int] = titles.positions(meantBy: name, in: view)
        if meant.count == 1 { return .success(.targets([targetSet.targets[meant[0]].name], title: titles.all[meant[0]])) }
        let message =
            titles.ambiguity(of: name, meant) ?? refusal.document.message + "; no target has this name either; " + titles.advice(for: name)
        return .failure(self.refusal(refusal.status, refusal.document.error, message))
    }

    private func servers(with labels: [(name: String, value: String)]) -> Result<[String], HTTPError> {
        let question: TargetsQuestion
        do throws(TargetsQuestion.RequestError) {
            question = try TargetsQuestion(labels)
        } catch {
            return .failure(refusal(400, "bad_request", error.text))
        }
        let view = driver.snapshot.view
        let found = TargetSetOverview(view.targetSet, at: view.clusterTime ?? ClusterTime(milliseconds: 0)).positions(
            matching: question.filter)
        guard !found.isEmpty else { return .failure(refusal(409, "no_such_server", "no target has these labels")) }
        return .success(found.map { view.targetSet.targets[$0].name })
    }

    /// An error in a request, in one line.
    struct RequestError: Error, Equatable {
        var text: String
    }

    /// Reads the length and the reason of a maintenance.
    static func maintenance(seconds text: String?, reason: String?) -> Result<(seconds: UInt64, reason: String), RequestError> {
        guard let text, let seconds = UInt64(text), (1...maximumMaintenanceSeconds).contains(seconds) else {
            return .failure(
                RequestError(text: "for: \(text ?? "nothing") is not a number of seconds from 1 to \(maximumMaintenanceSeconds)"))
        }
        guard let reason = reason.map(Redaction.text)?.printable, reason.contains(where: { $0 != " " }) else {
            return .failure(RequestError(text: "reason: missing; say what is done to the member"))
        }
        let limit = Membership.Maintenance.maximumReasonBytes
        guard reason.utf8.count <= limit else {
            return .failure(RequestError(text: "reason: \(reason.utf8.count) bytes are too long; allowed are \(limit)"))
        }
        return .success((seconds, reason))
    }
}
