import Foundation

/// Prometheus's HTTP client format, with the content of the files that it names.
public struct HTTPClientOptions: Hashable, Sendable {
    /// The whole value of the `Authorization` header, from `basic_auth`, `authorization` or `bearer_token`.
    public var authorization: Secret?
    /// If set, an OAuth2 token supplies the `Authorization` header instead of `authorization`.
    public var oauth2: OAuth2Options?
    /// The headers of `http_headers`, ascending by name. Within one name, the order is `values`, `secrets`, `files`.
    public var headers: [HeaderOption] = []
    public var tls = TLSOptions()
    public var proxy = ProxyOptions()
    public var followsRedirects = true
    public var enablesHTTP2 = true

    /// The headers that `http_headers` may not set, because the client sets them itself.
    private static let reservedHeaders: Set = [
        "authorization", "host", "content-encoding", "content-length", "content-type", "user-agent", "connection", "keep-alive",
        "proxy-authenticate", "proxy-authorization", "www-authenticate", "accept-encoding",
    ]

    public init() {}

    /// Reads the client's options from YAML.
    ///
    /// - Parameter section: the mapping that has `basic_auth`, `tls_config` and so on. It may have other keys too.
    public init(_ section: OptionSection) throws(OptionError) {
        authorization = try Self.authorization(section).map { section.header("Authorization", $0).value }
        if section.has("oauth2") { oauth2 = try OAuth2Options(section.section("oauth2")) }
        let named = try section.section("http_headers")
        if let name = named.keys.first(where: { Self.reservedHeaders.contains($0.lowercased()) }) {
            throw named.error(name, "cannot be set in http_headers")
        }
        headers = try section.headerSections("http_headers")
        tls = try TLSOptions(section.section("tls_config"))
        proxy = try ProxyOptions(section)
        followsRedirects = try section.bool("follow_redirects") ?? true
        enablesHTTP2 = try section.bool("enable_http2") ?? true
    }

    /// Reads a file that has only these options. As in Prometheus, relative paths begin at the file's directory.
    public init(file path: String) throws(OptionError) {
        let directory = path.lastIndex(of: "/").map { String(path[..<$0]) }
        let root = try OptionFile(path: path, directory: directory, environment: ProcessInfo.processInfo.environment).root()
        guard !root.has("oauth2") else { throw root.error("oauth2", "is not supported here, only in probe modules") }
        try self.init(root)
        try root.rejectUnknownKeys()
        if let error = root.obstacle { throw error }
    }

    private static func authorization(_ section: OptionSection) throws(OptionError) -> String? {
        let token = try section.credential("bearer_token")
        let given = ["basic_auth", "authorization", "oauth2"].filter(section.has) + (token == nil ? [] : ["bearer_token"])
        guard given.count < 2 else { throw section.error(given[0], "and \(given[1]) are both given; allowed: one of them") }
        if section.has("basic_auth") {
            let basic = try section.section("basic_auth")
            let user = try basic.credential("username") ?? ""
            let password = basic.conceal(try basic.credential("password") ?? "")
            return "Basic " + basic.conceal(Data("\(user):\(password.revealed)".utf8).base64EncodedString()).revealed
        }
        let custom = try section.section("authorization")
        let type = OptionSection.trimmed(try custom.bytes("type") ?? [])
        guard type.lowercased() != "basic" else { throw custom.error("type", "cannot be Basic; use basic_auth") }
        guard let credentials = try custom.credential("credentials") ?? token ?? (given == ["authorization"] ? "" : nil) else { return nil }
        return "\(type.isEmpty ? "Bearer" : type) \(section.conceal(credentials).revealed)"
    }
}

/// A header of a request. In usable options, name and value have only characters that HTTP allows.
public struct HeaderOption: Hashable, Sendable {
    public let name: String
    public let value: Secret

    public init(name: String, value: Secret) {
        self.name = name
        self.value = value
    }
}
