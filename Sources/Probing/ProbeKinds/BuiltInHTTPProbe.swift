import ClusterHealth
import ProbeHTTP
import ProbeOptions
import ProbeRuntime

/// The probe of a URL that has no module: one `GET`, whose response must be complete and have status 2xx or be a redirect.
///
/// A redirect is not followed, because it may lead to another server. Failures have only the reasons that every version knows.
struct BuiltInHTTPProbe: ProbeKind, ResponseHandler {
    /// The rest of a longer body is not read.
    static let maximumBodyBytes = 4 << 20
    /// After so many bytes a timeout means a large page or a stream on a slow link.
    static let sufficientBodyBytes = 256 << 10

    private static let client = {
        var options = HTTPClientOptions()
        options.followsRedirects = false
        var client = HTTPClient(options)
        client.toleratesReset = true
        return client
    }()

    init() {}
    init(_ options: OptionSection) {}

    func start(_ run: ProbeRun) {
        guard let request = run.prepared({ Self.request(for: run) }) else { return run.giveUp("the address is no valid http or https URL") }
        let transfer = HTTPTransfer(request, client: Self.client, run: run, handler: self)
        run.onFinish = { run.metrics = HTTPMetrics(transfer) }
        run.onTimeout = {
            guard let head = transfer.head, !Self.accepts(head.status) || transfer.body.length >= Self.sufficientBodyBytes else { return }
            finish(transfer, head: head, failure: nil)
        }
        transfer.start()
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

    private static func accepts(_ status: Int) -> Bool { (200..<300).contains(status) || [301, 302, 303, 307, 308].contains(status) }

    private static func request(for run: ProbeRun) -> HTTPRequest? {
        guard let url = HTTPURL(run.address) else { return nil }
        var request = HTTPRequest(url)
        request.authority = run.hostname.isEmpty ? url.shortAuthority : run.hostname
        request.headers = HeaderFields([("User-Agent", run.userAgent), ("Accept", "*/*")])
        return request
    }
}
