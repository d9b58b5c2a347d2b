/// Why targets stay unknown. The raw value is the subject of the finding `targetsUnknown`. So all nodes learn the cause, although error
/// texts are never sent to other nodes.
public enum UnknownCause: String, CaseIterable, Sendable {
    case module, ping, resolver, overload, token, ipv6, pooler, other
    case certificates = "ca_certificates"
    /// This prober has results for the targets, but no majority agrees on a verdict.
    case votes

    var words: String {
        switch self {
        case .module: "a module or a check is missing or cannot be used"
        case .ping: "the probers have no permission to ping"
        case .resolver: "the DNS resolver fails"
        case .overload: "the probers lack CPU, memory or file descriptors"
        case .token: "the token server gives no token"
        case .certificates: "no CA certificates are installed"
        case .ipv6: "the probers have no IPv6 route"
        case .pooler: "PostgreSQL or its pooler does not complete the probes' login"
        case .other: "the probes have no result"
        case .votes: "too few probers agree on a result"
        }
    }

    /// What to do, for the causes whose error does not say it.
    var remedy: String? {
        switch self {
        case .ipv6: "Give the nodes IPv6, or name those that have it in the label quorum_probers."
        case .pooler: "If other clients get through, set the server up for the user quorum_probe as in docs/databases.md."
        case .module, .ping, .resolver, .overload, .token, .certificates, .other, .votes: nil
        }
    }

    var explainedBy: [FindingKind] {
        switch self {
        case .module: [.moduleFileRefused]
        case .resolver: [.resolverFailing]
        case .overload: [.proberImpaired]
        case .votes: [.proberImpaired, .linkBroken]
        case .ping, .token, .certificates, .ipv6, .pooler, .other: []
        }
    }
}
