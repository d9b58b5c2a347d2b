/// How the machines of a cluster differ, and which of their certificates expire soon. Each field is absent if it would be empty.
public struct SetupDocument: Codable, Equatable, Sendable {
    /// The other members whose own target list is held back by `--watch.protect`.
    public var heldLists: [String]?
    public var outdatedFiles: [Files]?
    /// The members whose web port has no password, while another's has one.
    public var withoutPassword: [String]?
    /// The Alertmanagers whose configuration differs from the majority's. Without a majority, this lists all whose configuration can be
    /// read. Each is given as the name of the member on the same machine, or as its URL if there is no such member.
    public var differingAlertmanagers: [String]?
    /// For each member with a certificate that expires soon, the one that expires first.
    public var expiringCertificates: [Certificate]?
    /// Why this node cannot monitor the expiry of the files that `--setup.certificate` names.
    public var certificateErrors: [String]?

    /// A member whose files from `quorum-exporter init` are outdated. The version that generated them is older than the member's program,
    /// or than the version that generated another member's files.
    public struct Files: Codable, Equatable, Sendable {
        public var member: String
        public var version: String

        public init(member: String, version: String) {
            self.member = member
            self.version = version
        }
    }

    public struct Certificate: Codable, Equatable, Sendable {
        public var member: String
        /// Which certificate it is, such as `the member certificate`.
        public var certificate: String
        public var expires: Timestamp
        public var isExpired: Bool

        enum CodingKeys: String, CodingKey {
            case member, certificate, expires
            case isExpired = "expired"
        }

        public init(member: String, certificate: String, expires: Timestamp, now: Timestamp) {
            self.member = member
            self.certificate = certificate
            self.expires = expires
            isExpired = expires.milliseconds < now.milliseconds
        }

        /// The expiry as a phrase, such as `On a, the member certificate expires on 2027-03-01`.
        public var summary: String {
            "On \(member), \(certificate) \(isExpired ? "expired" : "expires") on \(expires.description.prefix(10))"
        }
    }

    enum CodingKeys: String, CodingKey {
        case heldLists = "held_lists"
        case outdatedFiles = "outdated_files"
        case withoutPassword = "without_password"
        case differingAlertmanagers = "differing_alertmanagers"
        case expiringCertificates = "expiring_certificates"
        case certificateErrors = "certificate_errors"
    }

    public init() {}

    public static let update: String =
        "'quorum-exporter init --update', and then each machine's 'install' (with Docker, the upgrade in docs/docker.md)"
    public static let renewal: String = "Renew it. If 'init' issued it, run \(update)."
}
