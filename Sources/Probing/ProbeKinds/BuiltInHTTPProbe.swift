import ClusterHealth
import ProbeHTTP
import ProbeOptions
import ProbeRuntime

/// The probe of a URL that has no module: one `GET`, whose response must be complete and have status 2xx or be a redirect.
///
/// A redirect is not followed, because it may lead to another server. Failures have only the reasons that every version knows.
/// HTTP/2 is offered only after HTTP/1.1 was turned down, because it costs more, and some servers advertise it without speaking it.
struct BuiltInHTTPProbe: ProbeKind, ResponseHandler {
    /// The rest of a longer body is not read.
    static let maximumBodyBytes = 4 << 20
    /// See `isStreaming`.
    private static let (sufficientBodyBytes, longestPause) = (256 << 10, Duration.seconds(1))
    /// With these, servers that speak only HTTP/2 turn down HTTP/1.1.
    private static let versionRefusals = [400, 403, 421, 426, 505]

    private static let http1Client = client(enablesHTTP2: false)
    private static let http2Client = client(enablesHTTP2: true)

    init() {}
    init(_ options: OptionSection) {}

    func start(_ run: ProbeRun) {
        guard let request = run.prepared({ Self.request(for: run) }) else { return run.giveUp("the address is no valid http or https URL") }
        let first = makeTransfer(request, client: Self.http1Client, run: run)
        if request.url.isSecure {
            run.retry = { problem in
                let mayNeedHTTP2 =
                    first.head.map { Self.versionRefusals.contains($0.status) } ?? (problem.kind == .closed || problem.kind == .malformed)
                if mayNeedHTTP2 { makeTransfer(request, client: Self.http2Client, run: run).start(after: first) }
                return mayNeedHTTP2
            }
        }
        first.start()
    }

    func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
        // Small devices send a redirect without a length, and leave it to the client to close.
        transfer.endsInRedirect && head.contentLength == nil ? nil : ResponseBody(limit: Self.maximumBodyBytes)
    }

    func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
        guard Self.accepts(head.status) else {
            return transfer.run.fail(TargetProblem(status: UInt16(head.status)), "status \(head.status); expected: 2xx or a redirect")
        }
        if let failure { transfer.run.fail(failure) } else { transfer.run.succeed() }
    }

    private func makeTransfer(_ request: HTTPRequest, client: HTTPClient, run: ProbeRun) -> HTTPTransfer {
        let transfer = HTTPTransfer(request, client: client, run: run, handler: self)
        run.onFinish = { run.metrics = HTTPMetrics(transfer) }
        run.onTimeout = {
            guard let head = transfer.head, !Self.accepts(head.status) || Self.isStreaming(transfer) else { return }
            finish(transfer, head: head, failure: nil)
        }
        return transfer
    }

    /// Whether a stream, or a download that would not be read to its end anyway, is still arriving at the timeout.
    private static func isStreaming(_ transfer: HTTPTransfer) -> Bool {
        (transfer.head?.contentLength ?? Int.max) > maximumBodyBytes && transfer.body.length >= sufficientBodyBytes
            && transfer.remainingAtLastBytes <= longestPause
    }

    private static func client(enablesHTTP2: Bool) -> HTTPClient {
        var options = HTTPClientOptions()
        options.followsRedirects = false
        options.enablesHTTP2 = enablesHTTP2
        var client = HTTPClient(options)
        client.toleratesReset = true
        return client
    }

    private static func accepts(_ status: Int) -> Bool { (200..<300).contains(status) || [301, 302, 303, 307, 308].contains(status) }

    private static func request(for run: ProbeRun) -> HTTPRequest? {
        guard let url = HTTPURL(run.address) else { return nil }
        var request = HTTPRequest(url)
        request.authority = run.hostname.isEmpty ? url.shortAuthority : run.hostname
        request.headers = HeaderFields([("User-Agent", run.userAgent), ("Accept", "*/*")])
        return request
    }
}
