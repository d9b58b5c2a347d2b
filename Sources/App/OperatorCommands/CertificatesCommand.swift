import Certificates
public import CommandParsing
import ExporterConfiguration
import StatusDocuments

/// `quorum-exporter certificates …`.
public struct CertificatesCommand: ParsableCommand {
    public static let configuration = CommandConfiguration(
        commandName: "certificates", abstract: "Makes the certificates that members and their web ports use.",
        discussion: """
            For a new cluster, on one machine:

              quorum-exporter certificates create-authority --cluster.name production
              quorum-exporter certificates issue a --address a.example

            Repeat the second command for each member. Then copy authority.pem and the member's two files to its machine. Only the machine \
            that issues certificates needs authority.key.
            """,
        subcommands: [CreateAuthority.self, Issue.self, Show.self])

    public init() {}
}

/// The options that choose the certificates' directory, and whether existing files are replaced.
struct CertificatePlace: ParsableArguments {
    @Option(help: ArgumentHelp("The directory of the CA and of all that it issues.", valueName: "path"))
    var folder = "."

    @Flag(help: "Replaces files that exist.")
    var force = false

    /// The base name of the CA's files. No member's files may have this name.
    static let caFileName = "authority"

    init() {}

    func validate() throws {
        guard !folder.isEmpty else { throw ValidationError("--folder is empty; allowed: the path of a directory") }
    }

    func path(_ name: String, _ ending: String) -> String { folder == "." ? "\(name).\(ending)" : "\(folder)/\(name).\(ending)" }

    /// Writes `NAME.pem`, and `NAME.key` that only its owner can read.
    func write(_ issued: IssuedCertificate, as name: String) throws {
        try PrivateFiles.write(
            [(path(name, "key"), issued.key, 0o600), (path(name, "pem"), issued.certificate, 0o644)], replacing: force)
    }
}

extension CertificatesCommand {
    /// `certificates create-authority`.
    public struct CreateAuthority: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Makes the CA that signs all certificates of a cluster.",
            discussion: """
                Writes authority.pem, which every machine needs, and authority.key, its private key. Keep the key safe: anybody who has \
                it can issue a member's certificate. A new CA invalidates all certificates of the former one.
                """)

        @Option(name: "cluster.name", help: ArgumentHelp("The cluster's name, as in the nodes' --cluster.name.", valueName: "name"))
        var cluster = "default"

        @Option(help: ArgumentHelp("How long it is valid.", valueName: "number"))
        var days = 3_650

        @OptionGroup var place: CertificatePlace

        public init() {}

        public func run() throws {
            guard (1...36_500).contains(days) else { throw ValidationError("--days: \(days) is out of range; allowed are 1 to 36500") }
            let ca = try CertificateAuthority(cluster: cluster, days: days, now: SystemCalls.wallMilliseconds() / 1_000)
            try place.write(ca.issued, as: CertificatePlace.caFileName)
            print(
                """
                \(place.path(CertificatePlace.caFileName, "pem")): the CA of cluster \(cluster), valid until \
                \(CertificateText.day(ca.expirySeconds)); every machine needs a copy
                \(place.path(CertificatePlace.caFileName, "key")): its private key; keep it here, and keep it safe
                Next, for each member: quorum-exporter certificates issue NAME --address HOST
                """)
        }
    }

    /// `certificates issue`.
    public struct Issue: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Makes the certificate of a member, or of a client such as Prometheus.",
            discussion: """
                Writes NAME.pem and NAME.key. A member uses them for its connections to the others, and can use them for its web port too. \
                To renew a certificate, issue it again with --force and copy the two files: a running member picks them up by itself.
                """)

        @Argument(help: "The member's name, as in its --cluster.member.") var name: String

        @Option(
            help: ArgumentHelp(
                "A host name or IP address under which Prometheus and browsers reach the member; repeatable. Default: the member's name.",
                valueName: "host"))
        var address: [String] = []

        @Flag(help: "Makes the certificate of a client of the web port, which cannot be a member.")
        var client = false

        @Option(help: ArgumentHelp("How long it is valid. Default: 365, or as long as the CA.", valueName: "number"))
        var days: Int?

        @Option(
            name: "cluster.name",
            help: ArgumentHelp("The cluster. Default: the one that the CA belongs to.", valueName: "name"))
        var cluster: String?

        @OptionGroup var place: CertificatePlace

        public init() {}

        public func run() throws {
            guard (1...3_650).contains(days ?? 1) else {
                throw ValidationError("--days: \(days ?? 0) is out of range; allowed are 1 to 3650")
            }
            guard name != CertificatePlace.caFileName, !name.hasPrefix(".") else {
                throw ValidationError("\"\(name)\" cannot be the name of the files; give the member another name")
            }
            guard !client || address.isEmpty else { throw ValidationError("--address is for members: clients are not dialled") }
            let ca = try storedCA()
            let now = SystemCalls.wallMilliseconds() / 1_000
            let validity = days ?? max(1, min(365, Int((ca.expirySeconds - now) / 86_400)))
            let issued =
                client
                ? try ca.issueClient(name, days: validity, now: now)
                : try ca.issueMember(name, hosts: address, days: validity, now: now)
            try place.write(issued, as: name)
            print(words(ca, until: now + Int64(validity) * 86_400))
        }

        private func storedCA() throws -> CertificateAuthority {
            let path = place.path(CertificatePlace.caFileName, "pem")
            let issued = IssuedCertificate(
                certificate: try PrivateFiles.read(path, missing: "'certificates create-authority' makes it"),
                key: try PrivateFiles.read(
                    place.path(CertificatePlace.caFileName, "key"),
                    missing: "only the machine with the CA's key can issue certificates"))
            do throws(CertificateError) {
                return try CertificateAuthority(issued, cluster: cluster)
            } catch {
                throw CommandFailure(description: "\(path): \(error)")
            }
        }

        func words(_ ca: CertificateAuthority, until end: Int64) -> String {
            let certificate = place.path(name, "pem")
            let key = place.path(name, "key")
            let (owner, use) =
                client
                ? ("client \(name)", "In Prometheus's tls_config: cert_file, key_file, and authority.pem as ca_file")
                : (
                    "member \(name)",
                    "On its machine: --cluster.tls-certificate=\(name).pem --cluster.tls-key=\(name).key "
                        + "--cluster.tls-authority=authority.pem"
                )
            return """
                \(certificate): the certificate of \(owner) of cluster \(ca.cluster), valid until \(CertificateText.day(end))
                \(key): its private key. Make the user that runs quorum-exporter its owner
                \(use)
                """
        }
    }

    /// `certificates show`.
    public struct Show: ParsableCommand {
        public static let configuration = CommandConfiguration(
            abstract: "Shows whom certificates are issued to and when they expire.",
            discussion: "Exits with 1 when one of them is not valid now.")

        @Argument(help: "PEM files.") var files: [String]
        @OptionGroup var output: OutputOptions

        public init() {}

        public func run() throws {
            let now = SystemCalls.wallMilliseconds() / 1_000
            var documents: [CertificateDocument] = []
            for file in files {
                for certificate in try certificates(in: file) {
                    for line in CertificateText.lines(certificate, of: file, now: now) where !output.isJSON { print(line) }
                    documents.append(CertificateDocument(certificate, of: file, now: now))
                }
            }
            try output.write(documents, or: [])
            if !documents.allSatisfy(\.valid) { throw ExitCode.failure }
        }

        private func certificates(in file: String) throws -> [CertificateDescription] {
            let text = try PrivateFiles.read(file, missing: nil)
            do throws(CertificateError) {
                let found = try CertificateDescription.all(in: text)
                guard found.isEmpty else { return found }
            } catch {
                throw CommandFailure(description: "\(file): \(error)")
            }
            let what = text.contains("PRIVATE KEY-----") ? "it holds a private key, and no certificate" : "there is no certificate in it"
            throw CommandFailure(description: "\(file): \(what)")
        }
    }
}

/// A certificate for `--json`.
private struct CertificateDocument: Encodable {
    let file: String
    let name: String
    let names: [String]
    let issuer: String
    let ca: Bool
    let starts: Timestamp
    let expires: Timestamp
    let valid: Bool

    init(_ certificate: CertificateDescription, of file: String, now: Int64) {
        self.file = file
        name = certificate.name
        names = certificate.names
        issuer = certificate.issuer
        ca = certificate.isCA
        starts = Timestamp(milliseconds: certificate.notBeforeSeconds * 1_000)
        expires = Timestamp(milliseconds: certificate.notAfterSeconds * 1_000)
        valid = certificate.notBeforeSeconds <= now && now <= certificate.notAfterSeconds
    }
}

/// A certificate in words.
enum CertificateText {
    static func lines(_ certificate: CertificateDescription, of file: String, now: Int64) -> [String] {
        let kind = certificate.isCA ? "CA" : "certificate"
        let names = certificate.names.isEmpty ? "nobody" : certificate.names.joined(separator: ", ")
        return [
            "\(file): \(kind) \"\(certificate.name)\"", "  issued to   \(names)", "  issued by   \(certificate.issuer)",
            "  valid       \(day(certificate.notBeforeSeconds)) to \(day(certificate.notAfterSeconds)), \(state(certificate, now))",
        ].map(\.printable)
    }

    private static func state(_ certificate: CertificateDescription, _ now: Int64) -> String {
        if now < certificate.notBeforeSeconds { return "not valid yet" }
        let left = certificate.notAfterSeconds - now
        return left < 0 ? "expired \(days(-left)) ago" : "\(days(left)) left"
    }

    private static func days(_ seconds: Int64) -> String { seconds / 86_400 == 1 ? "1 day" : "\(seconds / 86_400) days" }

    /// The day in UTC, such as `2026-03-01`.
    static func day(_ seconds: Int64) -> String { String(Timestamp(milliseconds: seconds * 1_000).description.prefix(10)) }
}
