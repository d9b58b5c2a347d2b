import CCertificates
import Glibc

/// A certificate as people read it.
public struct CertificateDescription: Equatable, Sendable {
    public var name = ""
    public var issuer = ""
    /// URIs, host names and IP addresses that it speaks for.
    public var names: [String] = []
    /// The first second of its validity, since 1970.
    public var notBeforeSeconds: Int64 = 0
    /// The last one.
    public var notAfterSeconds: Int64 = 0
    /// Whether it may sign others.
    public var isAuthority = false

    /// The certificates of a PEM text, in their order; none when the text holds something else.
    ///
    /// - Throws: `CertificateError` for a damaged one.
    public static func all(in pem: String) throws(CertificateError) -> [CertificateDescription] {
        var found: [CertificateDescription] = []
        while let next = try certificate(found.count, of: pem) { found.append(next) }
        return found
    }

    private static func certificate(_ index: Int, of pem: String) throws(CertificateError) -> CertificateDescription? {
        var text: UnsafeMutablePointer<CChar>?
        var reason = CertificateError.buffer
        let status = unsafe quorum_certificate_read(pem, index, &text, &reason)
        defer { unsafe free(text) }
        guard status >= 0 else { throw CertificateError(reason) }
        guard let text = unsafe text else { return nil }
        return CertificateDescription(lines: unsafe String(cString: text).split(separator: "\n", omittingEmptySubsequences: false))
    }

    private init(lines: [Substring]) {
        guard lines.count >= 5 else { return }
        notBeforeSeconds = Int64(lines[0]) ?? 0
        notAfterSeconds = Int64(lines[1]) ?? 0
        isAuthority = lines[2] == "1"
        name = String(lines[3])
        issuer = String(lines[4])
        names = lines.dropFirst(5).filter { !$0.isEmpty }.map { String($0) }
    }
}
