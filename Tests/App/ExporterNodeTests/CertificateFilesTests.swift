import Certificates
import ClusterTransport
import ExporterConfiguration
import Foundation
import Logging
import RaftCore
import Testing
import WebSecurity
import WireFormat

@testable import ExporterNode

/// The files with certificates: before a start, and while a node runs.
@Suite struct CertificateFilesTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "certificates-\(UUID())").path
    private let now = Int64(Date.now.timeIntervalSince1970)
    private let ca: CertificateAuthority

    init() throws { ca = try CertificateAuthority(cluster: "test", days: 100, now: now) }

    private func write(_ text: String, to name: String) throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
    }

    /// Writes the files of member `a`.
    private func issue(by issuer: CertificateAuthority, name: String = "a", days: Int = 50) throws {
        let issued = try issuer.issueMember(name, hosts: [], days: days, now: now)
        try write(issued.certificate, to: "a.pem")
        try write(issued.key, to: "a.key")
        try write(ca.issued.certificate, to: "authority.pem")
    }

    private func configuration(_ more: [String] = []) throws -> NodeConfiguration {
        let files = ["certificate": "a.pem", "key": "a.key", "authority": "authority.pem"].map { "--cluster.tls-\($0)=\(folder)/\($1)" }
        let flags = ["--cluster.name=test", "--cluster.member=a", "--storage.path=\(folder)/store", "--web.listen-address=127.0.0.1:0"]
        return try .load(arguments: flags + files + more, environment: [:], hostName: "box")
    }

    private func mistakes(_ check: () throws -> Void) -> [String] {
        do {
            try check()
            return []
        } catch {
            return (error as? ConfigurationErrors)?.lines ?? ["\(error)"]
        }
    }

    /// A check and a start look at the same files. A start that is refused leaves no store.
    private func mistakes() throws -> [[String]] {
        let configuration = try configuration()
        return [mistakes { _ = try Exporter.check(configuration) }, mistakes { try Exporter.checkAtStart(configuration) }]
    }

    @Test func aCertificateThatTheOtherMembersWouldRefuseIsNamedBeforeTheStart() throws {
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try issue(by: ca)
        #expect(try mistakes() == [[], []])
        try issue(by: try CertificateAuthority(cluster: "test", days: 100, now: now))
        let foreign = "\(folder)/a.pem: this certificate was not issued by the CA in \(folder)/authority.pem"
        #expect(try mistakes() == [[foreign], [foreign]])
        try issue(by: ca, name: "b")
        #expect(try mistakes().allSatisfy { $0.count == 1 && $0[0].contains("quorum://test/node/a") })
        #expect(!FileManager.default.fileExists(atPath: folder + "/store"))
    }

    @Test func aMistakeInTheWebFileIsNamedBeforeTheStart() throws {
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try issue(by: ca)
        let other = try ca.issueMember("b", hosts: [], days: 50, now: now)
        try write(other.key, to: "b.key")
        for (key, mistake) in [("a.key", nil), ("b.key", "does not belong to the certificate")] {
            try write("tls_server_config: {cert_file: \(folder)/a.pem, key_file: \(folder)/\(key)}\n", to: "web.yml")
            let configuration = try configuration(["--web.config.file=\(folder)/web.yml"])
            let lines = mistakes { _ = try Exporter.check(configuration) }
            #expect(lines.count == (mistake == nil ? 0 : 1) && lines.allSatisfy { $0.contains(mistake ?? "") }, "\(lines)")
        }
    }

    // MARK: While it runs

    private func expectRenewal(of files: FollowedFiles, _ renew: () throws -> Void) throws {
        #expect(try !files.reload(), "nothing has changed yet")
        #expect(files.expirySeconds() == now + 50 * 86_400)
        try renew()
        #expect(try files.reload())
        #expect(files.expirySeconds() == now + 60 * 86_400)
        #expect(try !files.reload())
    }

    @Test func theMembersCertificatesAreFollowed() throws {
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try issue(by: ca)
        let own = Exporter.ownMember(try configuration(), id: NodeID(1))
        let secured = try Exporter.transportConfiguration(try configuration(), own: own)
        let hello = Exporter.hello(try configuration(), own: own, clusterID: nil, boot: BootID(1))
        let transport = try ClusterTransport(
            configuration: secured, hello: hello, executor: try sharedLoop.get(), logger: LogLines().logger,
            onEvent: { _ in })
        let files = try #require(FollowedFiles.memberCertificates(transport, secured))
        try expectRenewal(of: files) { try issue(by: ca, days: 60) }
        #expect(files.name == "the members' certificates" && files.words.changed == "certificates renewed")
        #expect(files.words.certificate == "this member's certificate" && files.words.consequence == "other members refuse it")
        try write("none", to: "a.pem")
        #expect(throws: TransportConfigurationError.self) { try files.reload() }
        #expect(files.expirySeconds() == now + 60 * 86_400, "the former one stays in use")

        let plain = try TransportConfiguration(listenAddress: "127.0.0.1:0", security: .plaintext(beyondLoopback: false))
        #expect(FollowedFiles.memberCertificates(transport, plain) == nil)
    }

    @Test func theFileOfTheWebPortIsFollowedWithItsCertificate() throws {
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try issue(by: ca)
        try write("tls_server_config: {cert_file: \(folder)/a.pem, key_file: \(folder)/a.key}\n", to: "web.yml")
        let files = FollowedFiles.web(try WebSecurity(try WebFile.load(folder + "/web.yml")))
        try expectRenewal(of: files) { try issue(by: ca, days: 60) }
        #expect(files.name == folder + "/web.yml" && files.words.changed.hasPrefix(files.name))
        #expect(files.words.certificate == "the web port's certificate")
        #expect(files.words.consequence == "browsers and Prometheus refuse it")
        // Without a certificate there is no end to remind of.
        try write("{}", to: "open.yml")
        #expect(FollowedFiles.web(try WebSecurity(try WebFile.load(folder + "/open.yml"))).expirySeconds() == nil)
    }
}
