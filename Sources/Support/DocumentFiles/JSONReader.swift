/// Parses JSON, and reports errors with their line and column.
public struct JSONReader {
    private let bytes: [UInt8]
    private var position = 0
    private var line: UInt32 = 1
    private var lineStart = 0
    /// The number of UTF-8 continuation bytes in the line so far, which do not count as columns.
    private var continuations = 0
    private var budget = DocumentBudget()
    private var stream: (key: String, element: (DocumentNode) throws(ListProblem) -> Void)?

    /// Creates a parser for `bytes`, which must be valid UTF-8.
    private init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// Parses a JSON document. An empty file gives `.nothing`.
    public static func read(_ bytes: [UInt8]) throws(ListProblem) -> DocumentNode {
        try read(JSONReader(bytes))
    }

    /// Passes the elements of the list under `key` to `element` one by one, and leaves that list empty in the result. The limits of
    /// `DocumentBudget` apply to each element separately.
    public static func read(
        _ bytes: [UInt8], streaming key: String, to element: @escaping (DocumentNode) throws(ListProblem) -> Void
    ) throws(ListProblem) -> DocumentNode {
        var reader = JSONReader(bytes)
        reader.stream = (key, element)
        return try read(reader)
    }

    private static func read(_ unread: JSONReader) throws(ListProblem) -> DocumentNode {
        var reader = unread
        guard reader.next() != nil else { return DocumentNode(content: .nothing, place: .start) }
        let root = try reader.readValue(depth: 1)
        guard reader.next() == nil else { throw reader.problem("the file goes on after its end; allowed: one list") }
        return root
    }

    private mutating func readValue(depth: Int, key: String? = nil) throws(ListProblem) -> DocumentNode {
        guard let byte = next() else { throw problem("the file ends too early. Is it still being written?") }
        let start = place
        try DocumentBudget.check(depth: depth, at: start)
        try budget.add(at: start)
        switch byte {
        case UInt8(ascii: "["): return DocumentNode(content: .list(try readList(depth: depth, key: key)), place: start)
        case UInt8(ascii: "{"): return DocumentNode(content: .map(try readMap(depth: depth)), place: start)
        case UInt8(ascii: "\""): return DocumentNode(content: .text(try readText()), place: start)
        default: return DocumentNode(content: try readWord(), place: start)
        }
    }

    private mutating func readList(depth: Int, key: String?) throws(ListProblem) -> [DocumentNode] {
        position += 1
        var elements: [DocumentNode] = []
        if next() == UInt8(ascii: "]") {
            position += 1
            return elements
        }
        repeat {
            let before = budget
            try budget.addElement(at: place)
            let element = try readValue(depth: depth + 1)
            if let stream, stream.key == key {
                try stream.element(element)
                budget = before
            } else {
                elements.append(element)
            }
        } while try goesOn(until: UInt8(ascii: "]"))
        return elements
    }

    private mutating func readMap(depth: Int) throws(ListProblem) -> [DocumentEntry] {
        position += 1
        var entries: [DocumentEntry] = []
        if next() == UInt8(ascii: "}") {
            position += 1
            return entries
        }
        repeat {
            guard let byte = next() else { throw problem("the file ends too early. Is it still being written?") }
            let start = place
            guard byte == UInt8(ascii: "\"") else { throw problem("is no key; allowed: a key in double quotes, such as \"targets\"") }
            try budget.add(at: start)
            let key = try readText()
            guard next() == UInt8(ascii: ":") else { throw problem("a colon is missing after the key \(key.quoted)") }
            position += 1
            entries.append(DocumentEntry(key: key, place: start, value: try readValue(depth: depth + 1, key: key)))
        } while try goesOn(until: UInt8(ascii: "}"))
        return entries
    }

    /// Consumes a comma or the closing bracket `end`, and returns whether another element follows.
    private mutating func goesOn(until end: UInt8) throws(ListProblem) -> Bool {
        let byte = next()
        if byte == end {
            position += 1
            return false
        }
        var closing: Character { Character(Unicode.Scalar(end)) }
        guard let byte else { throw problem("the file ends before the closing \(closing). Is it still being written?") }
        guard byte == UInt8(ascii: ",") else { throw problem("a comma or \(closing) is missing here") }
        let comma = place
        position += 1
        if next() == end { throw ListProblem(place: comma, text: "a comma before \(closing); allowed: no comma after the last element") }
        return true
    }

    /// Reads a number, `true`, `false` or `null`. Numbers and booleans are kept as text.
    private mutating func readWord() throws(ListProblem) -> DocumentNode.Content {
        let start = position
        while position < bytes.count, Self.isWordByte(bytes[position]) { position += 1 }
        let word = String(decoding: bytes[start..<position], as: UTF8.self)
        if word == "null" { return .nothing }
        if word == "true" || word == "false" || Double(word) != nil { return .text(word) }
        position = start
        switch bytes[start] {
        case UInt8(ascii: "#"), UInt8(ascii: "/"): throw problem("a comment; allowed: none in JSON, use a .yml file for them")
        case UInt8(ascii: "'"): throw problem("a single quote; allowed: double quotes")
        default: throw problem("is not JSON; allowed: a text in double quotes, a list in [ ], or keys with values in { }")
        }
    }

    private mutating func readText() throws(ListProblem) -> String {
        let quote = place
        position += 1
        let start = position
        var unescaped: [UInt8]?
        // Most texts are plain ASCII, which needs none of the cases below.
        position = bytes[start...].firstIndex { $0 < 0x20 || $0 >= 0x80 || $0 == 0x22 || $0 == 0x5C } ?? bytes.count
        while position < bytes.count {
            let byte = bytes[position]
            switch byte {
            case UInt8(ascii: "\""):
                position += 1
                return String(decoding: unescaped?[...] ?? bytes[start..<position - 1], as: UTF8.self)
            case UInt8(ascii: "\\"):
                var text = unescaped.take() ?? Array(bytes[start..<position])
                try readEscape(into: &text)
                unescaped = text
            case ..<0x20 where byte != 0x09:
                throw ListProblem(place: quote, text: "the text that begins here has no closing quote on its line")
            default:
                if byte & 0xC0 == 0x80 { continuations += 1 }
                unescaped?.append(byte)
                position += 1
            }
        }
        throw ListProblem(place: quote, text: "the file ends inside the text that begins here. Is it still being written?")
    }

    private mutating func readEscape(into text: inout [UInt8]) throws(ListProblem) {
        let escapes: [(UInt8, UInt8)] = [
            (0x22, 0x22), (0x5C, 0x5C), (0x2F, 0x2F), (0x62, 0x08), (0x66, 0x0C), (0x6E, 0x0A), (0x72, 0x0D), (0x74, 0x09),
        ]
        let letter = position + 1 < bytes.count ? bytes[position + 1] : 0
        if let escape = escapes.first(where: { $0.0 == letter }) {
            text.append(escape.1)
            position += 2
            return
        }
        guard let first = hexadecimal(at: position) else {
            throw problem("a backslash without meaning; allowed: \\\\ for a backslash")
        }
        position += 6
        var units = [first]
        // Read the second half of a surrogate pair.
        if UTF16.isLeadSurrogate(first), let second = hexadecimal(at: position), UTF16.isTrailSurrogate(second) {
            units.append(second)
            position += 6
        }
        text += Array(String(decoding: units, as: UTF16.self).utf8)
    }

    /// Parses the `\uXXXX` escape at `start`, or returns nil if there is none.
    private func hexadecimal(at start: Int) -> UInt16? {
        guard start + 6 <= bytes.count, bytes[start] == UInt8(ascii: "\\"), bytes[start + 1] == UInt8(ascii: "u"),
            bytes[start + 2] != UInt8(ascii: "+")
        else { return nil }
        return UInt16(String(decoding: bytes[start + 2..<start + 6], as: UTF8.self), radix: 16)
    }

    /// Skips white space, and returns the next byte without consuming it.
    private mutating func next() -> UInt8? {
        while position < bytes.count {
            switch bytes[position] {
            case 0x20, 0x09, 0x0D: position += 1
            case 0x0A:
                position += 1
                line += 1
                lineStart = position
                continuations = 0
            default: return bytes[position]
            }
        }
        return nil
    }

    private var place: TextPlace { TextPlace(line: line, column: UInt32(clamping: position - lineStart - continuations + 1)) }

    private func problem(_ text: String) -> ListProblem {
        ListProblem(place: place, text: bytes.dropFirst(position).starts(with: ListProblem.fence) ? ListProblem.fenceText : text)
    }

    private static func isWordByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2B, 0x2D, 0x2E: true
        default: false
        }
    }
}
