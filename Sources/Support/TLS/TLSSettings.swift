/// What a `TLSContext` is made of.
public struct TLSSettings: Sendable {
    public let role: Role
    /// This side's certificate, followed by its intermediates, as PEM.
    public var chain: [UInt8]?
    /// The private key of `chain`, as PEM without a passphrase.
    public var key: [UInt8] = []
    /// The only trusted CAs, as PEM. The system's never count.
    public var authorities: [UInt8]?
    /// Whether a certificate of `authorities` counts without its root, as in Go.
    public var trustsIntermediates: Bool = false
    /// By default a client verifies, and a server asks for no certificate. Names are for the caller to check.
    public var peerCertificates: PeerCertificates
    public var minimumVersion: TLSVersion = .tls12
    public var maximumVersion: TLSVersion = .tls13
    /// Narrows the suites up to TLS 1.2, by IANA's names. Empty keeps all.
    public var cipherSuites: [String] = []
    /// Narrows the curves of the key exchange. Empty keeps all.
    public var curves: [TLSCurve] = []
    /// For ALPN, the preferred one first.
    public var applicationProtocols: [String] = []
    /// How long a server keeps the key of its session tickets.
    var ticketKeySeconds: Int64 = 2 * 86_400

    public enum Role: Sendable {
        case server
        case client
        /// A client whose caller judges the server's chain with `TLSSession.judge`. It ignores `authorities` and `peerCertificates`.
        case prober
    }

    public enum PeerCertificates: Sendable {
        /// A server asks for none, and a client accepts any.
        case none
        /// Any certificate will do, or none.
        case requested
        /// Any certificate will do.
        case required
        case verifiedIfGiven
        case verified
    }

    public init(role: Role) {
        self.role = role
        peerCertificates = role == .server ? .none : .verified
    }
}

/// The raw value is the number on the wire.
public enum TLSVersion: UInt16, Sendable {
    case tls10 = 0x301
    case tls11, tls12, tls13
}

/// The raw value is OpenSSL's name.
public enum TLSCurve: String, Sendable {
    case p256 = "P-256"
    case p384 = "P-384"
    case p521 = "P-521"
    case x25519 = "X25519"
}

/// Why settings cannot be used. When several cases apply, it is the first.
public enum TLSSettingsError: Error, Equatable, Sendable {
    /// `chain` has no certificate, or a damaged one.
    case noCertificate
    /// The same for `authorities`.
    case noAuthority
    /// `key` has no private key, or one with a passphrase.
    case unusableKey
    /// The key does not belong to the certificate.
    case foreignKey
    /// Another reason, in words.
    case refused(String)
}
