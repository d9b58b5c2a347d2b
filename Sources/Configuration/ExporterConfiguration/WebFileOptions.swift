/// The keys of `--web.config.file`, including the unsupported ones that cause an error.
enum WebFileOptions {
    static let all: [OptionDescription] =
        [
            certificate.description, certificateFile.description, key.description, keyFile.description, clientCA.description,
            clientCAFile.description, clientCertificates.description, allowedClientNames.description, minimumVersion.description,
            maximumVersion.description, cipherSuites.description, prefersServerSuites.description, curves.description, http2.description,
            users.description,
        ] + headers.map(\.description) + unsupported.map(\.description)

    static let certificate = option("tls_server_config.cert", "PEM", parse: parseText)
    static let certificateFile = option("tls_server_config.cert_file", "FILE", parse: ValueParsers.path)
    static let key = option("tls_server_config.key", "PEM", parse: parseText)
    static let keyFile = option("tls_server_config.key_file", "FILE", parse: ValueParsers.path)
    static let clientCA = option("tls_server_config.client_ca", "PEM", parse: parseText)
    static let clientCAFile = option("tls_server_config.client_ca_file", "FILE", parse: ValueParsers.path)
    static let clientCertificates = option(
        "tls_server_config.client_auth_type", "TYPE", default: WebFile.ClientCertificates.none.rawValue, parse: parseClients)
    static let allowedClientNames = option("tls_server_config.client_allowed_sans", "NAME", .list, parse: parseText)
    static let minimumVersion = option(
        "tls_server_config.min_version", "VERSION", default: WebFile.Version.tls12.rawValue,
        parse: ValueParsers.choice(WebFile.Version.self))
    static let maximumVersion = option(
        "tls_server_config.max_version", "VERSION", default: WebFile.Version.tls13.rawValue,
        parse: ValueParsers.choice(WebFile.Version.self))
    static let cipherSuites = option("tls_server_config.cipher_suites", "SUITE", .list, parse: parseCipherSuite)
    /// This key is accepted but has no effect, as in Prometheus's own exporters.
    static let prefersServerSuites = option("tls_server_config.prefer_server_cipher_suites", "", .boolean, parse: ValueParsers.boolean)
    static let curves = option("tls_server_config.curve_preferences", "CURVE", .list, parse: ValueParsers.choice(WebFile.Curve.self))
    /// This key is accepted but has no effect: clients fall back to HTTP/1.1.
    static let http2 = option("http_server_config.http2", "", .boolean, parse: ValueParsers.boolean)
    static let users = option("basic_auth_users", "HASH", .map, parse: parseText)

    static let headers = [
        header("Content-Security-Policy"), header("X-Frame-Options", ["deny", "sameorigin"]), header("X-Content-Type-Options", ["nosniff"]),
        header("X-XSS-Protection"), header("Strict-Transport-Security"),
    ]
    static let headerPrefix = "http_server_config.headers."

    static let unsupported = ["rate_limit.interval", "rate_limit.burst"].map { option($0, "VALUE", parse: refuse) }

    private static func option<Value: Sendable>(
        _ key: String, _ placeholder: String, _ shape: OptionDescription.Shape = .single, default defaultValue: String? = nil,
        parse: @escaping @Sendable (String) throws(ValueProblem) -> Value
    ) -> ConfigurationOption<Value> { ConfigurationOption(key, placeholder, shape, default: defaultValue, help: "", parse: parse) }

    private static func header(_ name: String, _ allowed: [String] = []) -> ConfigurationOption<String> {
        option(headerPrefix + name, "VALUE") { text throws(ValueProblem) in
            guard allowed.isEmpty || allowed.contains(text.lowercased()) else {
                throw ValueProblem(found: "is not allowed there", allowed: allowed.joined(separator: ", "))
            }
            guard text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
                throw ValueProblem(found: "cannot be a header's value", allowed: "one line of text")
            }
            return text
        }
    }

    private static func parseText(_ text: String) throws(ValueProblem) -> String { text }

    private static func refuse(_ text: String) throws(ValueProblem) -> String {
        // Accept zero, because it turns the unsupported rate limit off.
        if text == "0" || text == "0s" { return text }
        throw ValueProblem(found: "is not supported", allowed: "the file without this key")
    }

    private static func parseClients(_ text: String) throws(ValueProblem) -> WebFile.ClientCertificates {
        // `RequireClientCert` is an older name that Prometheus's exporters still accept.
        text == "RequireClientCert" ? .required : try ValueParsers.choice(WebFile.ClientCertificates.self)(text)
    }

    private static func parseCipherSuite(_ text: String) throws(ValueProblem) -> String {
        guard knownCipherSuites.contains(text) else {
            throw ValueProblem(found: "is none of them", allowed: knownCipherSuites.joined(separator: ", "))
        }
        return text
    }

    /// The accepted names of cipher suites. The TLS 1.3 suites cannot be chosen, but are accepted because files for Go servers may list
    /// them.
    private static let knownCipherSuites = [
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384",
        "TLS_CHACHA20_POLY1305_SHA256",
    ]
}
