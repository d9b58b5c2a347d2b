import Certificates
import CommandFixtures
import CommandParsing
import Foundation
import Testing

@testable import OperatorCommands

/// `certificates …` as it is typed, in a folder of its own.
@Suite struct CertificatesCommandTests {
    private final class Place {
        private let scratch: Scratch
        var folder: String { scratch.path }

        init() throws { scratch = try Scratch() }

        func run(_ words: String...) throws {
            let command = try CertificatesCommand.parseAsRoot(words + (words.first == "show" ? [] : ["--folder", folder]))
            try command.run()
        }

        func text(_ name: String) throws -> String { try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) }

        func mode(_ name: String) throws -> Int? {
            try FileManager.default.attributesOfItem(atPath: "\(folder)/\(name)")[.posixPermissions] as? Int
        }

        /// What a command says when it fails.
        func problem(_ words: String...) -> String { problem(words) }

        func problem(_ words: [String]) -> String {
            do {
                let command = try CertificatesCommand.parseAsRoot(words + ["--folder", folder])
                try command.run()
                return "no problem"
            } catch {
                return CommandExit(error).message
            }
        }
    }

    private func only(_ pem: String) throws -> CertificateDescription { try #require(try CertificateDescription.all(in: pem).first) }

    @Test func twoCommandsMakeWhatAMemberNeeds() throws {
        let place = try Place()
        try place.run("create-authority", "--cluster.name", "production")
        try place.run("issue", "a", "--address", "a.example", "--address", "10.0.0.1", "--days", "30")
        try place.run("issue", "b.example")
        let (ca, a, b) = (
            try only(try place.text("authority.pem")), try only(try place.text("a.pem")), try only(try place.text("b.example.pem"))
        )
        #expect(ca.isCA && ca.names == ["quorum://production"])
        #expect(!a.isCA && a.names == ["quorum://production/node/a", "a.example", "10.0.0.1"] && a.issuer == ca.name)
        #expect(b.names == ["quorum://production/node/b.example", "b.example"])
        let now = Int64(Date().timeIntervalSince1970)
        #expect(a.notBeforeSeconds < now - 3_000 && abs(a.notAfterSeconds - now - 30 * 86_400) < 100)
        #expect(abs(b.notAfterSeconds - now - 365 * 86_400) < 100 && abs(ca.notAfterSeconds - now - 3_650 * 86_400) < 100)
        for name in ["authority", "a", "b.example"] {
            #expect(try place.mode("\(name).key") == 0o600)
            #expect(try place.text("\(name).key").hasPrefix("-----BEGIN PRIVATE KEY-----"))
        }
    }

    @Test func aClientSpeaksForNoMember() throws {
        let place = try Place()
        try place.run("create-authority")
        try place.run("issue", "prometheus", "--client")
        #expect(try only(try place.text("prometheus.pem")).names == ["quorum://default/client/prometheus"])
    }

    @Test func nothingIsReplacedWithoutForce() throws {
        let place = try Place()
        try place.run("create-authority")
        try place.run("issue", "a")
        let before = [try place.text("authority.key"), try place.text("a.key"), try place.text("a.pem")]
        #expect(place.problem("create-authority").contains("authority.key exists already; --force replaces it"))
        #expect(place.problem("issue", "a").contains("a.key exists already; --force replaces it"))
        #expect(try [place.text("authority.key"), place.text("a.key"), place.text("a.pem")] == before)
        try place.run("issue", "a", "--force")
        #expect(try place.text("a.key") != before[1] && place.text("a.pem") != before[2])
        #expect(try FileManager.default.contentsOfDirectory(atPath: place.folder).count == 4, "no file is left behind")
    }

    /// A key may have been moved to a safe place. Another one would not belong to the certificate that is still here.
    @Test(arguments: [("pem", "key"), ("key", "pem")])
    func whereOneOfTwoFilesExistsTheOtherIsNotWritten(kept: String, gone: String) throws {
        let place = try Place()
        try place.run("create-authority")
        try place.run("issue", "a")
        for (name, command) in [("a", ["issue", "a"]), ("authority", ["create-authority"])] {
            let before = try place.text("\(name).\(kept)")
            try FileManager.default.removeItem(atPath: "\(place.folder)/\(name).\(gone)")
            let files = try FileManager.default.contentsOfDirectory(atPath: place.folder).sorted()
            #expect(place.problem(command).contains("\(name).\(kept) exists already; --force replaces it"))
            #expect(try place.text("\(name).\(kept)") == before)
            #expect(try FileManager.default.contentsOfDirectory(atPath: place.folder).sorted() == files)
        }
        try place.run("create-authority", "--force")
        try place.run("issue", "a", "--force")
        let (certificate, ca) = (try place.text("a.pem"), try place.text("authority.pem"))
        #expect(CertificateAcceptance(ofChain: certificate, by: ca) == .accepted, "both files are new")
    }

    @Test func aFileIsReplacedAsAWholeAndItsKeyStaysPrivate() throws {
        let place = try Place()
        try place.run("create-authority")
        try place.run("issue", "a")
        let before = try place.text("a.key")
        // As a copy may have left it, and as a process that was killed may have.
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: place.folder + "/a.key")
        try Data("half of a k".utf8).write(to: URL(filePath: place.folder + "/a.key.new"))
        let reader = try #require(FileHandle(forReadingAtPath: place.folder + "/a.key"))
        try place.run("issue", "a", "--force")
        #expect(try reader.readToEnd() == Data(before.utf8), "a member that is just reading has the old key or the new one")
        #expect(try place.text("a.key") != before && place.text("a.key").hasSuffix("-----END PRIVATE KEY-----\n"))
        #expect(try place.mode("a.key") == 0o600)
        #expect(!FileManager.default.fileExists(atPath: place.folder + "/a.key.new"))
    }

    @Test func mistakesAreNamed() throws {
        let place = try Place()
        #expect(place.problem("issue", "a").contains("authority.pem: cannot be read"))
        #expect(place.problem("issue", "a").contains("'certificates create-authority' makes it"))
        #expect(place.problem("create-authority", "--cluster.name", "a b").contains("\"a b\" is not a name"))
        try place.run("create-authority", "--days", "10")
        #expect(place.problem("issue", "a", "--days", "11").contains("the CA expires in 10 days"))
        for days in ["0", "3651"] { #expect(place.problem("issue", "a", "--days", days).contains("--days: \(days) is out of range")) }
        for days in ["0", "36501"] {
            #expect(place.problem("create-authority", "--force", "--days", days).contains("--days: \(days) is out of range"))
        }
        #expect(place.problem("issue", ".a").contains("cannot be the name of the files"))
        #expect(place.problem("issue", "a/b").contains("\"a/b\" is not a name"))
        for kind in [["--force"], ["--force", "--client"]] {
            #expect(place.problem(["issue", "authority"] + kind).contains("cannot be the name of the files"))
        }
        #expect(place.problem("issue", "a", "--address", "a.example:10311").contains("is given without a port"))
        #expect(place.problem("issue", "a", "--address", "x,URI:quorum://default/node/b").contains("is neither a host name"))
        #expect(place.problem("issue", "a", "--cluster.name", "other").contains("it is the CA of cluster default, not of other"))
        try Data(try place.text("authority.pem").utf8).write(to: URL(filePath: place.folder + "/authority.key"))
        #expect(place.problem("issue", "a").contains("the CA's key cannot be read"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: place.folder).sorted() == ["authority.key", "authority.pem"])
    }

    @Test func onlyMembersOfTheSameAuthorityAcceptEachOther() throws {
        let (place, other) = (try Place(), try Place())
        // Two authorities of one name.
        for place in [place, other] {
            try place.run("create-authority")
            try place.run("issue", "a")
        }
        let (own, foreign) = (try place.text("authority.pem"), try other.text("authority.pem"))
        func acceptance(_ chain: String, by certificateAuthorities: String) -> CertificateAcceptance {
            .init(ofChain: chain, by: certificateAuthorities)
        }
        #expect(try acceptance(place.text("a.pem"), by: own) == .accepted)
        #expect(try acceptance(place.text("a.pem"), by: foreign + own) == .accepted, "while a new authority replaces the former one")
        #expect(try acceptance(place.text("a.pem"), by: foreign) == .foreign)
        #expect(try acceptance(place.text("a.pem"), by: "") == .foreign)
        #expect(try acceptance(place.text("a.pem") + own, by: foreign) == .foreign)
        try place.run("issue", "prometheus", "--client")
        let reason = "its extended key usage must allow serverAuth and clientAuth"
        #expect(try acceptance(place.text("prometheus.pem"), by: own) == .refused(reason))
        guard case .refused = acceptance("none", by: own) else {
            Issue.record("no certificate is accepted")
            return
        }
    }

    @Test func aCertificateIsShownInWords() throws {
        let place = try Place()
        try place.run("create-authority")
        try place.run("issue", "a")
        try place.run("show", place.folder + "/a.pem", place.folder + "/authority.pem")
        try Data("no PEM".utf8).write(to: URL(filePath: place.folder + "/text"))
        for (name, reason) in [("a.key", "it holds a private key, and no certificate"), ("text", "there is no certificate in it")] {
            let error = #expect(throws: CommandFailure.self) { try place.run("show", "\(place.folder)/\(name)") }
            #expect(error?.description == "\(place.folder)/\(name): \(reason)")
        }
        var certificate = try only(try place.text("a.pem"))
        (certificate.notBeforeSeconds, certificate.notAfterSeconds) = (86_400, 3 * 86_400)
        #expect(
            CertificateText.lines(certificate, of: "a.pem", now: 2 * 86_400) == [
                "a.pem: certificate \"a\"", "  issued to   quorum://default/node/a, a", "  issued by   authority of default",
                "  valid       1970-01-02 to 1970-01-04, 1 day left",
            ])
        #expect(CertificateText.lines(certificate, of: "a.pem", now: 9 * 86_400).last?.hasSuffix("expired 6 days ago") == true)
        #expect(CertificateText.lines(certificate, of: "a.pem", now: 0).last?.hasSuffix("not valid yet") == true)
        (certificate.names, certificate.isCA) = ([], true)
        #expect(CertificateText.lines(certificate, of: "x", now: 0).prefix(2) == ["x: CA \"a\"", "  issued to   nobody"])
    }

    @Test func oneCertificateThatHasEndedIsEnoughForTheExitStatus() throws {
        let place = try Place()
        try place.run("create-authority")
        let valid = place.folder + "/authority.pem", ended = place.folder + "/ended.pem"
        let former = try CertificateAuthority(cluster: "default", days: 1, now: Int64(Date().timeIntervalSince1970) - 3 * 86_400)
        try Data(former.issued.certificate.utf8).write(to: URL(filePath: ended))
        let early = place.folder + "/early.pem", both = place.folder + "/both.pem"
        let next = try CertificateAuthority(cluster: "default", days: 9, now: Int64(Date().timeIntervalSince1970) + 3 * 86_400)
        try Data(next.issued.certificate.utf8).write(to: URL(filePath: early))
        try Data((try place.text("authority.pem") + former.issued.certificate).utf8).write(to: URL(filePath: both))
        try place.run("show", valid, valid)
        for files in [[ended, valid], [valid, ended], [ended, ended], [early, valid], [both, valid]] {
            #expect(throws: ExitCode.failure) { try place.run("show", files[0], files[1]) }
        }
    }

    @Test func aCertificateLastsNoLongerThanItsAuthority() throws {
        let place = try Place()
        try place.run("create-authority", "--days", "10")
        try place.run("issue", "a")
        try place.run("issue", "prometheus", "--client", "--days", "2")
        let now = Int64(Date().timeIntervalSince1970)
        #expect((8...10).contains((try only(try place.text("a.pem")).notAfterSeconds - now + 100) / 86_400))
        #expect(abs(try only(try place.text("prometheus.pem")).notAfterSeconds - now - 2 * 86_400) < 100)
        try FileManager.default.removeItem(atPath: place.folder + "/authority.key")
        #expect(place.problem("issue", "b").contains("only the machine with the CA's key can issue certificates"))
    }

    @Test func newFilesAreForThoseWhoNeedThem() throws {
        let place = try Place()
        try Data().write(to: URL(filePath: place.folder + "/ordinary"))
        let deep = place.folder + "/not/there"
        var command = try CertificatesCommand.parseAsRoot(["create-authority", "--folder", deep])
        try command.run()
        #expect(try place.mode("not/there") == 0o700 && place.mode("not/there/authority.key") == 0o600)
        #expect(try place.mode("not/there/authority.pem") == place.mode("ordinary").map { $0 & 0o644 }, "every machine needs a copy")
        command = try CertificatesCommand.parseAsRoot(["create-authority", "--folder", place.folder + "/ordinary"])
        let error = #expect(throws: CommandFailure.self) { try command.run() }
        #expect(error?.description.hasSuffix("/ordinary/authority.key.new: cannot be written: Not a directory") == true, "\(error as Any)")
        #expect(throws: (any Error).self) { try CertificatesCommand.parseAsRoot(["create-authority", "--folder", ""]) }
    }

    @Test func whoeverIssuedACertificateIsToldWhereItBelongs() throws {
        let ca = try CertificateAuthority(cluster: "production", days: 10, now: 0)
        func words(_ more: String...) throws -> [Substring] {
            let issue = try #require(try CertificatesCommand.parseAsRoot(["issue", "a"] + more) as? CertificatesCommand.Issue)
            return issue.words(ca, until: 86_400).split(separator: "\n")
        }
        let member = try words("--folder", "/x")
        #expect(member[0] == "/x/a.pem: the certificate of member a of cluster production, valid until 1970-01-02")
        #expect(member[1].hasPrefix("/x/a.key: its private key."))
        #expect(member[2].hasSuffix(": --cluster.tls-certificate=a.pem --cluster.tls-key=a.key --cluster.tls-authority=authority.pem"))
        let client = try words("--client")
        #expect(client[0].hasPrefix("a.pem: the certificate of client a of cluster production,") && client[2].contains("tls_config"))
    }
}
