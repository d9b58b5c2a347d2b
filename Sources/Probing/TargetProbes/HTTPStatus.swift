/// Reads the status of an HTTP answer from its first bytes.
enum HTTPStatus: Equatable {
    case incomplete
    case malformed
    case status(UInt16)

    /// Whether a server with this answer is up. A redirect is not followed: where it leads to is perhaps another server.
    static func isWell(_ status: UInt16) -> Bool { (200..<300).contains(status) || [301, 302, 303, 307, 308].contains(status) }

    /// - Parameter bytes: all that has come so far.
    init(of bytes: ArraySlice<UInt8>) {
        let start = Array("HTTP/".utf8)
        guard bytes.prefix(start.count).elementsEqual(start.prefix(bytes.count)) else {
            self = .malformed
            return
        }
        guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")) else {
            self = .incomplete
            return
        }
        let words = bytes[..<end].split(whereSeparator: { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\r") })
        guard words.count >= 2, words[1].count == 3, words[1].allSatisfy({ (48...57).contains($0) }) else {
            self = .malformed
            return
        }
        let status = words[1].reduce(0 as UInt16) { $0 * 10 + UInt16($1 - 48) }
        guard (100..<200).contains(status), status != 101 else {
            self = .status(status)
            return
        }
        // More is to come: the head of this one ends with an empty line, and the next one follows.
        self = HTTPStatus.headEnd(of: bytes).map { HTTPStatus(of: bytes[$0...]) } ?? .incomplete
    }

    private static func headEnd(of bytes: ArraySlice<UInt8>) -> Int? {
        var lineIsEmpty = false
        for index in bytes.indices {
            switch bytes[index] {
            case UInt8(ascii: "\n"):
                if lineIsEmpty { return index + 1 }
                lineIsEmpty = true
            case UInt8(ascii: "\r"): break
            default: lineIsEmpty = false
            }
        }
        return nil
    }
}
