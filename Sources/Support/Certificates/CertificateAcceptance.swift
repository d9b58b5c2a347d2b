import CCertificates

/// Whether other members accept a member's certificate when they connect.
public enum CertificateAcceptance: Equatable, Sendable {
    case accepted
    /// No CA that the members trust has issued the certificate.
    case foreign
    /// The certificate is refused for another reason, which the text gives.
    case refused(String)

    /// Verifies a member's certificate against the cluster's CAs.
    ///
    /// - Parameters:
    ///   - chain: the certificate and any intermediate ones, as a PEM text.
    ///   - certificateAuthorities: the CAs that all members trust, as a PEM text. The check ignores whether they or the certificate have
    ///     expired.
    public init(ofChain chain: String, by certificateAuthorities: String) {
        var reason = CertificateError.buffer
        switch unsafe quorum_certificate_accepted(chain, certificateAuthorities, &reason) {
        case 1: self = .accepted
        case 0: self = .foreign
        default: self = .refused(CertificateError(reason).description)
        }
    }
}
