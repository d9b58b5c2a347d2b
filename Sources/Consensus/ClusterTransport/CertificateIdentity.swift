import Certificates

/// Finds out which member a DER certificate belongs to. The member is named by a URI among the certificate's subject alternative names.
enum CertificateIdentity {
    /// The subject alternative URIs, in the certificate's order.
    static func uris(of certificate: [UInt8]) -> [String] {
        AlternativeName.all(inDER: certificate).compactMap { name in
            if case .uri(let uri) = name { uri } else { nil }
        }
    }

    /// Why a certificate is not valid for the named node, or nil if it is valid.
    static func problem(of certificate: [UInt8]?, cluster: String, name: String) -> String? {
        guard let certificate else { return "no certificate was shown" }
        let expected = CertificateNames.node(name, cluster: cluster)
        let found = uris(of: certificate)
        if found.contains(expected) { return nil }
        let names = found.isEmpty ? "nobody" : found.prefix(4).joined(separator: ", ")
        return "the certificate is for \(names), not for \(expected)"
    }
}
