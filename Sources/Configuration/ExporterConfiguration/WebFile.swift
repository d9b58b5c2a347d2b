/// The content of `--web.config.file`: TLS, passwords and headers of the web port, in the format that Prometheus's exporters share.
///
/// The value includes the content of the certificate files, so comparing two values also detects a changed certificate.
public struct WebFile: Equatable, Sendable {
    /// The file's path, as the user wrote it.
    public let path: String
    /// The TLS settings; nil for plain HTTP.
    public let tls: TLS?
    /// The bcrypt hashes of the users' passwords, by the users' names. Empty when no password is needed.
    public let users: [String: String]
    /// Additional headers for every response.
    public let headers: [Header]

    /// A header that is added to every response.
    public struct Header: Equatable, Sendable {
        public let name: String
        public let value: String
    }

    /// The certificates of the server and its clients.
    public struct TLS: Equatable, Sendable {
        public let certificate: PEM
        public let key: PEM
        /// The CA of the clients' certificates. It is always set if they are verified.
        public let clientCA: PEM?
        public let clientCertificates: ClientCertificates
        /// A client's certificate must have one of these names; empty when any will do.
        public let allowedClientNames: [String]
        public let minimumVersion: Version
        public let maximumVersion: Version
        /// The cipher suites for TLS 1.2 and older. Empty for the library's choice.
        public let cipherSuites: [String]
        /// The curves of the key exchange, in order of preference. Empty for the library's choice.
        public let curves: [Curve]
    }

    /// Certificates or a key as text.
    public struct PEM: Equatable, Sendable {
        /// The setting's position in the web file, for error messages: `web.yml:2:14: tls_server_config.cert_file`.
        public let place: String
        /// The PEM file's name, for messages; nil if the PEM text is inline in the web file.
        public let file: String?
        public let bytes: [UInt8]
    }

    /// Whether clients need a certificate.
    public enum ClientCertificates: String, CaseIterable, Sendable {
        case none = "NoClientCert"
        case requested = "RequestClientCert"
        case required = "RequireAnyClientCert"
        case verifiedIfGiven = "VerifyClientCertIfGiven"
        case verified = "RequireAndVerifyClientCert"

        var isRequired: Bool { self == .required || self == .verified }
        var isVerified: Bool { self == .verifiedIfGiven || self == .verified }
    }

    /// A version of TLS.
    public enum Version: String, CaseIterable, Sendable {
        case tls10 = "TLS10"
        case tls11 = "TLS11"
        case tls12 = "TLS12"
        case tls13 = "TLS13"
    }

    /// An elliptic curve for the key exchange.
    public enum Curve: String, CaseIterable, Sendable {
        case p256 = "CurveP256"
        case p384 = "CurveP384"
        case p521 = "CurveP521"
        case x25519 = "X25519"
    }

    /// Reads the file and the certificates that it names. Relative paths begin at the file's directory.
    /// - Throws: all errors at once, each with its line.
    public static func load(_ path: String, files: ConfigurationFiles = .system) throws(ConfigurationErrors) -> WebFile {
        let bytes: [UInt8]
        do throws(FileProblem) {
            bytes = try files.read(path)
        } catch {
            throw ConfigurationErrors(lines: ["\(path): \(error.text)"])
        }
        var reader = WebFileReader(path: path, source: YAMLSource(path: path, bytes: bytes, options: WebFileOptions.all), files: files)
        return try reader.read()
    }
}
