import ClusterHarness
import ClusterTransport
import Foundation
import NodeReplica
import RaftCore
import Synchronization
import TLS
import TestSupport
import TestTraits
import Testing
import WireFormat

/// Which versions, ciphers and certificates open the cluster port. The client is the `openssl` command, which offers what ours cannot.
@Suite(.ownThreads, .needs("openssl")) struct AdmissionTests {
    private let fixture: CertificateFolder
    private let directory: String
    private let a: TestNode

    private static let versions: [String] = ["-tls1_2", "-tls1_3"]

    /// Member b's certificate.
    struct Certificate: Sendable {
        var key: String = "ec -pkeyopt ec_paramgen_curve:prime256v1"
        var digest: String = "sha256"
        var uri: String = "quorum://test/node/b"
        var issuer: String = "authority"
    }

    init() async throws {
        fixture = try CertificateFolder()
        try fixture.makeAuthority("authority")
        let files = try fixture.member("a")
        directory = URL(filePath: files.key).deletingLastPathComponent().path
        a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: .mutualTLS(files))
        _ = try await a.start()
    }

    @Test func `old versions, and anonymous and null ciphers are refused`() async throws {
        _ = try issue(Certificate())
        for option in ["-tls1", "-tls1_1"] { #expect(try visit(option).contains("alert protocol version"), "\(option)") }
        for ciphers in ["aNULL", "eNULL"] {
            #expect(try visit("-tls1_2", ciphers: ciphers).contains("alert handshake failure"), "\(ciphers)")
        }
        #expect(await a.transport.statistics().rejectedConnections[.certificate] == 4)
        #expect(a.events.frames.isEmpty)
        for option in AdmissionTests.versions { try visit(option) }
        #expect(a.events.frames.count == 2)
        await TestNode.shutdown([a])
    }

    @Test func `a dialler refuses old versions`() async throws {
        let files = try issue(Certificate())
        for (version, isAdmitted) in [(TLSVersion.tls10, false), (.tls11, false), (.tls12, true)] {
            #expect(try await opensLink(to: files, version: version) == isAdmitted, "\(version)")
        }
        await TestNode.shutdown([a])
    }

    @Test func `a dialler offers no anonymous or null cipher`() async throws {
        let hello = Mutex<[UInt8]>([])
        let server = try PeerServer { peer, _ in hello.withLock { $0 = peer.received } }
        defer { server.close() }
        a.transport.setPeers([server.endpoint])
        try await waitUntil("the ClientHello") { hello.withLock { !$0.isEmpty } }
        // The suites follow the session ID, whose length is byte 43. Source: RFC 8446, §4.1.2.
        let suites = hello.withLock { Array($0.dropFirst(44 + Int($0[43]))) }
        let offered = stride(from: 2, through: Int(suites[0]) * 256 + Int(suites[1]), by: 2).map {
            String(format: "0x%02X,0x%02X", suites[$0], suites[$0 + 1])
        }
        let forbidden = try openssl("ciphers -V -ciphersuites '' aNULL:eNULL:@SECLEVEL=0")
        #expect(offered.contains("0x13,0x01") && forbidden.contains("ECDHE-ECDSA-NULL-SHA"))
        #expect(offered.filter { forbidden.contains($0) } == [])
        await TestNode.shutdown([a])
    }

    @Test(
        "RSA 1024 and SHA-1 are admitted, but not MD5, other CAs or a name with a NUL, whichever side dials",
        arguments: [
            (Certificate(key: "rsa:1024", issuer: "rsa"), true), (Certificate(digest: "sha1", issuer: "rsa"), true),
            (Certificate(digest: "md5", issuer: "rsa"), false), (Certificate(issuer: "other"), false),
            (Certificate(uri: "quorum://test/node/b\0"), false), (Certificate(uri: "quorum://test/node/b\0.other"), false),
        ])
    func certificates(certificate: Certificate, isAdmitted: Bool) async throws {
        try fixture.makeAuthority("other")
        try openssl("req -x509 -newkey rsa:1024 -nodes -subj /CN=rsa -keyout rsa.key -out rsa.pem")
        try fixture.join(["authority", "rsa"], as: "authority")
        try a.transport.reloadCertificates()
        let files = try issue(certificate)
        for option in AdmissionTests.versions { try visit(option) }
        #expect(await a.transport.statistics().rejectedConnections[.certificate] == (isAdmitted ? 0 : 2))
        #expect(a.events.frames.count == (isAdmitted ? 2 : 0))
        for version in [TLSVersion.tls12, .tls13] { #expect(try await opensLink(to: files, version: version) == isAdmitted) }
        if isAdmitted {
            try files.checkAcceptance()
            _ = try TestNode(hello: TestNode.hello("b", incarnation: 2), security: .mutualTLS(files))
        }
        await TestNode.shutdown([a])
    }

    @Test(arguments: versions) func `a resumed session speaks only for the member of its certificate`(version: String) async throws {
        _ = try issue(Certificate())
        try visit("\(version) -sess_out session")
        for name in ["c", "b\0", "b"] {
            #expect(try visit("\(version) -sess_in session", as: name).contains("Reused, "))
            #expect(a.events.frames.count == (name == "b" ? 2 : 1))
        }
        #expect(a.log.warnings(containing: "the certificate is for quorum://test/node/b, not for quorum://test/node/c") == 1)
        await TestNode.shutdown([a])
    }

    @Test(arguments: versions) func `no session outlasts the CA of its certificate`(version: String) async throws {
        _ = try issue(Certificate())
        try visit("\(version) -sess_out session")
        try fixture.makeAuthority("authority")
        _ = try fixture.member("a")
        try a.transport.reloadCertificates()
        try visit("\(version) -sess_in session")
        #expect(await a.transport.statistics().rejectedConnections[.certificate] == 1)
        #expect(a.events.frames.count == 1)
        await TestNode.shutdown([a])
    }

    private func issue(_ certificate: Certificate) throws -> TransportSecurity.TLSFiles {
        // In DER, because no argument can hold a NUL.
        let uri = Array(certificate.uri.utf8)
        let names = ([0x30, UInt8(uri.count + 2), 0x86, UInt8(uri.count)] + uri).map { String(format: "%02x", $0) }.joined()
        try openssl(
            "req -x509 -newkey \(certificate.key) -nodes -\(certificate.digest) -subj /CN=b -keyout b.key -out b.pem "
                + "-CA \(certificate.issuer).pem -CAkey \(certificate.issuer).key "
                + "-addext basicConstraints=CA:FALSE -addext subjectAltName=DER:\(names)")
        return .init(certificate: "\(directory)/b.pem", key: "\(directory)/b.key", ca: "\(directory)/authority.pem")
    }

    /// Sends a hello and a frame together, with b's certificate. A rejection after them makes the node close the connection.
    @discardableResult private func visit(_ options: String, ciphers: String = "DEFAULT", as name: String = "b") throws -> String {
        let frames: [Frame] = [
            .hello(TestNode.hello(name, incarnation: 2)), numbered(1), .rejection(Rejection(reason: .stopping, text: "")),
        ]
        try Data(frames.flatMap(RawPeer.framed)).write(to: URL(filePath: "\(directory)/frames"))
        return try openssl(
            "s_client -connect \(a.address) -cipher \(ciphers):@SECLEVEL=0 -cert b.pem -key b.key -ign_eof \(options) < frames || true")
    }

    private func opensLink(to files: TransportSecurity.TLSFiles, version: TLSVersion) async throws -> Bool {
        let server = try PeerServer(tls: TLSPeer.server(files, version: version), answer: PeerServer.greeting())
        defer { server.close() }
        let endpoint = server.endpoint
        a.transport.setPeers([endpoint])
        let end = try await a.events.await("the end of the dial") {
            switch $0 {
            case .hello(let greeting): greeting.dialled == endpoint
            case .dialFailed(endpoint, let problem): problem.hasPrefix("certificate refused")
            default: false
            }
        }
        return if case .hello = a.events.all[end - 1] { true } else { false }
    }

    /// - Returns: all that it printed.
    @discardableResult private func openssl(_ arguments: String) throws -> String {
        let command = "timeout \(Duration.hangLimit.components.seconds) openssl \(arguments)"
        try SystemCommand.run(["sh", "-c", "cd \"$0\" && { \(command); } > output 2>&1", directory])
        return String(decoding: try Data(contentsOf: URL(filePath: "\(directory)/output")), as: UTF8.self)
    }
}
