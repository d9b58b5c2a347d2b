import Certificates
import Glibc

/// The CAs of a set-up, and the certificates that they have issued. Each CA's certificates give access to only one port.
struct CertificateAuthorities {
    private let directory: SetupDirectory
    private let now: Int64
    private var all: [Kind: CertificateAuthority] = [:]
    /// The files of the CAs that were created because the directory lacked them.
    private(set) var created: [SetupFile] = []
    /// The paths of the certificates that were issued.
    private(set) var issued: [String] = []
    /// The content of `ca.fingerprints`, or nil if the file is missing or names no CA.
    let recorded: CAFingerprints?
    /// The fingerprints of the CAs that are in use.
    private(set) var fingerprints: CAFingerprints = CAFingerprints()
    /// The directories of the missing CAs that `--check` skips.
    private(set) var skipped: [String] = []

    enum Kind: String, CaseIterable {
        case cluster, alertmanager, gossip

        var directory: String { "ca/" + rawValue }
        var path: String { directory + "/authority" }
    }

    enum Purpose { case server, client, both }

    /// How long a new CA is valid. The certificates that it signs last as long as the CA.
    static let days: Int = 3_650
    /// An update renews a certificate that has fewer days left than this, if its CA lasts longer. Renewal thus begins well before the nodes
    /// warn of the expiry.
    static let renewalDays: Int64 = 90
    /// The host name in every gossip certificate. Peers share one name, because they dial each other by IP address.
    static let gossipName: String = "alertmanager-gossip"
    private static let daySeconds: Int64 = 86_400

    /// Loads the CAs that the plan needs, and creates those that the set-up has never had.
    ///
    /// - Parameter now: seconds since 1970.
    init(for plan: SetupPlan, in directory: SetupDirectory, now: Int64) throws {
        self.directory = directory
        self.now = now
        recorded = try CAFingerprints(in: directory)
        try load(.cluster, name: plan.cluster, trustedAs: "authority.pem")
        guard plan.runsAlertmanager else { return }
        // An old set-up has one CA for Alertmanager's API and its gossip.
        // Keep that, because a new CA would cut the peers off from each other.
        let hasOwn: Bool = directory.has(Kind.gossip.path + ".pem") || recorded?.byDirectory[Kind.gossip.directory] != nil
        let isShared: Bool = directory.has(Kind.alertmanager.path + ".pem") && !hasOwn
        try load(.alertmanager, name: plan.cluster.prefix(50) + "-alertmanager", trustedAs: "alertmanager-authority.pem")
        if isShared { all[.gossip] = all[.alertmanager] } else { try load(.gossip, name: plan.cluster.prefix(50) + "-gossip") }
    }

    /// A warning for each CA that expires soon.
    var warnings: [String] {
        Kind.allCases.filter { directory.has($0.path + ".pem") }.compactMap { kind in
            guard let days = all[kind].map({ ($0.expirySeconds - now) / CertificateAuthorities.daySeconds }),
                days < CertificateAuthorities.renewalDays
            else {
                return nil
            }
            return "The CA \(directory.shown(kind.path)).pem expires in \(max(0, days)) days, and its certificates with it. "
                + "Rotate it, as docs/security.md describes."
        }
    }

    /// A copy of the CA's whole certificate file, which has a second CA during a rotation.
    func trusted(_ kind: Kind, as path: String) throws(SetupError) -> SetupFile {
        SetupFile(path, try ca(kind).issued.certificate, mode: 0o644)
    }

    /// Returns `PATH.pem` and `PATH.key`.
    /// Reuses the files in the directory if the certificate is still good, and otherwise issues new ones.
    mutating func pair(_ path: String, by kind: Kind, for purpose: Purpose, name: String, hosts: [String] = []) throws -> [SetupFile] {
        let ca: CertificateAuthority = try ca(kind)
        let uri: String = (purpose == .client ? CertificateNames.client : CertificateNames.node)(name, ca.cluster)
        if let stored = try stored(path), isGood(stored.certificate, names: [uri] + hosts, by: ca) {
            return SetupFile.pair(path, stored)
        }
        let days: Int = Int((ca.expirySeconds - now) / CertificateAuthorities.daySeconds)
        guard days > 0 else { throw SetupError("the CA \(directory.shown(kind.path)).pem has expired, and cannot issue \(path).pem") }
        issued.append(path + ".pem")
        switch purpose {
        case .server: return SetupFile.pair(path, try ca.issueServer(name, hosts: hosts, days: days, now: now))
        case .client: return SetupFile.pair(path, try ca.issueClient(name, days: days, now: now))
        case .both: return SetupFile.pair(path, try ca.issueMember(name, hosts: hosts, days: days, now: now))
        }
    }

    /// Loads a CA from the directory, or creates it if the set-up has never had it.
    ///
    /// - Parameter file: the name of the nodes' copy of the CA certificate. If such a copy exists, a missing CA is an error (except with
    ///   `--check`), because a new CA would lock out those machines.
    private mutating func load(_ kind: Kind, name: String, trustedAs file: String? = nil) throws {
        let known: [String]? = recorded?.byDirectory[kind.directory]
        if let stored = try stored(kind.path) {
            do throws(CertificateError) {
                all[kind] = try CertificateAuthority(stored, cluster: kind == .cluster ? name : nil)
                fingerprints.byDirectory[kind.directory] = try CAFingerprints.all(in: stored.certificate)
            } catch {
                throw SetupError("\(directory.shown(kind.path)).pem: \(error)")
            }
            // Detect an outdated copy of the CA file: it lacks the signing certificate that `ca.fingerprints` records. A file in the middle
            // of a rotation passes, because each step keeps the previous signing certificate.
            guard let signer = known?.first, !fingerprints.byDirectory[kind.directory, default: []].contains(signer) else { return }
            let file: String = directory.shown(CAFingerprints.fileName)
            throw SetupError(
                "\(directory.shown(kind.path)).pem is not the CA that \(file) names. Nothing was written.\n"
                    + "If the machines do have this CA, as \(SetupPlan.nodeDirectory)/authority.pem shows for the cluster's, delete "
                    + "\(file) and update again.\n" + adviceToFetch(kind))
        }
        let isInUse: Bool = file.map { directory.has("*/etc/quorum-exporter/\($0)") } ?? false
        if directory.isOnlyChecked {
            if known != nil || isInUse || !directory.has(Kind.cluster.path + ".key") { skipped.append(kind.directory) }
        } else if known != nil {
            throw SetupError("the CA \(directory.shown(kind.path)).pem or its key is missing. Nothing was written.\n" + adviceToFetch(kind))
        } else if isInUse || directory.has(kind.path + ".*") {
            throw SetupError("the CA \(directory.shown(kind.path)).pem or its key is missing. Put both back, because the machines trust it")
        }
        let ca: CertificateAuthority = try CertificateAuthority(cluster: name, days: CertificateAuthorities.days, now: now)
        all[kind] = ca
        fingerprints.byDirectory[kind.directory] = try CAFingerprints.all(in: ca.issued.certificate)
        created += SetupFile.pair(kind.path, ca.issued)
    }

    private func adviceToFetch(_ kind: Kind) -> String {
        """
        Fetch \(directory.shown(kind.directory)) from the latest copy of this set-up's secrets, with the other files that git ignores. \
        If that CA is lost for good, follow "A lost CA" in docs/changing.md.
        """
    }

    private func ca(_ kind: Kind) throws(SetupError) -> CertificateAuthority {
        guard let ca = all[kind] else { throw SetupError("this set-up has no CA \(kind.path).pem") }
        return ca
    }

    private func stored(_ path: String) throws(SetupError) -> IssuedCertificate? {
        guard let certificate = try directory.text(path + ".pem"), let key = try directory.text(path + ".key") else { return nil }
        return IssuedCertificate(certificate: certificate, key: key)
    }

    private func isGood(_ certificate: String, names: [String], by ca: CertificateAuthority) -> Bool {
        guard case .success(let chain) = Result(catching: { try CertificateDescription.all(in: certificate) }), let own = chain.first
        else { return false }
        // During a rotation, the file has two CAs. Verify against the first, which is the one that signs.
        let end: String = "-----END CERTIFICATE-----"
        let signer: String = (ca.issued.certificate.split(separator: end).first ?? "") + end + "\n"
        let isNearItsEnd: Bool = own.notAfterSeconds - now < CertificateAuthorities.renewalDays * CertificateAuthorities.daySeconds
        let couldLastLonger: Bool = ca.expirySeconds - own.notAfterSeconds > CertificateAuthorities.daySeconds
        return Set(names.map(CertificateAuthorities.canonical)).isSubset(of: own.names.map(CertificateAuthorities.canonical))
            && CertificateAcceptance(ofChain: certificate, by: signer) != .foreign && !(isNearItsEnd && couldLastLonger)
    }

    /// Converts a name for comparison, because an IPv6 address has several spellings.
    private static func canonical(_ name: String) -> [UInt8] {
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
        return unsafe inet_pton(AF_INET6, name, &bytes) == 1 ? bytes : Array(name.utf8)
    }
}
