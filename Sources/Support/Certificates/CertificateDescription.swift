import CCertificates

/// The parsed fields of a certificate.
public struct CertificateDescription: Equatable, Sendable {
    public var name = ""
    public var issuer = ""
    /// The URIs, host names and IP addresses that the certificate is valid for.
    public var names: [String] = []
    /// The first second of the certificate's validity, as Unix time.
    public var notBeforeSeconds: Int64 = 0
    /// The last second of the certificate's validity, as Unix time.
    public var notAfterSeconds: Int64 = 0
    /// Whether the certificate is a CA, which may sign other certificates.
    public var isCA = false
    /// The whole certificate.
    public var der: [UInt8] = []
    /// The SHA-256 fingerprint of `der`.
    public var sha256: [UInt8] = []

    /// The certificates of a PEM text, in their order; none when the text holds something else.
    ///
    /// - Throws: `CertificateError` for a damaged certificate.
    public static func all(in pem: String) throws(CertificateError) -> [CertificateDescription] {
        var reason: [CChar] = CertificateError.buffer
        var status: Int32 = 0
        let parts: [CertificatePart] = unsafe CertificatePart.collect {
            status = unsafe quorum_certificate_read(pem, pem.utf8.count, $0, $1, &reason)
        }
        guard status == 0 else { throw CertificateError(reason) }
        return parts.split { $0.kind == QUORUM_PART_END }.map(CertificateDescription.init)
    }

    private init(_ parts: ArraySlice<CertificatePart>) {
        for part in parts {
            switch part.kind {
            case QUORUM_PART_DER: der = part.bytes
            case QUORUM_PART_SHA256: sha256 = part.bytes
            case QUORUM_PART_NOT_BEFORE: notBeforeSeconds = part.number
            case QUORUM_PART_NOT_AFTER: notAfterSeconds = part.number
            case QUORUM_PART_IS_AUTHORITY: isCA = part.number != 0
            case QUORUM_PART_NAME: name = part.printable
            case QUORUM_PART_ISSUER: issuer = part.printable
            case QUORUM_PART_URI, QUORUM_PART_HOST, QUORUM_PART_ADDRESS: if !part.bytes.isEmpty { names.append(part.printable) }
            default: break
            }
        }
    }
}
