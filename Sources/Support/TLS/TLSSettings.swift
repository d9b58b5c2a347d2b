/// What a `TLSContext` is made of.
public struct TLSSettings: Sendable {
    public let role: Role
    /// This side's certificate, followed by its intermediates, as PEM.
    public var chain: [UInt8]?
    /// The private key of `chain`, as PEM without a passphrase.
    public var key: [UInt8] = []
    /// The only trusted CAs, as PEM. The system's CAs are never used.
    public var certificateAuthorities: [UInt8]?
    /// Whether an intermediate CA in `certificateAuthorities` is trusted even without its root, as in Go.
    public var trustsIntermediates: Bool = false
    /// How the peer's certificate is checked. By default a client verifies it, and a server asks for none. The caller must check the
    /// certificate's names.
    public var peerCertificates: PeerCertificates
    public var minimumVersion: TLSVersion = .tls12
    public var maximumVersion: TLSVersion = .tls13
    /// The allowed cipher suites up to TLS 1.2, by their IANA names. Empty means no restriction.
    public var cipherSuites: [String] = []
    /// The allowed curves of the key exchange. Empty means no restriction.
    public var curves: [TLSCurve] = []
    /// The ALPN protocols, in order of preference.
    public var applicationProtocols: [String] = []
    /// How long a server keeps the key of its session tickets.
    var ticketKeySeconds: Int64 = 2 * 86_400

    public enum Role: Sendable {
        case server
        case client
        /// A client whose caller judges the server's chain with `TLSSession.judge`. It ignores `certificateAuthorities` and
        /// `peerCertificates`.
        case prober
    }

    public enum PeerCertificates: Sendable {
        /// A server asks for no certificate, and a client accepts any certificate.
        case none
        /// The peer's certificate is optional, and is not verified.
        case requested
        /// The peer's certificate is required, but is not verified.
        case required
        case verifiedIfGiven
        case verified
    }

    public init(role: Role) {
        self.role = role
        peerCertificates = role == .server ? .none : .verified
    }
}

/// A version of TLS. The raw value is its number on the wire.
public enum TLSVersion: UInt16, Sendable {
    case tls10 = 0x301
    case tls11, tls12, tls13
}

/// An elliptic curve for the key exchange. The raw value is its name in OpenSSL.
public enum TLSCurve: String, Sendable {
    case p256 = "P-256"
    case p384 = "P-384"
    case p521 = "P-521"
    case x25519 = "X25519"
}

/// Why settings cannot be used. When several cases apply, the first is thrown.
public enum TLSSettingsError: Error, Equatable, Sendable {
    /// `chain` has no certificate, or a damaged one.
    case noCertificate
    /// `certificateAuthorities` has no certificate, or a damaged one.
    case noCA
    /// `key` has no private key, or one with a passphrase.
    case unusableKey
    /// The key does not belong to the certificate.
    case foreignKey
    /// The settings are refused for another reason, which the text gives.
    case refused(String)
}
