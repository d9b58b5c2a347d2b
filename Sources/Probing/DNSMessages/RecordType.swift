/// The type of a resource record, with the fields of its data.
public struct RecordType: Equatable, Sendable, CustomStringConvertible {
    public let number: UInt16

    public static let a = RecordType(1)
    public static let ns = RecordType(2)
    public static let soa = RecordType(6)
    public static let aaaa = RecordType(28)
    public static let any = RecordType(255)
    static let opt = RecordType(41)

    private static let key: [Field] = [.u16, .u8, .u8, .base64]
    private static let digest: [Field] = [.u16, .u8, .u8, .upperHex]
    private static let signature: [Field] = [.type, .u8, .u8, .u32, .time, .time, .u16, .name, .base64]
    private static let known: [UInt16: (name: String, fields: [Field]?)] = [
        1: ("A", [.ipv4]), 2: ("NS", [.name]), 3: ("MD", [.name]), 4: ("MF", [.name]), 5: ("CNAME", [.name]),
        6: ("SOA", [.name, .name, .u32, .u32, .u32, .u32, .u32]), 7: ("MB", [.name]), 8: ("MG", [.name]), 9: ("MR", [.name]),
        10: ("NULL", nil), 12: ("PTR", [.name]), 13: ("HINFO", [.string, .string]), 14: ("MINFO", [.name, .name]),
        15: ("MX", [.u16, .name]), 16: ("TXT", [.strings]), 17: ("RP", [.name, .name]), 18: ("AFSDB", [.u16, .name]),
        19: ("X25", [.word]), 20: ("ISDN", [.strings]), 21: ("RT", [.u16, .name]), 23: ("NSAP-PTR", [.name]), 24: ("SIG", signature),
        25: ("KEY", key), 26: ("PX", [.u16, .name, .name]), 27: ("GPOS", [.word, .word, .word]), 28: ("AAAA", [.ipv6]),
        29: ("LOC", [.location]), 30: ("NXT", nil), 31: ("EID", [.upperHex]), 32: ("NIMLOC", [.upperHex]),
        33: ("SRV", [.u16, .u16, .u16, .name]), 34: ("ATMA", nil), 35: ("NAPTR", [.u16, .u16, .string, .string, .string, .name]),
        36: ("KX", [.u16, .name]), 37: ("CERT", nil), 39: ("DNAME", [.name]), 41: ("OPT", nil), 42: ("APL", nil), 43: ("DS", digest),
        44: ("SSHFP", [.u8, .u8, .upperHex]), 45: ("IPSECKEY", nil), 46: ("RRSIG", signature), 47: ("NSEC", [.name, .types]),
        48: ("DNSKEY", key), 49: ("DHCID", [.base64]), 50: ("NSEC3", [.u8, .u8, .u16, .salt, .hash, .types]),
        51: ("NSEC3PARAM", [.u8, .u8, .u16, .salt]), 52: ("TLSA", [.u8, .u8, .u8, .hex]), 53: ("SMIMEA", [.u8, .u8, .u8, .hex]),
        55: ("HIP", nil), 56: ("NINFO", [.strings]), 57: ("RKEY", key), 58: ("TALINK", [.name, .name]), 59: ("CDS", digest),
        60: ("CDNSKEY", key), 61: ("OPENPGPKEY", [.base64]), 62: ("CSYNC", [.u32, .u16, .types]), 63: ("ZONEMD", [.u32, .u8, .u8, .hex]),
        64: ("SVCB", [.u16, .name, .parameters]), 65: ("HTTPS", [.u16, .name, .parameters]), 99: ("SPF", [.strings]),
        100: ("UINFO", [.string]), 101: ("UID", [.u32]), 102: ("GID", [.u32]), 103: ("UNSPEC", nil), 104: ("NID", nil),
        105: ("L32", [.u16, .ipv4]), 106: ("L64", nil), 107: ("LP", [.u16, .name]), 108: ("EUI48", [.dashedHex]),
        109: ("EUI64", [.dashedHex]), 128: ("NXNAME", nil), 249: ("TKEY", nil), 250: ("TSIG", nil), 251: ("IXFR", nil),
        252: ("AXFR", nil), 253: ("MAILB", nil), 254: ("MAILA", nil), 255: ("ANY", nil), 256: ("URI", [.u16, .u16, .quotedRest]),
        257: ("CAA", [.u8, .word, .quotedRest]), 258: ("AVC", [.strings]), 260: ("AMTRELAY", nil), 261: ("RESINFO", [.strings]),
        32768: ("TA", digest), 32769: ("DLV", digest),
    ]

    init(_ number: UInt16) { self.number = number }

    public init?(name: String) {
        guard let number = RecordType.known.first(where: { $0.value.name == name })?.key else { return nil }
        self.number = number
    }

    public var description: String { RecordType.known[number]?.name ?? "TYPE\(number)" }

    /// Whether records of this type are printed in hexadecimal. Types 251 to 255 occur only in queries.
    public var isOpaque: Bool { fields == nil && !(251...255).contains(number) }

    /// Whether records of this type have a `RecordValue`.
    public var hasValues: Bool { fields != nil }

    var fields: [Field]? { RecordType.known[number]?.fields }
}
