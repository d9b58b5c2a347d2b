import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

extension AdminRoutes {
    /// The longest maintenance, in seconds. An operator would forget a maintenance that lasts longer than a month.
    static let maximumMaintenanceSeconds: UInt64 = 30 * 86_400

    /// Puts a member, a target or a group of targets in maintenance. The end is set in cluster time, which every node knows from its
    /// applied view to within one round.
    func beginMaintenance(_ request: WebRequest) async throws -> WebResponse {
        let chosen: Maintained = try maintained(request)
        let wanted: (seconds: UInt64, reason: String) = try AdminRoutes.maintenance(
            seconds: request.queryValue("for"), reason: request.queryValue("reason"), in: driver.snapshot.view.targetSet)
        let view = driver.snapshot.view
        // Until this node has caught up, the cluster time in its view is out of date.
        guard driver.snapshot.caughtUp, let now = view.clusterTime else { throw HTTPError.notCaughtUp }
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

        var names: [String] {
            switch self {
            case .member(let member): [member.name]
            case .targets(let names, _): names
            }
        }

        var targetNames: Set<String> {
            switch self {
            case .member: []
            case .targets(let names, _): Set(names)
            }
        }

        /// The subject of a plan for the member, or for the first target.
        var planSubject: MaintenancePlan.Subject {
            switch self {
            case .member(let member): .member(member.id)
            case .targets(let names, _): .target(names[0])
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
    func maintained(_ request: WebRequest) throws(HTTPError) -> Maintained {
        let labels = request.query.filter { $0.name == "label" }
        let name = request.queryValue("member")
        guard labels.isEmpty else {
            guard name == nil else { throw HTTPError.badRequest("member and label cannot be combined") }
            return .targets(try servers(with: labels))
        }
        do {
            return .member(try named(name))
        } catch {
            guard let name, !name.isEmpty else { throw error }
            return try target(named: name, otherwise: error)
        }
    }

    /// - Parameter refusal: why no member has the name. The error about the targets adds to it.
    private func target(named name: String, otherwise refusal: HTTPError) throws(HTTPError) -> Maintained {
        let view: ClusterHealthView = driver.snapshot.view
        let targetSet = view.targetSet
        guard !targetSet.targets.isEmpty else { throw refusal }
        let titles: TargetTitles = reader.titles(of: targetSet)
        let meant: [Int] = titles.positions(meantBy: name, in: view, comparesSecrets: true)
        if meant.count == 1 { return .targets([targetSet.targets[meant[0]].name], title: titles.all[meant[0]]) }
        let unknown: String =
            name.contains("://") ? "no target has this URL" : refusal.document.message + "; no target has this name either"
        let message: String = titles.ambiguity(of: name, meant) ?? unknown + "; " + titles.advice(for: name)
        throw HTTPError(refusal.status, refusal.document.error, verbatim: message)
    }

    private func servers(with labels: [(name: String, value: String)]) throws(HTTPError) -> [String] {
        let question: TargetsQuestion
        do throws(TargetsQuestion.RequestError) {
            question = try TargetsQuestion(labels)
        } catch {
            throw HTTPError.badRequest(error.text)
        }
        let view = driver.snapshot.view
        let found = TargetSetOverview(view.targetSet, at: view.clusterTime ?? ClusterTime(milliseconds: 0)).positions(
            matching: question.filter)
        guard !found.isEmpty else { throw HTTPError(409, "no_such_server", "no target has these labels") }
        return found.map { view.targetSet.targets[$0].name }
    }

    /// Reads the length and the reason of a maintenance.
    ///
    /// - Parameter targetSet: the targets whose keys are masked in the reason.
    static func maintenance(
        seconds text: String?, reason: String?, in targetSet: TargetSet = TargetSet()
    ) throws(HTTPError) -> (seconds: UInt64, reason: String) {
        guard let text, let seconds = UInt64(text), (1...maximumMaintenanceSeconds).contains(seconds) else {
            throw HTTPError.badRequest("for: \(text ?? "nothing") is not a number of seconds from 1 to \(maximumMaintenanceSeconds)")
        }
        guard let reason = reason.map(targetSet.masking(prose:))?.printable, reason.contains(where: { $0 != " " }) else {
            throw HTTPError.badRequest("reason: missing; say what is done to the member")
        }
        let limit = Membership.Maintenance.maximumReasonBytes
        guard reason.utf8.count <= limit else {
            throw HTTPError.badRequest("reason: \(reason.utf8.count) bytes are too long; allowed are \(limit)")
        }
        return (seconds, reason)
    }
}
