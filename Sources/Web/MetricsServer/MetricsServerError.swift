import EventLoops
import Glibc
import Streams
import SystemIO

/// Why a server cannot be made or cannot start. Each case says what was found; `description` is a one-line startup error.
public enum MetricsServerError: Error, Equatable, Sendable, CustomStringConvertible {
    /// A path that is not valid for a Unix socket.
    case invalidSocketPath(String, reason: String)
    /// No listen address at all.
    case noListenAddress
    /// The system refused the address: in use, not permitted, not this machine's.
    case cannotListen(String, reason: String)
    /// Two routes with the same path and method, for instance a telemetry path that another page has.
    case repeatedRoute(String)
    /// A path that does not start with a slash, or has a query, a fragment or a space in it.
    case invalidPath(String)

    public var description: String {
        switch self {
        case .invalidSocketPath(let path, let reason): "socket \"\(path)\": \(reason)"
        case .noListenAddress: "no listen address"
        case .cannotListen(let address, let reason): "cannot listen on \(address): \(reason)"
        case .repeatedRoute(let route): "two handlers for \(route)"
        case .invalidPath(let path): "path \"\(path)\": must start with / and hold no query, fragment or space"
        }
    }

    /// Creates a `cannotListen` error with a readable reason.
    ///
    /// - Parameters:
    ///   - address: as the user wrote it.
    ///   - error: the error of the system or of a name server.
    public init(listeningOn address: String, failed error: any Error) {
        let reason =
            switch (error as? SystemError)?.code {
            case EADDRINUSE: "the address is in use"
            case EACCES: "permission denied"
            case EADDRNOTAVAIL: "the address is not this machine's"
            case nil where error is HostLookupFailure: "the host name is unknown"
            default: "\(error)"
            }
        self = .cannotListen(address, reason: reason)
    }
}
