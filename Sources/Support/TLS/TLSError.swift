import CTLS

/// Why a session has failed.
public struct TLSError: Error, Equatable, Sendable, CustomStringConvertible {
    public let cause: Cause
    /// The error message. Use it only for display, because it differs between versions of OpenSSL.
    public let description: String

    public enum Cause: Hashable, Sendable {
        /// This side has refused the peer's chain.
        case untrustedCertificate
        /// By this side's clock, a certificate of the peer's chain is not valid yet.
        case certificateNotYetValid
        case missingCertificate
        case malformedCertificate
        /// The key usage of the peer's certificate forbids this handshake.
        case keyUsage
        case notTLS
        /// The peer's version is outside this side's range.
        case unsupportedVersion
        /// The peer has asked for a renegotiation.
        case renegotiation
        /// The peer has ended the session.
        case alert(TLSAlert)
        case other

        init(code: Int32) {
            self =
                switch Int(code) {
                case QUORUM_CAUSE_UNTRUSTED_CERTIFICATE: .untrustedCertificate
                case QUORUM_CAUSE_CERTIFICATE_NOT_YET_VALID: .certificateNotYetValid
                case QUORUM_CAUSE_MISSING_CERTIFICATE: .missingCertificate
                case QUORUM_CAUSE_MALFORMED_CERTIFICATE: .malformedCertificate
                case QUORUM_CAUSE_KEY_USAGE: .keyUsage
                case QUORUM_CAUSE_NOT_TLS: .notTLS
                case QUORUM_CAUSE_UNSUPPORTED_VERSION: .unsupportedVersion
                case QUORUM_CAUSE_RENEGOTIATION: .renegotiation
                default: UInt8(exactly: code).map { .alert(TLSAlert(number: $0)) } ?? .other
                }
        }
    }

    public init(cause: Cause, description: String) {
        self.cause = cause
        self.description = description
    }
}

/// The code of a TLS alert. Source: RFC 8446, §6.
public struct TLSAlert: Hashable, Sendable {
    public let number: UInt8

    public static let handshakeFailure: TLSAlert = TLSAlert(number: 40)
    public static let badCertificate: TLSAlert = TLSAlert(number: 42)
    public static let certificateExpired: TLSAlert = TLSAlert(number: 45)
    public static let certificateUnknown: TLSAlert = TLSAlert(number: 46)
    public static let unknownCA: TLSAlert = TLSAlert(number: 48)
    public static let protocolVersion: TLSAlert = TLSAlert(number: 70)
    public static let insufficientSecurity: TLSAlert = TLSAlert(number: 71)
    public static let unrecognizedName: TLSAlert = TLSAlert(number: 112)
    public static let certificateRequired: TLSAlert = TLSAlert(number: 116)
    public static let noApplicationProtocol: TLSAlert = TLSAlert(number: 120)
}
