/// The ordered labels of a series, rendered once.
///
/// Both formats escape label values alike, so the rendered form, `member="a",state="up"`, is kept instead of the pairs: a member's
/// labels are made once and shared by all of its series. Copies are cheap (a reference). Names are not checked here but by
/// `MetricFamily.validate()`, which tests call; a program's label names are constants.
public struct Labels: Sendable {
    /// The text of the first labels, escaped. All series of a member share it.
    private(set) var first: [UInt8]
    /// The text of the remaining labels, escaped; empty when there are none.
    private(set) var others: [UInt8] = []

    public static let none = Labels(first: [])

    private init(first: [UInt8], others: [UInt8] = []) {
        self.first = first
        self.others = others
    }

    /// Labels in the given order. Values may hold anything; they are escaped.
    public init(_ pairs: (name: String, value: String)...) { self.init(pairs) }

    /// Labels in the given order. Values may hold anything; they are escaped.
    public init(_ pairs: [(name: String, value: String)]) {
        first = []
        // Reserve space for all labels at once. Only text that must be escaped needs more.
        first.reserveCapacity(pairs.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 4 })
        for pair in pairs { first.append(pair.name, pair.value) }
    }

    public var isEmpty: Bool { first.isEmpty }

    /// These labels and one more at the end.
    public func adding(_ name: String, _ value: String) -> Labels { adding(Labels((name, value))) }

    /// Returns these labels followed by `more`. This is the fast way to add a label with a few constant values, because `more` is already
    /// rendered.
    public func adding(_ more: Labels) -> Labels {
        if more.isEmpty { return self }
        if isEmpty { return more }
        if others.isEmpty, more.others.isEmpty { return Labels(first: first, others: more.first) }
        return Labels(first: first, others: others.isEmpty ? more.rendered : others + [0x2C] + more.rendered)
    }

    /// The text between the braces, escaped.
    var rendered: [UInt8] { others.isEmpty ? first : first + [0x2C] + others }

    /// The names and values, in order, unescaped. Linear in the length; for checks and tests.
    public var pairs: [(name: String, value: String)] {
        var scanner = LabelScanner(rendered)
        var found: [(name: String, value: String)] = []
        while let pair = scanner.next() { found.append(pair) }
        return found
    }
}

extension Labels: Equatable {
    /// Compares the rendered labels, regardless of how they are split between `first` and `others`.
    public static func == (one: Labels, other: Labels) -> Bool { one.rendered == other.rendered }
}

/// Parses the text that `Labels` has rendered. On any other input, the scanner stops early and never traps.
private struct LabelScanner {
    private let bytes: [UInt8]
    private var position = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    mutating func next() -> (name: String, value: String)? {
        guard position < bytes.count, let equals = bytes[position...].firstIndex(of: 0x3D) else { return nil }
        let name = String(decoding: bytes[position..<equals], as: UTF8.self)
        var value: [UInt8] = []
        var index = equals + 2
        while index < bytes.count, bytes[index] != 0x22 {
            if bytes[index] == 0x5C, index + 1 < bytes.count {
                index += 1
                value.append(bytes[index] == 0x6E ? 0x0A : bytes[index])
            } else {
                value.append(bytes[index])
            }
            index += 1
        }
        position = index + 2
        return (name, String(decoding: value, as: UTF8.self))
    }
}

extension [UInt8] {
    /// Appends one more label to rendered ones.
    fileprivate mutating func append(_ name: String, _ value: String) {
        if !isEmpty { append(0x2C) }
        append(contentsOf: name.utf8)
        append(0x3D)
        append(0x22)
        appendEscaped(value, quotes: true)
        append(0x22)
    }

    /// Appends text with backslash and line feed escaped, and the double quote too where `quotes` says so.
    mutating func appendEscaped(_ text: String, quotes: Bool) {
        let isPlain = text.utf8.allSatisfy { $0 != 0x5C && $0 != 0x0A && (!quotes || $0 != 0x22) }
        if isPlain { return append(contentsOf: text.utf8) }
        for byte in text.utf8 {
            switch byte {
            case 0x5C: append(0x5C); append(0x5C)
            case 0x0A: append(0x5C); append(0x6E)
            case 0x22 where quotes: append(0x5C); append(0x22)
            default: append(byte)
            }
        }
    }
}
