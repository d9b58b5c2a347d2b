import Diagnostics
import ProbeOptions
public import ProbeRuntime

extension ErrorResponse {
    private static let shownBytes: Int = 512
    /// How many bytes of a plain and of a compressed body are kept. Both exceed `shownBytes`, so that a secret which crosses the end of the
    /// shown text is still recognised, and so that a compressed body yields enough text.
    private static let plainBytes: Int = 640
    private static let compressedBytes: Int = 1_024
    /// More of a compressed HTML page is kept, because its text may follow a long `<head>`.
    private static let compressedPageBytes: Int = 8 << 10
    private static let maximumHeaderScalars: Int = 128
    private static let harmlessHeaders: [String] = [
        "Content-Type", "Server", "Via", "Retry-After", "X-Request-Id", "Request-Id", "X-Correlation-Id", "Traceparent", "X-Trace-Id",
        "X-Amzn-RequestId", "X-Amz-Request-Id", "X-Amz-Cf-Id", "X-Azure-Ref", "CF-Ray", "X-Cache",
    ]

    init(_ head: ResponseHead) {
        let status: String = "\(head.version) \(head.status)" + (head.phrase.isEmpty ? "" : " \(head.phrase)")
        let headers: [String] = Self.harmlessHeaders.compactMap { name in head.headers[name].map { "\(name): \($0)" } }
        var decode: (@Sendable ([UInt8]) -> [UInt8]?)?
        if let coding = ContentCoding(of: head) {
            decode = { coding.decode($0, limit: $0.count * ContentCoding.gzip.largestExpansion, reserved: nil)?.content?.bytes }
        }
        self.init(
            head: ([status] + headers).map { String(Redaction.text($0).unicodeScalars.prefix(Self.maximumHeaderScalars)) }, decode: decode)
        if head.headers["Content-Type"]?.lowercased().hasPrefix("text/html") == true { page = VisibleText(limit: Self.plainBytes) }
    }

    /// Keeps the beginning of the body, from the bytes that the probe reads anyway.
    mutating func append(_ bytes: ArraySlice<UInt8>) {
        let limit: Int = decode == nil ? Self.plainBytes : page == nil ? Self.compressedBytes : Self.compressedPageBytes
        body += bytes.prefix(limit - body.count)
        if decode == nil { page?.append(bytes) }
    }

    /// The head, an empty line and the beginning of the body, with secrets masked. The lines may have control characters. Never call this
    /// on an event loop.
    public var lines: [String] {
        let shownHead: [String] = head.map(masked)
        guard !body.isEmpty else { return shownHead }
        guard let plain = content?.prefix(Self.plainBytes), !plain.contains(0) else {
            return shownHead + ["", "(the body is not text)"]
        }
        let text: [UInt8] = Array(masked(String(decoding: plain, as: UTF8.self)).utf8)
        let isCut: Bool = text.count > Self.shownBytes || plain.count == Self.plainBytes
        let shown: String = String(decoding: text.prefix(Self.shownBytes), as: UTF8.self) + (isCut ? "…" : "")
        return shownHead + [""] + shown.split { $0 == "\n" || $0 == "\r\n" }.map { String($0) }
    }

    /// The visible text of an HTML page, or else the decoded body. Many servers declare plain text as HTML, so a body
    /// without tags keeps its lines.
    private var content: [UInt8]? {
        guard let decoded = (decode ?? { $0 })(body) else { return nil }
        guard var page, decoded.contains(UInt8(ascii: "<")) else { return decoded }
        if decode != nil { page.append(decoded[...]) }
        return page.bytes.isEmpty ? decoded : page.bytes
    }

    private func masked(_ text: String) -> String { Self.maskingFields(Redaction.text(Secret.masking(secrets, in: text))) }

    /// Masks what follows a suspicious name, as in `"token": "…"`, `password=…` and `Bearer …`.
    private static func maskingFields(_ text: String) -> String {
        var result: String = ""
        var rest: Substring = text[...]
        while !rest.isEmpty {
            let word: Substring = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "-" }
            let gap: Substring = rest[word.endIndex...].prefix { " :=\"'\\".contains($0) }
            let end: Substring.Index = max(gap.endIndex, rest.index(after: rest.startIndex))
            result += rest[..<end]
            rest = rest[end...]
            let isField: Bool = gap.contains { $0 == ":" || $0 == "=" }
            let isSuspicious: Bool = Redaction.suggestsSecret(name: String(word)) || Redaction.isSecret(name: String(word))
            guard (isField && isSuspicious && word.lowercased() != "unauthorized") || word == "Bearer" else { continue }
            let ends: String = gap.last == "\"" ? "\"" : gap.last == "'" ? "'" : "\"&,<}"
            let value: Substring = rest.prefix { !ends.contains($0) && !$0.isNewline }
            if !value.isEmpty { result += "xxxxx" }
            rest = rest[value.endIndex...]
        }
        return result
    }
}
