import Foundation

/// Sorts as a dictionary does: capitals and accents do not matter, and `9` comes before `10`. Only equal texts have equal keys.
struct DictionaryKey: Comparable {
    let text: String
    private var folded: [UInt32] = []

    /// Letters that Unicode does not decompose.
    private static let indivisible: [Unicode.Scalar: String] = ["Æ": "AE", "Đ": "D", "Ð": "D", "Ł": "L", "Ø": "O", "Œ": "OE"]

    init(_ text: String) {
        self.text = text
        // Upper case also turns ß into SS.
        var plain: String = text.uppercased()
        if plain.utf8.contains(where: { $0 >= 0x80 }) {
            plain = plain.decomposedStringWithCanonicalMapping.unicodeScalars.map { Self.indivisible[$0] ?? String($0) }.joined()
        }
        var rest: ArraySlice<Unicode.Scalar> = Array(plain.unicodeScalars)[...]
        rest.removeAll { !$0.isASCII && $0.properties.generalCategory == .nonspacingMark }
        while let first = rest.first {
            let digits: [UInt32] = rest.prefix { (0x30...0x39).contains($0.value) }.map(\.value)
            let number: ArraySlice<UInt32> = digits.drop { $0 == 0x30 }
            folded += digits.isEmpty ? [first.value] : [0x30, UInt32(number.count)] + number
            rest = rest.dropFirst(max(1, digits.count))
        }
    }

    static func < (lhs: DictionaryKey, rhs: DictionaryKey) -> Bool {
        lhs.folded == rhs.folded ? lhs.text < rhs.text : lhs.folded.lexicographicallyPrecedes(rhs.folded)
    }
}
