import Alerting
import AlertmanagerAPI
import ClusterHealth
import MetricsServer
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

// The routes for silences. Only Alertmanager stores silences, so these routes need neither a leader nor a quorum.
extension AdminRoutes {
    private static let maximumSilenceSeconds: Int64 = 30 * 86_400
    private static let maximumSilenceTextBytes: Int = 200

    /// The context that `silence` and `unsilence` both need.
    private struct Scope {
        let service: SilenceService
        let sender: AlertSender
        let reading: ViewReading
        let chosen: SilenceScope
        let titles: TargetTitles

        var title: String { chosen.alertName ?? title(of: chosen.names) }

        /// The due alerts of the scope, and those about the same targets as `found`.
        func due(beside found: [Alert] = []) -> DueAlerts {
            let targets: [String]? = chosen.members.map { $0 + found.map { $0.labels["member"] } }
            return DueAlerts(reading, sender: sender, listed: service.listed, targets: targets)
        }

        func title(of names: [String]) -> String {
            let distinct: Set<String> = Set(names)
            return distinct.count == 1 ? titles.title(of: distinct.first ?? "") : "\(Words.number(distinct.count)) targets"
        }
    }

    var silenceRoutes: [Route] {
        [
            Route(.post, "/api/v1/alerts/silences") { try json(try await silence($0)) },
            Route(.delete, "/api/v1/alerts/silences") { try json(try await unsilence($0)) },
        ]
    }

    /// Returns a note that suggests a silence instead of maintenance, because the operator may only want to stop the notifications. Nil
    /// unless the chosen member, or one of the chosen targets, is down.
    func note(onMaintaining chosen: Maintained, in view: ClusterHealthView) -> String? {
        let down: Int
        switch chosen {
        case .member(let member): down = view.rows[member.id]?.state == .down ? 1 : 0
        case .targets(let names, _):
            let wanted: Set<String> = Set(names)
            down = reader.reading(of: view).count { $0.state == .down && wanted.contains($0.name) }
        }
        guard down > 0 else { return nil }
        let who: String = !chosen.isPlural ? "it is" : "\(Words.number(down)) of them \(down == 1 ? "is" : "are")"
        let flag: String = silences == nil ? ", which needs --alert.alertmanager" : ""
        return "\(who) down, so this resolves the alert, and the time does not count against the uptime. To stop only the notifications, "
            + "use 'quorum-exporter alerts silence' instead\(flag)"
    }

    private func silence(_ request: WebRequest) async throws -> SilenceOutcomeDocument {
        guard let seconds = request.queryValue("for").flatMap({ Int64($0) }), (1...Self.maximumSilenceSeconds).contains(seconds) else {
            throw HTTPError.badRequest("for: give a number of seconds from 1 to \(Self.maximumSilenceSeconds)")
        }
        let comment: String = try silenceText("reason", request.queryValue("reason"))
        let author: String = try silenceText("author", request.queryValue("author") ?? "quorum-exporter")
        let scope: Scope = try scope(of: request)
        var session: SilenceSession = try await session(scope, readsAlerts: true)
        let found: [Alert] = session.alertmanagers.flatMap(\.alerts)
        let due: DueAlerts = scope.due(beside: found)
        let firing: FiringAlerts = FiringAlerts(
            found, in: scope.chosen, due: due,
            silences: session.alertmanagers.flatMap { $0.silences ?? [] }, compile: LabelFilter.re2)
        let alerts: [Alert] = firing.chosen
        guard !alerts.isEmpty else {
            let hint: String = firing.waiting.isEmpty ? ". For planned work, use 'maintenance on'" : " yet. Try again when it does"
            throw HTTPError(409, "no_alert", scope.chosen.alertName.map { "no \($0) fires" } ?? "no alert fires for \(scope.title)\(hint)")
        }
        if scope.chosen.alertName == nil {
            CommandEvents.affects(
                alerts.map { $0.labels["member"].isEmpty ? $0.labels["alertname"] : due.presentName(of: $0.labels["member"]) })
        }
        var ends: [Timestamp] = []
        await session.change(scope.service.board) { alertmanager, existing in
            let end: Timestamp = Timestamp(milliseconds: alertmanager.now + seconds * 1_000)
            ends.append(end)
            return SilencePlan(
                silencing: alerts, as: Silence(author: author, comment: comment, end: end), sender: scope.sender, existing: existing)
        }
        var notes: [String] = Self.notes(onSilencing: alerts)
        let interval: Duration? = session.alertmanagers.compactMap { $0.routing?.repeatInterval(of: alerts) }.max()
        notes.append("If it still fires when the silence ends, the " + Self.reminder(afterSeconds: seconds, repeatInterval: interval))
        if alerts.contains(where: { $0.name == .pagesFailing }) {
            notes.append("Nothing retries the pager now, so run 'alerts test' after the repair.")
        }
        if case let count = firing.dependents, count > 0 {
            let who: String = count == 1 ? "1 target waits behind it, and does" : "\(Words.number(count)) targets wait behind it, and do"
            notes.append("\(who) not page while its alert fires.")
        }
        if firing.leavesMass {
            notes.append("QuorumMostServersDown still notifies, until every target that is down is silenced: use --all.")
        }
        if !firing.waiting.isEmpty { notes.append("Not silenced, because no alert fires yet: \(scope.title(of: firing.waiting)).") }
        let members: [String] = alerts.map { due.presentName(of: $0.labels["member"]) }.filter { !$0.isEmpty }
        let subject: String = Self.names(of: alerts) + (members.isEmpty ? "" : " of \(scope.title(of: members))")
        return try await outcome("\(subject): silenced until \(ends.first?.description ?? "")", notes: notes, session, scope)
    }

    private static func notes(onSilencing alerts: [Alert]) -> [String] {
        let lasting: [Alert] = alerts.filter { $0.labels["since"].isEmpty && $0.labels["incident"].isEmpty }
        let again: String = "The next outage pages again."
        let quiet: String = "The next \(names(of: lasting)) in that time is silenced too, unless you run 'alerts unsilence'."
        return ["Alertmanager sends no resolve for a silenced alert."] + (lasting.count < alerts.count ? [again] : [])
            + (lasting.isEmpty ? [] : [quiet])
    }

    /// Returns the text that says when the next notification comes after a silence ends.
    ///
    /// The text cannot give an exact time. Alertmanager counts `repeat_interval` from the group's last notification, not from the end of
    /// the silence. Its API does not show when that notification was sent, or whether it included this alert.
    private static func reminder(afterSeconds seconds: Int64, repeatInterval: Duration?) -> String {
        let interval: Int64? = repeatInterval?.components.seconds
        if let interval, interval <= seconds { return "next notification comes within the route's group_interval." }
        let span: String = interval.map { " of \(Words.span(seconds: Double($0)))" } ?? ""
        return "next notification may come at once, or only when the route's repeat_interval\(span) has passed since the last one."
    }

    private static func names(of alerts: [Alert]) -> String { Words.list(Set(alerts.map { $0.labels["alertname"] }).sorted()) }

    private func unsilence(_ request: WebRequest) async throws -> SilenceOutcomeDocument {
        let scope: Scope = try scope(of: request)
        var session: SilenceSession = try await session(scope, readsAlerts: false)
        let due: DueAlerts = scope.due()
        var released: [String] = []
        var kept: [Silence] = []
        await session.change(scope.service.board) { _, existing in
            let plan: SilencePlan = SilencePlan(unsilencing: scope.chosen, due: due, existing: existing, compile: LabelFilter.re2)
            released += plan.released.map(due.presentName)
            for silence in plan.kept where !kept.contains(where: silence.isCopy) { kept.append(silence) }
            return plan
        }
        let left: [String] = kept.prefix(5).map { "the silence \($0.id) can cover other alerts too, so end it in Alertmanager" }
        guard !released.isEmpty else {
            let why: [String] = left.isEmpty ? ["no silence covers \(scope.title)"] : left
            throw HTTPError(409, "no_silence", (why + session.errors).joined(separator: "; "))
        }
        if scope.chosen.alertName == nil { CommandEvents.affects(released) }
        let named: Set<String> = Set(released).intersection(scope.chosen.names)
        let message: String =
            "ended the silence of "
            + (named.isEmpty ? scope.chosen.alertName ?? Words.list(Set(released).sorted()) : scope.title(of: Array(named)))
        let notes: [String] = Self.notes(onUnsilencing: due.alerts(in: scope.chosen), session)
        var document: SilenceOutcomeDocument = try await outcome(message, notes: notes, session, scope)
        document.errors += left
        return document
    }

    private static func notes(onUnsilencing alerts: [Alert], _ session: SilenceSession) -> [String] {
        guard !alerts.isEmpty else { return [] }
        let interval: Duration? = session.alertmanagers.compactMap { $0.routing?.repeatInterval(of: alerts) }.max()
        return ["The cause of \(names(of: alerts)) remains. The " + reminder(afterSeconds: 0, repeatInterval: interval)]
    }

    private func silenceText(_ name: String, _ given: String?) throws -> String {
        let text: String = driver.snapshot.view.targetSet.masking(prose: given ?? "").printable
        guard text.contains(where: { !$0.isWhitespace }), text.utf8.count <= Self.maximumSilenceTextBytes else {
            throw HTTPError.badRequest("\(name): give a text of 1 to \(Self.maximumSilenceTextBytes) bytes")
        }
        return text
    }

    private func scope(of request: WebRequest) throws -> Scope {
        guard let silences else {
            throw HTTPError(
                409, "no_alertmanager", "this node runs without --alert.alertmanager, so manage silences in Alertmanager itself")
        }
        guard let sender = silences.alerts.sender else { throw HTTPError(503, "no_membership", "this node belongs to no cluster yet") }
        let reading: ViewReading = reader.reading(of: driver.snapshot.view)
        return Scope(
            service: silences, sender: sender, reading: reading, chosen: try chosen(request, reading),
            titles: reader.titles(of: reading.view.targetSet))
    }

    private func chosen(_ request: WebRequest, _ reading: ViewReading) throws -> SilenceScope {
        if request.queryValue("all") == "true" {
            guard request.queryValue("member") == nil, request.queryValue("label") == nil else {
                throw HTTPError.badRequest("all cannot be combined with member or label")
            }
            return SilenceScope(reading.map(\.name), in: reading)
        }
        do {
            return SilenceScope(try maintained(request).names, in: reading)
        } catch {
            guard request.queryValue("label") == nil, let scope = request.queryValue("member").flatMap(SilenceScope.init(alertName:))
            else { throw error }
            return scope
        }
    }

    private func session(_ scope: Scope, readsAlerts: Bool) async throws -> SilenceSession {
        // An alert about the scope's probers or findings can name the member that reports it.
        let members: [String]? = scope.chosen.members.map { $0 + scope.reading.view.rows.map { $1.name } }
        let session: SilenceSession = await SilenceSession(scope.service.alerts.settings, readsAlerts: readsAlerts, about: members)
        guard !session.hasFailedEverywhere else { throw HTTPError(503, "unavailable", session.errors.joined(separator: "; ")) }
        return session
    }

    private func outcome(_ message: String, notes: [String], _ session: SilenceSession, _ scope: Scope) async throws
        -> SilenceOutcomeDocument
    {
        await scope.service.match()
        guard !session.hasFailedEverywhere else {
            throw HTTPError(504, "outcome_unknown", "no Alertmanager has confirmed the change. " + session.errors.joined(separator: "; "))
        }
        return SilenceOutcomeDocument(
            message: message, notes: notes,
            errors: session.errors.map { $0 + ". It gets the change only as a peer of another Alertmanager" })
    }
}
