import ClusterHealth
import ProbeHTTP
import ProbeOptions
import ProbeRuntime
import Zlib

/// The probe of a URL that has no module: one request, whose response must be complete, and have status 2xx or be a redirect.
///
/// A redirect is followed only where the node's flag or a label says so, because it may lead to another server.
/// HTTP/2 is offered only after HTTP/1.1 was turned down, because it costs more, and some servers advertise it without speaking it.
/// The probe asks for gzip while the target's `CompressionChoice` allows it.
final class BuiltInHTTPProbe: CheckedKind {
    /// The status codes with which servers that speak only HTTP/2 turn down HTTP/1.1.
    private static let versionRefusals = [400, 403, 421, 426, 505]

    /// The two variants of this probe. `staying` is used without `--watch.follow-redirects`, and `following` with it. Both are the same if
    /// the target's labels decide about redirects.
    private let staying: Variant
    private let following: Variant
    private let labelled: LabelledRequest

    /// One variant of the built-in probe, which either follows redirects or does not.
    private final class Variant: ResponseHandler, Sendable {
        /// The most bytes of a body that are read, unless a check needs the whole body.
        private static let maximumBodyBytes: Int = 4 << 20
        /// A body that is incomplete at the timeout can count as a healthy stream. For that, `sufficientBodyBytes` must have arrived, and
        /// the latest bytes must be at most `longestPause` old.
        private static let sufficientBodyBytes: Int = 256 << 10
        private static let longestPause: Duration = .seconds(1)

        /// The template that each probe copies and adjusts. It is shared, because an `HTTPClient` is a large value.
        private static let client: HTTPClient = HTTPClient()

        private let followsRedirects: Bool
        private let skipsVerification: Bool
        private let rules: ResponseRules

        init(_ checks: TargetChecks, followsRedirects: Bool) {
            var rules: ResponseRules = ResponseRules()
            rules.negotiatesGzip = true
            rules.head.statuses = followsRedirects ? .success : .successOrRedirect
            self.followsRedirects = followsRedirects
            skipsVerification = checks.skipsVerification ?? false
            self.rules = rules.applying(checks)
        }

        func transfer(_ request: HTTPRequest, enablesHTTP2: Bool, reserved: MemoryBudget.Reservation?, in run: ProbeRun) -> HTTPTransfer {
            var client: HTTPClient = Self.client
            client.options.enablesHTTP2 = enablesHTTP2
            client.options.followsRedirects = followsRedirects
            client.options.tls.insecureSkipVerify = skipsVerification
            client.toleratesReset = true
            client.toleratesEmptyBody = true
            client.redirectsLikeVisitor = true
            let check: ResponseCheck? = rules.content.needsBody ? ResponseCheck(rules, reserved: reserved) : nil
            let transfer: HTTPTransfer = HTTPTransfer(
                request, client: client, run: run, handler: check.map { $0 as any ResponseHandler } ?? self)
            run.onFinish = {
                run.metrics = HTTPMetrics(transfer, check)
                Self.learn(from: transfer)
            }
            run.onTimeout = { [self] in
                guard let head = transfer.head, !rules.head.statuses.contains(head.status) || (check == nil && Self.isStreaming(transfer))
                else { return }
                finish(transfer, head: head, failure: nil)
            }
            return transfer
        }

        func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
            // Skip the body of a redirect without `Content-Length`. Small devices keep the connection open, so that body would never end.
            guard !transfer.endsInRedirect || head.contentLength != nil else { return nil }
            return ResponseBody(limit: Self.maximumBodyBytes, compression: rules.compression(of: head, in: transfer))
        }

        func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
            if let failure = rules.head.statusFailure(head, of: transfer) ?? failure { transfer.fail(failure) } else { transfer.succeed() }
        }

        private static func learn(from transfer: HTTPTransfer) {
            let run: ProbeRun = transfer.run
            // A damaged compressed body is only a minor fault if its beginning could be decoded, because browsers still show that part.
            if case .failure(let problem) = run.outcome { run.isBlemish = problem.reason == "compression" && transfer.body.hasDecoded }
            guard run.allowsCompression, !run.isTrial else { return }
            var choice: CompressionChoice = run.compression
            switch run.outcome {
            case .success: choice.succeeded()
            case .failure where run.traffic.httpRequests > 0: choice.failed()
            case .failure, .noResult, nil: return
            }
            run.withLessons { $0.compression = choice }
        }

        /// Whether the response counts as a healthy stream when the probe times out. Its length must be unknown or above
        /// `maximumBodyBytes`, and its data must still be arriving.
        private static func isStreaming(_ transfer: HTTPTransfer) -> Bool {
            (transfer.head?.contentLength ?? Int.max) > maximumBodyBytes && transfer.body.length >= sufficientBodyBytes
                && transfer.remainingAtLastBytes <= longestPause
        }
    }

    init(_ checks: TargetChecks = TargetChecks()) {
        // A redirect that counts as healthy must not be followed, or it would never be seen.
        let fixed: Variant? = (checks.followsRedirects ?? (checks.statuses?.hasRedirect == true ? false : nil)).map {
            Variant(checks, followsRedirects: $0)
        }
        staying = fixed ?? Variant(checks, followsRedirects: false)
        following = fixed ?? Variant(checks, followsRedirects: true)
        labelled = checks.request
    }

    convenience init(_ options: OptionSection) { self.init() }

    var usableChecks: [Target.Check] { Target.Check.ofHTTP }
    var verifiesCertificates: Bool { true }

    func applying(_ checks: TargetChecks) -> BuiltInHTTPProbe { BuiltInHTTPProbe(checks) }

    func start(_ run: ProbeRun) {
        guard var request = run.prepared({ self.request(for: run) }) else { return run.giveUp("the address is no valid http or https URL") }
        run.labelSecrets = labelled.secrets
        if run.allowsCompression, run.compression.isAllowed, request.headers["Accept-Encoding"] == nil {
            request.headers.fields.append(("Accept-Encoding", "gzip"))
        }
        run.awaitMemoryTurn { [request] in self.send(request, reserved: $0, in: run) }
    }

    private func send(_ request: HTTPRequest, reserved: MemoryBudget.Reservation?, in run: ProbeRun) {
        let variant: Variant = run.followsRedirects ? following : staying
        let first: HTTPTransfer = variant.transfer(request, enablesHTTP2: false, reserved: reserved, in: run)
        run.retry = { problem in
            let mayNeedHTTP2: Bool =
                first.head.map { Self.versionRefusals.contains($0.status) } ?? (problem.kind == .closed || problem.kind == .malformed)
            guard first.url.isSecure, mayNeedHTTP2 else { return false }
            variant.transfer(request, enablesHTTP2: true, reserved: reserved, in: run).start(after: first)
            return true
        }
        first.start()
    }

    private func request(for run: ProbeRun) -> HTTPRequest? {
        guard let url = HTTPURL(run.address) else { return nil }
        var request = HTTPRequest(url)
        request.method = labelled.method ?? request.method
        request.body = labelled.body.map { Array($0.revealed.utf8) } ?? []
        request.headers = HeaderFields([("User-Agent", run.userAgent), ("Accept", "*/*")])
        request.headers.replace(by: labelled.headers)
        request.authority = run.hostname.isEmpty ? request.headers["Host"] ?? url.shortAuthority : run.hostname
        return request
    }
}
