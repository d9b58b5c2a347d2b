import CCertificates

/// The answer of other members to a member's certificate when they connect.
public enum CertificateAcceptance: Equatable, Sendable {
    case accepted
    /// None of the authorities that they trust issued it.
    case foreign
    /// Another reason, in words.
    case refused(String)

    /// - Parameters:
    ///   - chain: the certificate and any intermediate ones, as a PEM text.
    ///   - authorities: those that all members trust, as a PEM text. Whether they or the certificate have ended is left out.
    public init(ofChain chain: String, by authorities: String) {
        var reason = CertificateError.buffer
        switch unsafe quorum_certificate_accepted(chain, authorities, &reason) {
        case 1: self = .accepted
        case 0: self = .foreign
        default: self = .refused(CertificateError(reason).description)
        }
    }
}
