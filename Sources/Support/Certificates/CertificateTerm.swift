import CCertificates

/// How long a certificate can be used together with its intermediates and CAs. Times are seconds since 1970.
public struct CertificateTerm: Equatable, Sendable {
    public let expiry: Int64
    /// The earliest time at which one of the certificates is due for renewal.
    public let warningTime: Int64
    private let warnedExpiry: Int64

    /// Computes the expiry and the warning time. A chain expires as soon as one of its certificates does, whereas a bundle of CAs expires
    /// only when all of them have.
    ///
    /// - Parameter warningDays: how many days before a certificate's expiry the warning begins, unless the certificate is short-lived.
    public init(chain: [CertificateDescription] = [], certificateAuthorities: [CertificateDescription] = [], warningDays: Int64 = 30) {
        let all: [CertificateDescription] = chain + certificateAuthorities.sorted { $0.notAfterSeconds < $1.notAfterSeconds }.suffix(1)
        let warnings: [(Int64, Int64)] = all.enumerated().map { position, one in
            // Recognise a CA by its position, because a server's self-signed certificate often calls itself a CA.
            let isCA: Int32 = position > 0 || chain.isEmpty ? 1 : 0
            return (
                quorum_certificate_warning_time(one.notBeforeSeconds, one.notAfterSeconds, warningDays, isCA), one.notAfterSeconds
            )
        }
        expiry = all.map(\.notAfterSeconds).min() ?? 0
        (warningTime, warnedExpiry) = warnings.min { $0 < $1 } ?? (0, 0)
    }

    /// Returns the expiry time to show in a warning, or nil if no warning is due at `now`.
    public func expiring(at now: Int64) -> Int64? { expiry <= now ? expiry : warningTime < now ? warnedExpiry : nil }
}
