import ClusterHealth
import MetricsServer
import NodeReplica
import StatusDocuments
import ViewDocuments
import WireFormat

extension AdminRoutes {
    var noticeRoutes: [Route] {
        [
            Route(.get, "/api/v1/notices", handler: listNotices), Route(.post, "/api/v1/notices", handler: addNotice),
            Route(.delete, "/api/v1/notices", handler: endNotice),
        ]
    }

    private func listNotices(_ request: WebRequest) throws -> WebResponse {
        let view: ClusterHealthView = driver.snapshot.view
        guard let wall = view.wallTime else { throw HTTPError.notCaughtUp }
        let notices: [NoticeDocument] = view.targetSet.notices.kept(at: wall).reversed().map { notice in
            NoticeDocument(
                id: notice.id, text: notice.text, target: notice.target.isEmpty ? nil : notice.target,
                start: Timestamp(milliseconds: notice.start.milliseconds), end: notice.end.map { Timestamp(milliseconds: $0.milliseconds) },
                isActive: notice.isActive(at: wall))
        }
        return try json(notices)
    }

    private func addNotice(_ request: WebRequest) async throws -> WebResponse {
        let targetSet: TargetSet = driver.snapshot.view.targetSet
        let text: String = try noticeText(request)
        let seconds: UInt32? = try noticeSeconds(request)
        let target: String = try noticeTarget(request, in: targetSet)
        let command: TargetSetCommand = .notice(.add(text: text, target: target, seconds: seconds))
        let outcome: OperatorOutcome = await driver.request(.changeTargetSet(command), within: budget(of: request))
        let length: String = seconds.map { "for \(Words.span(seconds: Double($0)))" } ?? "until 'quorum-exporter notice end'"
        let asked: String = request.queryValue("text") ?? ""
        let isWhole: Bool = driver.snapshot.view.targetSet.masking(prose: asked) == asked
        let masked: String = isWhole ? "" : ". Warning: what looks like a credential is masked, so it reads: \(text)"
        let unseen: String = servesPublicPage ? "" : ". Warning: this node has no such page, without --web.public-listen-address"
        return try respond(outcome, done: "the text is public now, at the top of the public page \(length)\(unseen)\(masked)")
    }

    private func endNotice(_ request: WebRequest) async throws -> WebResponse {
        let given: String? = request.queryValue("id")
        let deletes: Bool = request.queryValue("delete") == "true"
        let id: UInt32? = given.flatMap { UInt32($0) }
        guard id != nil || given == nil else { throw HTTPError.badRequest("id: not a number") }
        let command: TargetSetCommand = .notice(.end(id: id, deletes: deletes))
        let outcome: OperatorOutcome = await driver.request(.changeTargetSet(command), within: budget(of: request))
        return try respond(outcome, done: deletes ? "the notice is deleted" : "the notice has ended, and stays public among the past ones")
    }

    /// The validated text of the request's notice, on one line and with credentials masked.
    private func noticeText(_ request: WebRequest) throws(HTTPError) -> String {
        let line: String = (request.queryValue("text") ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let text: String = driver.snapshot.view.targetSet.masking(prose: line)
        guard (1...Notice.maximumTextBytes).contains(text.utf8.count), !text.unicodeScalars.contains(where: \.isControl) else {
            throw HTTPError.badRequest("text: allowed are 1 to \(Notice.maximumTextBytes) bytes, without control characters")
        }
        return text
    }

    private func noticeSeconds(_ request: WebRequest) throws(HTTPError) -> UInt32? {
        guard let text = request.queryValue("for") else { return nil }
        guard let seconds = UInt32(text), (1...Self.maximumMaintenanceSeconds).contains(UInt64(seconds)) else {
            throw HTTPError.badRequest("for: allowed are 1 to \(Self.maximumMaintenanceSeconds) seconds")
        }
        return seconds
    }

    /// Returns the public title of the target that the request names, or an empty string if it names no target.
    private func noticeTarget(_ request: WebRequest, in targetSet: TargetSet) throws(HTTPError) -> String {
        guard let name = request.queryValue("target") else { return "" }
        let titles: TargetTitles = reader.titles(of: targetSet)
        let selection: PublicSelection = PublicSelection(targetSet.targets)
        let meant: [Int] = titles.positions(meantBy: name, comparesSecrets: true)
        let shown: [Int] = meant.filter { selection.title(at: $0) != nil }
        guard let title = shown.first.flatMap(selection.title) else {
            let cause: String = meant.isEmpty ? "no target is named \(name)" : "\(name) is not on the public page"
            throw HTTPError(409, "no_such_server", cause + "; give a public target, or none")
        }
        // A name that matches several targets is ambiguous only if their public titles differ.
        if shown.contains(where: { selection.title(at: $0) != title }), let message = titles.ambiguity(of: name, shown) {
            throw HTTPError(409, "no_such_server", verbatim: message)
        }
        return title
    }
}
