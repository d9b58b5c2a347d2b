extension Address {
    /// The `http` or `https` URL for a `ws` or `wss` URL; nil for any other text. Source: RFC 6455, §3.
    public static func handshakeURL(ofWebSocket text: String) -> String? {
        let bytes: ArraySlice<UInt8> = Array(text.utf8)[...]
        guard bytes.prefix(5).equals(lowercase: "ws://") || bytes.prefix(6).equals(lowercase: "wss://") else { return nil }
        return "http" + bytes.dropFirst(2).text
    }

    /// Decodes the parameter `target` of `/probe` again, because some clients encode it twice, which leaves `https%3A%2F%2Fshop.example`.
    ///
    /// Only an address without a colon or slash of its own is decoded, because the escapes in a URL's path are part of it.
    public static func decoded(parameter text: String) -> String {
        func hasSeparator(_ bytes: some Sequence<UInt8>) -> Bool { bytes.contains { $0 == .colon || $0 == .slash } }
        guard !hasSeparator(text.utf8) else { return text }
        let decoded: [UInt8] = Array(text.utf8)[...].percentDecoded
        return hasSeparator(decoded) ? decoded[...].text : text
    }
}
