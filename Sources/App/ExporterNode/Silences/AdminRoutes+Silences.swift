import Alerting
import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import Redaction
import StatusDocuments

// Silences live in Alertmanager alone, so these need neither a leader nor a quorum.
extension AdminRoutes {
    private static let maximumSilenceSeconds: Int64 = 30 * 86_400
    private static let maximumSilenceTextBytes: Int = 200

    /// What both commands start from.
    private struct Scope {
        let service: SilenceService
        let sender: AlertSender
        let view: ClusterHealthView
        let names: Set<String>
        let titles: TargetTitles

        func title(of names: Set<String>) -> String {
            names.count == 1 ? titles.title(of: names.first ?? "") : "\(Words.number(names.count)) targets"
        }
    }

    var silenceRoutes: [Route] {
        [
            Route(.post, "/api/v1/alerts/silences") { request in try await respond(to: request, silence) },
            Route(.delete, "/api/v1/alerts/silences") { request in try await respond(to: request, unsilence) },
        ]
    }

    /// For who reaches for maintenance to stop the pager. Nil unless it hides an outage.
    func note(onMaintaining chosen: Maintained, in view: ClusterHealthView) -> String? {
        let down: Int
        switch chosen {
        case .member(let member): down = view.rows[member.id]?.state == .down ? 1 : 0
        case .targets(let names, _):
            let wanted: Set<String> = Set(names)
            let overview: RosterOverview = RosterOverview(view.roster, at: view.clusterTime ?? ClusterTime(milliseconds: 0))
            down = zip(view.roster.targets, overview.states).count { $1 == .down && wanted.contains($0.name) }
        }
        guard down > 0 else { return nil }
        let who: String = !chosen.isPlural ? "it is" : "\(Words.number(down)) of them \(down == 1 ? "is" : "are")"
        let flag: String = silences == nil ? ", which needs --alert.alertmanager" : ""
        return "\(who) down, so this resolves the alert, and the time does not count against the uptime. To stop only the notifications, "
            + "use 'quorum-exporter alerts silence' instead\(flag)"
    }

    private func respond(to request: WebRequest, _ command: (WebRequest) async throws -> SilenceOutcomeDocument) async throws -> WebResponse
    {
        do {
            return try json(try await command(request))
        } catch let refusal as HTTPError {
            return try refused(refusal)
        }
    }

    private func silence(_ request: WebRequest) async throws -> SilenceOutcomeDocument {
        guard let seconds = request.queryValue("for").flatMap({ Int64($0) }), (1...Self.maximumSilenceSeconds).contains(seconds) else {
            throw refusal(400, "bad_request", "for: give a number of seconds from 1 to \(Self.maximumSilenceSeconds)")
        }
        let comment: String = try silenceText("reason", request.queryValue("reason"))
        let author: String = try silenceText("author", request.queryValue("author") ?? "quorum-exporter")
        let scope: Scope = try scope(of: request)
        var session: SilenceSession = try await session(scope, readsAlerts: true)
        let expected: [ExpectedAlert] = scope.sender.expectedAlerts(in: scope.view)
        let firing: FiringAlerts = FiringAlerts(session.alertmanagers.flatMap(\.alerts), sender: scope.sender, expected: expected)
        let chosen: [Alert] = firing.alerts(of: scope.names)
        let silenced: Set<String> = Set(chosen.map { $0.labels["member"] })
        let waiting: Set<String> = Set(expected.filter(\.isOutage).map(\.member)).intersection(scope.names).subtracting(silenced)
        guard !chosen.isEmpty else {
            let hint: String = waiting.isEmpty ? ". For planned work, use 'maintenance on'" : " yet. Try again when it does"
            throw refusal(409, "no_alert", "no alert fires for \(scope.title(of: scope.names))\(hint)")
        }
        let isPartOfMass: Bool = !firing.mass.isEmpty && chosen.contains { $0.name == .serverDown }
        let leavesMass: Bool = isPartOfMass && firing.leavesOutage(besides: silenced, session.alertmanagers.flatMap { $0.silences ?? [] })
        let alerts: [Alert] = chosen + (isPartOfMass && !leavesMass ? firing.mass : [])
        var ends: [Timestamp] = []
        await session.change(scope.service.board) { alertmanager, existing in
            let end: Timestamp = Timestamp(milliseconds: alertmanager.now + seconds * 1_000)
            ends.append(end)
            return SilencePlan(
                silencing: alerts, as: Silence(matchers: [], author: author, comment: comment, end: end), cluster: scope.sender.ownOrRules,
                existing: existing)
        }
        var notes: [String] = Self.notes(onSilencing: alerts)
        if leavesMass { notes.append("QuorumMostServersDown still notifies, until every target that is down is silenced: use --all.") }
        if !waiting.isEmpty { notes.append("Not silenced, because no alert fires yet: \(scope.title(of: waiting)).") }
        let message: String = "\(Self.names(of: alerts)) of \(scope.title(of: silenced)): silenced until \(ends.first?.description ?? "")"
        return try await outcome(message, notes: notes, session, scope)
    }

    private static func notes(onSilencing alerts: [Alert]) -> [String] {
        let lasting: [Alert] = alerts.filter { $0.labels["since"].isEmpty && $0.labels["incident"].isEmpty }
        let again: String = "The next outage pages again."
        let quiet: String = "The next \(names(of: lasting)) in that time is silenced too, unless you run 'alerts unsilence'."
        return ["Alertmanager sends no resolve for a silenced alert."] + (lasting.count < alerts.count ? [again] : [])
            + (lasting.isEmpty ? [] : [quiet])
    }

    private static func names(of alerts: [Alert]) -> String { Words.list(Set(alerts.map { $0.labels["alertname"] }).sorted()) }

    private func unsilence(_ request: WebRequest) async throws -> SilenceOutcomeDocument {
        let scope: Scope = try scope(of: request)
        var session: SilenceSession = try await session(scope, readsAlerts: false)
        let alerts: AlertsByName = AlertsByName(scope.sender.expectedAlerts(in: scope.view).filter { scope.names.contains($0.member) })
        var (released, kept): (Set<String>, [Silence]) = ([], [])
        var hasEnded: Bool = false
        await session.change(scope.service.board) { _, existing in
            let plan: SilencePlan = SilencePlan(
                unsilencing: scope.names, alerts: alerts, cluster: scope.sender.ownOrRules, existing: existing)
            for silence in existing {
                if plan.endings.contains(silence.id) {
                    released.formUnion(scope.names.intersection(silence.members ?? []))
                } else if !kept.contains(where: silence.isCopy), !SilenceFilter(silence).covered(among: alerts).isEmpty {
                    kept.append(silence)
                }
            }
            hasEnded = hasEnded || !plan.isEmpty
            return plan
        }
        let left: [String] = kept.prefix(5).map { "the silence \($0.id) can cover other alerts too, so end it in Alertmanager" }
        guard hasEnded else {
            let why: [String] = left.isEmpty ? ["no silence covers \(scope.title(of: scope.names))"] : left
            throw refusal(409, "no_silence", (why + session.errors).joined(separator: "; "))
        }
        let message: String = "ended the silence of " + (released.isEmpty ? Alert.Name.mostServersDown.rawValue : scope.title(of: released))
        var document: SilenceOutcomeDocument = try await outcome(message, notes: [], session, scope)
        document.errors += left
        return document
    }

    private func silenceText(_ name: String, _ given: String?) throws -> String {
        let text: String = Redaction.text(given ?? "").printable
        guard text.contains(where: { !$0.isWhitespace }), text.utf8.count <= Self.maximumSilenceTextBytes else {
            throw refusal(400, "bad_request", "\(name): give a text of 1 to \(Self.maximumSilenceTextBytes) bytes")
        }
        return text
    }

    private func scope(of request: WebRequest) throws -> Scope {
        guard let silences else {
            throw refusal(409, "no_alertmanager", "this node runs without --alert.alertmanager, so manage silences in Alertmanager itself")
        }
        guard let sender = silences.alerts.sender else { throw refusal(503, "no_membership", "this node belongs to no cluster yet") }
        let view: ClusterHealthView = driver.snapshot.view
        return Scope(
            service: silences, sender: sender, view: view, names: Set(try silencedNames(request, view)),
            titles: TargetTitles(view.roster.targets))
    }

    private func silencedNames(_ request: WebRequest, _ view: ClusterHealthView) throws -> [String] {
        if request.queryValue("all") == "true" {
            guard request.queryValue("member") == nil, request.queryValue("label") == nil else {
                throw refusal(400, "bad_request", "all cannot be combined with member or label")
            }
            return view.roster.targets.map(\.name)
        }
        switch try maintained(request).get() {
        case .member(let member): return [member.name]
        case .targets(let names, _): return names
        }
    }

    private func session(_ scope: Scope, readsAlerts: Bool) async throws -> SilenceSession {
        let session: SilenceSession = await SilenceSession(scope.service.alerts.settings, readsAlerts: readsAlerts)
        guard !session.hasFailedEverywhere else { throw refusal(503, "unavailable", session.errors.joined(separator: "; ")) }
        return session
    }

    private func outcome(_ message: String, notes: [String], _ session: SilenceSession, _ scope: Scope) async throws
        -> SilenceOutcomeDocument
    {
        await scope.service.match()
        guard !session.hasFailedEverywhere else {
            throw refusal(504, "outcome_unknown", "no Alertmanager has confirmed the change. " + session.errors.joined(separator: "; "))
        }
        return SilenceOutcomeDocument(
            message: message, notes: notes,
            errors: session.errors.map { $0 + ". It gets the change only as a peer of another Alertmanager" })
    }
}
