import Foundation

/// Authorities and members' certificates, made by the `openssl` command in a temporary folder that goes with it.
public final class CertificateFolder: Sendable {
    private let folder: String

    /// What a member is given, as paths of PEM files.
    public struct Files: Sendable {
        public let certificate: String
        public let key: String
        public let ca: String

        /// The flags that name them.
        public var flags: [String] {
            [
                "--cluster.tls-certificate=\(certificate)", "--cluster.tls-key=\(key)", "--cluster.tls-authority=\(ca)",
            ]
        }
    }

    public init() throws { folder = try TemporaryFolder.make() }

    deinit {
        do {
            try FileManager.default.removeItem(atPath: folder)
        } catch {
            print("left behind: \(folder): \(error)")
        }
    }

    /// Makes a self-signed authority, for 30 days.
    /// - Throws: `HarnessError` with what the command said.
    public func makeAuthority(_ name: String) throws {
        try openssl(
            ["req", "-x509"] + CertificateFolder.newKey + ["-days", "30", "-subj", "/CN=\(name)"]
                + ["-keyout", path("\(name).key"), "-out", path("\(name).pem")])
    }

    /// Makes an authority that another one has signed, for 30 days.
    /// - Throws: `HarnessError` with what the command said.
    public func makeAuthority(_ name: String, signedBy root: String) throws {
        try sign(name, "basicConstraints=critical,CA:TRUE", by: root, days: 30)
    }

    /// Puts certificates into one file, in their order.
    public func join(_ names: [String], as name: String) throws {
        let texts = try names.map { try String(contentsOfFile: path("\($0).pem"), encoding: .utf8) }
        try Data(texts.joined().utf8).write(to: URL(filePath: path("\(name).pem")))
    }

    /// A certificate with one subject alternative URI, for `days`, and the files a member with it is given.
    /// - Parameters:
    ///   - ca: who signs it.
    ///   - names: further alternative names, such as `IP:127.0.0.1`.
    ///   - trusted: the authority the member trusts; the same one when nil.
    /// - Throws: `HarnessError` with what the command said.
    public func issue(
        _ file: String, uri: String, names: [String] = [], by ca: String, trusting trusted: String? = nil,
        days: Int = 10
    ) throws -> Files {
        let all = (["URI:\(uri)"] + names).joined(separator: ",")
        try sign(file, "subjectAltName=\(all)\nextendedKeyUsage=serverAuth,clientAuth", by: ca, days: days)
        return Files(certificate: path("\(file).pem"), key: path("\(file).key"), ca: path("\(trusted ?? ca).pem"))
    }

    private func sign(_ file: String, _ content: String, by ca: String, days: Int) throws {
        let extensions = path("\(file).ext")
        try Data((content + "\n").utf8).write(to: URL(filePath: extensions))
        try openssl(
            ["req"] + CertificateFolder.newKey
                + ["-subj", "/CN=\(file)", "-keyout", path("\(file).key"), "-out", path("\(file).csr")])
        try openssl([
            "x509", "-req", "-in", path("\(file).csr"), "-CA", path("\(ca).pem"), "-CAkey", path("\(ca).key"),
            "-CAcreateserial", "-days", "\(days)", "-extfile", extensions, "-out", path("\(file).pem"),
        ])
    }

    private static let newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]

    private func path(_ name: String) -> String { "\(folder)/\(name)" }

    private func openssl(_ arguments: [String]) throws { try SystemCommand.run(["openssl"] + arguments) }
}
