/// Writes the program's JSON.
///
///     let bytes = try JSONText.encode(["b": 1, "a": 2])    // {"a":2,"b":1}
///
/// The bytes are those of Foundation's `JSONEncoder` with `sortedKeys` and `withoutEscapingSlashes`. That encoder builds a tree first, and
/// so takes several times as long for a list of targets.
public enum JSONText {
    /// Encodes a value without white space, and with the keys of each object sorted by their bytes.
    ///
    /// The value must use each key of an object only once, and finish a nested container before it goes on with the outer one. Synthesised
    /// conformances do both.
    ///
    /// - Throws: `EncodingError.invalidValue` for a number that is not finite.
    public static func encode(_ value: some Encodable) throws -> [UInt8] {
        let encoder: StreamingEncoder = StreamingEncoder()
        try encoder.write(value)
        return encoder.output.bytes
    }

    /// Lays out valid JSON with one value a line, and two spaces for each level.
    ///
    /// - Parameter escaping: rewrites each string, with its quotes, that has anything but printable ASCII.
    public static func indented(_ json: [UInt8], escaping: (String) -> String) -> String {
        var text: [UInt8] = []
        var depth: Int = 0
        var position: Int = 0
        var isLineDue: Bool = false
        text.reserveCapacity(2 * json.count)
        while position < json.count {
            let byte: UInt8 = json[position]
            let start: Int = position
            position += 1
            guard byte > UInt8(ascii: " "), byte < 0x7F else { continue }
            let closes: Bool = byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]")
            if closes { depth = max(0, depth - 1) }
            if closes || isLineDue {
                text.append(UInt8(ascii: "\n"))
                text.append(contentsOf: repeatElement(UInt8(ascii: " "), count: 2 * depth))
                isLineDue = false
            }
            switch byte {
            case UInt8(ascii: "\""):
                let (end, isPlain): (Int, Bool) = endOfString(in: json, from: position)
                position = end
                if isPlain { text += json[start..<end] } else { text += escaping(String(decoding: json[start..<end], as: UTF8.self)).utf8 }
            case UInt8(ascii: ":"): text += " : ".utf8
            case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: ","):
                text.append(byte)
                isLineDue = true
                if byte != UInt8(ascii: ",") { depth += 1 }
            default: text.append(byte)
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// The position after the string's closing quote, and whether the string has only printable ASCII.
    private static func endOfString(in json: [UInt8], from start: Int) -> (end: Int, isPlain: Bool) {
        var isPlain: Bool = true
        var isEscaped: Bool = false
        for position in start..<json.count {
            let byte: UInt8 = json[position]
            if byte == UInt8(ascii: "\""), !isEscaped { return (position + 1, isPlain) }
            if byte < UInt8(ascii: " ") || byte >= 0x7F { isPlain = false }
            isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
        }
        return (json.count, isPlain)
    }
}
