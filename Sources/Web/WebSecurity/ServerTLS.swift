import Certificates
import ExporterConfiguration
public import TLS

/// The web server's TLS context, built from the certificates and settings of `--web.config.file`.
public struct ServerTLS: Sendable {
    public let context: TLSContext
    let term: CertificateTerm
    private let allowedClientNames: [String]
    private let clientCA: [UInt8]?
    private let clientCertificates: WebFile.ClientCertificates

    /// Builds the TLS context, and reads when the certificates expire.
    ///
    /// - Throws: which certificate or key cannot be used, with the line that names it.
    init(_ tls: WebFile.TLS) throws(ConfigurationErrors) {
        do { context = try TLSContext(Self.settings(tls)) } catch { throw Self.configurationError(error, in: tls) }
        do {
            let chain = try CertificateDescription.all(in: String(decoding: tls.certificate.bytes, as: UTF8.self))
            // Warn only 14 days ahead, because ACME clients normally renew 30 days before the expiry.
            term = CertificateTerm(chain: chain, warningDays: 14)
        } catch {
            throw Self.configurationError(.noCertificate, in: tls)
        }
        allowedClientNames = tls.allowedClientNames
        clientCA = tls.clientCA?.bytes
        clientCertificates = tls.clientCertificates
    }

    /// Whether a client that passed the handshake under the `former` settings needs no new handshake under these.
    public func checksClients(like former: ServerTLS) -> Bool {
        clientCA == former.clientCA && clientCertificates == former.clientCertificates && allowedClientNames == former.allowedClientNames
    }

    /// Whether the client's certificate has a name from `client_allowed_sans`, or that list is unset. Call this after each handshake,
    /// before handling any request.
    /// - Parameter clientCertificate: in DER; nil when the client has shown none.
    public func admits(clientCertificate: @autoclosure () -> [UInt8]?) -> Bool {
        guard !allowedClientNames.isEmpty else { return true }
        guard let certificate = clientCertificate() else { return false }
        // Compare bytes, because Swift treats different Unicode spellings of a string as equal.
        return AlternativeName.all(inDER: certificate).contains { name in
            allowedClientNames.contains { $0.utf8.elementsEqual(name.text.utf8) }
        }
    }

    private static func settings(_ tls: WebFile.TLS) -> TLSSettings {
        var settings = TLSSettings(role: .server)
        settings.chain = tls.certificate.bytes
        settings.key = tls.key.bytes
        settings.certificateAuthorities = tls.clientCA?.bytes
        settings.trustsIntermediates = true
        settings.peerCertificates = peerCertificates(tls.clientCertificates)
        // Pass on only the cipher suites of TLS 1.2 and older, which have `_WITH_` in their names. TLS 1.3's suites are not configurable.
        // If the user lists only TLS 1.3 suites, turn the older versions off.
        settings.cipherSuites = tls.cipherSuites.filter { $0.contains("_WITH_") }
        settings.minimumVersion = settings.cipherSuites.isEmpty && !tls.cipherSuites.isEmpty ? .tls13 : version(tls.minimumVersion)
        settings.maximumVersion = version(tls.maximumVersion)
        if !tls.curves.isEmpty { settings.curves = tls.curves.map(curve) }
        settings.applicationProtocols = ["http/1.1"]
        return settings
    }

    private static func configurationError(_ error: TLSSettingsError, in tls: WebFile.TLS) -> ConfigurationErrors {
        switch error {
        case .noCertificate: configurationError(tls.certificate, "contains no certificate")
        case .noCA: configurationError(tls.clientCA ?? tls.certificate, "contains no certificate")
        case .unusableKey: configurationError(tls.key, "contains no private key that can be used; one with a passphrase cannot")
        case .foreignKey:
            configurationError(tls.key, "does not belong to the certificate" + (tls.certificate.file.map { " in \($0)" } ?? ""))
        case .refused(let reason): configurationError(tls.certificate, "cannot be used: \(reason)")
        }
    }

    private static func configurationError(_ pem: WebFile.PEM, _ problem: String) -> ConfigurationErrors {
        ConfigurationErrors(lines: ["\(pem.place): \(pem.file ?? "this text") \(problem)"])
    }

    private static func peerCertificates(_ clients: WebFile.ClientCertificates) -> TLSSettings.PeerCertificates {
        switch clients {
        case .none: .none
        case .requested: .requested
        case .required: .required
        case .verifiedIfGiven: .verifiedIfGiven
        case .verified: .verified
        }
    }

    private static func version(_ version: WebFile.Version) -> TLSVersion {
        switch version {
        case .tls10: .tls10
        case .tls11: .tls11
        case .tls12: .tls12
        case .tls13: .tls13
        }
    }

    private static func curve(_ curve: WebFile.Curve) -> TLSCurve {
        switch curve {
        case .p256: .p256
        case .p384: .p384
        case .p521: .p521
        case .x25519: .x25519
        }
    }
}
