import CTLS

/// An OpenSSL context, made from `TLSSettings`. Sessions retain their context, so a reload only has to replace this object.
///
/// The class is `Sendable` because OpenSSL lets threads share a context once its configuration is complete, and the ticket key has a lock.
@safe public final class TLSContext: @unchecked Sendable {
    let handle: OpaquePointer
    let applicationProtocols: [String]

    public init(_ settings: TLSSettings) throws(TLSSettingsError) {
        let role: Int =
            switch settings.role {
            case .server: QUORUM_ROLE_SERVER
            case .client: QUORUM_ROLE_CLIENT
            case .prober: QUORUM_ROLE_PROBER
            }
        let made: OpaquePointer? = unsafe quorum_context_new(
            Int32(role), settings.minimumVersion.rawValue, settings.maximumVersion.rawValue, settings.ticketKeySeconds)
        guard let made = unsafe made else { throw .refused("OpenSSL cannot be set up") }
        unsafe handle = made
        applicationProtocols = settings.applicationProtocols
        try loadCertificates(settings)
        try narrowAlgorithms(settings)
        switch settings.peerCertificates {
        case .none where settings.role == .server: break
        case .none, .requested: askForCertificate(isRequired: false, isVerified: false)
        case .required: askForCertificate(isRequired: true, isVerified: false)
        case .verifiedIfGiven: askForCertificate(isRequired: false, isVerified: true)
        case .verified: askForCertificate(isRequired: true, isVerified: true)
        }
        if settings.role == .server, settings.chain != nil { try checkHandshake() }
    }

    deinit { unsafe quorum_context_free(handle) }

    private func loadCertificates(_ settings: TLSSettings) throws(TLSSettingsError) {
        let key: [UInt8] = settings.key
        let identity: Int? = settings.chain.map { unsafe Int(quorum_context_set_identity(handle, $0, $0.count, key, key.count)) }
        if identity == QUORUM_IDENTITY_NO_CERTIFICATE { throw .noCertificate }
        if let pem = settings.certificateAuthorities, unsafe !quorum_context_trust(handle, pem, pem.count, settings.trustsIntermediates) {
            throw .noCA
        }
        switch identity {
        case nil, QUORUM_IDENTITY_SET: return
        case QUORUM_IDENTITY_NO_KEY: throw .unusableKey
        case QUORUM_IDENTITY_FOREIGN_KEY: throw .foreignKey
        default: throw .refused("TLS does not support this type of key")
        }
    }

    private func narrowAlgorithms(_ settings: TLSSettings) throws(TLSSettingsError) {
        var ciphers: [String] = []
        for suite in settings.cipherSuites {
            guard let name = unsafe quorum_context_find_cipher(handle, suite) else { throw .refused("\(suite) is not supported") }
            ciphers.append(unsafe String(cString: name))
        }
        if !ciphers.isEmpty, unsafe !quorum_context_set_ciphers(handle, ciphers.joined(separator: ":")) {
            throw .refused("none of the cipher suites is for TLS 1.2 or older")
        }
        // OpenSSL 3.0 refuses a list that repeats a curve.
        var curves: [String] = []
        for curve in settings.curves where !curves.contains(curve.rawValue) { curves.append(curve.rawValue) }
        if !curves.isEmpty, unsafe !quorum_context_set_curves(handle, curves.joined(separator: ":")) {
            throw .refused("the curves are not supported")
        }
    }

    /// Tests the server's key with a handshake in memory. OpenSSL loads keys that it then cannot use, such as one for RSA-PSS, or an RSA
    /// key beside only ECDSA suites.
    private func checkHandshake() throws(TLSSettingsError) {
        for version in [TLSVersion.tls13, .tls12] {
            var settings: TLSSettings = TLSSettings(role: .client)
            settings.minimumVersion = .tls10
            settings.maximumVersion = version
            settings.peerCertificates = .none
            if showsCertificate(to: try TLSContext(settings)) { return }
        }
        throw .refused("its key fits no handshake with these TLS settings; allowed: RSA, ECDSA with P-256, P-384 or P-521, and Ed25519")
    }

    private func showsCertificate(to context: TLSContext) -> Bool {
        do throws(TLSError) {
            let client: TLSSession = try TLSSession(context)
            let server: TLSSession = try TLSSession(self)
            var plain: [UInt8] = []
            try client.decrypt([], into: &plain)
            // The server may ask for a second hello, with another curve.
            for _ in 0..<2 where client.serverChain.isEmpty {
                try server.decrypt(client.takeOutput()[...], into: &plain)
                try client.decrypt(server.takeOutput()[...], into: &plain)
            }
            return !client.serverChain.isEmpty
        } catch {
            return false
        }
    }

    private func askForCertificate(isRequired: Bool, isVerified: Bool) {
        unsafe quorum_context_ask_for_certificate(handle, isRequired, isVerified)
    }
}
