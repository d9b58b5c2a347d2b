import CDNSMessages

/// A query with one question and no EDNS. Source: RFC 1035, §4.1.
public struct DNSQuery: Sendable {
    public let type: RecordType
    private let afterID: [UInt8]

    /// Encodes a query. Returns nil if the name is not valid.
    public init?(name: String, type: RecordType, recordClass: RecordClass, wantsRecursion: Bool) {
        var labels = [UInt8](repeating: 0, count: Int(QUORUM_DNS_NAME))
        let count = unsafe Int(quorum_dns_encode_name(name, &labels))
        guard count > 0, !name.isEmpty, !name.utf8.contains(0) else { return nil }
        self.type = type
        let header = DNSQuery.bytes([wantsRecursion ? 0x0100 : 0, 1, 0, 0, 0])
        afterID = header + labels[..<count] + DNSQuery.bytes([type.number, recordClass.number])
    }

    public func message(id: UInt16) -> [UInt8] { DNSQuery.bytes([id]) + afterID }

    private static func bytes(_ words: [UInt16]) -> [UInt8] { words.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] } }
}
