import Certificates

/// The two CAs of a set-up. With one, Alertmanager would admit every member's key and every reader of the web port.
struct Authorities {
    let cluster: CertificateAuthority
    let alertmanager: CertificateAuthority
    private let now: Int64

    /// Of the CAs and of all that they sign. Without Prometheus, no alert would warn before a certificate expires.
    static let days: Int = 3_650
    /// In every gossip certificate, because peers dial each other by IP address.
    static let gossipName: String = "alertmanager-gossip"

    /// - Parameter now: seconds since 1970.
    init(cluster name: String, now: Int64) throws(CertificateError) {
        cluster = try CertificateAuthority(cluster: name, days: Authorities.days, now: now)
        alertmanager = try CertificateAuthority(cluster: name.prefix(50) + "-alertmanager", days: Authorities.days, now: now)
        self.now = now
    }

    func member(_ machine: Machine) throws(CertificateError) -> IssuedCertificate {
        try cluster.issueMember(machine.name, hosts: [machine.host], days: Authorities.days, now: now)
    }

    func api(_ machine: Machine) throws(CertificateError) -> IssuedCertificate {
        let hosts: [String] = machine.host == "localhost" ? [machine.host] : [machine.host, "localhost"]
        return try alertmanager.issueMember(machine.name, hosts: hosts, days: Authorities.days, now: now)
    }

    func gossip(_ machine: Machine) throws(CertificateError) -> IssuedCertificate {
        try alertmanager.issueMember(machine.name, hosts: [Authorities.gossipName], days: Authorities.days, now: now)
    }

    /// For a node or a Prometheus that uses Alertmanager's API.
    func client(_ name: String) throws(CertificateError) -> IssuedCertificate {
        try alertmanager.issueClient(name, days: Authorities.days, now: now)
    }
}
