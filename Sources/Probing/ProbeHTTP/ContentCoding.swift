import Zlib

/// How a response says that its body is compressed. Source: RFC 9110, §8.4.1.
public enum ContentCoding: Equatable, Sendable {
    case gzip, deflate
    /// A proxy has compressed a compressed body again.
    indirect case stacked(outer: ContentCoding, inner: ContentCoding)
    /// Brotli, Zstandard, or too many codings on top of each other.
    case unsupported

    /// A body after `decode`.
    public struct Decoded: Sendable {
        /// Nil if the decoded body exceeds the limit, or does not fit into the memory budget.
        public let content: ResponseBody.Content?
        public let length: Int
        public let exceedsLimit: Bool
    }

    private static let maximumLayers: Int = 3
    private static let names: [String: ContentCoding] = [
        "gzip": .gzip, "x-gzip": .gzip, "deflate": .deflate, "br": .unsupported, "zstd": .unsupported,
    ]

    /// Reads the response's `Content-Encoding`. Returns nil for an empty or uncompressed body. Unknown words such as `none` or `UTF-8` are
    /// ignored, as in browsers.
    public init?(of head: ResponseHead) {
        let words: [Substring] = head.headers.values(of: "Content-Encoding").flatMap { $0.split { $0 == "," || $0 == " " } }
        let codings: [ContentCoding] = words.compactMap { Self.names[$0.lowercased()] }
        guard let first = codings.first, head.contentLength != 0 else { return nil }
        let isSupported: Bool = codings.count <= Self.maximumLayers && !codings.contains(.unsupported)
        self = isSupported ? codings.dropFirst().reduce(first) { .stacked(outer: $1, inner: $0) } : .unsupported
    }

    /// The largest factor by which decompression can multiply a body's size.
    public var largestExpansion: Int { if case .stacked(_, let inner) = self { 1_032 * inner.largestExpansion } else { 1_032 } }

    /// Decodes a whole body up to any damage, as browsers do. Never call this on an event loop.
    ///
    /// - Returns: nil when the bytes are not in this coding at all.
    public func decode(_ bytes: [UInt8], limit: Int, reserved: MemoryBudget.Reservation?) -> Decoded? {
        if case .stacked(let outer, let inner) = self {
            let peeled: Decoded? = outer.decode(bytes, limit: limit, reserved: reserved)
            // If the inner coding fails, keep the outer one's result, because some proxies only repeat the header.
            return peeled?.content.flatMap { inner.decode($0.bytes, limit: limit, reserved: reserved) } ?? peeled
        }
        guard self != .unsupported, bytes.count >= 2 else { return nil }
        // Servers send `deflate` with or without zlib's header. Source: RFC 1950, §2.2.
        let hasHeader: Bool = self == .deflate && bytes[0] & 0x0F == 8 && (Int(bytes[0]) << 8 | Int(bytes[1])) % 31 == 0
        var body: ResponseBody = ResponseBody(
            limit: limit, compression: self == .gzip ? .gzip : .deflate, keptIn: .shared, reserved: reserved)
        body.append(bytes.dropFirst(hasHeader ? 2 : 0))
        do {
            while body.hasBacklog, !body.exceedsLimit { try body.step() }
        } catch .corrupt {
            body.salvage()
        } catch {
            return Decoded(content: nil, length: 0, exceedsLimit: false)
        }
        // Plain text can look like the beginning of a raw deflate stream. So a partly decoded body normally counts only if it has a gzip or
        // zlib header.
        let isRecognised: Bool = body.isComplete || body.exceedsLimit || (body.length > 0 && (self == .gzip || hasHeader))
        return isRecognised ? Decoded(content: body.content, length: body.length, exceedsLimit: body.exceedsLimit) : nil
    }
}
