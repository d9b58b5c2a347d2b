import AlertmanagerAPI
import Certificates
import ExporterConfiguration
import ProbeOptions

/// The certificates that are read here only to monitor their expiry: those for the Alertmanagers, and those of `--setup.certificate`. The
/// transport and the web server track their own certificates.
struct WatchedCertificates: Sendable {
    /// The validity period of each certificate, with the certificate's name in messages.
    private(set) var terms: [(name: String, term: CertificateTerm)] = []
    private(set) var errors: [String] = []

    /// Reads the certificates. Blocks on the disk.
    init(_ configuration: NodeConfiguration) {
        // Ignore an error in `--alert.alertmanager-config-file` here, because the delivery of alerts reports it.
        if case .success(let client) = Result(catching: { try configuration.alerts.client() }) {
            if let chain = client.tls.certificate { _ = add(chain, "the client certificate for Alertmanager") }
            if let certificateAuthorities = client.tls.ca { _ = add(certificateAuthorities, "the CA of Alertmanager") }
        }
        for path in configuration.setup.certificates {
            do throws(FileProblem) {
                let text: String = String(decoding: try ConfigurationFiles.system.read(path), as: UTF8.self)
                guard add(text, "the certificate \(path.split(separator: "/").last ?? "")") else { throw FileProblem("has no certificate") }
            } catch {
                errors.append("--setup.certificate: \(path) \(error.text)")
            }
        }
    }

    private mutating func add(_ pem: String, _ name: String) -> Bool {
        guard case .success(let all) = Result(catching: { try CertificateDescription.all(in: pem) }), !all.isEmpty else { return false }
        terms.append((name, all.allSatisfy(\.isCA) ? CertificateTerm(certificateAuthorities: all) : CertificateTerm(chain: all)))
        return true
    }
}
