import RegularExpressions

/// A value of the body or of a condition.
enum Value: Sendable {
    case null
    case bool(Bool)
    case number(Double)
    /// A string as valid UTF-8 bytes. It is not a `String`, because Swift equates composed and decomposed letters, and CEL does not.
    case text(ArraySlice<UInt8>)
    case list(Elements)
    /// An object in the body, given by the offset of its first key, or of its closing bracket if no key is left.
    case map(Int)
}

/// The elements of a list that have not been read yet.
enum Elements: Sendable {
    case written(ArraySlice<Value>)
    /// The offset of the next element, or of the closing bracket.
    case inBody(Int)
}

/// Why a part of a condition has no value.
enum Fault: Error {
    /// An error of CEL, which `||` and `&&` may ignore.
    case failed
    /// The evaluation has reached a limit on its steps, nesting or keys, so the condition's result is unknown.
    case exhausted
}

/// Reads valid JSON in place, and counts the steps that it takes. A tree would need many times the memory of the body.
struct JSONBody {
    /// The most keys that an object may have if a condition counts or compares it.
    static let maximumKeys: Int = 100_000

    private let bytes: [UInt8]
    var stepsLeft: Int

    /// Creates a reader that may do at most `steps` steps of work.
    ///
    /// - Parameter bytes: a body that `JSONValidator` has accepted.
    init(_ bytes: [UInt8], steps: Int) {
        self.bytes = bytes
        stepsLeft = steps
    }

    /// Deducts work from `stepsLeft`, and throws if too few steps are left. One step takes about as long as reading one byte.
    mutating func spend(_ steps: Int) throws(Fault) {
        stepsLeft -= steps
        guard stepsLeft >= 0 else { throw .exhausted }
    }

    mutating func root() throws(Fault) -> Value { try value(at: start(from: 0)) }

    mutating func value(at offset: Int) throws(Fault) -> Value {
        switch bytes[offset] {
        case .openList: return .list(.inBody(try start(from: offset + 1)))
        case .openMap: return .map(try start(from: offset + 1))
        case .quote: return .text(try text(offset + 1..<end(ofValueAt: offset) - 1))
        case UInt8(ascii: "t"): return .bool(true)
        case UInt8(ascii: "f"): return .bool(false)
        case UInt8(ascii: "n"): return .null
        default: return .number(bytes[offset..<(try end(ofValueAt: offset))].double)
        }
    }

    /// Removes and returns the first of `elements`; nil at the end of the list.
    mutating func next(_ elements: inout Elements) throws(Fault) -> Value? {
        let former: Elements = elements
        guard try skip(&elements) else { return nil }
        switch former {
        case .written(let values): return values.first
        case .inBody(let offset): return try value(at: offset)
        }
    }

    /// Removes the first of `elements` without decoding it. Returns false at the end of the list.
    mutating func skip(_ elements: inout Elements) throws(Fault) -> Bool {
        try spend(4)
        switch elements {
        case .written(let values):
            elements = .written(values.dropFirst())
            return !values.isEmpty
        case .inBody(let offset):
            guard bytes[offset] != .closeList else { return false }
            elements = .inBody(try start(from: end(ofValueAt: offset)))
            return true
        }
    }

    mutating func count(of elements: Elements) throws(Fault) -> Int {
        var rest: Elements = elements
        var count: Int = 0
        while try skip(&rest) { count += 1 }
        return count
    }

    /// Reads the object's entry at `offset`, and advances `offset` to the next entry. Returns the key and the offset of its value, or nil
    /// at the end of the object.
    mutating func nextEntry(_ offset: inout Int) throws(Fault) -> (key: ArraySlice<UInt8>, value: Int)? {
        guard bytes[offset] != .closeMap else { return nil }
        let keyEnd: Int = try end(ofValueAt: offset)
        let key: ArraySlice<UInt8> = try text(offset + 1..<keyEnd - 1)
        let value: Int = try start(from: keyEnd)
        offset = try start(from: end(ofValueAt: value))
        return (key, value)
    }

    /// Looks up a key in an object. If the key occurs twice, the last value counts.
    mutating func member(_ key: ArraySlice<UInt8>, ofMap map: Int) throws(Fault) -> Value? {
        var offset: Int = map
        var found: Int? = nil
        while let entry = try nextEntry(&offset) {
            if entry.key == key { found = entry.value }
        }
        guard let found else { return nil }
        return try value(at: found)
    }

    /// Maps each key of an object to the offset of its value.
    mutating func entries(ofMap map: Int) throws(Fault) -> [ArraySlice<UInt8>: Int] {
        var offset: Int = map
        var entries: [ArraySlice<UInt8>: Int] = [:]
        while let entry = try nextEntry(&offset) {
            try spend(128)
            entries[entry.key] = entry.value
            guard entries.count <= Self.maximumKeys else { throw .exhausted }
        }
        return entries
    }

    /// The offset of the next key, value or closing bracket.
    private mutating func start(from offset: Int) throws(Fault) -> Int {
        var position: Int = offset
        while bytes[position].isSpace || bytes[position] == .comma || bytes[position] == .colon { position += 1 }
        try spend(position - offset)
        return position
    }

    private mutating func end(ofValueAt offset: Int) throws(Fault) -> Int {
        var position: Int = offset
        var depth: Int = 0
        repeat {
            let byte: UInt8 = bytes[position]
            position += 1
            if byte == .quote {
                while bytes[position] != .quote { position += bytes[position] == .backslash ? 2 : 1 }
                position += 1
            } else if byte == .openList || byte == .openMap {
                depth += 1
            } else if byte == .closeList || byte == .closeMap {
                depth -= 1
            } else if depth == 0 {
                while position < bytes.count, bytes[position].isInName || ".+-".utf8.contains(bytes[position]) { position += 1 }
            }
        } while depth > 0
        try spend(position - offset)
        return position
    }

    /// Decodes the JSON string in `range`. As in Go, invalid UTF-8 and lone surrogates become U+FFFD.
    private mutating func text(_ range: Range<Int>) throws(Fault) -> ArraySlice<UInt8> {
        var rest: ArraySlice<UInt8> = bytes[range]
        guard rest.contains(where: { $0 == .backslash || $0 >= 0x80 }) else { return rest }
        try spend(64 + 4 * range.count)
        var result: [UInt8] = []
        while let byte = rest.popFirst() {
            guard byte == .backslash, let letter = rest.popFirst() else {
                result.append(byte)
                continue
            }
            guard letter == UInt8(ascii: "u"), var code = rest.number(digits: 4, radix: 16) else {
                result.append(letter.unescaped)
                continue
            }
            rest = rest.dropFirst(4)
            if code & 0xFC00 == 0xD800, rest.starts(with: #"\u"#.utf8), let low = rest.dropFirst(2).number(digits: 4, radix: 16),
                low & 0xFC00 == 0xDC00
            {
                code = 0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF)
                rest = rest.dropFirst(6)
            }
            result += (Unicode.Scalar(code) ?? "\u{FFFD}").utf8
        }
        return RepairedText(result).bytes[...]
    }
}
