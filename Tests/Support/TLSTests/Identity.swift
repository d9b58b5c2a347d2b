import Certificates
import Foundation
import TLS
import TestSupport
import Testing

/// A certificate and its key, made by the `openssl` program, which also makes weak ones.
struct Identity {
    let certificate: String
    let key: String

    static let p256: String = "ec -pkeyopt ec_paramgen_curve:P-256"

    init(_ name: String, by issuer: Identity? = nil, key type: String = p256, flags: String = "") throws {
        (certificate, key) = try withTemporaryFolder { folder in
            if let issuer { try Data((issuer.certificate + issuer.key).utf8).write(to: folder.appending(path: "ca")) }
            let signer: String = issuer == nil ? "" : "-CA ca -CAkey ca"
            let protection: String = flags.contains("-passout") ? "" : "-nodes"
            let process: Process = try openssl(
                "req -x509 -newkey \(type) \(protection) -keyout key -out pem -subj /CN=\(name) \(signer) \(flags)", in: folder)
            process.waitUntilExit()
            return try (
                String(contentsOf: folder.appending(path: "pem"), encoding: .utf8),
                String(contentsOf: folder.appending(path: "key"), encoding: .utf8)
            )
        }
    }

    var der: [UInt8] { get throws { try #require(CertificateDescription.all(in: certificate).first).der } }

    func settings(_ role: TLSSettings.Role, trusting ca: Identity? = nil) -> TLSSettings {
        var settings: TLSSettings = TLSSettings(role: role)
        (settings.chain, settings.key) = (Array(certificate.utf8), Array(key.utf8))
        (settings.certificateAuthorities, settings.peerCertificates) = (Array((ca ?? self).certificate.utf8), .verified)
        return settings
    }
}

/// Starts the program, which writes to the file `log`.
func openssl(_ words: String, in folder: URL, input: Pipe = Pipe()) throws -> Process {
    let process: Process = Process()
    try Data().write(to: folder.appending(path: "log"))
    let log: FileHandle = try FileHandle(forWritingTo: folder.appending(path: "log"))
    process.executableURL = URL(filePath: "/usr/bin/openssl")
    process.arguments = words.split(separator: " ").map(String.init)
    process.currentDirectoryURL = folder
    (process.standardInput, process.standardOutput, process.standardError) = (input, log, log)
    try process.run()
    return process
}
