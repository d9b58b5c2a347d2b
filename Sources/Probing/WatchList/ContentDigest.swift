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
        begin(kind: 4, count: text.utf8.count)
        var word: UInt64 = 0
        var count: Int = 0
        for byte in text.utf8 {
            word = word &<< 8 | UInt64(byte)
            count += 1
            if count & 7 == 0 { sum.add(word) }
        }
        if count & 7 != 0 { sum.add(word) }
    }

    private mutating func begin(kind: UInt64, count: Int) { sum.add(kind << 56 | UInt64(count)) }
}
