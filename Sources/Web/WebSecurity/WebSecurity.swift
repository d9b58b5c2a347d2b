public import Certificates
public import ExporterConfiguration
import Synchronization

/// TLS, passwords and headers of a web port, as the file of `--web.config.file` says.
///
/// ```swift
/// let security = try WebSecurity(try WebFile.load("web.yml"))
/// let context = security.tls?.context
/// let admission = await security.admission(authorization: "Basic …", host: "10.0.0.7")
/// ```
public final class WebSecurity: Sendable {
    private struct Settings: Sendable {
        let file: WebFile
        let tls: ServerTLS?

        init(_ file: WebFile) throws(ConfigurationErrors) {
            self.file = file
            if let files = file.tls { tls = try ServerTLS(files) } else { tls = nil }
        }
    }

    private let settings: Mutex<Settings>
    private let passwords = PasswordChecks()

    /// The most requests that wait for the check of their password.
    public static let maximumWaiting = Turns.maximum

    /// Applies a parsed web configuration file, and sets up TLS if the file asks for it.
    ///
    /// - Throws: what is wrong with the certificates, with the line that names them.
    public init(_ file: WebFile) throws(ConfigurationErrors) { settings = Mutex(try Settings(file)) }

    /// The path of the web configuration file, for messages.
    public var path: String { settings.withLock { $0.file.path } }

    /// The TLS settings for new connections; nil without TLS.
    public var tls: ServerTLS? { settings.withLock { $0.tls } }

    /// When clients stop accepting the port's certificate, in seconds since 1970; nil without TLS.
    public var certificateExpirySeconds: Int64? { certificateTerm?.expiry }
    public var certificateTerm: CertificateTerm? { settings.withLock { $0.tls?.term } }

    public var hasPassword: Bool { settings.withLock { !$0.file.users.isEmpty } }

    /// Additional headers for every response.
    public var headers: [(name: String, value: String)] {
        settings.withLock { $0.file.headers }.map { (name: $0.name, value: $0.value) }
    }

    /// Reads the file and its certificates again. Open connections keep the former server certificate.
    /// - Returns: whether anything has changed.
    /// - Throws: all errors in the file. The former settings then stay active.
    @discardableResult
    public func reload() throws(ConfigurationErrors) -> Bool {
        let former = settings.withLock { $0.file }
        let file = try WebFile.load(former.path)
        guard file != former else { return false }
        guard (file.tls == nil) == (former.tls == nil) else {
            throw ConfigurationErrors(lines: ["\(file.path): TLS is turned \(file.tls == nil ? "off" : "on"), which needs a restart"])
        }
        // Refuse a reload that removes all passwords. The file may be empty only because the disk is full, or because an editor is about to
        // write it.
        guard former.users.isEmpty || !file.users.isEmpty else {
            throw ConfigurationErrors(lines: ["\(file.path): it has no passwords any more; turning them off needs a restart"])
        }
        let next = try Settings(file)
        settings.withLock { $0 = next }
        return true
    }

    /// Whether a request may be served.
    public enum Admission: Sendable, Equatable {
        case granted
        /// The name or password is missing or wrong.
        case denied
        /// Too many passwords wait for their check.
        case busy
    }

    /// Checks the name and password of a request.
    /// - Parameters:
    ///   - authorization: the value of the `Authorization` header.
    ///   - host: the client's host, because hosts take turns at password checks.
    public func admission(authorization: String?, host: String) async -> Admission {
        let users = settings.withLock { $0.file.users }
        guard !users.isEmpty else { return .granted }
        guard let credentials = authorization.flatMap(Credentials.init) else { return .denied }
        return await passwords.check(credentials, users: users, host: host)
    }
}
