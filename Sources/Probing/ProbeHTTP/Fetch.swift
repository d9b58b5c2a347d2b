public import ProbeOptions
public import ProbeRuntime
import Zlib

/// A complete response of any status.
public struct FetchedResponse: Sendable {
    public let status: Int
    /// The header `Date`.
    public let date: String?
    /// Decompressed.
    public var body: [UInt8] { content.bytes }
    /// It counts against the budget while the caller reads it.
    fileprivate let content: ResponseBody.Content
}

/// Why there is no complete response. The text has no secrets.
public struct FetchError: Error, CustomStringConvertible {
    public let description: String
    /// Other downloads had the memory that this one needed. One of them goes on, so a later attempt may succeed.
    public var isShortOfMemory = false
}

/// Requests a URL on a thread of its own, with gzip if the server has it.
///
/// - Parameters:
///   - json: the body of a POST; nil for a GET.
///   - limit: bytes of the decompressed body.
public func fetch(
    _ url: String, posting json: [UInt8]? = nil, options: HTTPClientOptions, limit: Int, timeout: Duration
) async throws(FetchError) -> FetchedResponse {
    guard let parsed = HTTPURL(url) else { throw FetchError(description: "the address is no valid http or https URL") }
    var client = HTTPClient(options)
    client.leavesLookupToProxy = true
    guard client.hasValidProxies else { throw FetchError(description: "the proxy is no valid http, https or socks5 URL") }
    var request: HTTPRequest = HTTPRequest(parsed)
    if let json {
        (request.method, request.body) = ("POST", json)
        request.headers["Content-Type"] = "application/json"
    }
    let probes = OneOffProbes()
    let result = await probes.run(client.download(request, limit: limit, timeout: timeout))
    await onOwnThread(probes.stop)
    guard let response = result.metrics as? FetchedResponse else {
        throw FetchError(description: result.detail, isShortOfMemory: result.obstacle == Download.shortage)
    }
    return response
}

extension HTTPClient {
    /// A probe that sends the request once. The `metrics` of its result are a `FetchedResponse` if the response is complete.
    public func download(_ request: HTTPRequest, limit: Int, timeout: Duration) -> ProbeRequest {
        ProbeRequest(address: request.url.origin, timeout: timeout) { run in
            var request = request
            if socket == nil { request.headers["Accept-Encoding"] = "gzip" }
            addHeaders(to: &request, userAgent: run.userAgent)
            HTTPTransfer(request, client: self, run: run, handler: Download(limit: limit)).start()
        }
    }
}

/// The response leaves the loop in place of a probe's measurements.
extension FetchedResponse: ProbeMetrics {
    public func samples(of result: ProbeResult) -> [ProbeSample] { [] }
}

private struct Download: ResponseHandler {
    let limit: Int

    static let shortage = ProbeObstacle.shortage("other large responses use this node's memory for downloads")

    func body(for head: ResponseHead, of transfer: HTTPTransfer) -> ResponseBody? {
        let isCompressed = head.headers["Content-Encoding"]?.lowercased() == "gzip"
        return ResponseBody(limit: limit, compression: isCompressed ? .gzip : nil, keptIn: .downloads)
    }

    func finish(_ transfer: HTTPTransfer, head: ResponseHead, failure: HTTPFailure?) {
        if let failure { return transfer.run.fail(failure) }
        guard !transfer.body.exceedsLimit else { return transfer.run.fail(.bodyTooLarge(limit: limit)) }
        guard let content = transfer.body.content else { return transfer.run.giveUp(Download.shortage) }
        transfer.run.metrics = FetchedResponse(status: head.status, date: head.headers["Date"], content: content)
        transfer.run.succeed()
    }
}
