import ClusterTransport
import Foundation
import TLS
import WireFormat

/// A dialler with TLS files and a hello of the test's choice.
enum TLSPeer {
    /// Dials, says the hello and listens until the other side ends the connection.
    ///
    /// - Returns: the frames that came.
    static func greet(_ address: String, files: TransportSecurity.TLSFiles, hello: Hello, showing: Bool = true) async throws -> [Frame] {
        try await RawPeer.dial(address, saying: RawPeer.framed(.hello(hello)), tls: context(files, showing: showing)).framesUntilClosed()
    }

    /// - Parameter showing: whether to show the certificate.
    static func context(_ files: TransportSecurity.TLSFiles, showing: Bool = true) throws -> TLSContext {
        var settings = TLSSettings(role: .client)
        settings.certificateAuthorities = try read(files.ca)
        if showing { (settings.chain, settings.key) = (try read(files.certificate), try read(files.key)) }
        return try TLSContext(settings)
    }

    /// The other end of such a connection. It asks for no certificate.
    static func server(_ files: TransportSecurity.TLSFiles, version: TLSVersion = .tls13) throws -> TLSContext {
        var settings = TLSSettings(role: .server)
        (settings.chain, settings.key) = (try read(files.certificate), try read(files.key))
        (settings.minimumVersion, settings.maximumVersion) = (version, version)
        return try TLSContext(settings)
    }

    private static func read(_ path: String) throws -> [UInt8] { Array(try Data(contentsOf: URL(filePath: path))) }
}
