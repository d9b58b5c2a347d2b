import NameResolution
public import ProbeOptions
public import ProbeRuntime
import Zlib

/// A complete response of any status.
public struct FetchedResponse: Sendable {
    public let status: Int
    /// The header `Date`.
    public let date: String?
    /// The `Location` header, if the response is a redirect that was not followed.
    fileprivate let location: String?
    /// The decompressed body.
    public var body: [UInt8] { content.bytes }
    /// Holds the body, which counts against the memory budget while the caller reads it.
    fileprivate let content: ResponseBody.Content
}

/// Why there is no complete response. The text has no secrets.
public struct FetchError: Error, CustomStringConvertible {
    public let description: String
    /// Whether the download failed because other downloads had used up the memory budget. At least one of those downloads continues, so a
    /// later attempt may succeed.
    public var isShortOfMemory = false
}

/// Runs all downloads of the process. They share one resolver, which keeps a name's last good addresses while the name server fails.
private let downloads: OneOffProbes = {
    var settings: ProbeSettings = ProbeSettings()
    settings.systemScope = .allNames
    return OneOffProbes(settings)
}()

/// Requests a URL, with gzip if the server has it.
///
/// - Parameters:
///   - method: instead of GET, for a request without a body. A redirect treats it like a POST.
///   - json: the body of a POST; nil for a GET. A redirect never turns a POST into a GET, and never takes it to another server.
///   - limit: bytes of the decompressed body.
public func fetch(
    _ url: String, method: String? = nil, posting json: [UInt8]? = nil, options: HTTPClientOptions, limit: Int, timeout: Duration
) async throws(FetchError) -> FetchedResponse {
    guard let parsed = HTTPURL(url) else { throw FetchError(description: "the address is no valid http or https URL") }
    var request: HTTPRequest = HTTPRequest(parsed)
    if let json {
        request.method = "POST"
        request.body = json
        request.headers["Content-Type"] = "application/json"
    } else if let method {
        request.method = method
    } else {
        return try await fetch(request, options: options, limit: limit, timeout: timeout)
    }
    return try await fetchKeepingMethod(request, options: options, limit: limit, timeout: timeout)
}

private func fetchKeepingMethod(
    _ first: HTTPRequest, options: HTTPClientOptions, limit: Int, timeout: Duration
) async throws(FetchError) -> FetchedResponse {
    let deadline: ContinuousClock.Instant = .now + timeout
    var request: HTTPRequest = first
    var single: HTTPClientOptions = options
    var redirect: String = ""
    single.followsRedirects = false
    for _ in 0...RedirectChain.maximumRedirects {
        let response: FetchedResponse
        do {
            response = try await fetch(request, options: single, limit: limit, timeout: max(deadline - .now, .milliseconds(1)))
        } catch {
            throw FetchError(description: redirect + error.description, isShortOfMemory: error.isShortOfMemory)
        }
        guard let location = response.location else { return response }
        guard let url = request.url.resolving(location) else { throw FetchError(description: "it redirects to no valid URL") }
        // Show only the origin, because a path or a query may hold a token.
        redirect = "it redirects to \(url.origin): "
        guard options.followsRedirects, response.status != 303, url.isSameServer(as: first.url) else {
            throw FetchError(description: redirect + "a \(first.method) does not follow that; give the final URL")
        }
        request.url = url
        request.authority = url.authority
    }
    throw FetchError(description: redirect + "too many redirects")
}

private func fetch(
    _ request: HTTPRequest, options: HTTPClientOptions, limit: Int, timeout: Duration
) async throws(FetchError) -> FetchedResponse {
    var client = HTTPClient(options)
    client.leavesLookupToProxy = true
    guard client.hasValidProxies else { throw FetchError(description: "the proxy is no valid http, https or socks5 URL") }
    let result = await downloads.run(client.download(request, limit: limit, timeout: timeout))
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

/// A download returns its response in `ProbeResult.metrics`, in place of a probe's measurements.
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
        transfer.run.metrics = FetchedResponse(
            status: head.status, date: head.headers["Date"], location: RedirectChain.location(of: head), content: content)
        transfer.run.succeed()
    }
}
