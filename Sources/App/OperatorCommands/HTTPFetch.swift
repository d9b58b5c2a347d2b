import ClusterHealth
import Dispatch
import Glibc
import ProbeHTTP
import ProbeRuntime
import StatusDocuments
import Synchronization
import SystemIO

package struct HTTPRequest: Sendable {
    let endpoint: HTTPEndpoint
    /// The path, which begins with `/` and may have a query.
    let path: String
    /// The HTTP method, such as `GET`.
    var method: String
    /// The request body in JSON, or empty for none.
    var body: [UInt8]
    /// The size limit of the response, in bytes.
    var responseLimit = 64 << 20

    package init(endpoint: HTTPEndpoint, path: String, method: String = "GET", body: [UInt8] = []) {
        self.endpoint = endpoint
        self.path = path
        self.method = method
        self.body = body
    }
}

/// The result of an `HTTPRequest`.
package enum HTTPOutcome: Equatable, Sendable {
    case responded(status: Int, body: [UInt8])
    /// The request got no response. The value is the reason, such as `Connection refused`.
    case failed(String)
}

/// Fetches some documents at once, with the probes' HTTP client, and waits for them.
package enum HTTPFetch {
    static let noResponse: String = "no response"

    /// Sends all requests concurrently, and blocks until each has a response or has failed.
    ///
    /// - Parameters:
    ///   - requests: at most a few dozen.
    ///   - seconds: the timeout for all responses.
    ///   - isCancelled: polled while waiting. Once it returns true, the requests in flight fail.
    /// - Returns: an outcome for each request, in their order.
    package static func all(_ requests: [HTTPRequest], within seconds: Double, isCancelled: () -> Bool = { false }) -> [HTTPOutcome] {
        let probes = OneOffProbes()
        let pending = DispatchGroup()
        let outcomes = Mutex(requests.map { _ in HTTPOutcome.failed("the address is no valid URL") })
        for (index, request) in requests.enumerated() {
            guard let download = download(request, within: seconds) else { continue }
            pending.enter()
            probes.run(download) { result in
                outcomes.withLock { $0[index] = outcome(of: result) }
                pending.leave()
            }
        }
        // This loop needs no deadline, because each request has its own timeout.
        while !isCancelled(), pending.wait(timeout: .now() + .milliseconds(50)) == .timedOut {}
        probes.stop()
        pending.wait()
        return outcomes.withLock { $0 }
    }

    private static func download(_ request: HTTPRequest, within seconds: Double) -> ProbeRequest? {
        guard let url = HTTPURL(request.endpoint.origin + request.path) else { return nil }
        var message = ProbeHTTP.HTTPRequest(url)
        message.method = request.method
        message.body = request.body
        message.headers["Accept"] = "application/json"
        // Tell the node the timeout. If the node has no outcome by then, it says so half a second before the client gives up.
        message.headers["X-Prometheus-Scrape-Timeout-Seconds"] = "\(seconds)"
        if request.method != "GET" { message.headers["X-Quorum-User"] = Administration.user.map(Words.percentEncoded) }
        if !request.body.isEmpty { message.headers["Content-Type"] = "application/json" }
        return request.endpoint.client.download(message, limit: request.responseLimit, timeout: .seconds(seconds))
    }

    private static func outcome(of result: ProbeResult) -> HTTPOutcome {
        if let response = result.metrics as? FetchedResponse { return .responded(status: response.status, body: response.body) }
        switch result.outcome {
        case .failure(TargetProblem.refused): return .failed(systemReason(ECONNREFUSED))
        case .failure(TargetProblem.silent), .noResult(.stopped), .noResult(.overloaded): return .failed(noResponse)
        case .failure where result.phases.last?.name == "tls": return .failed(result.detail + "; see tls_config in --http.config.file")
        case .failure, .noResult, .success: return .failed(result.detail)
        }
    }
}
