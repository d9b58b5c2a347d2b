import Certificates
import TLS
import TestSupport
import Testing

@Suite(.needs("/usr/bin/openssl")) struct ContextTests {
    private let own: Identity

    init() throws { own = try Identity("own") }

    @Test func eachUnusableSettingIsNamed() throws {
        func expect(_ error: TLSSettingsError, _ change: (inout TLSSettings) throws -> Void) throws {
            var settings: TLSSettings = own.settings(.server)
            try change(&settings)
            #expect(throws: error) { try TLSContext(settings) }
        }
        try expect(.noCertificate) { $0.chain = [] }
        try expect(.noCertificate) { $0.chain = Array((own.certificate + own.certificate.prefix(200)).utf8) }
        try expect(.noCA) { $0.certificateAuthorities = $0.key }
        try expect(.unusableKey) { $0 = try Identity("locked", flags: "-passout pass:secret").settings(.server) }
        for type in [Identity.p256, "rsa:1024"] { try expect(.foreignKey) { $0.key = try Array(Identity("other", key: type).key.utf8) } }
        try expect(.refused("TLS_RSA_WITH_NULL_SHA is not supported")) { $0.cipherSuites = ["TLS_RSA_WITH_NULL_SHA"] }
    }

    @Test(arguments: [TLSVersion.tls12, .tls13]) func eachModeAdmitsOnlyItsClients(version: TLSVersion) throws {
        var anonymous: TLSSettings = own.settings(.client)
        anonymous.chain = nil
        let clients: [TLSSettings] = try [anonymous, Identity("foreign").settings(.client, trusting: own), own.settings(.client)]
        let expected: [TLSSettings.PeerCertificates: [TLSError.Cause?]] = [
            .none: [nil, nil, nil], .requested: [nil, nil, nil], .required: [.missingCertificate, nil, nil],
            .verifiedIfGiven: [nil, .untrustedCertificate, nil], .verified: [.missingCertificate, .untrustedCertificate, nil],
        ]
        for (mode, causes) in expected {
            var server: TLSSettings = own.settings(.server)
            server.peerCertificates = mode
            let pairs: [Pair] = try clients.map { try Pair($0, server, version: version) }
            #expect(pairs.map(\.server.cause) == causes && pairs.map(\.works) == causes.map { $0 == nil }, "\(mode)")
            #expect(try pairs[2].server.session.peerCertificate == (mode == .none ? nil : own.der))
        }
    }

    @Test func aClientRefusesAnotherCA() throws {
        let pair: Pair = try Pair(own.settings(.client), Identity("foreign").settings(.server, trusting: own))
        #expect(pair.client.cause == .untrustedCertificate && pair.server.cause == .alert(.unknownCA))
    }

    @Test(arguments: [
        ("rsa:1024", "-sha256", "-sha1", true), ("rsa:1024", "-md5", "-sha256", true), ("rsa:1024", "-sha256", "-md5", false),
        ("ec -pkeyopt ec_paramgen_curve:secp112r1", "", "", false), ("ed25519", "", "", true),
        (Identity.p256, "-addext nameConstraints=permitted;DNS:lab.test", "-addext subjectAltName=URI:quorum://c/node/a", true),
        (Identity.p256, "-addext nameConstraints=excluded;DNS:db.lab.test", "-addext subjectAltName=DNS:*.lab.test", false),
    ])
    func bothSidesAndTheCheckAtStartAgreeOnAChain(rootKey: String, rootFlags: String, leafFlags: String, isAccepted: Bool) throws {
        let root: Identity = try Identity("root", key: rootKey, flags: rootFlags)
        let leaf: Identity = try Identity("a.other.test", by: root, key: "rsa:1024", flags: leafFlags)
        #expect((CertificateAcceptance(ofChain: leaf.certificate, by: root.certificate) == .accepted) == isAccepted)
        for version in [TLSVersion.tls12, .tls13] {
            let asClient: Pair = try Pair(leaf.settings(.client, trusting: own), own.settings(.server, trusting: root), version: version)
            let asServer: Pair = try Pair(own.settings(.client, trusting: root), leaf.settings(.server, trusting: own), version: version)
            #expect(asClient.works == isAccepted && asServer.works == isAccepted)
        }
    }

    @Test func cipherSuitesHaveIANAsNames() throws {
        var server: TLSSettings = own.settings(.server)
        server.cipherSuites = ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA"]
        #expect(try Pair(own.settings(.client), server, version: .tls12).client.session.cipherSuite == server.cipherSuites[1])
    }

    @Test(arguments: [TLSVersion.tls12, .tls13]) func curvesLimitTheKeyExchangeButNotTheCertificates(version: TLSVersion) throws {
        var (client, server): (TLSSettings, TLSSettings) = (own.settings(.client), own.settings(.server))
        server.curves = [.p384, .p384]
        #expect(try Pair(client, server, version: version).works)
        client.curves = [.x25519, .p256]
        #expect(try !Pair(client, server, version: version).works)
    }
}
