import FoundationEssentials

/// A name and a password, as `Basic` authentication sends them (RFC 7617).
struct Credentials: Equatable {
    let name: String
    let password: [UInt8]

    /// Parses an `Authorization` header. Returns nil unless it has well-formed `Basic` credentials.
    init?(_ authorization: String) {
        let words = authorization.split(separator: " ", maxSplits: 1)
        guard words.count == 2, words[0].lowercased() == "basic", let data = Data(base64Encoded: String(words[1])) else { return nil }
        let bytes = Array(data)
        guard let colon = bytes.firstIndex(of: 0x3A) else { return nil }
        name = String(decoding: bytes[..<colon], as: UTF8.self)
        password = Array(bytes[(colon + 1)...])
    }
}
