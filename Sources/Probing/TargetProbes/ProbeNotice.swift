public import ClusterHealth
import ProbeRuntime
import RaftCore

/// A fact about this machine that keeps it from probing, and its remedy.
public enum ProbeNotice: Equatable, Sendable, CustomStringConvertible {
    /// This prober has no opinion of ICMP targets, because it may not send echo requests. The notice is given once.
    case echoesNotPermitted
    /// This prober has no opinion of `https` targets, because it has no CA certificates. The notice is given once.
    case noCertificateAuthorities
    /// This prober has no opinion of the targets that the trouble affects. The notice is given at most once a minute.
    case localTrouble(String)

    init?(_ obstacle: ProbeObstacle) {
        switch obstacle {
        case .icmpNotPermitted: self = .echoesNotPermitted
        case .noCertificateAuthorities: self = .noCertificateAuthorities
        case .resolver: self = .localTrouble("the DNS resolver does not respond, or fails")
        case .overloaded, .shortage, .module, .token, .other: self = .localTrouble(obstacle.description)
        case .stopped, .doubtful: return nil
        }
    }

    /// The kind of probes that are impossible until an operator has changed something; nil for trouble that may pass.
    public var impossible: Target.Probe? {
        switch self {
        case .echoesNotPermitted: .icmp
        case .noCertificateAuthorities: .http
        case .localTrouble: nil
        }
    }

    public var description: String {
        switch self {
        case .echoesNotPermitted: ProbeObstacle.icmpNotPermitted.description
        case .noCertificateAuthorities: ProbeObstacle.noCertificateAuthorities.description
        case .localTrouble(let reason): "this node cannot probe some targets, and does not vote on them: \(reason)"
        }
    }
}

/// Keeps notices from flooding the log.
struct NoticeFilter {
    private var given: [(notice: ProbeNotice, at: MonotonicInstant)] = []

    private static let maximumPerMinute = 16

    mutating func admits(_ notice: ProbeNotice, at now: MonotonicInstant) -> Bool {
        given.removeAll { $0.notice.impossible == nil && now - $0.at > .seconds(60) }
        guard notice.impossible != nil || given.count < NoticeFilter.maximumPerMinute, !given.contains(where: { $0.notice == notice })
        else { return false }
        given.append((notice, now))
        return true
    }
}
