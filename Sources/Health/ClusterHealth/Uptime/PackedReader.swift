/// Reads the values that the `pack` methods of `[UInt8]` have written. Any input is safe: past the end of the bytes, the reader returns
/// zeros and sets `isDamaged`.
///
/// The uptime history uses this format in memory as well as on disk, so that a snapshot can copy a target's history without parsing it.
public struct PackedReader {
    @usableFromInline let bytes: [UInt8]
    @usableFromInline var position: Int = 0
    public private(set) var isDamaged = false

    /// The greatest number that can be packed. It takes 7 bytes of 7 bits, and is 17,000 years in milliseconds.
    public static let maximum: Int64 = (1 << 49) - 1

    public init(_ bytes: [UInt8]) { self.bytes = bytes }

    public var isAtEnd: Bool { position == bytes.count }

    /// Most numbers take one byte, and a report of response times reads millions of them.
    @inlinable public mutating func number(atMost limit: Int64 = maximum) -> Int64 {
        guard position < bytes.count, bytes[position] < 0x80, Int64(bytes[position]) <= limit else { return longNumber(atMost: limit) }
        position += 1
        return Int64(bytes[position - 1])
    }

    @usableFromInline mutating func longNumber(atMost limit: Int64) -> Int64 {
        var value: Int64 = 0
        var shift: Int64 = 0
        while position < bytes.count, shift < 49 {
            let byte = bytes[position]
            position += 1
            value |= Int64(byte & 0x7F) &<< shift
            if value > limit { break }
            if byte < 0x80 { return value }
            shift += 7
        }
        isDamaged = true
        return 0
    }

    /// Reads the number of items that follow. Each item takes at least one byte, so the count cannot exceed the remaining bytes.
    public mutating func count(atMost limit: Int = .max) -> Int { Int(number(atMost: Int64(min(limit, bytes.count - position)))) }

    public mutating func word() -> UInt64 { UInt64(number(atMost: 0xFFFF_FFFF)) << 32 | UInt64(number(atMost: 0xFFFF_FFFF)) }

    mutating func block(atMost limit: Int) -> ArraySlice<UInt8> {
        let count = count(atMost: limit)
        guard count <= bytes.count - position else {
            isDamaged = true
            return []
        }
        position += count
        return bytes[(position - count)..<position]
    }
}

extension Int64 {
    /// This number, clamped to the range that can be packed.
    var packable: Int64 { Swift.min(Swift.max(0, self), PackedReader.maximum) }
}

extension [UInt8] {
    /// Appends a number as LEB128.
    public mutating func pack(_ number: Int64) {
        var rest = number.packable
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }

    public mutating func pack(word: UInt64) {
        pack(Int64(word >> 32))
        pack(Int64(word & 0xFFFF_FFFF))
    }

    mutating func pack(block: [UInt8]) {
        pack(Int64(block.count))
        append(contentsOf: block)
    }
}
