import Certificates
import ClusterHarness
import Glibc
import TLS
import TestSupport
import Testing

@Suite(.needs("/usr/bin/openssl")) struct SessionTests {
    private let own: Identity

    init() throws { own = try Identity("own") }

    @Test(arguments: [TLSVersion.tls12, .tls13]) func howTheBytesAreSplitChangesNothing(version: TLSVersion) throws {
        var settings: TLSSettings = own.settings(.prober)
        settings.maximumVersion = version
        let contexts: [TLSContext] = try [TLSContext(settings), TLSContext(own.settings(.server))]
        let message: [UInt8] = (0..<40_000).map { UInt8($0 % 251) }
        for seed: UInt64 in 0..<12 {
            var random: SeededNumbers = SeededNumbers(seed: seed)
            let (client, server): (Pair.Side, Pair.Side) = try (Pair.Side(contexts[0]), Pair.Side(contexts[1]))
            func carry(from sender: Pair.Side, to receiver: Pair.Side) {
                var bytes: ArraySlice<UInt8> = sender.session.takeOutput()[...]
                repeat {
                    let count: Int = Int.random(in: 1...(16 << seed), using: &random)
                    receiver.take(Array(bytes.prefix(count)))
                    bytes = bytes.dropFirst(count)
                } while !bytes.isEmpty
            }
            for _ in 0..<4 {
                carry(from: server, to: client)
                client.session.judge(isAccepted: true)
                carry(from: client, to: server)
            }
            try server.session.encrypt(message[...])
            server.session.shutDown()
            carry(from: server, to: client)
            #expect(client.received == message && client.session.hasEnded && client.cause == nil, "seed \(seed)")
        }
    }

    @Test func aDamagedRecordEndsTheSessionAfterTheDataBeforeIt() throws {
        let pair: Pair = try Pair(own.settings(.client), own.settings(.server))
        for byte: UInt8 in 1...2 { try pair.client.session.encrypt([byte]) }
        var bytes: [UInt8] = pair.client.session.takeOutput()
        bytes[bytes.count - 1] ^= 1
        pair.server.take(bytes)
        #expect(pair.server.received == [1] && pair.server.cause == .other)
        #expect(throws: TLSError.self) { try pair.server.session.encrypt([3]) }
    }

    /// A ticket holds the client's certificate, so a large one fills more than a record.
    @Test func dataWaitsForTheRestOfATicket() throws {
        let large: Identity = try Identity("large", by: own, flags: "-addext nsComment=" + String(repeating: "a", count: 17_000))
        let client: Pair.Side = try Pair.Side(TLSContext(large.settings(.client, trusting: own)))
        let server: Pair.Side = try Pair.Side(TLSContext(own.settings(.server)))
        for _ in 0..<2 {
            client.take(server.session.takeOutput())
            server.take(client.session.takeOutput())
        }
        let ticket: [UInt8] = server.session.takeOutput()
        client.take(ticket.dropLast())
        for byte: UInt8 in 1...2 { try client.session.encrypt([byte]) }
        client.take(ticket.suffix(1))
        server.take(client.session.takeOutput())
        #expect(server.received == [1, 2])
    }

    @Test func anErrorOfOtherWorkOnTheThreadFailsNoSession() throws {
        let pair: Pair = try Pair(own.settings(.client), own.settings(.server))
        try pair.client.session.encrypt([7])
        for byte in pair.client.session.takeOutput() {
            #expect(AlternativeName.all(inDER: [1, 2, 3]).isEmpty)
            pair.server.take([byte])
        }
        #expect(pair.works && pair.server.received == [7])
    }

    @Test(arguments: [TLSVersion.tls12, .tls13]) func aProbersRefusalEndsTheHandshake(version: TLSVersion) throws {
        let pair: Pair = try Pair(own.settings(.prober), own.settings(.server), version: version)
        #expect(try pair.client.session.awaitsVerdict && pair.client.session.serverChain == own.der)
        #expect(pair.client.session.peerCertificate == nil)
        pair.client.session.judge(isAccepted: false)
        pair.exchange()
        #expect(pair.client.cause == .untrustedCertificate && pair.server.cause == .alert(.badCertificate))
    }

    /// No server on OpenSSL would show such a certificate, so `digitalSignature` becomes `keyAgreement` on the way.
    @Test func anECDSACertificateThatMayNotSignIsNamedInTLS12() throws {
        var settings: TLSSettings = try Identity("usage", flags: "-addext keyUsage=digitalSignature").settings(.server)
        settings.maximumVersion = .tls12
        let (client, server): (Pair.Side, Pair.Side) = try (Pair.Side(TLSContext(own.settings(.prober))), Pair.Side(TLSContext(settings)))
        client.take([])
        server.take(client.session.takeOutput())
        client.take(server.session.takeOutput().replacing([4, 4, 3, 2, 7, 0x80], with: [4, 4, 3, 2, 3, 0x08]))
        client.session.judge(isAccepted: true)
        client.take([])
        #expect(client.cause == .keyUsage)
    }

    @Test func aServerWithoutSecureRenegotiationIsHeard() throws { #expect(try prober(shown: own.der).session.awaitsVerdict) }

    @Test func aMalformedCertificateIsNamed() throws { #expect(try prober(shown: [0x30, 1, 0]).cause == .malformedCertificate) }

    @Test(arguments: [(TLSSettings.Role.server, "GET / HTTP/1.1\r\n"), (.client, "HTTP/1.1 400 Bad\r\n"), (.client, "SSH-2.0-Example\r\n")])
    func plaintextIsNamed(role: TLSSettings.Role, text: String) throws {
        let side: Pair.Side = try Pair.Side(TLSContext(own.settings(role)))
        side.take(Array(text.utf8))
        #expect(side.cause == .notTLS)
    }

    @Test(arguments: [TLSVersion.tls10, .tls11]) func anOldVersionWorksOnlyWhenItIsAllowed(version: TLSVersion) throws {
        var server: TLSSettings = own.settings(.server)
        let refused: Pair = try Pair(own.settings(.client), server, version: version)
        #expect(refused.server.cause == .unsupportedVersion && refused.client.cause == .alert(.protocolVersion))
        server.minimumVersion = .tls10
        #expect(try Pair(own.settings(.client), server, version: version).works)
    }

    @Test func aHelloFitsIntoOnePacketAndPrefersAES128() throws {
        let side: Pair.Side = try Pair.Side(TLSContext(TLSSettings(role: .prober)))
        side.take([])
        #expect((100..<600).contains(side.session.takeOutput().count))
        for (version, suite) in [(TLSVersion.tls13, "TLS_AES_128_GCM_SHA256"), (.tls12, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")] {
            #expect(try Pair(own.settings(.client), own.settings(.server), version: version).client.session.cipherSuite == suite)
        }
    }

    @Test(arguments: [(["h2", "http/1.1"], "http/1.1"), (["h2"], nil), ([], nil)])
    func aServerChoosesItsProtocolOrNone(offered: [String], chosen: String?) throws {
        var (client, server): (TLSSettings, TLSSettings) = (own.settings(.client), own.settings(.server))
        (client.applicationProtocols, server.applicationProtocols) = (offered, ["http/1.1"])
        let pair: Pair = try Pair(client, server)
        #expect(pair.works && pair.client.session.applicationProtocol == chosen)
    }

    /// Handlers run in reverse order, so this one would run after a cleanup of OpenSSL's.
    @Test func theLibraryStillWorksWhileTheProcessExits() async {
        await #expect(processExitsWith: .success) {
            atexit { do { _ = try TLSContext(TLSSettings(role: .client)) } catch { _exit(1) } }
            _ = try TLSContext(TLSSettings(role: .client))
        }
    }

    /// A prober after a hello of TLS 1.2 without extensions, and one certificate.
    private func prober(shown certificate: [UInt8]) throws -> Pair.Side {
        func counted(_ bytes: [UInt8]) -> [UInt8] { [0, UInt8(bytes.count >> 8), UInt8(bytes.count & 0xFF)] + bytes }
        let hello: [UInt8] = [3, 3] + [UInt8](repeating: 1, count: 32) + [0, 0xC0, 0x2B, 0]
        let messages: [[UInt8]] = [[2], counted(hello), [11], counted(counted(counted(certificate)))]
        let side: Pair.Side = try Pair.Side(TLSContext(TLSSettings(role: .prober)))
        side.take([22, 3, 3] + counted(Array(messages.joined())).dropFirst())
        return side
    }
}
