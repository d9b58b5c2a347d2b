import ClusterHealth
import DocumentFiles

/// The SHA-256 of the target files' parsed YAML or JSON. It does not depend on the module file, comments, layout or file names.
struct ContentDigest {
    private var sum: WordSHA256 = WordSHA256()

    var value: [UInt8] { sum.value }

    mutating func add(file root: DocumentNode, defaultModule: String?) {
        add(defaultModule ?? "")
        add(root)
    }

    /// Hashes a node and its children. The recursion is safe, because the YAML and JSON readers bound the depth and the size, with aliases
    /// expanded.
    private mutating func add(_ node: DocumentNode) {
        switch node.content {
        case .nothing: begin(kind: 0, count: 0)
        case .text(let text):
            if node.tag != .plain { begin(kind: 1, count: 0) }
            add(text)
        case .list(let elements):
            begin(kind: 2, count: elements.count)
            for element in elements { add(element) }
        case .map(let entries):
            begin(kind: 3, count: entries.count)
            for entry in entries {
                add(entry.key)
                add(entry.value)
            }
        }
    }

    private mutating func add(_ text: String) {
        let bytes: Span<UInt8> = text.utf8.span
        var word: UInt64 = 0
        begin(kind: 4, count: bytes.count)
        for position in bytes.indices {
            word = word &<< 8 | UInt64(bytes[position])
            if position & 7 == 7 { sum.add(word) }
        }
        if bytes.count & 7 != 0 { sum.add(word) }
    }

    private mutating func begin(kind: UInt64, count: Int) { sum.add(kind << 56 | UInt64(count)) }
}
