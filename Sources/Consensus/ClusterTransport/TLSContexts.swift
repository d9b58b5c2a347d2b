import Certificates
import Glibc
import SystemIO
import TLS
import WireFormat

/// The loaded certificates, ready for both sides of a connection.
struct TLSContexts: Sendable {
    let server: TLSContext
    let client: TLSContext
    /// The file contents from which the contexts were made, to detect a change at a reload.
    let contents: TLSContents
    /// When the other members will stop accepting this node, because either its own certificate or the last valid CA certificate expires.
    let term: CertificateTerm
    /// The trusted CAs, in DER.
    private let trusted: Set<[UInt8]>

    /// - Throws: `unusableFile` naming the file, `foreignCertificate` if the certificate does not name this member.
    init(files: TransportSecurity.TLSFiles, hello: Hello) throws(TransportConfigurationError) {
        try self.init(try TLSContents(files), of: files, hello: hello)
    }

    init(_ contents: TLSContents, of files: TransportSecurity.TLSFiles, hello: Hello) throws(TransportConfigurationError) {
        let chain = try TLSContexts.certificates(contents.certificate, of: files.certificate)
        let certificateAuthorities = try TLSContexts.certificates(contents.ca, of: files.ca)
        guard let leaf = chain.first else { throw .unusableFile(path: files.certificate, problem: TLSContexts.noCertificate) }
        let expected = CertificateNames.node(hello.memberName, cluster: hello.clusterName)
        let found = CertificateIdentity.uris(of: leaf.der)
        guard found.contains(expected) else { throw .foreignCertificate(path: files.certificate, expected: expected, found: found) }

        server = try TLSContexts.context(TLSSettings(role: .server), with: contents, of: files)
        client = try TLSContexts.context(TLSSettings(role: .client), with: contents, of: files)
        self.contents = contents
        term = CertificateTerm(chain: chain, certificateAuthorities: certificateAuthorities)
        trusted = Set(certificateAuthorities.map(\.der))
    }

    func trustsAllCAs(of other: TLSContexts) -> Bool { trusted.isSuperset(of: other.trusted) }

    private static func context(
        _ settings: TLSSettings, with contents: TLSContents, of files: TransportSecurity.TLSFiles
    ) throws(TransportConfigurationError) -> TLSContext {
        var settings = settings
        settings.chain = contents.certificate
        settings.key = contents.key
        settings.certificateAuthorities = contents.ca
        settings.minimumVersion = .tls12
        // Verify only the chain here. The certificate names a member, not a host, and that name is checked against the hello.
        settings.peerCertificates = .verified
        do {
            return try TLSContext(settings)
        } catch {
            switch error {
            case .noCertificate: throw .unusableFile(path: files.certificate, problem: noCertificate)
            case .noCA: throw .unusableFile(path: files.ca, problem: noCertificate)
            case .unusableKey:
                throw .unusableFile(path: files.key, problem: "contains no private key that can be used; one with a passphrase cannot")
            case .foreignKey:
                throw .unusableFile(path: files.key, problem: "this private key does not belong to the certificate in \(files.certificate)")
            case .refused(let reason): throw .unusableFile(path: files.certificate, problem: reason)
            }
        }
    }

    private static let noCertificate = "contains no certificate"

    private static func certificates(_ bytes: [UInt8], of path: String) throws(TransportConfigurationError) -> [CertificateDescription] {
        do {
            return try CertificateDescription.all(in: String(decoding: bytes, as: UTF8.self))
        } catch {
            throw .unusableFile(path: path, problem: noCertificate)
        }
    }
}

extension TransportSecurity.TLSFiles {
    /// Checks that the other members would accept the certificate, assuming that they trust the same CA.
    ///
    /// - Throws: `unusableFile` naming the certificate, or a file that cannot be read.
    public func checkAcceptance() throws(TransportConfigurationError) { try TLSContents(self).checkAcceptance(of: self) }
}

extension TLSContents {
    /// Checks that the other members would accept the certificate in these contents, assuming that they trust the same CA.
    func checkAcceptance(of files: TransportSecurity.TLSFiles) throws(TransportConfigurationError) {
        let chain = String(decoding: certificate, as: UTF8.self)
        switch CertificateAcceptance(ofChain: chain, by: String(decoding: ca, as: UTF8.self)) {
        case .accepted: return
        case .foreign:
            throw .unusableFile(path: files.certificate, problem: "this certificate was not issued by the CA in \(files.ca)")
        case .refused(let reason):
            throw .unusableFile(path: files.certificate, problem: "other members would refuse it: \(reason)")
        }
    }
}

/// The contents of a member's certificate, key and CA files.
struct TLSContents: Equatable, Sendable {
    let certificate: [UInt8]
    let key: [UInt8]
    let ca: [UInt8]

    /// - Throws: `unusableFile` naming the file that cannot be read.
    init(_ files: TransportSecurity.TLSFiles) throws(TransportConfigurationError) {
        certificate = try TLSContents.read(files.certificate)
        key = try TLSContents.read(files.key)
        ca = try TLSContents.read(files.ca)
    }

    /// The largest file that is read.
    static let maximumBytes = 1 << 20

    private static func read(_ path: String) throws(TransportConfigurationError) -> [UInt8] {
        // O_NONBLOCK keeps the call from hanging if the path is a named pipe.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw .unusableFile(path: path, problem: "cannot be read: \(fileReason(errno))") }
        defer { close(descriptor) }
        do {
            return try readToEnd(descriptor, maximumBytes: maximumBytes)
        } catch {
            switch error {
            case .failed(let code): throw .unusableFile(path: path, problem: "cannot be read: \(fileReason(code))")
            case .tooLarge: throw .unusableFile(path: path, problem: "is larger than \(maximumBytes) bytes")
            }
        }
    }
}
