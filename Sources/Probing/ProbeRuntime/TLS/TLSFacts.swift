import ClusterHealth

/// What a completed handshake has shown.
public struct TLSFacts: Sendable {
    /// The protocol that the server chose, such as `h2`.
    public let alpn: String?
    let chain: CertificateChain
    let versionNumber: UInt16
    /// IANA's name of the cipher suite.
    public let cipher: String

    /// Go's zero time, which blackbox_exporter gives for a chain that was not verified.
    private static let unverified: Int64 = -62_135_596_800

    /// The protocol version, such as `TLS 1.3`.
    public var version: String { "TLS 1.\(Int(versionNumber) - 0x301)" }
    /// The earliest expiry among the certificates that the server sent, in seconds since 1970.
    public var earliestExpiry: Int64 { chain.earliestExpiry }

    /// All TLS samples except `cipherSample`.
    public var samples: [ProbeSample] { [earliestExpirySample, lastChainExpirySample, chainInfoSample, versionSample] }

    public var earliestExpirySample: ProbeSample {
        ProbeSample(
            "probe_ssl_earliest_cert_expiry", help: "Unix time at which the first of the server's certificates expires.",
            value: Double(earliestExpiry))
    }

    public var lastChainExpirySample: ProbeSample {
        ProbeSample(
            "probe_ssl_last_chain_expiry_timestamp_seconds", help: "Unix time at which the verified chain expires.",
            value: Double(chain.verifiedExpiry ?? TLSFacts.unverified))
    }

    public var chainInfoSample: ProbeSample {
        info(
            "probe_ssl_last_chain_info", "The server's own certificate.",
            [
                "fingerprint_sha256": chain.fingerprint, "issuer": chain.issuer, "serialnumber": chain.serialNumber,
                "subject": chain.subject, "subjectalternative": chain.dnsNames,
            ])
    }

    public var versionSample: ProbeSample { info("probe_tls_version_info", "The negotiated TLS version.", ["version": version]) }
    public var cipherSample: ProbeSample { info("probe_tls_cipher_info", "The negotiated cipher suite.", ["cipher": cipher]) }

    private func info(_ name: String, _ help: String, _ labels: KeyValuePairs<String, String>) -> ProbeSample {
        ProbeSample(name, help: help, labels: labels.map { Target.Label(name: $0.key, value: $0.value) }, value: 1)
    }
}
