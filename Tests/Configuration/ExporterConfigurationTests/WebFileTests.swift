import Testing

@testable import ExporterConfiguration

@Suite struct WebFileTests {
    private static let hash = "$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW"

    /// What is wrong with a file `etc/web.yml` beside two certificates and a key; empty when nothing is.
    private func mistakes(_ text: String) -> [String] {
        do {
            _ = try load(text)
            return []
        } catch {
            return error.lines
        }
    }

    private func load(_ text: String) throws(ConfigurationErrors) -> WebFile {
        try WebFile.load(
            "etc/web.yml",
            files: files(["etc/web.yml": text, "etc/a.pem": "certificate", "etc/a.key": "key", "/ca.pem": "authority"]))
    }

    @Test func `every key has its effect, and relative paths begin at the file's folder`() throws {
        let file = try load(
            """
            tls_server_config:
              cert_file: a.pem
              key_file: a.key
              client_auth_type: RequireAndVerifyClientCert
              client_ca_file: /ca.pem
              client_allowed_sans: [prometheus.example, 10.0.0.7]
              min_version: TLS11
              max_version: TLS12
              cipher_suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
              prefer_server_cipher_suites: true
              curve_preferences:
                - X25519
                - CurveP256
            http_server_config:
              http2: false
              headers:
                X-Frame-Options: deny
                Strict-Transport-Security: max-age=1
            basic_auth_users:
              alice: \(Self.hash)
              "bob b": \(Self.hash)
            """)
        let tls = try #require(file.tls)
        let place = "etc/web.yml:2:14: tls_server_config.cert_file"
        #expect(tls.certificate == WebFile.PEM(place: place, file: "a.pem", bytes: Array("certificate".utf8)))
        #expect(tls.key.bytes == Array("key".utf8))
        #expect(tls.clientCA?.bytes == Array("authority".utf8))
        #expect(tls.clientCertificates == .verified)
        #expect(tls.allowedClientNames == ["prometheus.example", "10.0.0.7"])
        #expect(tls.minimumVersion == .tls11)
        #expect(tls.maximumVersion == .tls12)
        #expect(tls.cipherSuites == ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"])
        #expect(tls.curves == [.x25519, .p256])
        #expect(file.users == ["alice": Self.hash, "bob b": Self.hash])
        #expect(file.headers.map { "\($0.name): \($0.value)" } == ["X-Frame-Options: deny", "Strict-Transport-Security: max-age=1"])
    }

    @Test func `an empty file asks for nothing, and passwords need no TLS`() throws {
        #expect(try load("") == WebFile(path: "etc/web.yml", tls: nil, users: [:], headers: []))
        #expect(try load("basic_auth_users:\n  a: \(Self.hash)").tls == nil)
    }

    @Test(arguments: [
        "http_server_config: {http2: False}", "http_server_config: {http2: true}", "http_server_config: {http2: off, headers: {}}",
        "http_server_config:", "rate_limit: {interval: 0s, burst: 0}", "\u{FEFF}---\r\n",
    ])
    func `what templates write for nothing asks for nothing`(text: String) throws {
        let file = try load(text)
        #expect(file == WebFile(path: "etc/web.yml", tls: nil, users: [:], headers: []))
    }

    @Test func `headers may have stars and any letter case`() throws {
        let policy = "img-src" + String(repeating: " *.a.test", count: 20)
        let file = try load("http_server_config:\n  headers: {content-security-policy: '\(policy)', X-Frame-Options: DENY}")
        #expect(file.headers.map(\.value) == [policy, "DENY"])
    }

    @Test func `reading stops at too many errors or repeated bytes`() {
        #expect(mistakes((0..<5_000).map { "key\($0): 1" }.joined(separator: "\n")).count == 51)
        let repeated = "a: &a \(String(repeating: "x", count: 500_000))\nb: [\(String(repeating: "*a,", count: 1_900))]"
        #expect(mistakes(repeated) == ["etc/web.yml:2:14: is where the file, with its aliases, exceeds 2097152 bytes; allowed: fewer"])
    }

    @Test func `a certificate may stand in the file itself`() throws {
        let tls = try #require(try load("tls_server_config:\n  cert: |\n    one\n    two\n  key: three").tls)
        #expect(tls.certificate.bytes == Array("one\ntwo\n".utf8))
        #expect(tls.clientCertificates == .none)
        #expect(tls.minimumVersion == .tls12)
        #expect(tls.maximumVersion == .tls13)
    }

    @Test(arguments: [
        ("rate_limit:\n  burst: 3", "etc/web.yml:2:10: rate_limit.burst: \"3\" is not supported"),
        (
            "tls_server_config: {cert: a, key: a, client_auth_type: RequireAnyClientCert, client_allowed_sans: []}",
            "client_allowed_sans: is empty"
        ),
        ("tls_server_config:\n  cert_fil: a.pem", "etc/web.yml:2:3: tls_server_config.cert_fil: is not a known key"),
        ("tls_server_config:\n  cert_file: b.pem\n  key_file: a.key", "2:14: tls_server_config.cert_file: \"b.pem\" cannot be read"),
        ("tls_server_config:\n  cert_file: a.pem", "tls_server_config.key_file is missing"),
        ("tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  client_ca_file: /ca.pem", "client_ca_file has no effect"),
        (
            "tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  client_auth_type: RequireAndVerifyClientCert",
            "client_ca_file is missing"
        ),
        ("tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  client_allowed_sans: [a]", "\"a\" has no effect"),
        ("tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  client_auth_type: Maybe", "\"Maybe\" is unknown"),
        ("tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  min_version: TLS13\n  max_version: TLS12", "is above max_version"),
        ("tls_server_config:\n  cert_file: a.pem\n  key_file: a.key\n  cipher_suites: [RC4]", "\"RC4\" is none of them"),
        ("http_server_config:\n  headers:\n    X-Frame-Options: maybe", "\"maybe\" is not allowed there"),
        ("basic_auth_users: secret", "basic_auth_users: has no value"),
        ("basic_auth_users:\n  a: secret", "etc/web.yml:2:6: basic_auth_users: the password of \"a\" is not hashed with bcrypt"),
        ("basic_auth_users:\n  a:", "is not a name with one value"),
        ("basic_auth_users:\n  \"a:b\": \(WebFileTests.hash)", "\"a:b\" is not a user's name"),
        ("basic_auth_users:\n  a: \(WebFileTests.hash.replacing("$04$", with: "$31$"))", "has the cost 31"),
        ("- a", "allowed: keys with values"),
    ])
    func `a mistake is named with its place`(text: String, expected: String) {
        let found = mistakes(text)
        #expect(found.count == 1 && found[0].contains(expected), "\(found)")
    }

    @Test func `a hash is never repeated in a mistake`() {
        #expect(!mistakes("basic_auth_users:\n  a: \(Self.hash)x").joined().contains("abcdefghijklm"))
    }

    @Test func `the node's configuration reads it, and its own address follows`() throws {
        let web = files(["w.yml": "tls_server_config:\n  cert_file: a\n  key_file: a", "a": "x", "v.yml": "x: 1"])
        let secured = try ExporterConfigurationTests.load(["--web.config.file=w.yml"], files: web).web
        #expect(secured.file?.tls != nil)
        #expect(secured.externalURL == "https://box:10310")
        #expect(try ExporterConfigurationTests.load(files: web).web.externalURL == "http://box:10310")
        #expect(ExporterConfigurationTests.mistakes(["--web.config.file=v.yml"], files: web) == ["v.yml:1:1: x: is not a known key"])
        let missing = ExporterConfigurationTests.mistakes(["--web.config.file=u.yml"], files: web)
        #expect(missing.first?.hasPrefix("u.yml: cannot be read") == true)
    }
}
