import NIOCore

/// Rewrites the sloppy lines of an HTTP/1 response that browsers and Go accept and NIOHTTP1's strict parser does not.
///
/// These are bare line feeds, extra spaces, unknown versions, folded headers, spaces in header names, and a length that is repeated or
/// contradicted by chunking. Other errors pass through for the parser to find.
struct LineRepair {
    /// The version in the last status line, such as `HTTP/1.0`.
    private(set) var version = ""
    /// Bytes of all heads, of the trailers and of an unfinished line.
    var headerBytes: Int { finishedHeaderBytes + unfinished.count }

    private var state = State.statusLine
    private var unfinished: [UInt8] = []
    private var finishedHeaderBytes = 0
    private var isInformational = false
    private var isChunked = false
    private var lengths: [[UInt8]] = []

    private enum State: Equatable {
        case statusLine, headers, chunkSize, chunkEnd, trailers, body
        case chunk(remaining: Int)
    }

    /// - Returns: the bytes for the parser. An unfinished line is held back.
    mutating func repair(_ input: ArraySlice<UInt8>) -> ByteBuffer {
        var output = ByteBufferAllocator().buffer(capacity: input.count)
        var rest = input
        while !rest.isEmpty {
            switch state {
            case .body: rest = rest.dropFirst(output.writeBytes(rest))
            case .chunk(let remaining):
                let count = output.writeBytes(rest.prefix(remaining))
                rest = rest.dropFirst(count)
                state = count == remaining ? .chunkEnd : .chunk(remaining: remaining - count)
            case .statusLine, .headers, .chunkSize, .chunkEnd, .trailers:
                let piece = rest.firstIndex(of: .lineFeed).map { rest[...$0] } ?? rest
                rest = rest[piece.endIndex...]
                unfinished += piece
                // Another protocol may never end its line.
                let isForeign = state == .statusLine && !"HTTP/".utf8.starts(with: unfinished.prefix(5))
                if isForeign {
                    output.writeString("?")
                    state = .body
                } else if piece.last == .lineFeed {
                    repair(line: unfinished[...], into: &output)
                    unfinished.removeAll(keepingCapacity: true)
                }
            }
        }
        return output
    }

    private mutating func repair(line: ArraySlice<UInt8>, into output: inout ByteBuffer) {
        let content = line.trimmed
        if state != .chunkSize, state != .chunkEnd { finishedHeaderBytes += line.count }
        switch state {
        case .statusLine: repair(statusLine: content, into: &output)
        case .headers where line.first == .space || line.first == UInt8(ascii: "\t"):
            if !content.isEmpty { output.writeBytes([.space] + content) }
        case .headers where content.isEmpty: endHead(into: &output)
        case .headers: repair(header: content, into: &output)
        case .chunkSize:
            let digits = content.prefix { $0 != .semicolon }.trimmed
            output.writeBytes(digits)
            output.writeString("\r\n")
            state = Int(digits.text, radix: 16).map { $0 > 0 ? .chunk(remaining: $0) : .trailers } ?? .body
        case .chunkEnd:
            output.writeBytes(content)
            output.writeString("\r\n")
            state = .chunkSize
        case .trailers where content.isEmpty:
            output.writeString("\r\n")
            state = .body
        case .trailers, .chunk, .body: break
        }
    }

    /// A line of the head is ended by the next one, which may be its continuation.
    private mutating func repair(statusLine: ArraySlice<UInt8>, into output: inout ByteBuffer) {
        let written = statusLine.prefix { $0 != .space }
        let status = statusLine[written.endIndex...].drop { $0 == .space }.prefix { $0 != .space }
        version = written.prefix(8).text
        isInformational = status.first == UInt8(ascii: "1") && !status.equals(lowercase: "101")
        output.writeString("HTTP/1.1 ")
        output.writeBytes(status)
        output.writeString(" ")
        (state, isChunked, lengths) = (.headers, false, [])
    }

    private mutating func repair(header: ArraySlice<UInt8>, into output: inout ByteBuffer) {
        if let colon = header.firstIndex(of: .colon) {
            let (name, value) = (header[..<colon], header[(colon + 1)...].trimmed)
            guard !isInformational, !name.contains(.space) else { return }
            if name.equals(lowercase: "content-length") {
                if lengths.count < 2, lengths.first?[...] != value { lengths.append(Array(value)) }
                return
            }
            if name.equals(lowercase: "transfer-encoding") {
                guard version != "HTTP/1.0", !isChunked, !value.equals(lowercase: "identity") else { return }
                isChunked = value.suffix(7).equals(lowercase: "chunked")
            }
        }
        output.writeString("\r\n")
        output.writeBytes(header)
    }

    private mutating func endHead(into output: inout ByteBuffer) {
        for length in lengths where !isChunked {
            output.writeString("\r\nContent-Length: ")
            output.writeBytes(length)
        }
        output.writeString("\r\n\r\n")
        state = isInformational ? .statusLine : isChunked ? .chunkSize : .body
    }
}
