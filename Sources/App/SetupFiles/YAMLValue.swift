import DocumentFiles

/// A YAML tree that can be compared, changed and written again. A comparison ignores line numbers and the order of keys.
struct YAMLValue: Equatable, Sendable {
    var content: Content
    /// The value's line number, or 0 if the value does not come from a file.
    var line: Int = 0
    /// What an error about the value appends: `TextPlace.hint` in parentheses, or nothing.
    var hint: String = ""

    enum Content: Sendable {
        case nothing
        case text(String)
        case list([YAMLValue])
        case map([Entry])
    }

    struct Entry: Sendable {
        let key: String
        var value: YAMLValue
    }

    static let nothing: YAMLValue = YAMLValue(content: .nothing)
    private static let maximumBytes: Int = 2 << 20

    static func text(_ text: String) -> YAMLValue { YAMLValue(content: .text(text)) }
    static func list(_ items: [YAMLValue]) -> YAMLValue { YAMLValue(content: .list(items)) }
    static func texts(_ texts: [String]) -> YAMLValue { list(texts.map(text)) }
    static func map(_ entries: [Entry]) -> YAMLValue { YAMLValue(content: .map(entries)) }

    /// Parses a file with one YAML document.
    ///
    /// - Parameter path: the file's name in error messages.
    static func read(_ bytes: [UInt8], path: String) throws(SetupError) -> YAMLValue {
        do throws(ListProblem) {
            let document: YAMLReader.Document = try YAMLReader.read(try ListFile.decoded(bytes), maximumBytes: maximumBytes)
            if let second = document.second { throw ListProblem(place: second, text: "a second document begins here; allowed: one") }
            return value(of: document.root, at: document.root.place)
        } catch {
            throw SetupError("\(path):\((error.place ?? .start).line): \(error.text)")
        }
    }

    var text: String? { if case .text(let text) = content { text } else { nil } }
    var entries: [Entry] { if case .map(let entries) = content { entries } else { [] } }
    var isMap: Bool { if case .map = content { true } else { false } }
    var isList: Bool { if case .list = content { true } else { false } }

    /// The items of a list. A single value counts as a list of one.
    var items: [YAMLValue] {
        switch content {
        case .nothing: []
        case .list(let items): items
        case .text, .map: [self]
        }
    }

    var isEmpty: Bool { isMap ? entries.isEmpty : items.isEmpty }

    /// The value of a key in a mapping. Assigning nil removes the key.
    subscript(key: String) -> YAMLValue? {
        get { entries.first { $0.key == key }?.value }
        set {
            var changed: [Entry] = entries
            let position: Int = changed.firstIndex { $0.key == key } ?? changed.count
            changed.replaceSubrange(position..<min(position + 1, changed.count), with: newValue.map { [Entry(key: key, value: $0)] } ?? [])
            content = .map(changed)
        }
    }

    /// The value as YAML in flow style, on one line.
    var flow: String {
        switch content {
        case .nothing: "null"
        case .text(let text): YAMLValue.scalar(text)
        case .list(let items): "[" + items.map(\.flow).joined(separator: ", ") + "]"
        case .map(let entries): "{" + entries.map { "\(YAMLValue.scalar($0.key)): \($0.value.flow)" }.joined(separator: ", ") + "}"
        }
    }

    /// The value as YAML in block style. A list of texts stays on one line while that is short.
    var lines: [String] {
        guard !isEmpty, text == nil else { return [flow] }
        guard isMap else { return items.flatMap { $0.lines.enumerated().map { ($0.offset == 0 ? "- " : "  ") + $0.element } } }
        return entries.flatMap { entry -> [String] in
            let key: String = YAMLValue.scalar(entry.key)
            let value: YAMLValue = entry.value
            let isFlat: Bool = value.isEmpty || value.text != nil || (value.items.allSatisfy { $0.text != nil } && value.flow.count < 100)
            return isFlat ? ["\(key): \(value.flow)"] : ["\(key):"] + value.lines.map { "  " + $0 }
        }
    }

    static func == (left: YAMLValue, right: YAMLValue) -> Bool {
        if left.isEmpty || right.isEmpty { return left.isEmpty && right.isEmpty }
        if left.isMap { return left.entries.count == right.entries.count && left.entries.allSatisfy { right[$0.key] == $0.value } }
        if left.isList { return right.isList && left.items == right.items }
        return left.text == right.text
    }

    /// Writes a scalar without quotes where that is safe, because the parser does not record which scalars were quoted. Go accepts an
    /// unquoted `5` or `true` for a string field too, but refuses a quoted one for a number or boolean field.
    private static func scalar(_ text: String) -> String {
        let isWord: Bool = text.utf8.allSatisfy { $0 < 0x80 } && text.allSatisfy { $0.isLetter || $0.isNumber || "._/-".contains($0) }
        let isPlain: Bool = isWord && text.contains { $0.isLetter || $0.isNumber } && !text.hasPrefix("--") && text.lowercased() != "null"
        return isPlain ? text : yamlText(text)
    }

    private static func value(of node: DocumentNode, at place: TextPlace) -> YAMLValue {
        let content: Content =
            switch node.content {
            case .nothing: .nothing
            case .text(let text): .text(text)
            case .list(let items): .list(items.map { value(of: $0, at: $0.place) })
            case .map(let entries): .map(entries.map { Entry(key: $0.key, value: value(of: $0.value, at: $0.place)) })
            }
        return YAMLValue(content: content, line: Int(place.line), hint: place.hint.map { " (\($0))" } ?? "")
    }
}
