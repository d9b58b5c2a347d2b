import Certificates
import ClusterHealth
import Foundation
import TargetProbes
import TestSupport
import Testing

/// Targets behind TLS, served by the `openssl` program.
@Suite(.idlePool, .needs("/usr/bin/openssl"), .timeLimit(.minutes(3))) struct CertificateTests {
    private static let now = Int64(Date().timeIntervalSince1970)
    private let ca: CertificateAuthority
    private let folder: URL

    init() throws {
        ca = try CertificateAuthority(cluster: "test", days: 365, now: CertificateTests.now)
        folder = FileManager.default.temporaryDirectory.appending(path: "quorum-certificates-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    }

    /// The verdict about a server whose certificate is for a host, and when that certificate ends.
    ///
    /// - Parameters:
    ///   - name: how the list calls the server.
    ///   - next: happens after the verdict, while the process of the server runs.
    private func verdict(
        ofServerFor host: String, at name: String = "127.0.0.1", trusting trusted: CertificateAuthority,
        next: (TestProber, pid_t) async throws -> Void = { _, _ in }
    ) async throws -> (problem: TargetProblem?, end: Int64?) {
        let issued = try ca.issueMember("server", hosts: [host], days: 30, now: CertificateTests.now)
        for (name, text) in [("certificate", issued.certificate), ("key", issued.key), ("trusted", trusted.issued.certificate)] {
            try Data(text.utf8).write(to: folder.appending(path: name))
        }
        return try await verdict(at: name, next: next)
    }

    /// The verdict about a server with the files `certificate` and `key`, by whoever trusts the file `trusted`.
    private func verdict(
        at name: String, next: (TestProber, pid_t) async throws -> Void = { _, _ in }
    ) async throws -> (problem: TargetProblem?, end: Int64?) {
        defer { try? FileManager.default.removeItem(at: folder) }
        let server = Process()
        server.executableURL = URL(filePath: "/usr/bin/openssl")
        server.arguments = ["s_server", "-accept", "127.0.0.1:0", "-www", "-cert", "certificate", "-key", "key"]
        server.currentDirectoryURL = folder
        let output = Pipe()
        (server.standardInput, server.standardOutput, server.standardError) = (FileHandle.nullDevice, output, FileHandle.nullDevice)
        try server.run()
        // It has inherited a mask that blocks SIGTERM.
        defer { kill(server.processIdentifier, SIGKILL) }
        // It names its port once it listens: "ACCEPT 127.0.0.1:40123".
        var said = ""
        while !said.hasSuffix("\n") || !said.contains("ACCEPT") {
            let more = output.fileHandleForReading.availableData
            try #require(!more.isEmpty, "openssl has ended")
            said += String(decoding: more, as: UTF8.self)
        }
        let port = said.split(separator: "\n").first { $0.hasPrefix("ACCEPT") }?.split(separator: ":").last ?? ""
        let prober = try TestProber(certificateAuthorities: folder.appending(path: "trusted").path())
        prober.watch([(.http, "https://\(name):\(port)/")])
        let problem = try await prober.verdict()
        let end = prober.loop.measurements.certificates(of: TargetID(1))?.earliest.expiry
        try await next(prober, server.processIdentifier)
        return (problem, end)
    }

    @Test func aPageBehindAValidCertificateIsReachedAndItsEndIsKnown() async throws {
        let (problem, end) = try await verdict(ofServerFor: "127.0.0.1", trusting: ca)
        #expect(problem == nil)
        #expect(end == CertificateTests.now + 30 * 86_400)
    }

    /// The server may have a new certificate by then, which only other probers see.
    @Test func anEndThatWasNotSeenForSomeTimeIsForgotten() async throws {
        let (_, end) = try await verdict(ofServerFor: "127.0.0.1", trusting: ca) { prober, server in
            kill(server, SIGSTOP)
            _ = try await prober.report { _ in prober.loop.measurements.certificates(of: TargetID(1)) == nil }
        }
        #expect(end != nil)
    }

    @Test func aServerWithANameHasToProveThatName() async throws {
        #expect(try await verdict(ofServerFor: "localhost", at: "localhost", trusting: ca).problem == nil)
    }

    /// As on machines at home: each has its own, and the list of authorities holds them all.
    @Test(
        arguments: ["ED25519", "EC -pkeyopt ec_paramgen_curve:P-521", "RSA -pkeyopt rsa_keygen_bits:2048"])
    func aCertificateThatSignsItselfIsTrustedWhenItIsInstalled(key: String) async throws {
        for name in ["other", "certificate"] {
            let maker = Process()
            maker.executableURL = URL(filePath: "/usr/bin/openssl")
            maker.currentDirectoryURL = folder
            let words = "req -x509 -nodes -days 9 -subj /CN=server -addext subjectAltName=DNS:localhost -keyout key -out \(name)"
            maker.arguments = "\(words) -newkey \(key)".components(separatedBy: " ")
            maker.standardError = FileHandle.nullDevice
            try maker.run()
            maker.waitUntilExit()
            #expect(maker.terminationStatus == 0)
        }
        let all = try ["other", "certificate"].map { try Data(contentsOf: folder.appending(path: $0)) }
        try Data(all.joined()).write(to: folder.appending(path: "trusted"))
        let problem = try await verdict(at: "localhost").problem
        #expect(problem == nil)
    }

    @Test func aCertificateForAnotherNameIsNamed() async throws {
        let (problem, end) = try await verdict(ofServerFor: "other.example", at: "localhost", trusting: ca)
        #expect(problem == TargetProblem(.certificate))
        #expect(end == CertificateTests.now + 30 * 86_400)
    }

    @Test func aCertificateForAnotherHostIsNamed() async throws {
        let (problem, end) = try await verdict(ofServerFor: "other.example", trusting: ca)
        #expect(problem == TargetProblem(.certificate))
        #expect(end == CertificateTests.now + 30 * 86_400, "also when it is refused")
    }

    @Test func aCertificateOfAnotherAuthorityIsNamed() async throws {
        let other = try CertificateAuthority(cluster: "other", days: 365, now: CertificateTests.now)
        #expect(try await verdict(ofServerFor: "127.0.0.1", trusting: other).problem == TargetProblem(.certificate))
    }
}
