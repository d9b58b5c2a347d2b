import ExporterConfiguration
import NIOCore
import NIOSSL

/// The certificates of a web file, ready for connections.
struct ServerTLS: Sendable {
    private let context: NIOSSLContext
    /// When the first certificate of the chain ends, in seconds since 1970.
    let certificateExpirySeconds: Int64
    private let trustsAnyCertificate: Bool
    private let allowedClientNames: [String]

    /// - Throws: which certificate or key cannot be used, with the line that names it.
    init(_ tls: WebFile.TLS) throws(ConfigurationMistakes) {
        let chain = try Self.certificates(tls.certificate)
        let authorities = if let authority = tls.clientAuthority { try Self.certificates(authority) } else { [NIOSSLCertificate]() }
        let key = try Self.load(tls.key, "contains no private key that can be used; one with a passphrase cannot") {
            // Without this the library would ask for a passphrase at the terminal, and wait.
            try NIOSSLPrivateKey(
                bytes: tls.key.bytes, format: .pem, passphraseCallback: { (provide: NIOSSLPassphraseSetter<[UInt8]>) in provide([]) })
        }
        var settings = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        // The suites of TLS 1.3 cannot be chosen. Whoever lists only those wants no older version.
        let suites = tls.cipherSuites.filter { $0.contains("_WITH_") }
        if !suites.isEmpty { settings.cipherSuites = suites.joined(separator: ":") }
        settings.minimumTLSVersion = suites.isEmpty && !tls.cipherSuites.isEmpty ? .tlsv13 : Self.version(tls.minimumVersion)
        settings.maximumTLSVersion = Self.version(tls.maximumVersion)
        if !tls.curves.isEmpty { settings.curves = tls.curves.map(Self.curve) }
        settings.trustRoots = .certificates(authorities)
        settings.certificateVerification = Self.verification(tls.clientCertificates)
        settings.applicationProtocols = ["http/1.1"]
        settings.shutdownTimeout = .seconds(1)
        let complete = settings
        context = try Self.context(complete, tls)
        certificateExpirySeconds = chain.map { Int64($0.notValidAfter) }.min() ?? 0
        trustsAnyCertificate = [.requested, .required].contains(tls.clientCertificates)
        allowedClientNames = tls.allowedClientNames
    }

    func addHandlers(to pipeline: ChannelPipeline.SynchronousOperations) throws {
        if trustsAnyCertificate {
            try pipeline.addHandler(
                NIOSSLServerHandler(context: context, customVerificationCallback: { _, verdict in verdict.succeed(.certificateVerified) }))
        } else {
            try pipeline.addHandler(NIOSSLServerHandler(context: context))
        }
        if !allowedClientNames.isEmpty { try pipeline.addHandler(ClientNameCheck(allowed: allowedClientNames)) }
    }

    private static func certificates(_ pem: WebFile.PEM) throws(ConfigurationMistakes) -> [NIOSSLCertificate] {
        let all = try load(pem, "contains no certificate") { try NIOSSLCertificate.fromPEMBytes(pem.bytes) }
        guard !all.isEmpty else { throw mistake(pem, "contains no certificate") }
        return all
    }

    /// Certificate and key are each readable by now, and a key that is not the certificate's is refused.
    private static func context(_ settings: TLSConfiguration, _ tls: WebFile.TLS) throws(ConfigurationMistakes) -> NIOSSLContext {
        do {
            return try NIOSSLContext(configuration: settings)
        } catch NIOSSLError.failedToLoadPrivateKey {
            let certificate = tls.certificate.file.map { " in \($0)" } ?? ""
            throw mistake(tls.key, "does not belong to the certificate" + certificate)
        } catch {
            throw mistake(tls.certificate, "cannot be used: \(error)")
        }
    }

    private static func load<Value>(
        _ pem: WebFile.PEM, _ problem: String, _ body: () throws -> Value
    ) throws(ConfigurationMistakes) -> Value {
        do { return try body() } catch { throw mistake(pem, problem) }
    }

    private static func mistake(_ pem: WebFile.PEM, _ problem: String) -> ConfigurationMistakes {
        ConfigurationMistakes(lines: ["\(pem.place): \(pem.file ?? "this text") \(problem)"])
    }

    private static func verification(_ clients: WebFile.ClientCertificates) -> CertificateVerification {
        switch clients {
        case .none: .none
        case .requested, .verifiedIfGiven: .optionalVerification
        // A client has no host name to verify.
        case .required, .verified: .noHostnameVerification
        }
    }

    private static func version(_ version: WebFile.Version) -> TLSVersion {
        switch version {
        case .tls10: .tlsv1
        case .tls11: .tlsv11
        case .tls12: .tlsv12
        case .tls13: .tlsv13
        }
    }

    private static func curve(_ curve: WebFile.Curve) -> NIOTLSCurve {
        switch curve {
        case .p256: .secp256r1
        case .p384: .secp384r1
        case .p521: .secp521r1
        case .x25519: .x25519
        }
    }
}
