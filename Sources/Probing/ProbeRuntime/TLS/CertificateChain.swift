import CProbeTLS
import ClusterHealth

/// What the metrics say about a server's certificates. Times are seconds since 1970, and texts describe the leaf.
final class CertificateChain: Sendable {
    /// The earliest expiry among the certificates that the server sent.
    let earliestExpiry: Int64
    /// The certificates that count for the expiry warning. Servers keep sending certificates that no client needs, and those do not count.
    let shown: ShownCertificates
    /// The expiry of the valid path that lasts longest; nil when the chain was not verified.
    let verifiedExpiry: Int64?
    let fingerprint: String
    let subject: String
    let issuer: String
    let dnsNames: String
    let serialNumber: String

    init(_ leaf: CertificateFields, earliestExpiry: Int64, leafTerm: quorum_term, verifiedTerm: quorum_term?) {
        self.earliestExpiry = earliestExpiry
        verifiedExpiry = verifiedTerm?.expiry
        shown = ShownCertificates(verifiedTerm ?? leafTerm, leaf: leafTerm)
        fingerprint = hexadecimal(leaf.values(QUORUM_FIELD_FINGERPRINT).flatMap(\.bytes))
        subject = DistinguishedName.text(leaf.values(QUORUM_FIELD_SUBJECT))
        issuer = DistinguishedName.text(leaf.values(QUORUM_FIELD_ISSUER))
        dnsNames = leaf.values(QUORUM_FIELD_DNS_NAME).map { String(decoding: $0.bytes, as: UTF8.self) }.joined(separator: ",")
        serialNumber = hexadecimal(leaf.values(QUORUM_FIELD_SERIAL).flatMap(\.bytes).drop { $0 == 0 })
    }

    /// An estimate of this object's memory, in bytes.
    var size: Int { [subject, issuer, dnsNames, serialNumber].reduce(512) { $0 + $1.utf8.count } }
}

extension ShownCertificates {
    convenience init(_ term: quorum_term, leaf: quorum_term) {
        self.init(
            earliest: One(expiry: term.expiry, isCA: term.expiry != leaf.expiry),
            mostUrgent: One(expiry: term.warned_expiry, isCA: term.warned_expiry != leaf.expiry), warningTime: term.warning_time)
    }
}

/// The certificate fields that `CProbeTLS` reports.
struct CertificateFields: Sendable {
    private var all: [(field: Int, oid: String, bytes: [UInt8])] = []

    init(_ visit: (quorum_field_visitor, UnsafeMutableRawPointer) -> Void) {
        unsafe withUnsafeMutablePointer(to: &self) { fields in
            unsafe visit(
                { context, field, oid, bytes, count in
                    guard let context = unsafe context, let oid = unsafe oid else { return }
                    unsafe context.assumingMemoryBound(to: CertificateFields.self).pointee.all
                        .append((Int(field), String(cString: oid), Array(UnsafeBufferPointer(start: bytes, count: count))))
                }, fields)
        }
    }

    func values(_ field: Int) -> [(oid: String, bytes: [UInt8])] { all.filter { $0.field == field }.map { ($0.oid, $0.bytes) } }
}
