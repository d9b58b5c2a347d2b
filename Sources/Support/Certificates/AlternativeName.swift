import CCertificates

/// One of a certificate's subject alternative names. Its text is whole, including any NUL.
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

    /// The names in the certificate's order; none for a malformed certificate.
    ///
    /// A name outside ASCII is malformed. That matters because `String` finds the Kelvin sign equal to K.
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
