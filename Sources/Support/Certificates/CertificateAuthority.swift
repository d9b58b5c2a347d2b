import CCertificates
import Glibc

/// A certificate and its private key, as PEM texts.
public struct IssuedCertificate: Equatable, Sendable {
    public var certificate: String
    public var key: String

    public init(certificate: String, key: String) {
        self.certificate = certificate
        self.key = key
    }
}

/// Why a certificate cannot be made or read; one line.
public struct CertificateError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String
}

/// Signs the certificates of one cluster.
///
///     let ca = try CertificateAuthority(cluster: "production", days: 3_650, now: now)
///     let member = try ca.issueMember("a", hosts: ["a.example"], days: 365, now: now)
///
/// Times are seconds since 1970.
public struct CertificateAuthority: Sendable {
    public let issued: IssuedCertificate
    public let cluster: String
    /// When the CA's own certificate expires. No certificate that the CA signs may last longer.
    public let expirySeconds: Int64

    /// New certificates are backdated by this time, because the clocks of other machines may be slow.
    static let headStartSeconds: Int64 = 3_600
    static let daySeconds: Int64 = 86_400

    /// Creates a new CA.
    public init(cluster: String, days: Int, now: Int64) throws(CertificateError) {
        guard CertificateNames.isName(cluster) else { throw CertificateError(notAName: cluster) }
        let end = now + Int64(days) * CertificateAuthority.daySeconds
        issued = try CertificateAuthority.make(
            name: "authority of \(cluster)", alternatives: ["URI:" + CertificateNames.ca(of: cluster)], purposes: "",
            from: now - CertificateAuthority.headStartSeconds, until: end, by: nil)
        self.cluster = cluster
        expirySeconds = end
    }

    /// Loads an existing CA.
    ///
    /// - Parameter cluster: the cluster's name. It is needed only if the certificate lacks it, such as one made with `openssl`.
    public init(_ issued: IssuedCertificate, cluster: String? = nil) throws(CertificateError) {
        guard let own = try CertificateDescription.all(in: issued.certificate).first else {
            throw CertificateError(description: "there is no certificate in it")
        }
        let named = own.names.lazy.compactMap { CertificateNames.cluster(ofCA: $0) }.first
        if let named, let cluster, named != cluster {
            throw CertificateError(description: "it is the CA of cluster \(named), not of \(cluster)")
        }
        guard let known = cluster ?? named else {
            throw CertificateError(description: "it does not say which cluster it belongs to: give --cluster.name")
        }
        guard CertificateNames.isName(known) else { throw CertificateError(notAName: known) }
        self.issued = issued
        self.cluster = known
        expirySeconds = own.notAfterSeconds
    }

    /// Issues a member's certificate, for its connections to other members and for its web port.
    ///
    /// - Parameter hosts: the names and IP addresses under which browsers and Prometheus reach the member. If the list is empty, the
    ///   member's name is used, provided that it is a valid host name.
    public func issueMember(_ name: String, hosts: [String], days: Int, now: Int64) throws(CertificateError) -> IssuedCertificate {
        let reached = hosts.isEmpty ? [name].filter(CertificateHost.isName) : hosts
        return try issue(name, CertificateNames.node(name, cluster: cluster), reached, "serverAuth,clientAuth", days, now)
    }

    /// Issues a certificate for a server such as Alertmanager's API. The certificate is not valid for client authentication.
    public func issueServer(_ name: String, hosts: [String], days: Int, now: Int64) throws(CertificateError) -> IssuedCertificate {
        try issue(name, CertificateNames.node(name, cluster: cluster), hosts, "serverAuth", days, now)
    }

    /// The certificate of a client of the web port, such as Prometheus. It cannot authenticate a member.
    public func issueClient(_ name: String, days: Int, now: Int64) throws(CertificateError) -> IssuedCertificate {
        try issue(name, CertificateNames.client(name, cluster: cluster), [], "clientAuth", days, now)
    }

    private func issue(
        _ name: String, _ uri: String, _ hosts: [String], _ purposes: String, _ days: Int, _ now: Int64
    ) throws(CertificateError) -> IssuedCertificate {
        guard CertificateNames.isName(name) else { throw CertificateError(notAName: name) }
        var alternatives = ["URI:" + uri]
        for host in hosts { alternatives.append(try CertificateHost.alternativeName(host)) }
        let end = now + Int64(days) * CertificateAuthority.daySeconds
        guard end <= expirySeconds else {
            let left = max(0, (expirySeconds - now + CertificateAuthority.daySeconds - 1) / CertificateAuthority.daySeconds)
            throw CertificateError(description: "the CA expires in \(left) days, so it cannot sign a certificate for \(days) days")
        }
        return try CertificateAuthority.make(
            name: name, alternatives: alternatives, purposes: purposes, from: now - CertificateAuthority.headStartSeconds, until: end,
            by: issued)
    }

    /// The length limit of a certificate's common name.
    private static let maximumNameCharacters = 64

    private static func make(
        name: String, alternatives: [String], purposes: String, from: Int64, until: Int64, by signer: IssuedCertificate?
    ) throws(CertificateError) -> IssuedCertificate {
        var certificate: UnsafeMutablePointer<CChar>?
        var key: UnsafeMutablePointer<CChar>?
        var reason = CertificateError.buffer
        let status = unsafe quorum_certificate_make(
            String(name.prefix(maximumNameCharacters)), alternatives.joined(separator: ","), purposes, from, until,
            signer?.certificate ?? "", signer?.key ?? "", &certificate, &key, &reason)
        defer {
            unsafe free(certificate)
            unsafe free(key)
        }
        guard status == 0, let certificate = unsafe certificate, let key = unsafe key else { throw CertificateError(reason) }
        return IssuedCertificate(certificate: unsafe String(cString: certificate), key: unsafe String(cString: key))
    }
}

/// Validates hosts, and formats them as subject alternative names.
enum CertificateHost {
    /// Returns the host as a subject alternative name: `DNS:…` or `IP:…`.
    static func alternativeName(_ host: String) throws(CertificateError) -> String {
        if isAddress(host) { return "IP:" + host }
        guard isName(host) else {
            throw CertificateError(description: "\"\(host)\" is neither a host name nor an IP address; it is given without a port")
        }
        return "DNS:" + host
    }

    /// Whether this is a host name; the first part may be `*`.
    static func isName(_ host: String) -> Bool {
        let labels = host.split(separator: ".", omittingEmptySubsequences: false)
        let named = labels.first == "*" ? labels.dropFirst() : labels[...]
        return host.utf8.count <= 253 && !named.isEmpty && named.allSatisfy(isLabel)
    }

    private static func isAddress(_ text: String) -> Bool {
        var bytes = [UInt8](repeating: 0, count: 16)
        return [AF_INET, AF_INET6].contains { unsafe inet_pton($0, text, &bytes) == 1 }
    }

    private static func isLabel(_ label: Substring) -> Bool {
        (1...63).contains(label.utf8.count)
            && label.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
                    UInt8(ascii: "-"), UInt8(ascii: "_"):
                    true
                default: false
                }
            }
    }
}

extension CertificateError {
    static var buffer: [CChar] { [CChar](repeating: 0, count: Int(QUORUM_CERTIFICATE_ERROR_BYTES)) }

    init(_ buffer: [CChar]) {
        self.init(description: String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self))
    }

    init(notAName text: String) {
        self.init(description: "\"\(text)\" is not a name; allowed are 1 to 63 of the characters A-Z a-z 0-9 . _ -")
    }
}
