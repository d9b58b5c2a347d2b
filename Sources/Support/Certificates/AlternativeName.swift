import CCertificates

/// One of a certificate's subject alternative names. The text is not cut off at a NUL byte.
public enum AlternativeName: Equatable, Sendable {
    case host(String)
    case email(String)
    case uri(String)
    /// An IP address, formatted by `inet_ntop`.
    case address(String)

    public var text: String {
        switch self {
        case .host(let text), .email(let text), .uri(let text), .address(let text): text
        }
    }

    /// Returns a certificate's subject alternative names in order, or an empty list if the certificate is malformed.
    ///
    /// A name with non-ASCII bytes makes the certificate malformed. Such a name could otherwise pass for another one, because `String`
    /// considers the Kelvin sign equal to the letter K.
    public static func all(inDER der: [UInt8]) -> [AlternativeName] {
        let parts: [CertificatePart] = unsafe CertificatePart.collect { unsafe quorum_certificate_names(der, der.count, $0, $1) }
        guard parts.allSatisfy({ $0.bytes.allSatisfy { $0 < 0x80 } }) else { return [] }
        return parts.compactMap { part in
            switch part.kind {
            case QUORUM_PART_HOST: .host(part.text)
            case QUORUM_PART_EMAIL: .email(part.text)
            case QUORUM_PART_URI: .uri(part.text)
            case QUORUM_PART_ADDRESS: .address(part.text)
            default: nil
            }
        }
    }
}
