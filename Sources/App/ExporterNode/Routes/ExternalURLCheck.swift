import Certificates
import ExporterConfiguration
import NameResolution
import ProbeHTTP
import StatusDocuments

extension NodeConfiguration.Web {
    /// A warning if the web certificate is not valid for the host in this node's automatically derived URL. Otherwise nil.
    ///
    /// The node only warns and does not change the URL, because service discovery turns the URL into the `instance` label. An explicit
    /// `--web.external-url` is not checked, because it may belong to a proxy.
    var certificateWarning: String? {
        guard isExternalURLDerived, let pem = file?.tls?.certificate.bytes, let url = HTTPURL(externalURL) else { return nil }
        let names: [String]
        do {
            names = try CertificateDescription.all(in: String(decoding: pem, as: UTF8.self)).first?.names ?? []
        } catch {
            // The web server reports a damaged certificate.
            return nil
        }
        guard !names.contains(where: { Self.covers($0.lowercased(), url.host.lowercased()) }) else { return nil }
        let name = names.first { !$0.contains("/") && !$0.contains("*") } ?? "NAME"
        return "the web certificate is not valid for \(url.host), so runbook links and /http_sd fail the certificate check. "
            + "Set --web.external-url, such as https://\(HTTPURL.authority(host: name.printable, port: url.port))"
    }

    private static func covers(_ name: String, _ host: String) -> Bool {
        if let address = NetworkAddress(numeric: host) { return address == NetworkAddress(numeric: name) }
        return name == host || name == "*" + host.drop { $0 != "." }
    }
}
