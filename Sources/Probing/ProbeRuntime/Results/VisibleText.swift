/// The first text that a browser would show of an HTML page. It takes the page in pieces, and keeps none of the markup, because thousands
/// of targets can fail at once.
public struct VisibleText: Sendable {
    /// The text so far, with one line for each block of the page.
    public private(set) var bytes: [UInt8] = []
    private let limit: Int
    private var unread: Int = VisibleText.maximumMarkupBytes
    private var state: State = .text
    /// The present tag's name in lower case, or the last bytes of what is skipped.
    private var word: [UInt8] = []

    private enum State {
        case text, name
        /// Inside a tag, after its name. `last` is the latest byte that is not a space.
        case attributes(last: Unicode.Scalar)
        case quoted(UInt8)
        case skipping(until: [UInt8])
    }

    public static let maximumMarkupBytes: Int = 64 << 10
    private static let longestWord: Int = 12
    private static let hidden: Set<String> = ["script", "style", "svg", "template"]
    private static let inline: Set<String> = ["a", "b", "code", "em", "font", "i", "small", "span", "strong", "tt", "u", "wbr"]
    /// The tags of table cells and definitions. They start no new line, because a secret is masked only if it is on the same line as its
    /// name, which may be in the neighbouring cell.
    private static let cells: Set<String> = ["td", "/td", "th", "/th", "/dt", "dd"]

    /// Creates a parser that keeps at most `limit` bytes of text.
    public init(limit: Int) { self.limit = limit }

    public mutating func append(_ markup: ArraySlice<UInt8>) {
        for byte in markup.prefix(unread) {
            guard bytes.count < limit else { break }
            unread -= 1
            take(byte)
        }
    }

    private mutating func take(_ byte: UInt8) {
        let scalar: Unicode.Scalar = Unicode.Scalar(byte)
        let isSpace: Bool = byte == 32 || (9...13).contains(byte)
        let lower: UInt8 = (65...90).contains(byte) ? byte + 32 : byte
        switch state {
        case .text:
            if scalar == "<" {
                state = .name
                word = []
                return
            }
            if isSpace { return separate(by: " ") }
            if scalar != ";" || !replaceEntity() { bytes.append(byte) }
        case .name where word.isEmpty && !(97...122).contains(lower) && !"/!?".utf8.contains(byte):
            bytes.append(UInt8(ascii: "<"))
            state = .text
            if bytes.count < limit { take(byte) }
        case .name:
            if scalar == ">" { return endTag() }
            if isSpace || (scalar == "/" && !word.isEmpty) { return state = .attributes(last: scalar) }
            if word.count < Self.longestWord { word.append(lower) }
            if word.elementsEqual("!--".utf8) { state = .skipping(until: Array("-->".utf8)) }
        case .attributes(let last):
            if scalar == ">" { return endTag(closesItself: last == "/") }
            if last == "=", scalar == "\"" || scalar == "'" { return state = .quoted(byte) }
            if !isSpace { state = .attributes(last: scalar) }
        case .quoted(let quote): if byte == quote { state = .attributes(last: scalar) }
        case .skipping(let end):
            if word.count >= Self.longestWord { word.removeFirst() }
            word.append(lower)
            guard lower == end.last, word.suffix(end.count).elementsEqual(end) else { return }
            state = scalar == ">" ? .text : .attributes(last: scalar)
            word = []
        }
    }

    private mutating func endTag(closesItself: Bool = false) {
        let name: String = String(decoding: word, as: UTF8.self)
        // Only `svg` can close itself. Browsers ignore the slash in an element of HTML itself, such as a script.
        let hidesContent: Bool = Self.hidden.contains(name) && !(closesItself && name == "svg")
        state = hidesContent ? .skipping(until: Array("</\(name)".utf8)) : .text
        guard !Self.inline.contains(String(name.drop { $0 == "/" })) else { return }
        if bytes.last == UInt8(ascii: " ") { bytes.removeLast() }
        // Keep a name and its value on one line, because masking recognises a value by the `:` or `=` after its name.
        let endsName: Bool = bytes.last.map(":=".utf8.contains) ?? false
        let followsCell: Bool = (name == "td" || name == "dd") && bytes.last.map { $0 != UInt8(ascii: "\n") } == true
        if followsCell, !endsName, bytes.count + 1 < limit { bytes.append(UInt8(ascii: ":")) }
        separate(by: endsName || Self.cells.contains(name) ? " " : "\n")
    }

    private mutating func separate(by separator: Unicode.Scalar) {
        if bytes.last == UInt8(ascii: " ") { bytes.removeLast() }
        if let last = bytes.last, last != UInt8(ascii: "\n") { bytes.append(UInt8(ascii: separator)) }
    }

    /// Replaces an HTML entity at the end of the text, such as `&amp`, with its character. Call this when a semicolon arrives.
    ///
    /// - Returns: whether the text ended in an entity.
    private mutating func replaceEntity() -> Bool {
        guard let start = bytes.suffix(Self.longestWord).lastIndex(of: UInt8(ascii: "&")) else { return false }
        guard let scalar = HTMLEntity.scalar(named: String(decoding: bytes[(start + 1)...], as: UTF8.self)) else { return false }
        bytes.replaceSubrange(start..., with: String(scalar).utf8)
        return true
    }
}
