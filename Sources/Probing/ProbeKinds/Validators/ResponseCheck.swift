import ProbeHTTP
import ProbeOptions
import ProbeRuntime
import Zlib

/// All the rules that a response must satisfy.
struct ResponseRules: Sendable {
    var head: HTTPHeadRules = HTTPHeadRules()
    var content: HTTPContentRules = HTTPContentRules()
    var compression: Inflater.Format?
    var bodyLimit: Int?
    /// Whether gzip is decoded depending on the response's `Content-Encoding`. This is for the built-in probe. A configured module has a
    /// fixed `compression` instead.
    var negotiatesGzip: Bool = false

    /// If `bodyLimit` is nil, a body of unknown length counts as endless beyond this size.
    static let defaultBodyLimit: Int = 64 << 20

    /// The compression that is decoded while the body arrives, if any.
    func compression(of head: ResponseHead, in transfer: HTTPTransfer) -> Inflater.Format? {
        negotiatesGzip && transfer.asksForCompression && ContentCoding(of: head) == .gzip ? .gzip : compression
    }

    func applying(_ checks: TargetChecks) -> ResponseRules {
        var rules: ResponseRules = self
        rules.head.statuses = checks.statuses ?? head.statuses
        rules.content.add(checks)
        return rules
    }
}

/// Applies the rules to the response of one run.
final class ResponseCheck: ResponseHandler {
    /// The value of `probe_failed_due_to_regex`. As in blackbox_exporter, it is also true if the body to be searched cannot be read. The
    /// exception is an expected gzip body of which nothing could be decoded.
    private(set) var failsByExpression: Bool = false
    /// The value of `probe_failed_due_to_cel`; nil without a JSON condition.
    private(set) var failsByCondition: Bool?
    private(set) var statusFailure: HTTPFailure?
    private let rules: ResponseRules
    private var reserved: MemoryBudget.Reservation?
    /// The body's compression, if the probe did not expect any. The body is then decompressed only for the checks in the target's labels.
    /// The module's own validators read the body as it arrived.
    private var unaskedCoding: ContentCoding?

    init(_ rules: ResponseRules, reserved: MemoryBudget.Reservation?) {
        self.rules = rules
        self.reserved = reserved
        failsByCondition = rules.content.readsJSON ? false : nil
    }

    func expects(refusal status: Int) -> Bool { rules.head.statuses.contains(status) }

    func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
        statusFailure = rules.head.statusFailure(head, of: transfer)
        let isChecked: Bool = statusFailure == nil && rules.content.needsBody
        if isChecked { blame(rules.content.searchesBody ? .expression : .condition) }
        guard !transfer.endsInRedirect || isChecked || rules.compression != nil else { return nil }
        let compression: Inflater.Format? = rules.compression(of: head, in: transfer)
        if compression == nil, rules.content.hasLabelChecks { unaskedCoding = ContentCoding(of: head) }
        let limit: Int = rules.bodyLimit ?? max(ResponseRules.defaultBodyLimit, compression == nil ? head.contentLength ?? 0 : 0)
        return ResponseBody(
            limit: limit, compression: compression, keptIn: isChecked ? .shared : nil,
            reserved: unaskedCoding == nil ? reserved.take() : nil)
    }

    func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
        if let statusFailure { return transfer.fail(statusFailure) }
        guard failure == nil, let content = transfer.body.content, let coding = unaskedCoding ?? undeclaredCoding(of: content, head) else {
            return judge(transfer, head: head, failure: failure, decoded: nil)
        }
        let limit: Int = rules.bodyLimit ?? ResponseRules.defaultBodyLimit
        let reserved: MemoryBudget.Reservation? = reserved.take()
        transfer.run.offload(cost: min(limit, content.bytes.count * coding.largestExpansion)) {
            coding.decode(content.bytes, limit: limit, reserved: reserved)
        } then: { [self] decoded in
            judge(transfer, head: head, failure: nil, decoded: decoded)
        }
    }

    /// Detects a gzip body that lacks `Content-Encoding`, because a check for a forbidden text would wrongly pass on the compressed bytes.
    /// A check for a required text needs no detection: it should fail, because browsers cannot show such a page either. A body whose
    /// `Content-Type` marks it as a download is left compressed.
    private func undeclaredCoding(of content: ResponseBody.Content, _ head: ResponseHead) -> ContentCoding? {
        guard rules.content.onlyForbidsText, content.bytes.starts(with: [0x1F, 0x8B]) else { return nil }
        let type: String = head.headers["Content-Type"]?.lowercased() ?? ""
        let isDownload: Bool = ["application/gzip", "application/x-gzip", "application/octet-stream"].contains { type.hasPrefix($0) }
        return isDownload ? nil : .gzip
    }

    private func judge(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?, decoded: ContentCoding.Decoded?) {
        let run: ProbeRun = transfer.run
        let contentRules: HTTPContentRules = rules.content
        let length: Int = max(transfer.body.length, decoded?.length ?? 0)
        let unread: HTTPFailure? = failure ?? (decoded?.exceedsLimit ?? transfer.body.exceedsLimit ? .bodyTooLarge(limit: length) : nil)
        let lacksDecoded: Bool = decoded != nil && decoded?.content == nil
        let content: ResponseBody.Content? = unread == nil && !lacksDecoded ? transfer.body.content : nil
        let other: HTTPFailure? = unread ?? rules.head.transportFailure(head, isSecure: transfer.url.isSecure)
        let lacksBody: Bool = contentRules.needsBody && content == nil
        if contentRules.needsBody, unread == nil { run.noteBody(bytes: length, wasKept: !lacksBody) }
        let secrets: [Secret] = run.labelSecrets
        run.offload(cost: contentRules.cost(headers: head.headers, bodyBytes: content == nil ? 0 : length)) {
            contentRules.verdict(headers: head.headers, body: content?.bytes, decoded: decoded?.content?.bytes, secrets: secrets)
        } then: { [self] verdict in
            if !lacksBody || (rules.compression == .gzip && length == 0) { blame(nil) }
            switch verdict {
            case .mismatch(let reason, let detail):
                blame(.expression)
                transfer.fail(HTTPFailure(reason: reason, detail))
            case .jsonMismatch(let reason, let detail):
                blame(.condition)
                transfer.fail(HTTPFailure(reason: reason, detail))
            case .accepted, .unknown:
                if let other { return transfer.fail(other) }
                if case .unknown(let reason) = verdict { return run.giveUp(reason) }
                if unaskedCoding == .unsupported, length > 0, contentRules.onlyForbidsText {
                    return run.giveUp("the body cannot be searched, because its Content-Encoding is neither gzip nor deflate")
                }
                if lacksBody { run.giveUp("the body does not fit into the memory for checking bodies") } else { transfer.succeed() }
            }
        }
    }

    private enum Culprit { case expression, condition }

    private func blame(_ culprit: Culprit?) {
        failsByExpression = culprit == .expression
        failsByCondition = failsByCondition.map { _ in culprit == .condition }
    }
}

extension HTTPTransfer {
    /// `succeed` and `fail` add a note if a redirect was not followed, because the page behind it may be dead.
    func succeed() { run.succeed(note: redirectNote ?? "") }

    func fail(_ failure: HTTPFailure) {
        doubtToken()
        run.fail(failure.problem, failure.detail + (redirectNote.map { "; " + $0 } ?? ""))
    }

    private var redirectNote: String? { redirects == 1 && endsInRedirect ? "the redirect was not followed" : nil }
}
