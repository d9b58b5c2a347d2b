import Addresses

/// Reads one HTTP/1 response. Source: RFC 9112.
///
/// It accepts what browsers and Go accept and strict parsers do not: bare line feeds, extra spaces, unknown versions, folded headers, odd
/// bytes in headers, and a length that is empty, repeated or contradicted by chunking. Unlike Go, it also accepts bare line feeds in
/// chunked bodies, and `Transfer-Encoding: identity`.
struct HTTP1Parser {
    /// The bytes that followed a response with status 101. They belong to the next protocol.
    private(set) var upgradedBytes: [UInt8] = []
    private let isHeadRequest: Bool
    private var state: State = .statusLine
    private var unfinished: [UInt8] = []
    private var finishedHeaderBytes: Int = 0
    private var version: String = ""
    private var status: Int = 0
    private var phrase: String = ""
    private var fields: [(name: String, value: String)] = []
    /// Whether a folded line continues the last of `fields`.
    private var mayFold: Bool = false

    private enum State: Equatable {
        case statusLine, headers, chunkSize, chunkEnd, trailers, untilClose, done
        case data(remaining: Int, isChunk: Bool)
    }

    init(isHeadRequest: Bool) { self.isHeadRequest = isHeadRequest }

    /// The bytes received so far in status lines, headers and trailers, plus those of a line that is still incomplete.
    var headerBytes: Int { finishedHeaderBytes + unfinished.count }

    mutating func receive(_ input: ArraySlice<UInt8>) -> [ResponsePart] {
        var parts: [ResponsePart] = []
        var rest: ArraySlice<UInt8> = input
        do throws(HTTPFailure) {
            while !rest.isEmpty, state != .done { rest = rest.dropFirst(try take(rest, into: &parts)) }
            if status == 101 { upgradedBytes += rest }
        } catch {
            state = .done
            parts.append(.failure(error))
        }
        return parts
    }

    func receiveEnd() -> [ResponsePart] {
        state == .done ? [] : state == .untilClose ? [.end(trailers: HeaderFields())] : [.failure(.incomplete)]
    }

    /// Parses the next line or piece of the body from the start of `bytes`. Returns how many bytes were consumed.
    private mutating func take(_ bytes: ArraySlice<UInt8>, into parts: inout [ResponsePart]) throws(HTTPFailure) -> Int {
        switch state {
        case .untilClose:
            parts.append(.body(bytes))
            return bytes.count
        case .data(let remaining, let isChunk):
            let count: Int = min(remaining, bytes.count)
            parts.append(.body(bytes.prefix(count)))
            state = count < remaining ? .data(remaining: remaining - count, isChunk: isChunk) : isChunk ? .chunkEnd : .done
            if state == .done { parts.append(.end(trailers: HeaderFields())) }
            return count
        case .statusLine, .headers, .chunkSize, .chunkEnd, .trailers, .done:
            let piece: ArraySlice<UInt8> = bytes.firstIndex(of: .lineFeed).map { bytes[...$0] } ?? bytes
            unfinished += piece
            // Check the prefix at once, because a server of another protocol may never send a line feed.
            guard state != .statusLine || "HTTP/".utf8.starts(with: unfinished.prefix(5)) else { throw Self.invalid("status line") }
            guard piece.last == .lineFeed else { return piece.count }
            try take(line: unfinished[...], into: &parts)
            unfinished.removeAll(keepingCapacity: true)
            if state == .done { parts.append(.end(trailers: HeaderFields())) }
            return piece.count
        }
    }

    private mutating func take(line: ArraySlice<UInt8>, into parts: inout [ResponsePart]) throws(HTTPFailure) {
        let content: ArraySlice<UInt8> = line.trimmed
        if state != .chunkSize, state != .chunkEnd { finishedHeaderBytes += line.count }
        switch state {
        case .statusLine:
            let written: ArraySlice<UInt8> = content.prefix { $0 != .space }
            let code: ArraySlice<UInt8> = content[written.endIndex...].drop { $0 == .space }.prefix { $0 != .space }
            guard code.count == 3, let number = Self.number(code, radix: 10) else { throw Self.invalid("status") }
            version = written.prefix(8).text
            status = number
            fields = []
            mayFold = false
            state = .headers
            phrase = number >= 400 ? content[code.endIndex...].trimmed.text : ""
        case .headers where line.first == .space || line.first == UInt8(ascii: "\t"):
            if mayFold, !content.isEmpty { fields[fields.count - 1].value += (fields.last?.value == "" ? "" : " ") + content.text }
        case .headers where content.isEmpty:
            guard !(100..<200).contains(status) || status == 101 else { return state = .statusLine }
            parts.append(.head(try endHead()))
        case .headers: try take(field: content)
        case .chunkSize:
            guard let size = Self.number(content.prefix { $0 != .semicolon }.trimmed, radix: 16) else { throw Self.invalid("chunk size") }
            state = size > 0 ? .data(remaining: size, isChunk: true) : .trailers
        case .chunkEnd:
            guard content.isEmpty else { throw Self.invalid("chunk end") }
            state = .chunkSize
        case .trailers where content.isEmpty: state = .done
        case .trailers, .data, .untilClose, .done: break
        }
    }

    private mutating func take(field: ArraySlice<UInt8>) throws(HTTPFailure) {
        guard let colon = field.firstIndex(of: .colon) else { throw Self.invalid("header") }
        guard fields.count < ResponseHead.maximumFields else { throw .headersTooLarge }
        let name: ArraySlice<UInt8> = field[..<colon]
        let value: ArraySlice<UInt8> = field[(colon + 1)...].trimmed
        mayFold = !name.isEmpty && !name.contains(.space)
        guard mayFold else { return }
        // Percent-encode a `Location` that is not UTF-8, because converting it to a string would lose bytes of the path.
        let isForeign: Bool = name.equals(lowercase: "location") && String(validating: value, as: UTF8.self) == nil
        fields.append((name.text, isForeign ? value.percentEncoded { $0 < 128 } : value.text))
    }

    private mutating func endHead() throws(HTTPFailure) -> ResponseHead {
        var headers: HeaderFields = HeaderFields(fields)
        fields = []
        let codings: [String] =
            version == "HTTP/1.0" ? [] : headers.values(of: "Transfer-Encoding").filter { !$0.isEmpty }.map { $0.lowercased() }
        let isChunked: Bool = codings.contains { $0.hasSuffix("chunked") }
        if isChunked { headers["Content-Length"] = nil }
        let lengths: [String] = headers.values(of: "Content-Length")
        let length: Int? = lengths.first.flatMap { Self.number(Array($0.utf8)[...], radix: 10) }
        let isEmpty: Bool = status == 101 || status == 204 || status == 304
        let isFramed: Bool =
            lengths.allSatisfy { (length != nil || $0.isEmpty) && $0 == lengths[0] }
            && (length == nil || codings.allSatisfy { $0 == "identity" })
        guard isFramed || isEmpty else { throw Self.invalid("Content-Length") }
        state =
            isHeadRequest || isEmpty || length == 0
            ? .done : isChunked ? .chunkSize : length.map { .data(remaining: $0, isChunk: false) } ?? .untilClose
        return ResponseHead(
            version: version, status: status, headers: headers, contentLength: isEmpty && !isHeadRequest ? 0 : length, phrase: phrase)
    }

    /// Parses a number that has no sign.
    private static func number(_ digits: ArraySlice<UInt8>, radix: Int) -> Int? {
        digits.first.map { $0.isDigit || $0.isLetter } == true ? Int(digits.text, radix: radix) : nil
    }

    private static func invalid(_ part: String) -> HTTPFailure { .malformed("the response is not valid HTTP/1: invalid \(part)") }
}
