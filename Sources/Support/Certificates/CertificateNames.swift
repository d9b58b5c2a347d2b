import Foundation

/// The URIs that identify a certificate's owner, such as a member, among its subject alternative names.
///
/// Cluster and name are percent-encoded except for letters, digits, `-`, `.`, `_` and `~`.
public enum CertificateNames {
    /// The URI that a node's certificate must carry.
    public static func node(_ name: String, cluster: String) -> String { "\(ca(of: cluster))/node/\(encoded(name))" }

    /// The URI in the certificate of a web client, such as Prometheus. This URI does not authenticate a member.
    public static func client(_ name: String, cluster: String) -> String { "\(ca(of: cluster))/client/\(encoded(name))" }

    /// The URI of a cluster's CA.
    public static func ca(of cluster: String) -> String { scheme + encoded(cluster) }

    /// The cluster that a CA's URI names; nil for any other URI, and for a name that `serve` would not take.
    static func cluster(ofCA uri: String) -> String? {
        guard uri.hasPrefix(scheme) else { return nil }
        let name = String(uri.dropFirst(scheme.count))
        return isName(name) ? name : nil
    }

    /// Whether `serve` takes this as the name of a cluster or of a member.
    static func isName(_ text: String) -> Bool {
        (1...63).contains(text.utf8.count) && text.unicodeScalars.allSatisfy { unreserved.contains($0) && $0 != "~" }
    }

    private static let scheme = "quorum://"

    private static let unreserved: CharacterSet = CharacterSet(
        charactersIn: "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~")

    private static func encoded(_ text: String) -> String { text.addingPercentEncoding(withAllowedCharacters: unreserved) ?? text }
}
