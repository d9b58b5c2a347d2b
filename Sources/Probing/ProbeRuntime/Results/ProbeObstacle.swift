import Glibc

/// Trouble at the prober. It says nothing about the target.
public enum ProbeObstacle: Error, Equatable, Sendable, CustomStringConvertible {
    /// Too many probes are in flight, or the thread's own delays have used up the timeout.
    case overloaded
    /// The machine lacks descriptors, memory or ports.
    case shortage(String)
    case resolver(String)
    case icmpNotPermitted
    case noCertificateAuthorities
    /// This node's file lacks the module, or it cannot be run.
    case module(String)
    /// The module has no OAuth2 token, or one that may be revoked.
    case token(String)
    /// A target that has never been up has failed, perhaps only for this prober.
    case doubtful(FailureDoubt, String)
    case stopped
    case other(String)

    public var description: String {
        switch self {
        case .overloaded: "the prober is overloaded"
        case .icmpNotPermitted:
            "this machine's kernel does not permit icmp probes: add the group \(getegid()) to the sysctl net.ipv4.ping_group_range. "
                + "For a container, set it to '0 2147483647' on the host. Unless the container has the host's network, also pass "
                + "--sysctl net.ipv4.ping_group_range='\(getegid()) \(getegid())'"
        case .noCertificateAuthorities: "no CA certificates are installed, so https targets cannot be probed: install ca-certificates"
        case .stopped: "the probe was cancelled, because its client has disconnected or the prober is stopping"
        case .shortage(let reason), .resolver(let reason), .module(let reason), .token(let reason), .other(let reason): reason
        case .doubtful(_, let detail): detail
        }
    }
}
