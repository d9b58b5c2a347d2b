import Certificates
import Glibc
import NIOCore
import NIOSSL
import WireFormat

/// The loaded certificates, ready for both sides of a connection.
struct TLSContexts: Sendable {
    let server: NIOSSLContext
    let client: NIOSSLContext
    /// The contents of the files.
    let contents: TLSContents
    /// When other members stop accepting this one, in seconds since 1970: its certificate or the last of the authorities has ended.
    let certificateExpirySeconds: Int64

    /// - Throws: `unusableFile` naming the file, `foreignCertificate` when the certificate does not speak for this member.
    init(files: TransportSecurity.TLSFiles, hello: Hello) throws(TransportConfigurationError) {
        try self.init(try TLSContents(files), of: files, hello: hello)
    }

    init(_ contents: TLSContents, of files: TransportSecurity.TLSFiles, hello: Hello) throws(TransportConfigurationError) {
        let chain = try TLSContexts.certificates(contents.certificate, of: files.certificate)
        let authorities = try TLSContexts.certificates(contents.authority, of: files.authority)
        let key = try TLSContexts.privateKey(contents.key, of: files)
        guard let leaf = chain.first else { throw .unusableFile(path: files.certificate, problem: TLSContexts.noCertificate) }
        let expected = CertificateNames.node(hello.memberName, cluster: hello.clusterName)
        let found = CertificateIdentity.uris(of: leaf)
        guard found.contains(expected) else { throw .foreignCertificate(path: files.certificate, expected: expected, found: found) }

        var serving = TLSConfiguration.makeServerConfigurationWithMTLS(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key), trustRoots: .certificates(authorities))
        serving.minimumTLSVersion = .tlsv12
        serving.shutdownTimeout = .seconds(1)
        var dialling = TLSConfiguration.makeClientConfiguration()
        dialling.certificateChain = chain.map { .certificate($0) }
        dialling.privateKey = .privateKey(key)
        dialling.trustRoots = .certificates(authorities)
        dialling.minimumTLSVersion = .tlsv12
        dialling.shutdownTimeout = .seconds(1)
        // The name in the certificate is a member's, not a host's: checked against the hello.
        dialling.certificateVerification = .noHostnameVerification

        let (server, client) = (serving, dialling)
        self.server = try TLSContexts.context(server, of: files)
        self.client = try TLSContexts.context(client, of: files)
        self.contents = contents
        let ends = chain.map { Int64($0.notValidAfter) } + [authorities.map { Int64($0.notValidAfter) }.max() ?? 0]
        certificateExpirySeconds = ends.min() ?? 0
    }

    private static func privateKey(
        _ bytes: [UInt8], of files: TransportSecurity.TLSFiles
    ) throws(TransportConfigurationError) -> NIOSSLPrivateKey {
        do {
            // Without the callback the library would ask for a passphrase at the terminal, and wait.
            return try NIOSSLPrivateKey(
                bytes: bytes, format: .pem, passphraseCallback: { (provide: NIOSSLPassphraseSetter<[UInt8]>) in provide([]) })
        } catch {
            throw .unusableFile(path: files.key, problem: "contains no private key that can be used; one with a passphrase cannot")
        }
    }

    /// Certificates and key are each readable by now. The library takes the certificates first, and then refuses a key that is not theirs.
    private static func context(
        _ configuration: TLSConfiguration, of files: TransportSecurity.TLSFiles
    ) throws(TransportConfigurationError) -> NIOSSLContext {
        do {
            return try NIOSSLContext(configuration: configuration)
        } catch NIOSSLError.failedToLoadPrivateKey {
            throw .unusableFile(path: files.key, problem: "this private key does not belong to the certificate in \(files.certificate)")
        } catch {
            throw .unusableFile(path: files.certificate, problem: "\(error)")
        }
    }

    private static let noCertificate = "contains no certificate"

    private static func certificates(_ bytes: [UInt8], of path: String) throws(TransportConfigurationError) -> [NIOSSLCertificate] {
        do {
            return try NIOSSLCertificate.fromPEMBytes(bytes)
        } catch {
            throw .unusableFile(path: path, problem: noCertificate)
        }
    }
}

extension TransportSecurity.TLSFiles {
    /// Checks that the other members would accept the certificate, since they trust the same authority.
    ///
    /// - Throws: `unusableFile` naming the certificate, or a file that cannot be read.
    public func checkAcceptance() throws(TransportConfigurationError) { try TLSContents(self).checkAcceptance(of: self) }
}

extension TLSContents {
    /// The same for contents that were read already.
    func checkAcceptance(of files: TransportSecurity.TLSFiles) throws(TransportConfigurationError) {
        let chain = String(decoding: certificate, as: UTF8.self)
        switch CertificateAcceptance(ofChain: chain, by: String(decoding: authority, as: UTF8.self)) {
        case .accepted: return
        case .foreign:
            throw .unusableFile(path: files.certificate, problem: "this certificate was not issued by the CA in \(files.authority)")
        case .refused(let reason):
            throw .unusableFile(path: files.certificate, problem: "other members would refuse it: \(reason)")
        }
    }
}

/// The bytes of the files that a member's TLS is made of.
struct TLSContents: Equatable, Sendable {
    let certificate: [UInt8]
    let key: [UInt8]
    let authority: [UInt8]

    /// - Throws: `unusableFile` naming the file that cannot be read.
    init(_ files: TransportSecurity.TLSFiles) throws(TransportConfigurationError) {
        certificate = try TLSContents.read(files.certificate)
        key = try TLSContents.read(files.key)
        authority = try TLSContents.read(files.authority)
    }

    /// The largest file that is read.
    static let maximumBytes = 1 << 20

    private static func read(_ path: String) throws(TransportConfigurationError) -> [UInt8] {
        // A pipe in the place of a file must not hold anybody up.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw .unusableFile(path: path, problem: "cannot be read: \(systemReason())") }
        defer { close(descriptor) }
        var content: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 1 << 14)
        while content.count <= maximumBytes {
            let count = unsafe chunk.withUnsafeMutableBytes { unsafe Glibc.read(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw .unusableFile(path: path, problem: "cannot be read: \(systemReason())") }
            if count == 0 { return content }
            content += chunk[..<count]
        }
        throw .unusableFile(path: path, problem: "is larger than \(maximumBytes) bytes")
    }
}

/// The system's words for `errno`.
private func systemReason() -> String {
    let number = errno
    guard let text = unsafe strerror(number) else { return "error \(number)" }
    return unsafe String(cString: text)
}
