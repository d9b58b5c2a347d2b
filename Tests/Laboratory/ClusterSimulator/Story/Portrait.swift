import ClusterHealth
import RaftCore

/// A value as text, a line for each part that says something. Zeros, empty collections and missing values are left out.
///
/// It follows the value's own structure. So a new property is in all portraits from the day it is written.
struct Portrait {
    private(set) var lines: [PortraitLine] = []
    private let words: StoryWords

    init(of value: Any, at path: String, in words: StoryWords) {
        self.words = words
        draw(value, path)
    }

    /// Parts that say nothing to a reader: checksums, packed bytes, caches, the clock's offset, and the made-up measurements of a machine.
    private static let unseen: Set = [
        "digest", "chain", "files", "resources", "clusterID", "extra", "uptime", "opinions", "pageSchedule", "agreedTime",
    ]

    private mutating func add(_ path: String, _ text: String) { lines.append(PortraitLine(path: path, text: text)) }

    private mutating func draw(_ value: Any, _ path: String) {
        if let text = words.text(for: value) { return text.isEmpty ? () : add(path, text) }
        if let map = value as? any PortrayedMap {
            for (id, element) in map.pairs { draw(element, path + "." + words.name(of: id)) }
            return
        }
        let mirror = Mirror(reflecting: value)
        switch mirror.displayStyle {
        case .optional: for child in mirror.children { draw(child.value, path) }
        case .collection:
            if let numbers = value as? [UInt64] {
                if numbers.contains(where: { $0 > 0 }) { add(path, numbers.map(String.init).joined(separator: " ")) }
            } else {
                for (position, child) in mirror.children.enumerated() { draw(child.value, "\(path).\(position)") }
            }
        case .struct:
            for child in mirror.children {
                let label = child.label ?? "?"
                if !Portrait.unseen.contains(label) { draw(child.value, path + "." + label) }
            }
        default: add(path, words.named("\(value)"))
        }
    }
}

/// One part of a value, with the names of the properties that lead to it.
struct PortraitLine {
    var path: String
    var text: String

    /// The lines as text. Those that say the same of several machines become one.
    static func joined(_ lines: [PortraitLine], names: [String]) -> [String] {
        var lines = lines.map { (steps: $0.path.split(separator: ".").map(String.init), text: $0.text) }
        for step in 0..<(lines.map(\.steps.count).max() ?? 0) {
            var places: [String: Int] = [:]
            var joined: [(steps: [String], text: String)] = []
            for line in lines {
                var pattern = line.steps
                guard step < pattern.count, names.contains(pattern[step]) else {
                    joined.append(line)
                    continue
                }
                pattern[step] = "*"
                let key = pattern.joined(separator: ".") + ": " + line.text
                if let place = places[key] {
                    joined[place].steps[step] += "+" + line.steps[step]
                } else {
                    places[key] = joined.count
                    joined.append(line)
                }
            }
            lines = joined
        }
        return lines.map { "  \($0.steps.joined(separator: ".")): \($0.text)" }
    }
}

/// A map by node, whatever its values are.
private protocol PortrayedMap {
    var pairs: [(id: NodeID, element: Any)] { get }
}

extension NodeMap: PortrayedMap {
    fileprivate var pairs: [(id: NodeID, element: Any)] { map { ($0.id, $0.value) } }
}
