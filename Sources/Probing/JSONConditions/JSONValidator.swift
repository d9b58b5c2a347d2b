/// Checks that bytes are one JSON value, by the rules of Go's `encoding/json`. It keeps nothing but the open brackets.
struct JSONValidator {
    static let maximumDepth: Int = 10_000

    private let bytes: [UInt8]
    private var position: Int = 0
    /// The closing brackets that are due, innermost last.
    private var closers: [UInt8] = []

    /// The offset of the first error; nil for valid JSON.
    static func errorOffset(in bytes: [UInt8]) -> Int? {
        var validator: JSONValidator = JSONValidator(bytes: bytes)
        return validator.readAll() ? nil : validator.position
    }

    /// The current byte. Past the end of the input it is NUL, which is valid nowhere in JSON.
    private var byte: UInt8 { position < bytes.count ? bytes[position] : 0 }

    private mutating func readAll() -> Bool {
        while true {
            skipSpace()
            if byte == .openList || byte == .openMap {
                guard closers.count < Self.maximumDepth else { return false }
                let closer: UInt8 = byte == .openList ? .closeList : .closeMap
                position += 1
                skipSpace()
                if !take(closer) {
                    closers.append(closer)
                    guard closer == .closeList || readKey() else { return false }
                    continue
                }
            } else if !readScalar() {
                return false
            }
            skipSpace()
            while let closer = closers.last, take(closer) {
                closers.removeLast()
                skipSpace()
            }
            guard let closer = closers.last else { return position == bytes.count }
            guard take(.comma), closer == .closeList || readKey() else { return false }
        }
    }

    private mutating func readKey() -> Bool {
        skipSpace()
        guard readString() else { return false }
        skipSpace()
        return take(.colon)
    }

    private mutating func readScalar() -> Bool {
        switch byte {
        case .quote: readString()
        case UInt8(ascii: "t"): "true".utf8.allSatisfy { take($0) }
        case UInt8(ascii: "f"): "false".utf8.allSatisfy { take($0) }
        case UInt8(ascii: "n"): "null".utf8.allSatisfy { take($0) }
        default: readNumber()
        }
    }

    private mutating func readString() -> Bool {
        guard take(.quote) else { return false }
        while byte >= 0x20 {
            let current: UInt8 = byte
            position += 1
            if current == .quote { return true }
            guard current == .backslash else { continue }
            if take(UInt8(ascii: "u")) {
                guard bytes[position...].number(digits: 4, radix: 16) != nil else { return false }
                position += 4
            } else {
                guard #""\/bfnrt"#.utf8.contains(byte) else { return false }
                position += 1
            }
        }
        return false
    }

    private mutating func readNumber() -> Bool {
        let start: Int = position
        _ = take(.minus)
        guard take(.zero) || skipDigits(), !take(.dot) || skipDigits() else { return false }
        let hasExponent: Bool = take(UInt8(ascii: "e")) || take(UInt8(ascii: "E"))
        if hasExponent {
            _ = take(.plus) || take(.minus)
            guard skipDigits() else { return false }
        }
        return !hasExponent && position - start <= 300 || bytes[start..<position].double.isFinite
    }

    private mutating func skipDigits() -> Bool {
        let start: Int = position
        while byte.isDigit { position += 1 }
        return position > start
    }

    private mutating func skipSpace() {
        while byte.isSpace { position += 1 }
    }

    private mutating func take(_ wanted: UInt8) -> Bool {
        guard byte == wanted else { return false }
        position += 1
        return true
    }
}
