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

/// Connections that a node with certificates dials, and the words for their failures.
@Suite(.ownThreads) struct TLSDiallingTests {
    private let fixture: CertificateFolder

    init() throws {
        fixture = try CertificateFolder()
        try fixture.makeAuthority("authority")
    }

    private func node(_ name: String, _ files: TransportSecurity.TLSFiles, incarnation: UInt64 = 1) throws -> TestNode {
        try TestNode(hello: TestNode.hello(name, incarnation: incarnation), security: .mutualTLS(files))
    }

    /// Why the node's only peer is not connected.
    private func problem(of node: TestNode) async throws -> String {
        try await node.events.await("a failed dial") { if case .dialFailed = $0 { true } else { false } }
        return await node.transport.statistics().peers.first?.problem ?? "none"
    }

    @Test(
        "A peer has to show the certificate of the member that it says it is", .needs("openssl"),
        arguments: [
            ("quorum://test/node/b", true), ("quorum://test/node/c", false), ("quorum://other/node/b", false),
            ("quorum://test/client/b", false),
        ])
    func name(uri: String, isAccepted: Bool) async throws {
        let files = try fixture.issue("b", uri: uri, by: "authority")
        let server = try PeerServer(
            tls: try TLSPeer.server(.init(certificate: files.certificate, key: files.key, ca: files.ca))
        ) { connection, count in
            if count == 1 { connection.say(PeerServer.greeting()) }
        }
        let a = try node("a", try fixture.member("a"))
        _ = try await a.start()
        a.transport.setPeers([server.endpoint])
        if isAccepted {
            try await a.events.await("open") { if case .linkOpened(NodeID(2), _, .outbound) = $0 { true } else { false } }
        } else {
            try await a.awaitRejection(.certificate)
            let words = "certificate refused: the certificate is for \(uri), not for quorum://test/node/b"
            #expect(try await problem(of: a) == words)
            #expect(!a.events.all.contains { if case .linkOpened = $0 { true } else { false } })
        }
        await TestNode.shutdown([a])
        server.close()
    }

    @Test(.needs("openssl")) func `a member with a certificate of an intermediate authority reaches the others, and they reach it`()
        async throws
    {
        try fixture.makeAuthority("below", signedBy: "authority")
        let issued = try fixture.member("b", by: "below")
        try fixture.join(["b", "below"], as: "b")
        let own = try fixture.member("a")
        let nodes = [
            try node("a", own),
            try node("b", .init(certificate: issued.certificate, key: issued.key, ca: own.ca), incarnation: 2),
        ]
        var endpoints: [PeerEndpoint] = []
        for node in nodes { endpoints.append(try await node.start()) }
        for node in nodes { node.transport.setPeers(endpoints) }
        _ = try await nodes[0].awaitOpen(.outbound, to: nodes[1])
        _ = try await nodes[1].awaitOpen(.outbound, to: nodes[0])
        await TestNode.shutdown(nodes)
    }

    /// The fixture's authorities have 30 days.
    @Test(.needs("openssl")) func `a certificate ends with the intermediate authority that it comes from`() throws {
        try fixture.makeAuthority("below", signedBy: "authority")
        var files = try fixture.member("b", by: "below", days: 90)
        try fixture.join(["b", "below"], as: "b")
        let now = Int64(Date().timeIntervalSince1970)
        files.ca += ".long"
        try Data(try CertificateAuthority(cluster: "test", days: 300, now: now).issued.certificate.utf8)
            .write(to: URL(filePath: files.ca))
        let end = try #require(try node("b", files).transport.certificateExpirySeconds)
        #expect((29...31).contains((end - now) / 86_400))
    }

    /// So the certificates of all members can be replaced one after the other.
    @Test(.needs("openssl")) func `an authority that is added while a node runs is trusted from then on`() async throws {
        try fixture.makeAuthority("next")
        try fixture.join(["authority"], as: "own")
        try fixture.join(["authority", "next"], as: "both")
        let (own, other) = (try fixture.member("a", trusting: "own"), try fixture.member("b", by: "next", trusting: "both"))
        let (a, b) = (try node("a", own), try node("b", other, incarnation: 2))
        _ = try await b.start()
        b.transport.setPeers([try await a.start()])
        try await a.awaitRejection(.certificate)
        try fixture.join(["authority", "next"], as: "own")
        let answers = try (0..<2).map { _ in try a.transport.reloadCertificates() }
        #expect(answers == [true, false])
        _ = try await b.awaitOpen(.outbound, to: a)
        await TestNode.shutdown([a, b])
    }

    @Test(.needs("openssl")) func `the words for a failed handshake say whose certificate is at fault`() async throws {
        try fixture.makeAuthority("stranger")
        let own = try fixture.member("a")
        let foreign = try fixture.member("b", by: "stranger")
        // Each of the two trusts its own authority only, or the other's as well.
        let tolerant = TransportSecurity.TLSFiles(certificate: foreign.certificate, key: foreign.key, ca: own.ca)
        for (files, isReversed, words) in [
            (foreign, false, "the other side's certificate has expired or does not come from this node's CA"),
            (tolerant, true, "the other side does not know the CA of this node's certificate"),
        ] {
            let (a, b) = (try node("a", own), try node("b", files, incarnation: 2))
            let (server, dialler) = isReversed ? (a, b) : (b, a)
            let endpoint = try await server.start()
            _ = try await dialler.start()
            dialler.transport.setPeers([endpoint])
            #expect(try await problem(of: dialler) == "certificate refused: " + words)
            await TestNode.shutdown([a, b])
        }
    }

    @Test(.needs("openssl")) func `an expired certificate is refused, and both sides say whose it is`() async throws {
        let day: Int64 = 86_400
        let now = Int64(Date().timeIntervalSince1970)
        let ca = try CertificateAuthority(cluster: "test", days: 100, now: now - 50 * day)
        let folder = try TemporaryFolder.make()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        func member(_ name: String, from start: Int64) throws -> TransportSecurity.TLSFiles {
            let issued = try ca.issueMember(name, hosts: [], days: 10, now: start)
            for (ending, text) in [("pem", issued.certificate), ("key", issued.key), ("authority", ca.issued.certificate)] {
                try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name).\(ending)"))
            }
            return .init(certificate: "\(folder)/\(name).pem", key: "\(folder)/\(name).key", ca: "\(folder)/\(name).authority")
        }
        let a = try node("a", try member("a", from: now - 20 * day))
        let files = try member("b", from: now)
        let b = try node("b", files, incarnation: 2)
        let endpoints = [try await a.start(), try await b.start()]
        for node in [a, b] { node.transport.setPeers(endpoints) }
        #expect(try await problem(of: a) == "certificate refused: the other side says that this node's certificate has expired")
        #expect(try await problem(of: b).contains("the other side's certificate has expired"))

        // A file with such a certificate is not taken while the node runs either.
        let before = b.transport.certificateExpirySeconds
        _ = try member("b", from: now - 20 * day)
        #expect { try b.transport.reloadCertificates() } throws: { "\($0)" == "\(files.certificate): has expired, or its CA has" }
        #expect(b.transport.certificateExpirySeconds == before)
        await TestNode.shutdown([a, b])
    }
}
