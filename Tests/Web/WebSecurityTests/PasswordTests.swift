import ExporterConfiguration
import Foundation
import TestSupport
import Testing

@testable import WebSecurity

@Suite(.idlePool, .timeLimit(.minutes(5))) struct PasswordTests {
    /// "secret" and "other".
    private static let users = [
        "alice": "$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW",
        "bob": "$2y$04$abcdefghijklmnopqrstuu0HtfOlPbTiymk5tcV.3TsFPDd3SYZqu",
    ]

    private func header(_ text: String) -> String { "Basic " + Data(text.utf8).base64EncodedString() }

    @Test func `a name and its password are let in, the second time as well`() async throws {
        let checks = PasswordChecks()
        for _ in 0..<2 {
            for (text, expected) in [
                ("alice:secret", WebSecurity.Admission.granted), ("bob:other", .granted), ("alice:other", .denied), ("bob:secret", .denied),
                ("alice:", .denied), (":secret", .denied), ("Alice:secret", .denied), ("carol:secret", .denied), ("carol:other", .denied),
                ("alice:secret\u{0}x", .denied), ("alice:" + String(repeating: "x", count: 2000), .denied),
            ] {
                let credentials = try #require(Credentials(header(text)))
                #expect(await checks.check(credentials, users: Self.users, host: "h") == expected, "\(text)")
            }
        }
    }

    @Test func `a right password is remembered, for its own user only`() async throws {
        let checks = PasswordChecks()
        let alice = try #require(Credentials(header("alice:secret")))
        let carol = try #require(Credentials(header("carol:secret")))
        #expect(await checks.check(alice, users: Self.users, host: "h") == .granted)
        // From now on no password is checked, until this turn ends.
        #expect(await checks.turns.enter("other"))
        #expect(await checks.check(alice, users: Self.users, host: "h") == .granted)
        async let stranger = checks.check(carol, users: Self.users, host: "h")
        while checks.turns.waitingCount == 0 { await Task.yield() }
        checks.turns.leave("other", hasFailed: false)
        #expect(await stranger == .denied)
    }

    @Test(arguments: ["", "Basic", "Basic !", "Bearer YTpi", "Basic YWJj", "YTpi"])
    func `what holds no name and password is none`(value: String) {
        #expect(Credentials(value) == nil)
    }

    @Test func `a password may hold colons, and the scheme any letters`() {
        let credentials = Credentials("bAsIc " + Data("a:b:c".utf8).base64EncodedString())
        #expect(credentials?.name == "a")
        #expect(credentials?.password == Array("b:c".utf8))
    }

    @Test func `a changed file counts, and a broken one does not`() async throws {
        let path = "/tmp/quorum-web-\(UInt64.random(in: 0 ... .max)).yml"
        defer {
            do { try FileManager.default.removeItem(atPath: path) } catch { print("left behind: \(path)") }
        }
        func write(_ text: String) throws { try Data(text.utf8).write(to: URL(filePath: path)) }
        func admission(_ text: String, _ security: WebSecurity) async -> WebSecurity.Admission {
            await security.admission(authorization: header(text), host: "h")
        }
        try write("basic_auth_users:\n  alice: \(Self.users["alice"] ?? "")")
        let security = try WebSecurity(try WebFile.load(path))
        #expect(await security.admission(authorization: nil, host: "h") == .denied)
        #expect(await admission("alice:secret", security) == .granted)
        #expect(try !security.reload(), "nothing has changed")

        try write("basic_auth_users:\n  alice: \(Self.users["bob"] ?? "")")
        #expect(try security.reload())
        #expect(await admission("alice:secret", security) == .denied)
        #expect(await admission("alice:other", security) == .granted)

        // The way to a new password that locks nobody out, as docs/security.md has it.
        try write("basic_auth_users:\n  alice: \(Self.users["bob"] ?? "")\n  next: \(Self.users["alice"] ?? "")")
        #expect(try security.reload())
        #expect(await admission("alice:other", security) == .granted)
        #expect(await admission("next:secret", security) == .granted)

        for broken in ["basic_auth_users:\n  alice: other", "tls_server_config:\n  cert: a\n  key: b", "nonsense"] {
            try write(broken)
            #expect(throws: ConfigurationErrors.self) { try security.reload() }
            #expect(await admission("alice:other", security) == .granted)
        }
        // A full disk or an editor may have emptied the file: the port does not open.
        try write("")
        let mistakes = try #require(throws: ConfigurationErrors.self) { try security.reload() }
        #expect(mistakes.lines == ["\(path): it has no passwords any more; turning them off needs a restart"])
        #expect(await security.admission(authorization: nil, host: "h") == .denied)
    }
}
