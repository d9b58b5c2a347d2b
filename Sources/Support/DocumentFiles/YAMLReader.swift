import CYaml
import FoundationEssentials

/// Reads YAML from the parser's events.
///
/// Letting libyaml build a whole tree would be slower, and would limit neither the depth nor nested aliases.
@safe public struct YAMLReader: ~Copyable {
    /// The parser is on the heap, because it keeps pointers into itself.
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let input: UnsafeBufferPointer<UInt8>
    private let invisibleSpaces: [UInt32: InvisibleSpace]
    private var budget: DocumentBudget
    private var anchors: [String: Anchor] = [:]

    private static let usualLabels: Int = 16

    private struct Anchor {
        let node: DocumentNode
        /// The number of values in the anchored node.
        let size: Int
        let bytes: Int
    }

    /// The root of the first document, and the position of a second document if there is one. The second is not read.
    public typealias Document = (root: DocumentNode, second: TextPlace?)

    /// Parses the first YAML document in `bytes`.
    ///
    /// - Parameters:
    ///   - bytes: valid UTF-8. Input without any value gives `.nothing`.
    ///   - maximumBytes: the maximum total size of all keys and texts, with each alias counted as what it repeats.
    public static func read(_ bytes: [UInt8], maximumBytes: Int = ListFile.maximumBytes) throws(ListProblem) -> Document {
        let spaces: [UInt32: InvisibleSpace] = InvisibleSpace.byLine(in: bytes)
        do throws(ListProblem) {
            return try unsafe bytes.withUnsafeBufferPointer { buffer throws(ListProblem) in
                var reader = unsafe YAMLReader(buffer, invisibleSpaces: spaces, maximumBytes: maximumBytes)
                return try reader.readDocument()
            }
        } catch {
            guard let place = error.place, let cause = likelyCause(in: bytes, line: place.line, spaces: spaces) else { throw error }
            throw ListProblem(place: TextPlace(line: place.line, column: place.column), text: cause)
        }
    }

    /// Explains a syntax error by a Markdown fence, by a tab in the line's indentation, or by an invisible space in that line or the one
    /// above.
    private static func likelyCause(in bytes: [UInt8], line number: UInt32, spaces: [UInt32: InvisibleSpace]) -> String? {
        var line: ArraySlice<UInt8> = []
        var rest: ArraySlice<UInt8> = bytes[...]
        for _ in 0..<number {
            line = rest.prefix { $0 != 0x0A }
            rest = rest.dropFirst(line.count + 1)
        }
        if line.drop(while: { $0 == 0x20 }).starts(with: ListProblem.fence) { return ListProblem.fenceText }
        if line.prefix(while: { $0 == 0x20 || $0 == 0x09 }).contains(0x09) { return "the line is indented with a tab; allowed: spaces" }
        return (spaces[number - 1] ?? spaces[number]).map { "\($0); allowed: ordinary spaces" }
    }

    /// Sets up libyaml to parse `buffer`, which must outlive this reader.
    private init(_ buffer: UnsafeBufferPointer<UInt8>, invisibleSpaces: [UInt32: InvisibleSpace], maximumBytes: Int) {
        unsafe input = buffer
        self.invisibleSpaces = invisibleSpaces
        budget = DocumentBudget(maximumBytes: maximumBytes)
        unsafe parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        unsafe parser.initialize(to: yaml_parser_t())
        _ = unsafe yaml_parser_initialize(parser)
        unsafe yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        unsafe yaml_parser_set_input_string(parser, buffer.baseAddress, buffer.count)
    }

    deinit {
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
    }

    private mutating func readDocument() throws(ListProblem) -> Document {
        guard case .streamStart = try next(), case .documentStart = try next() else {
            return (DocumentNode(content: .nothing, place: .start), nil)
        }
        let root = try readNode(try next(), depth: 1)
        _ = try next()
        guard case .documentStart(let second) = try next() else { return (root, nil) }
        return (root, second)
    }

    private mutating func readNode(_ event: Event, depth: Int) throws(ListProblem) -> DocumentNode {
        let sizeBefore = budget.used
        let bytesBefore = budget.usedBytes
        let node: DocumentNode
        let anchor: String?
        switch event {
        case .text(let text, let name, let place, let tag):
            try budget.add(bytes: text?.utf8.count ?? 0, at: place)
            node = DocumentNode(content: text.map { .text($0) } ?? .nothing, place: place, tag: tag)
            anchor = name
        case .listStart(let name, let place):
            try budget.add(at: place)
            try DocumentBudget.check(depth: depth, at: place)
            node = DocumentNode(content: .list(try readList(depth: depth)), place: place)
            anchor = name
        case .mapStart(let name, let place):
            try budget.add(at: place)
            try DocumentBudget.check(depth: depth, at: place)
            node = DocumentNode(content: .map(try readMap(depth: depth)), place: place)
            anchor = name
        case .alias(let name, let place):
            guard let original = anchors[name] else {
                // The name is not shown, because it may be a password that begins with a star.
                throw ListProblem(
                    place: place, text: "an alias repeats a part that is not marked; allowed: a name that & marks above, or quotes")
            }
            try budget.add(original.size, bytes: original.bytes, at: place)
            return DocumentNode(content: original.node.content, place: place, tag: original.node.tag)
        case .streamStart(let place), .documentStart(let place), .end(let place):
            throw ListProblem(place: place, text: "is not YAML: a value is missing")
        }
        if let anchor { anchors[anchor] = Anchor(node: node, size: budget.used - sizeBefore, bytes: budget.usedBytes - bytesBefore) }
        return node
    }

    private mutating func readList(depth: Int) throws(ListProblem) -> [DocumentNode] {
        var elements: [DocumentNode] = []
        while true {
            let event = try next()
            if case .end = event { return elements }
            let element = try readNode(event, depth: depth + 1)
            try budget.addElement(at: element.place)
            elements.append(element)
        }
    }

    private mutating func readMap(depth: Int) throws(ListProblem) -> [DocumentEntry] {
        var entries: [DocumentEntry] = []
        var merged: [DocumentEntry] = []
        var names: Set<String> = []
        // A group's labels are the largest map of a target list, and growing the set for them costs as much as parsing them.
        if depth > 2 { names.reserveCapacity(Self.usualLabels) }
        while true {
            let event = try next()
            if case .end = event { break }
            let key = try readNode(event, depth: depth + 1)
            let value = try readNode(try next(), depth: depth + 1)
            guard case .text(let name) = key.content else { throw ListProblem(place: key.place, text: "is no key; allowed: a text") }
            if name == "<<" {
                merged += try Self.entries(toMerge: value)
                continue
            }
            guard names.insert(name).inserted else {
                let hint = name == "targets" || name == "labels" ? ". Is a dash missing before the next group?" : ""
                throw ListProblem(place: key.place, text: "\(name.quoted) is given twice; allowed: once" + hint)
            }
            var place: TextPlace = key.place
            // With an invisible space after its colon, a map's only entry becomes a text. The error about that text may point to the key.
            if place.invisibleSpace == nil, value.text != nil { place.invisibleSpace = value.place.invisibleSpace }
            entries.append(DocumentEntry(key: name, place: place, value: value))
        }
        // The map's own entries override those merged in with `<<`.
        return merged.isEmpty ? entries : merged.reversed().filter { names.insert($0.key).inserted }.reversed() + entries
    }

    /// The entries that `<<: *name` or `<<: [*one, *other]` adds. The first map of such a list takes precedence.
    private static func entries(toMerge value: DocumentNode) throws(ListProblem) -> [DocumentEntry] {
        switch value.content {
        case .map(let entries): return entries
        case .list(let maps):
            var entries: [DocumentEntry] = []
            for map in maps.reversed() {
                guard case .map(let more) = map.content else { continue }
                entries += more
            }
            return entries
        case .nothing, .text: throw ListProblem(place: value.place, text: "<< adds a value that is no map; allowed: <<: *name")
        }
    }
}

extension YAMLReader {
    /// An event of the parser.
    private enum Event {
        case streamStart(TextPlace)
        case documentStart(TextPlace)
        /// A scalar. Its text is nil for an empty value and for `null`.
        case text(String?, anchor: String?, TextPlace, DocumentNode.Tag)
        case listStart(anchor: String?, TextPlace)
        case mapStart(anchor: String?, TextPlace)
        case alias(String, TextPlace)
        /// The end of a list, a map, a document or the file.
        case end(TextPlace)
    }

    private mutating func next() throws(ListProblem) -> Event {
        var event = unsafe yaml_event_t()
        guard unsafe yaml_parser_parse(parser, &event) == 1 else { throw problem() }
        defer { unsafe yaml_event_delete(&event) }
        var place: TextPlace = unsafe Self.place(event.start_mark)
        place.invisibleSpace = invisibleSpaces[place.line]
        switch unsafe event.type {
        case YAML_STREAM_START_EVENT: return .streamStart(place)
        case YAML_DOCUMENT_START_EVENT: return .documentStart(place)
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let text = unsafe String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
            let isPlain = unsafe scalar.style == YAML_PLAIN_SCALAR_STYLE && scalar.tag == nil
            let isNothing = isPlain && text.utf8.count <= "null".utf8.count && ["", "~", "null", "Null", "NULL"].contains(text)
            let anchor: String? = unsafe Self.text(scalar.anchor)
            switch unsafe Self.text(scalar.tag) {
            case nil, "tag:yaml.org,2002:str": return .text(isNothing ? nil : text, anchor: anchor, place, .plain)
            case "tag:yaml.org,2002:binary":
                // Go's decoder takes the bytes for a text in any position, also as a key.
                guard let data = Data(base64Encoded: text.filter { !$0.isWhitespace }) else {
                    throw ListProblem(place: place, text: "the !!binary value is not base64")
                }
                return .text(String(decoding: data, as: UTF8.self), anchor: anchor, place, .binary(Array(data)))
            default: return .text(text, anchor: anchor, place, .other)
            }
        case YAML_SEQUENCE_START_EVENT: return unsafe .listStart(anchor: Self.text(event.data.sequence_start.anchor), place)
        case YAML_MAPPING_START_EVENT: return unsafe .mapStart(anchor: Self.text(event.data.mapping_start.anchor), place)
        case YAML_ALIAS_EVENT: return unsafe .alias(Self.text(event.data.alias.anchor) ?? "", place)
        default: return .end(place)
        }
    }

    private static func text(_ pointer: UnsafeMutablePointer<yaml_char_t>?) -> String? {
        unsafe pointer.map { unsafe String(cString: $0) }
    }

    private static func place(_ mark: yaml_mark_t) -> TextPlace {
        TextPlace(line: UInt32(clamping: mark.line + 1), column: UInt32(clamping: mark.column + 1))
    }

    private func problem() -> ListProblem {
        let found = unsafe parser.pointee.problem.map { unsafe String(cString: $0) } ?? "it cannot be read"
        let place: TextPlace = unsafe parser.pointee.error == YAML_READER_ERROR ? placeOfBadByte : Self.place(parser.pointee.problem_mark)
        return ListProblem(place: place, text: "is not YAML: \(found)" + (Self.hints[found] ?? ""))
    }

    /// The position of a forbidden character. libyaml reports only its byte offset, because it decodes far ahead of what it parses.
    private var placeOfBadByte: TextPlace {
        let before: [UInt8] = unsafe Array(input.prefix(parser.pointee.problem_offset))
        var line: UInt32 = 1
        var column: UInt32 = 1
        var former: UInt8 = 0
        for byte in before {
            let isBreak: Bool = byte == 0x0A || byte == 0x0D
            if isBreak, (former, byte) != (0x0D, 0x0A) { line += 1 }
            if isBreak { column = 1 } else if !UTF8.isContinuation(byte) { column += 1 }
            former = byte
        }
        return TextPlace(line: line, column: column)
    }

    /// Hints at the likely cause of a syntax error, keyed by libyaml's message.
    private static let hints = [
        "mapping values are not allowed in this context": "; is the line indented as the one above, and a value with a colon in quotes?",
        "did not find expected key": "; is the line indented as those above, and a value with quotes or brackets quoted as a whole?",
        "did not find expected '-' indicator": "; is the line indented as those above, and does each group begin with a dash?",
        "found character that cannot start any token": "; are there quotes around texts with special characters?",
    ]
}
