import CCertificates

/// One field of a certificate, as the C shim reports it.
struct CertificatePart {
    /// One of `QUORUM_PART_*`.
    let kind: Int
    let number: Int64
    let bytes: [UInt8]

    var text: String { String(decoding: bytes, as: UTF8.self) }

    /// The field's text, with a question mark for each control character.
    var printable: String { String(decoding: bytes.map { $0 < 0x20 || $0 == 0x7F ? UInt8(ascii: "?") : $0 }, as: UTF8.self) }

    static func collect(_ read: (quorum_part_visitor, UnsafeMutableRawPointer) -> Void) -> [CertificatePart] {
        var parts: [CertificatePart] = []
        unsafe withUnsafeMutablePointer(to: &parts) { parts in
            unsafe read(
                { context, kind, number, bytes, count in
                    unsafe context?.assumingMemoryBound(to: [CertificatePart].self).pointee
                        .append(
                            CertificatePart(kind: Int(kind), number: number, bytes: Array(UnsafeBufferPointer(start: bytes, count: count))))
                }, parts)
        }
        return parts
    }
}
