/// A 64-bit checksum over words and bytes.
///
/// Each step mixes one word into the running value. If exactly one of the two changes, the step's result changes too. So two inputs that
/// differ in only one 8-byte word never have the same checksum, and a single flipped bit is always detected. Random damage goes undetected
/// with a probability of about 2⁻⁶⁴. However, two small changes in neighbouring words can cancel each other out. So do not use this
/// checksum to identify a text, or to detect forgery.
public struct WordChecksum: Equatable, Sendable {
    @usableFromInline var state: UInt64

    /// - Parameter purpose: a number for the kind of data, so that equal data of different kinds gets different checksums.
    @inlinable public init(purpose: UInt64) {
        state = 0xcbf2_9ce4_8422_2325
        add(purpose)
    }

    @inlinable public mutating func add(_ word: UInt64) {
        let mixed = (state ^ word) &* 0x9e37_79b9_7f4a_7c15
        state = mixed << 29 | mixed >> 35
    }

    /// Adds the byte count, and then the bytes as little-endian words. The last word is padded with zeros.
    @inlinable public mutating func add(_ bytes: [UInt8]) {
        add(UInt64(bytes.count))
        var position = 0
        while position + 8 <= bytes.count {
            var word: UInt64 = 0
            for offset in 0..<8 { word |= UInt64(bytes[position + offset]) << UInt64(8 * offset) }
            add(word)
            position += 8
        }
        guard position < bytes.count else { return }
        var word: UInt64 = 0
        for offset in 0..<(bytes.count - position) { word |= UInt64(bytes[position + offset]) << UInt64(8 * offset) }
        add(word)
    }

    /// The checksum of everything added so far.
    @inlinable public var value: UInt64 {
        var mixed = state
        mixed = (mixed ^ mixed >> 32) &* 0xd6e8_feb8_6659_fd93
        return mixed ^ mixed >> 32
    }
}
