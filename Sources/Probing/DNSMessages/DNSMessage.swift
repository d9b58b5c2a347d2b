import CDNSMessages

/// A received DNS message, parsed by libresolv. Source: RFC 1035, §4.1.
public struct DNSMessage: Sendable {
    public let answers: [Record]
    public let authorities: [Record]
    public let additionals: [Record]
    let bytes: [UInt8]

    public struct Record: Sendable {
        public let type: RecordType
        public let recordClass: RecordClass
        public let ttlSeconds: UInt32
        /// The record's data. The slice's indices are offsets in the message.
        public let data: ArraySlice<UInt8>
        let nameOffset: Int
    }

    private static let shortestRecord = 11

    /// Parses a message, or returns nil if it is malformed. The data of a record is checked only by `text(of:)`.
    public init?(_ bytes: [UInt8]) {
        var found = [quorum_dns_record](repeating: quorum_dns_record(), count: bytes.count / DNSMessage.shortestRecord)
        let count = unsafe quorum_dns_records(bytes, Int32(clamping: bytes.count), &found, Int32(clamping: found.count))
        guard count >= 0 else { return nil }
        func section(_ number: UInt16) -> [Record] {
            found.filter { $0.section == number }.map {
                Record(
                    type: RecordType($0.type), recordClass: RecordClass($0.record_class), ttlSeconds: $0.ttl,
                    data: bytes[Int($0.data)...].prefix(Int($0.length)), nameOffset: Int($0.name))
            }
        }
        answers = section(1)
        authorities = section(2)
        additionals = section(3)
        self.bytes = bytes
    }

    public var isTruncated: Bool { Self.isTruncated(bytes) }

    /// Whether the header says that the message is truncated. The rest of such a message may be malformed.
    public static func isTruncated(_ bytes: [UInt8]) -> Bool { bytes.count > 2 && bytes[2] & 0x02 != 0 }

    /// Whether the server has neither authority for the name nor recursion, so that an empty response says nothing.
    public var isLame: Bool { bytes[2] & 0x04 == 0 && bytes[3] & 0x80 == 0 }

    /// The response code, with the upper bits that EDNS adds. Source: RFC 6891, §6.1.3.
    public var responseCode: ResponseCode {
        let upper = additionals.last { $0.type == .opt }.map { UInt16($0.ttlSeconds >> 24) } ?? 0
        return ResponseCode(upper << 4 | UInt16(bytes[3] & 0x0F))
    }

    /// The serial number of the last SOA record among the answers.
    public var zoneSerial: UInt32? {
        answers.last { $0.type == .soa }.map { UInt32($0.data.suffix(20).prefix(4).bigEndianValue) }
    }

    /// The record as a line of a zone file, in the form that blackbox_exporter matches: `shop.test.\t60\tIN\tMX\t10 mail.shop.test.`
    /// - Returns: nil if the record's data is malformed.
    public func text(of record: Record) -> String? {
        var owner = FieldReader(message: bytes, rest: bytes[record.nameOffset...])
        guard let name = owner.text(of: .name) else { return nil }
        if record.type == .opt {
            let version = record.ttlSeconds >> 16 & 0xFF
            let flags = record.ttlSeconds & 0x8000 == 0 ? "" : " do"
            return "\n;; OPT PSEUDOSECTION:\n; EDNS: version \(version); flags:\(flags); udp: \(record.recordClass.number)"
        }
        let start = "\(name)\t\(record.ttlSeconds)\t"
        guard record.type.hasValues else {
            // Use the generic form for unknown record types. Source: RFC 3597, §5.
            return start + "CLASS\(record.recordClass.number)\tTYPE\(record.type.number)\t\\# \(record.data.count) \(record.data.hex)"
        }
        return data(of: record).map { start + "\(record.recordClass)\t\(record.type)\t" + $0 }
    }

    /// The record's data as in a zone file, such as `10 mail.shop.test.` Nil if the data is malformed, or if its type has no known fields.
    public func data(of record: Record) -> String? {
        guard let fields = record.type.fields else { return nil }
        var reader = FieldReader(message: bytes, rest: record.data)
        return reader.text(ofAll: fields)
    }
}
