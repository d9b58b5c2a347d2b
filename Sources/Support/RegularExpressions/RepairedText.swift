/// A copy of some bytes, with U+FFFD in place of each byte that is not valid UTF-8.
///
/// `.` matches an invalid byte in Go, but not in RE2. Without the repair, `a.*b` could fail on a Latin-1 page or a binary greeting.
public struct RepairedText {
    public let bytes: [UInt8]
    private let original: [UInt8]

    private static let replacement: [UInt8] = [0xEF, 0xBF, 0xBD]

    public init(_ original: [UInt8]) {
        self.original = original
        guard String(validating: original, as: UTF8.self) == nil else {
            bytes = original
            return
        }
        var repaired = [UInt8]()
        var copied = 0
        var offset = 0
        while offset < original.count {
            if let length = Self.scalarLength(in: original, at: offset) {
                offset += length
                continue
            }
            repaired += original[copied..<offset]
            repaired += Self.replacement
            offset += 1
            copied = offset
        }
        repaired += original[copied...]
        bytes = repaired
    }

    /// Converts an offset in `bytes` to the offset in the original input.
    func originalOffset(_ wanted: Int) -> Int {
        guard bytes.count != original.count else { return wanted }
        var offset = 0
        var repaired = 0
        while repaired < wanted {
            let length = Self.scalarLength(in: original, at: offset)
            offset += length ?? 1
            repaired += length ?? Self.replacement.count
        }
        return offset
    }

    /// The length of the UTF-8 sequence at `offset`; nil if no valid sequence begins there.
    private static func scalarLength(in bytes: [UInt8], at offset: Int) -> Int? {
        if bytes[offset] < 0x80 { return 1 }
        var parser = UTF8.ForwardParser()
        var rest = bytes[offset...].makeIterator()
        guard case .valid(let scalar) = parser.parseScalar(from: &rest) else { return nil }
        return scalar.count
    }
}
