/// A path and a method, with their handler.
public struct Route: Sendable {
    /// Whether a request counts against the limit of requests in flight.
    public enum Admission: Sendable, Equatable {
        case counted
        /// The limit does not apply. This is for `/-/healthy` and `/-/ready`, which must respond on a busy server, and for a route with its
        /// own limit.
        case uncounted
    }

    public let method: WebMethod
    /// The path, compared exactly.
    public let path: String
    /// The name under which requests are reported.
    public let label: String
    /// Whether a request counts against the limit.
    public let admission: Admission
    /// Says before `handler` runs how much a request may compute.
    public let workload: @Sendable (WebRequest) -> Workload
    /// Responds to a request. An error that it throws is logged, and the response has status 500.
    public let handler: @Sendable (WebRequest) async throws -> WebResponse

    /// Creates a route.
    /// - Parameters:
    ///   - label: the name under which requests are reported; the path where none is given.
    public init(
        _ method: WebMethod, _ path: String, label: String? = nil, admission: Admission = .counted,
        workload: @escaping @Sendable (WebRequest) -> Workload, handler: @escaping @Sendable (WebRequest) async throws -> WebResponse
    ) {
        self.method = method
        self.path = path
        self.label = label ?? path
        self.admission = admission
        self.workload = workload
        self.handler = handler
    }

    /// Creates a route whose requests all have the same workload.
    public init(
        _ method: WebMethod, _ path: String, label: String? = nil, admission: Admission = .counted, always workload: Workload = .document,
        handler: @escaping @Sendable (WebRequest) async throws -> WebResponse
    ) {
        self.init(method, path, label: label, admission: admission, workload: { _ in workload }, handler: handler)
    }
}

/// All routes, found by path and method.
struct RouteTable: Sendable {
    private let routes: [String: [Route]]

    enum Match {
        case found(Route)
        /// The path exists, but not with this method. `allow` lists its methods for the `Allow` header.
        case otherMethods(allow: String)
        case unknownPath
    }

    /// Validates the routes, and indexes them by path.
    ///
    /// - Throws: `MetricsServerError.repeatedRoute` and `.invalidPath`.
    init(_ all: [Route]) throws(MetricsServerError) {
        var routes: [String: [Route]] = [:]
        for route in all {
            guard route.path.hasPrefix("/"), !route.path.contains(where: { "?# ".contains($0) }) else { throw .invalidPath(route.path) }
            let same = routes[route.path, default: []]
            if same.contains(where: { $0.method == route.method }) { throw .repeatedRoute("\(route.method.rawValue) \(route.path)") }
            routes[route.path] = same + [route]
        }
        self.routes = routes
    }

    /// Finds the route of a request.
    /// - Parameter method: the method's name as it was sent; `HEAD` finds what `GET` does.
    func match(method: String, path: String) -> Match {
        guard let candidates = routes[path] else { return .unknownPath }
        let wanted = method == "HEAD" ? "GET" : method
        if let route = candidates.first(where: { $0.method.rawValue == wanted }) { return .found(route) }
        let names = candidates.map(\.method).sorted().flatMap { $0 == .get ? ["GET", "HEAD"] : [$0.rawValue] }
        return .otherMethods(allow: names.joined(separator: ", "))
    }
}
