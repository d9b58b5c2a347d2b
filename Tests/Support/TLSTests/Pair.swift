import TLS

/// Two sessions that talk in memory. `init` shakes hands as far as it goes.
struct Pair {
    let client: Side
    let server: Side

    final class Side {
        let session: TLSSession
        var received: [UInt8] = []
        var cause: TLSError.Cause?

        init(_ context: TLSContext) throws { session = try TLSSession(context) }

        func take(_ bytes: [UInt8]) {
            do { try session.decrypt(bytes[...], into: &received) } catch { cause = error.cause }
        }
    }

    init(_ client: TLSSettings, _ server: TLSSettings, version: TLSVersion = .tls13) throws {
        var client: TLSSettings = client
        (client.minimumVersion, client.maximumVersion) = (version, version)
        (self.client, self.server) = try (Side(TLSContext(client)), Side(TLSContext(server)))
        exchange()
    }

    var works: Bool { [client, server].allSatisfy { $0.session.isEstablished && $0.cause == nil } }

    func exchange() {
        for _ in 0..<4 {
            client.take(server.session.takeOutput())
            server.take(client.session.takeOutput())
        }
    }
}
