import CDNSMessages
import Glibc

/// The ways in which a zone file spells bytes.
extension ArraySlice<UInt8> {
    /// The bytes as a big-endian number. The slice must have at most four bytes.
    var bigEndianValue: Int { reduce(0) { $0 << 8 | Int($1) } }

    var hex: String { map { Int($0).padded(to: 2, radix: 16) }.joined() }

    var quoted: String { "\"" + escaping(#""\"#) + "\"" }

    var base64: String? {
        var text = [UInt8](repeating: 0, count: count / 3 * 4 + 5)
        let length = unsafe Int(quorum_dns_base64(Array(self), Int32(count), &text, Int32(text.count)))
        return length < 0 ? nil : String(decoding: text[..<length], as: UTF8.self)
    }

    /// The bytes in base32hex, without padding. Source: RFC 4648, §7.
    var base32Hex: String {
        let padded = Array(self) + [0]
        return stride(from: 0, to: count * 8, by: 5).map { (bit: Int) in
            let pair = padded[(bit / 8)...].prefix(2).bigEndianValue
            return String(pair >> (11 - bit % 8) & 31, radix: 32, uppercase: true)
        }.joined()
    }

    /// Formats the bytes as an IP address. The slice must have 4 bytes for `AF_INET`, and 16 for `AF_INET6`.
    func address(family: Int32) -> String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        unsafe inet_ntop(family, Array(self), &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8($0) }, as: UTF8.self)
    }

    /// Returns the bytes as printable ASCII. Characters in `special` get a backslash, and unprintable bytes become `\DDD`.
    /// Source: RFC 1035, §5.1.
    func escaping(_ special: String) -> String {
        var text: [UInt8] = []
        for byte in self {
            let isPrintable = byte >= 0x20 && byte < 0x7F
            if !isPrintable || special.utf8.contains(byte) { text.append(UInt8(ascii: "\\")) }
            if isPrintable { text.append(byte) } else { text += Int(byte).padded(to: 3).utf8 }
        }
        return String(decoding: text, as: UTF8.self)
    }
}

extension Int {
    func padded(to width: Int, radix: Int = 10) -> String {
        let digits = String(self, radix: radix)
        return String(repeating: "0", count: Swift.max(0, width - digits.utf8.count)) + digits
    }
}
