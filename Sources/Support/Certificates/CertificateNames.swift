/// The URIs that identify a certificate's owner, such as a member, among its subject alternative names.
///
/// Cluster and name are percent-encoded except for letters, digits, `-`, `.`, `_` and `~`.
public enum CertificateNames {
    /// The URI that a node's certificate must carry.
    public static func node(_ name: String, cluster: String) -> String { "\(authority(of: cluster))/node/\(encoded(name))" }

    /// The URI in the certificate of a web client, such as Prometheus. This URI does not authenticate a member.
    public static func client(_ name: String, cluster: String) -> String { "\(authority(of: cluster))/client/\(encoded(name))" }

    /// The URI of a cluster's CA.
    public static func authority(of cluster: String) -> String { scheme + encoded(cluster) }

    /// The cluster that a CA's URI names; nil for any other URI, and for a name that `serve` would not take.
    static func cluster(ofAuthority uri: String) -> String? {
        guard uri.hasPrefix(scheme) else { return nil }
        let name = String(uri.dropFirst(scheme.count))
        return isName(name) ? name : nil
    }

    /// Whether `serve` takes this as the name of a cluster or of a member.
    static func isName(_ text: String) -> Bool {
        (1...63).contains(text.utf8.count) && text.utf8.allSatisfy { isUnreserved($0) && $0 != UInt8(ascii: "~") }
    }

    private static let scheme = "quorum://"

    private static func encoded(_ text: String) -> String {
        var result = ""
        for byte in text.utf8 {
            if isUnreserved(byte) {
                result.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                let digits = String(byte, radix: 16, uppercase: true)
                result += digits.count == 1 ? "%0" + digits : "%" + digits
            }
        }
        return result
    }

    private static func isUnreserved(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
            UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "~"):
            true
        default: false
        }
    }
}
