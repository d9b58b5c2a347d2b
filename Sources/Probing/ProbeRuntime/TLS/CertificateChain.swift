import CProbeTLS

/// What the metrics say about a server's certificates. Times are seconds since 1970, and texts describe the leaf.
final class CertificateChain: Sendable {
    /// Among those that the server sent.
    let earliestExpiry: Int64
    /// The earliest on the path to a CA; nil when it was not verified.
    let verifiedExpiry: Int64?
    let fingerprint: String
    let subject: String
    let issuer: String
    let dnsNames: String
    let serialNumber: String

    /// Collects what the C side reports.
    final class Fields {
        var all: [(field: Int, oid: String, bytes: [UInt8])] = []
    }

    init(_ fields: Fields, earliestExpiry: Int64, verifiedExpiry: Int64?) {
        func values(_ field: Int) -> [(oid: String, bytes: [UInt8])] { fields.all.filter { $0.field == field }.map { ($0.oid, $0.bytes) } }
        self.earliestExpiry = earliestExpiry
        self.verifiedExpiry = verifiedExpiry
        fingerprint = hexadecimal(values(QUORUM_FIELD_FINGERPRINT).flatMap(\.bytes))
        subject = DistinguishedName.text(values(QUORUM_FIELD_SUBJECT))
        issuer = DistinguishedName.text(values(QUORUM_FIELD_ISSUER))
        dnsNames = values(QUORUM_FIELD_DNS_NAME).map { String(decoding: $0.bytes, as: UTF8.self) }.joined(separator: ",")
        serialNumber = hexadecimal(values(QUORUM_FIELD_SERIAL).flatMap(\.bytes).drop { $0 == 0 })
    }

    convenience init(parsed: OpaquePointer, verifiedExpiry: Int64?) {
        let fields = Fields()
        unsafe quorum_chain_visit_leaf(
            parsed,
            { context, field, oid, bytes, count in
                guard let context = unsafe context, let oid = unsafe oid else { return }
                unsafe Unmanaged<Fields>.fromOpaque(context).takeUnretainedValue().all
                    .append((Int(field), String(cString: oid), Array(UnsafeBufferPointer(start: bytes, count: count))))
            }, Unmanaged.passUnretained(fields).toOpaque())
        self.init(fields, earliestExpiry: unsafe quorum_chain_expiry(parsed), verifiedExpiry: verifiedExpiry)
    }

    /// Roughly, in bytes.
    var size: Int { [subject, issuer, dnsNames, serialNumber].reduce(512) { $0 + $1.utf8.count } }

    /// The expiry to warn of. Servers keep sending expired certificates that no client needs, and those do not count.
    func expiry(at now: Int64) -> Int64 { earliestExpiry < now ? verifiedExpiry ?? earliestExpiry : earliestExpiry }
}
