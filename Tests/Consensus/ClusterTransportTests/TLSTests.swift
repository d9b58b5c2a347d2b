import Certificates
import ClusterHarness
import ClusterTransport
import Foundation
import NodeReplica
import RaftCore
import TestSupport
import TestTraits
import Testing
import WireFormat

@Suite(.ownThreads) struct TLSTests {
    private let fixture: CertificateFolder
    private let right: TransportSecurity

    init() throws {
        fixture = try CertificateFolder()
        try fixture.makeAuthority("authority")
        right = try fixture.security("a", uri: "quorum://test/node/a", by: "authority")
    }

    @Test(.needs("openssl")) func `members with certificates of one authority exchange frames`() async throws {
        let fixture = fixture
        let securities = ["a": right, "b": try fixture.security("b", uri: "quorum://test/node/b", by: "authority")]
        let nodes = try await TestNode.cluster(of: 2) { securities[$0] ?? .plaintext(beyondLoopback: false) }
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[1].awaitOpen(.outbound, to: nodes[0])
        nodes[0].transport.send(bulky(2 << 20), to: NodeID(2))
        for number in 1...200 { nodes[0].transport.send(numbered(UInt64(number)), to: NodeID(2)) }
        try await nodes[1].events.await("the last frame") { $0 == .frame(from: NodeID(1), numbered(200)) }
        #expect(nodes[1].events.all.contains(.frame(from: NodeID(1), bulky(2 << 20))))
        let days = Double((nodes[0].transport.certificateExpirySeconds ?? 0)) / 86_400 - Date().timeIntervalSince1970 / 86_400
        #expect(days > 9 && days < 11)
        await TestNode.shutdown(nodes)
    }

    @Test(.needs("openssl")) func `certificates of the program's own authority let members talk, and clients not`() async throws {
        let folder = try TemporaryFolder.make()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let now = Int64(Date().timeIntervalSince1970)
        let ca = try CertificateAuthority(cluster: "test", days: 10, now: now)
        func files(_ name: String, _ issued: IssuedCertificate) throws -> TransportSecurity.TLSFiles {
            for (ending, text) in [("pem", issued.certificate), ("key", issued.key), ("authority", ca.issued.certificate)] {
                try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name).\(ending)"))
            }
            return .init(certificate: "\(folder)/\(name).pem", key: "\(folder)/\(name).key", ca: "\(folder)/\(name).authority")
        }
        let members = try ["a", "b"].map { name in
            (name, TransportSecurity.mutualTLS(try files(name, try ca.issueMember(name, hosts: [], days: 5, now: now))))
        }
        let nodes = try await TestNode.cluster(of: 2) { name in
            members.first { $0.0 == name }?.1 ?? .plaintext(beyondLoopback: false)
        }
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[1].awaitOpen(.outbound, to: nodes[0])
        let client = try files("c", try ca.issueClient("c", days: 5, now: now))
        let frames = try await TLSPeer.greet(nodes[0].address, files: client, hello: TestNode.hello("c", incarnation: 3))
        guard case .rejection(let rejection) = frames.first else {
            Issue.record("answered \(frames)")
            return
        }
        #expect(rejection.reason == .certificateMismatch && rejection.text.contains("quorum://test/client/c"))
        await TestNode.shutdown(nodes)
    }

    /// A dials B, whose TLS is as given but whose hello is b's.
    private func meet(_ other: TransportSecurity, name: String = "b", cluster: String = "test") async throws -> [TestNode] {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        let b = try TestNode(hello: TestNode.hello(name, incarnation: 2, cluster: cluster), security: other)
        let endpoints = [try await a.start(), try await b.start()]
        b.transport.setPeers(endpoints)
        return [a, b]
    }

    private func neverOpened(_ nodes: [TestNode]) -> Bool {
        nodes.allSatisfy { node in !node.events.all.contains { if case .linkOpened = $0 { true } else { false } } }
    }

    @Test(.needs("openssl")) func `a certificate of another authority is refused`() async throws {
        try fixture.makeAuthority("stranger")
        // It trusts the right authority, so that only its own certificate is at fault.
        let nodes = try await meet(try fixture.security("b", uri: "quorum://test/node/b", by: "stranger", trusting: "authority"))
        try await nodes[0].awaitRejection(.certificate)
        #expect(neverOpened(nodes))
        await TestNode.shutdown(nodes)
    }

    @Test(.needs("openssl")) func `a server whose authority is not trusted is refused by the dialler`() async throws {
        try fixture.makeAuthority("stranger")
        let nodes = try await meet(try fixture.security("b", uri: "quorum://test/node/b", by: "authority", trusting: "stranger"))
        try await nodes[1].awaitRejection(.certificate)
        #expect(neverOpened(nodes))
        await TestNode.shutdown(nodes)
    }

    @Test(
        "A certificate that speaks for somebody else is refused", .needs("openssl"),
        arguments: [
            "quorum://test/node/c", "quorum://other/node/b", "quorum://test/agent/b", "quorum://test/node/b/x", "https://test/node/b",
        ])
    func wrongName(uri: String) async throws {
        let security = try fixture.security("b", uri: uri, by: "authority")
        guard case .mutualTLS(let files) = security else { return }
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        let address = try await a.start().address
        let frames = try await TLSPeer.greet(address, files: files, hello: TestNode.hello("b", incarnation: 2))
        guard case .rejection(let rejection) = frames.first else {
            Issue.record("answered \(frames)")
            return
        }
        #expect(rejection.reason == .certificateMismatch)
        #expect(rejection.text == "the certificate is for \(uri), not for quorum://test/node/b")
        try await a.awaitRejection(.certificate)
        #expect(neverOpened([a]))
        await TestNode.shutdown([a])
    }

    @Test(.needs("openssl")) func `a dialler without a certificate is refused`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        let address = try await a.start().address
        guard case .mutualTLS(let files) = right else { return }
        _ = try await TLSPeer.greet(address, files: files, hello: TestNode.hello("b", incarnation: 2), showing: false)
        try await a.awaitRejection(.certificate)
        #expect(neverOpened([a]))
        await TestNode.shutdown([a])
    }

    @Test(.needs("openssl")) func `plaintext against TLS is refused, in both directions`() async throws {
        let nodes = try await meet(.plaintext(beyondLoopback: false))
        try await nodes[0].awaitRejection(.plaintext)
        try await nodes[1].events.await("told what is missing") {
            if case .refusedByPeer(_, let rejection) = $0 { return rejection.text.contains("--cluster.tls-certificate") }
            return false
        }
        let endpoint = PeerEndpoint(name: "b", address: nodes[1].address)
        nodes[0].transport.setPeers([endpoint])
        try await nodes[1].awaitRejection(.unexpectedTLS)
        try await nodes[0].events.await("dial failed") {
            if case .dialFailed(_, let problem) = $0 { return problem == "it aborted the TLS handshake, as a node without TLS does" }
            return false
        }
        #expect(neverOpened(nodes))
        await TestNode.shutdown(nodes)
    }

    @Test(.needs("openssl")) func `renewed certificates are used for new connections, and those that stand go on`() async throws {
        let securities = ["a": right, "b": try fixture.security("b", uri: "quorum://test/node/b", by: "authority")]
        let nodes = try await TestNode.cluster(of: 2) { securities[$0] ?? .plaintext(beyondLoopback: false) }
        for node in nodes { _ = try await node.awaitOpen(.outbound, to: nodes.first { $0 !== node } ?? node) }
        let before = try #require(nodes[0].transport.certificateExpirySeconds)
        let isChangedUnread = try nodes[0].transport.reloadCertificates()
        #expect(!isChangedUnread)

        // A further authority in the same file. The former contexts would not accept the certificate of c below.
        try fixture.makeAuthority("second")
        _ = try fixture.issue("a", uri: "quorum://test/node/a", by: "second", days: 20)
        try fixture.join(["second", "authority"], as: "authority")
        let isChanged = try nodes[0].transport.reloadCertificates()
        #expect(isChanged)
        let after = try #require(nodes[0].transport.certificateExpirySeconds)
        #expect(after - before > 9 * 86_400)
        nodes[0].transport.send(numbered(1), to: NodeID(2))
        try await nodes[1].events.await("a frame on the old connection") { $0 == .frame(from: NodeID(1), numbered(1)) }
        #expect(!nodes[1].events.all.contains { if case .linkClosed = $0 { true } else { false } })

        // New connections get through the handshake, whichever side dials.
        let c = try TestNode(
            hello: TestNode.hello("c", incarnation: 3), security: try fixture.security("c", uri: "quorum://test/node/c", by: "second"))
        nodes[0].transport.setPeers([try await c.start()])
        _ = try await nodes[0].awaitOpen(.outbound, to: c)
        guard case .mutualTLS(let files) = right else { return }
        nodes[0].owner.refuse { _ in .noHello }
        let frames = try await TLSPeer.greet(nodes[0].address, files: files, hello: TestNode.hello("a", incarnation: 1))
        #expect(!frames.isEmpty)
        await TestNode.shutdown(nodes + [c])
    }

    @Test(.needs("openssl")) func `files that are broken when they are read again leave the former ones in force`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        let b = try TestNode(
            hello: TestNode.hello("b", incarnation: 2), security: try fixture.security("b", uri: "quorum://test/node/b", by: "authority"))
        let endpoints = [try await a.start(), try await b.start()]
        guard case .mutualTLS(let files) = right else { return }
        let before = a.transport.certificateExpirySeconds
        let key = try Data(contentsOf: URL(filePath: files.key))
        // The key of another certificate, a certificate of another member, and no PEM at all.
        _ = try fixture.issue("other", uri: "quorum://test/node/z", by: "authority")
        let folder = URL(filePath: files.key).deletingLastPathComponent()
        let broken = [
            (files.key, try Data(contentsOf: folder.appending(path: "other.key"))),
            (files.certificate, try Data(contentsOf: folder.appending(path: "other.pem"))), (files.ca, Data("none".utf8)),
        ]
        for (path, content) in broken {
            let former = try Data(contentsOf: URL(filePath: path))
            try content.write(to: URL(filePath: path))
            #expect { try a.transport.reloadCertificates() } throws: { "\($0)".contains(path) }
            try former.write(to: URL(filePath: path))
        }
        #expect(try Data(contentsOf: URL(filePath: files.key)) == key)
        #expect(a.transport.certificateExpirySeconds == before)
        b.transport.setPeers(endpoints)
        _ = try await b.awaitOpen(.outbound, to: a)
        await TestNode.shutdown([a, b])
    }

    /// Each of them fits its key and speaks for this member.
    @Test(.needs("openssl")) func `a renewed certificate that the others would refuse is not taken`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        let before = a.transport.certificateExpirySeconds
        try fixture.makeAuthority("stranger")
        _ = try fixture.issue("a", uri: "quorum://test/node/a", by: "stranger", days: 20)
        #expect { try a.transport.reloadCertificates() } throws: { "\($0)".contains("was not issued by the CA in ") }
        #expect(a.transport.certificateExpirySeconds == before)
        _ = try fixture.issue("a", uri: "quorum://test/node/a", by: "authority", days: 20)
        #expect(try a.transport.reloadCertificates())
        await TestNode.shutdown([a])
    }

    @Test(.needs("openssl")) func `the end that counts is the authority's when it comes first`() async throws {
        let a = try TestNode(
            hello: TestNode.hello("a", incarnation: 1),
            security: try fixture.security("a", uri: "quorum://test/node/a", by: "authority", days: 90))
        let days = Double(a.transport.certificateExpirySeconds ?? 0) / 86_400 - Date().timeIntervalSince1970 / 86_400
        #expect(days > 29 && days < 31)

        // While an authority is being replaced, the former one may end first.
        guard case .mutualTLS(let files) = right else { return }
        let now = Int64(Date().timeIntervalSince1970)
        let former = try CertificateAuthority(cluster: "test", days: 1, now: now).issued.certificate
        try Data((former + String(contentsOfFile: files.ca, encoding: .utf8)).utf8).write(to: URL(filePath: files.ca))
        let b = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right)
        #expect((b.transport.certificateExpirySeconds ?? 0) > now + 9 * 86_400)
        await TestNode.shutdown([a, b])
    }

    @Test(.needs("openssl")) func `a stranger that says nothing is cut off`() async throws {
        let a = try TestNode(hello: TestNode.hello("a", incarnation: 1), security: right, timing: TestNode.shortTimeouts)
        let stranger = try RawPeer.dial(try await a.start().address, saying: [])
        try await a.awaitRejection(.helloTimeout)
        _ = try await stranger.framesUntilClosed()
        await TestNode.shutdown([a])
    }

    @Test(.needs("openssl")) func `each file that cannot be used is named with what is wrong with it`() throws {
        let (files, other) = (try fixture.member("a"), try fixture.member("z"))
        let locked = files.key + ".locked"
        try SystemCommand.run(["openssl", "ec", "-aes256", "-passout", "pass:secret", "-in", files.key, "-out", locked])
        let noKey = "contains no private key that can be used; one with a passphrase cannot"
        var mistakes: [(WritableKeyPath<TransportSecurity.TLSFiles, String>, String, String)] = [
            (\.certificate, files.key, "contains no certificate"), (\.ca, files.key, "contains no certificate"),
            (\.key, files.certificate, noKey), (\.key, locked, noKey),
            (\.key, other.key, "this private key does not belong to the certificate in \(files.certificate)"),
        ]
        for file in [\TransportSecurity.TLSFiles.certificate, \.key, \.ca] {
            mistakes.append((file, files[keyPath: file] + ".missing", "cannot be read: No such file or directory"))
            mistakes.append((file, "/", "cannot be read: Is a directory"))
        }
        for (file, path, problem) in mistakes {
            var wrong = files
            wrong[keyPath: file] = path
            #expect(throws: TransportConfigurationError.unusableFile(path: path, problem: problem)) {
                try TestNode(hello: TestNode.hello("a", incarnation: 1), security: .mutualTLS(wrong))
            }
        }
    }

    @Test(.needs("openssl")) func `files that cannot be used are named`() throws {
        guard case .mutualTLS(var files) = right else { return }
        let hello = TestNode.hello("a", incarnation: 1)
        let elsewhere = TestNode.hello("z", incarnation: 1)
        #expect { try TestNode(hello: elsewhere, security: right) } throws: {
            guard
                case TransportConfigurationError.foreignCertificate(files.certificate, "quorum://test/node/z", _)? = $0
                    as? TransportConfigurationError
            else { return false }
            return "\($0)" == "\(files.certificate): this certificate is for quorum://test/node/a, and this node is quorum://test/node/z. "
                + "Check the names of the cluster and the member"
        }
        let key = files.key
        files.key += ".missing"
        #expect { try TestNode(hello: hello, security: .mutualTLS(files)) } throws: { "\($0)".contains(files.key) }
        files.key = key
        files.ca = "/dev/zero"
        #expect { try TestNode(hello: hello, security: .mutualTLS(files)) } throws: { "\($0)".contains("is larger than 1048576 bytes") }
        files.ca = key
        #expect { try TestNode(hello: hello, security: .mutualTLS(files)) } throws: { "\($0)".contains(key) }
    }
}

extension CertificateFolder {
    /// The files of a member of the cluster "test".
    func member(
        _ name: String, by ca: String = "authority", trusting trusted: String? = nil, days: Int = 10
    ) throws -> TransportSecurity.TLSFiles {
        let files = try issue(name, uri: "quorum://test/node/\(name)", by: ca, trusting: trusted, days: days)
        return .init(certificate: files.certificate, key: files.key, ca: files.ca)
    }

    /// A certificate, as the transport is given it.
    func security(
        _ file: String, uri: String, by ca: String, trusting trusted: String? = nil, days: Int = 10
    ) throws -> TransportSecurity {
        let files = try issue(file, uri: uri, by: ca, trusting: trusted, days: days)
        return .mutualTLS(.init(certificate: files.certificate, key: files.key, ca: files.ca))
    }
}
