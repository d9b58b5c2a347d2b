import ClusterHealth
import Diagnostics
import ProbeKinds
import ProbeOptions
import RaftCore
import Testing

struct ModuleSetTests {
    /// A file with the module `m` on line 3, after a good one.
    private func read(_ module: String) throws(ModuleFileErrors) -> ModuleSet {
        try ModuleSet(OptionFile(path: "b.yml"), text: "modules:\n  good: {prober: tcp, tcp: , timeout: 1.5s}\n  m: {\(module)}")
    }

    private func target(_ module: String) -> Target {
        var target = Target(name: "t", address: "t")
        target.module = module
        return target
    }

    static let errors = [
        "prober: http, timeout: 5": "timeout has an invalid value",
        "prober: http, http: {metod: GET}": "did you mean method?",
        "prober: tcp, http: {metod: GET}": "did you mean method?",
        "prober: http, http: {headers: {'Key: hunter': [a]}}": "Key… has an invalid value",
        "prober: tcp, prober: tcp": "twice",
        "prober: http, http: {oauth2: {client_id: a, client_secret: hunter}}": "token_url is missing",
        "prober: http, http: {oauth2: {client_id: a, token_uri: hunter}}": "did you mean token_url?",
        "prober: websocket, websocket: {query_response: [{expect: '[hunter'}]}": "missing ]",
        "prober: http, http: {valid_status_codes: 200}": "is not a list",
        "prober: tcp, tcp: {query_response: [{expect: '(hunter'}]}": "missing )",
        "prober: tcp, tcp: {tls_config: {key: hunter}}": "cert_file is missing",
        "prober: http, http: {bearer_token: hunter, basic_auth: {username: a}}": "are both given",
        "prober: http, http: {basic_auth: 'me:hunter'}": "is not a mapping",
        "prober: http, http: {basic_auth: {password: *hunter}}": "quotes",
        "prober: http, http: {basic_auth: {password: a,hunter}}": "is not a known key",
        "prober: http, http: {basic_auth: {password: [hunter]}}": "password has an invalid value",
    ]

    @Test(arguments: errors) func `an error names its line and no secret`(module: String, words: String) {
        let text = #expect(throws: ModuleFileErrors.self) { try read(module) }?.description ?? ""
        #expect(text.hasPrefix("b.yml:3:") && text.contains(words) && !text.contains("hunter"), "\(text)")
    }

    static let obstacles = [
        "prober: unix, unix: {tls: true}": "unix is not supported",
        "prober: websocket, websocket: {headers: {Upgrade: h2c}}": "belongs to the handshake",
        "prober: htp": "prober is none of",
        "prober: dns": "query_name",
        "prober: http, http: {oauth2: {client_id: a, token_url: t}}": "token_url is no URL",
        "prober: http, http: {oauth2: {client_id: a, token_url: t, grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', iss: i}}":
            "JWT grant is not supported",
        "prober: http, http: {compression: br}": "Brotli",
        "prober: http, http: {enable_http3: true, enable_http2: false}": "HTTP/3",
        "prober: http, http: {fail_if_body_json_matches_cel: body.a + 1 > 2}": "CEL",
        "prober: http, http: {headers: {A: \"b\\r\\nC: d\"}}": "line break",
        "prober: tcp, tcp: {tls: true, tls_config: {ca_file: /nonexistent/ca.pem}}": "ca_file cannot be read",
    ]

    @Test(arguments: obstacles) func `a module that cannot run spoils only itself`(module: String, words: String) throws {
        let modules = try read(module)
        let reason = #expect(throws: ModuleUnavailable.self) { try modules.module(for: target("m")).get() }
        #expect(reason?.description.contains(words) == true)
        #expect(modules.remarks.map(\.description).contains { $0.hasPrefix("b.yml:3:") && $0.contains(words) })
        #expect(try modules.module(for: target("good")).get().timeout == .milliseconds(1_500))
    }

    @Test func `a CA that is not PEM gets a warning`() throws {
        #expect(
            try read("prober: tcp, tcp: {tls_config: {ca: ca.pem}}").remarks.map(\.description).first?.contains("ca is not PEM") == true)
    }

    @Test(arguments: ["http", "tcp", "grpc"]) func `check_revoked loads, and warns when it is on`(prober: String) throws {
        for isOn in [false, true] {
            let modules = try read("prober: \(prober), \(prober): {check_revoked: \(isOn)}")
            #expect(try modules.module(for: target("m")).get().prober == prober)
            #expect(
                modules.remarks.map(\.description).map { $0.hasPrefix("b.yml:3:") && $0.contains("check_revoked is ignored") }
                    == (isOn ? [true] : []))
        }
    }

    @Test func `the digest has the scopes of OAuth2, and none of its credentials`() throws {
        let module = """
            prober: http, http: {oauth2: {client_id: hunter, client_secret: hunter, token_url: 'http://t/?k=hunter', scopes: [read],
                endpoint_params: {assertion: hunter}}}
            """
        #expect(try read(module).digest == read(module.replacing("hunter", with: "other")).digest)
        #expect(try read(module).digest != read(module.replacing("read", with: "write")).digest)
    }

    @Test func `the section of another prober has no effect`() throws {
        #expect(try read("prober: icmp, http: {compression: br}").module(for: target("m")).get().prober == "icmp")
    }

    @Test(arguments: ["tcp", "ssh_banner", "builtin:good"]) func `no module stands in for a missing one`(name: String) {
        #expect(throws: ModuleUnavailable.self) { try read("prober: tcp").module(for: target(name)).get() }
    }

    static let original = """
        prober: http, timeout: 5s, http: {fail_if_ssl: true, valid_status_codes: [200], body: hunter, proxy_url: 'http://a:hunter@p',
            headers: {Host: h, X-Own: hunter}, basic_auth: {username: a, password: hunter}, http_headers: {Origin: {secrets: [hunter]}}}
        """
    static let changes: [(String, String, Bool)] = [
        ("hunter", "other", false), ("true", "on", false), ("prober: http, timeout: 5s", "timeout: 5000ms, prober: 'http'", false),
        ("5s", "6s", true), ("200", "204", true), ("true", "false", true), ("Host: h", "Host: i", true), ("X-Own", "X-New", true),
    ]

    @Test(arguments: changes) func `the digest follows meaning, not secrets`(old: String, new: String, differs: Bool) throws {
        #expect(try (read(Self.original).digest != read(Self.original.replacing(old, with: new)).digest) == differs)
    }

    @Test func `no damage to a file shows a secret`() {
        var random = RandomSource(seed: 23)
        let marks = Array(" \n:,{}[]*&!'\"#-|?".utf8)
        for _ in 0..<1_000 {
            var bytes = Array(Self.original.utf8)
            for _ in 0...random.next() % 2 {
                bytes[Int(random.next() % UInt64(bytes.count))] = marks[Int(random.next() % UInt64(marks.count))]
            }
            let text = String(decoding: bytes, as: UTF8.self)
            let lines: [String]
            do { lines = try read(text).remarks.map(\.description) } catch { lines = error.lines }
            #expect(lines.allSatisfy { $0.hasPrefix("b.yml:") && !$0.contains("hunter") }, "\(text): \(lines)")
        }
    }

    @Test func `aliases cannot blow a file up`() {
        let levels = (1...12).map { "a\($0): &a\($0) [\(String(repeating: "*a\($0 - 1),", count: 9))]" }
        let error = #expect(throws: ModuleFileErrors.self) { try read("a0: &a0 x, " + levels.joined(separator: ", ")) }
        #expect(error?.description.contains("exceeds") == true)
    }
}
