import ClusterHealth
import EventLoops
import Glibc
import NameResolution
import SystemIO

/// Why a socket cannot be used, and whose fault that is.
enum SocketError: Error, Equatable {
    case prober(ProbeObstacle)
    case target(TargetProblem, String, doubt: FailureDoubt? = nil)

    /// Classifies a system error as the prober's trouble or the target's failure.
    ///
    /// - Parameters:
    ///   - code: a value of `errno`.
    ///   - isIPv6: whether the target's address is IPv6. Pass it only for the error of a call that has sent nothing.
    init(_ code: Int32, isIPv6: Bool = false) {
        let words = systemReason(code)
        let reason = words.prefix(1).lowercased() + words.dropFirst()
        switch code {
        // IPv6 has no route, is turned off, or is not in the kernel. This counts as an unreachable target rather than as a shortage at the
        // prober, because this machine can still judge all other targets.
        case ENETUNREACH where isIPv6, EADDRNOTAVAIL where isIPv6, EAFNOSUPPORT where isIPv6:
            self = .target(TargetProblem(.unreachable), "this node has no IPv6 route to it (\(reason))", doubt: .noIPv6Route)
        case EMFILE, ENFILE, ENOBUFS, ENOMEM, ENOSPC, EADDRNOTAVAIL, EADDRINUSE, ENETDOWN, EAGAIN: self = .prober(.shortage(words))
        case ECONNREFUSED: self = .target(.refused, reason)
        case ECONNRESET, ECONNABORTED, EPIPE: self = .target(TargetProblem(.closed), reason)
        case ETIMEDOUT: self = .target(.silent, reason)
        // No route, or a packet filter of this machine that lets nothing through.
        default: self = .target(TargetProblem(.unreachable), reason)
        }
    }
}

extension ProbeRun {
    func fail(_ error: SocketError, at address: NetworkAddress?) {
        switch error {
        case .prober(let obstacle): giveUp(obstacle)
        case .target(let problem, let reason, let doubt):
            fail(problem, address.map { "\($0.description): \(reason)" } ?? reason, doubt: doubt)
        }
    }
}
