/// A value in a YAML or JSON file. Numbers, dates and booleans are not converted, but kept as text.
public struct DocumentNode: Sendable {
    public let content: Content
    public let tag: Tag
    public let place: TextPlace

    public init(content: Content, place: TextPlace, tag: Tag = .plain) {
        self.content = content
        self.place = place
        self.tag = tag
    }

    public enum Tag: Equatable, Sendable {
        /// The value has no tag, or `!!str`.
        case plain
        /// The value has the tag `!!binary`. Its text is these decoded bytes, in which invalid UTF-8 is replaced.
        case binary([UInt8])
        /// The value has another tag. YAML reads the first word of a text as a tag if it begins with `!`.
        case other
    }

    public enum Content: Sendable {
        /// An empty file or value, or `null`.
        case nothing
        case text(String)
        case list([DocumentNode])
        /// A map's entries, in the order of the file. Of two entries with the same key, the last one counts.
        case map([DocumentEntry])
    }

    public var text: String? { if case .text(let text) = content { text } else { nil } }
    /// The elements of a list; empty for any other value.
    public var elements: [DocumentNode] { if case .list(let elements) = content { elements } else { [] } }

    /// The value as a boolean of YAML 1.1, which Prometheus and its exporters read. Nil for any other value.
    public var boolean: Bool? {
        guard case .text(let text) = content else { return nil }
        switch text.lowercased() {
        case "true", "yes", "y", "on": return true
        case "false", "no", "n", "off": return false
        default: return nil
        }
    }
}

/// A key with its value.
public struct DocumentEntry: Sendable {
    public let key: String
    public let place: TextPlace
    public let value: DocumentNode
}

/// A position in a text. Line and column begin at 1, and the column counts Unicode scalars.
public struct TextPlace: Equatable, Sendable {
    public let line: UInt32
    public let column: UInt32
    /// In a YAML file, an invisible space in this line. For a key, it may also be in the line of the key's text.
    var invisibleSpace: InvisibleSpace?

    /// What a message about this position should add, because its reader cannot see that in the file.
    public var hint: String? { invisibleSpace?.description }

    public static let start = TextPlace(line: 1, column: 1)
}

/// The reason why a file cannot be read.
public struct ListProblem: Error, Equatable {
    /// The problem's position; nil if the problem concerns the whole file.
    public var place: TextPlace?
    public let text: String

    /// The beginning of a line that gets into a file when it is copied from a README or a chat.
    static let fence: [UInt8] = Array("```".utf8)
    static let fenceText: String = "the line is a Markdown code fence; remove the lines that begin with ```"

    public init(place: TextPlace? = nil, text: String) {
        self.place = place
        self.text = text
    }
}

/// Bounds the time and memory that a file can cost. An alias costs as much as the part that it repeats.
struct DocumentBudget {
    /// The maximum number of lists, maps, keys and texts in one file. 20,000 groups of one target with 64 labels have 2,680,000.
    static let maximumValues = 3_000_000
    /// The maximum nesting depth of lists and maps. A target list needs four levels.
    static let maximumDepth = 16

    /// The maximum number of list elements in one file, without expanding aliases.
    static let maximumElements = 200_000

    /// The maximum total size of all keys and texts.
    let maximumBytes: Int
    private(set) var used = 0
    private(set) var usedBytes = 0
    private var elements = 0

    init(maximumBytes: Int = ListFile.maximumBytes) { self.maximumBytes = maximumBytes }

    mutating func addElement(at place: TextPlace) throws(ListProblem) {
        elements += 1
        guard elements <= Self.maximumElements else {
            throw ListProblem(place: place, text: "is where the file exceeds \(Self.maximumElements) list entries; allowed: fewer")
        }
    }

    mutating func add(_ values: Int = 1, bytes: Int = 0, at place: TextPlace) throws(ListProblem) {
        used += values
        usedBytes += bytes
        guard usedBytes <= maximumBytes else {
            throw ListProblem(place: place, text: "is where the file, with its aliases, exceeds \(maximumBytes) bytes; allowed: fewer")
        }
        guard used <= Self.maximumValues else {
            throw ListProblem(place: place, text: "is where the file exceeds \(Self.maximumValues) values; allowed: fewer")
        }
    }

    static func check(depth: Int, at place: TextPlace) throws(ListProblem) {
        guard depth <= maximumDepth else {
            throw ListProblem(place: place, text: "is nested more than \(maximumDepth) levels deep; allowed: fewer")
        }
    }
}
