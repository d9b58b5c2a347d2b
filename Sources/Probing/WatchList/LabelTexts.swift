import ClusterHealth
import DocumentFiles

/// A label as a file has it.
struct LabelText {
    var name: String
    let text: String
    let place: TextPlace
}

/// A group's labels by name. A label with an empty value counts as absent, as in Prometheus.
///
/// A list has thousands of groups with a few labels each, and for those, sorted arrays cost far less than a dictionary.
struct LabelTexts {
    /// The labels that can be published, ascending by name.
    private(set) var visible: [LabelText] = []
    /// The labels whose names begin with `__`, ascending by name.
    private(set) var hidden: [LabelText] = []

    /// - Parameter written: in the order of the file. Of two labels with the same name, the last value counts.
    init(_ written: [LabelText]) {
        visible.reserveCapacity(written.count)
        for position in written.indices.sorted(by: { written[$0].name < written[$1].name }) {
            let label: LabelText = written[position]
            if Self.isHidden(label.name) { Self.add(label, to: &hidden) } else { Self.add(label, to: &visible) }
        }
    }

    subscript(name: String) -> LabelText? {
        let labels: [LabelText] = Self.isHidden(name) ? hidden : visible
        return labels.position(of: name) { $0.name }.map { labels[$0] }
    }

    /// Removes a visible label, and returns it.
    @discardableResult mutating func remove(_ name: String) -> LabelText? {
        guard let position = visible.position(of: name, by: { $0.name }) else { return nil }
        return visible.remove(at: position)
    }

    private static func isHidden(_ name: String) -> Bool { name.utf8.first == UInt8(ascii: "_") && name.hasPrefix("__") }

    private static func add(_ label: LabelText, to labels: inout [LabelText]) {
        var label: LabelText = label
        // Equal names can differ in their bytes, and the first spelling counts.
        if !labels.isEmpty, labels[labels.count - 1].name == label.name { label.name = labels.removeLast().name }
        if !label.text.isEmpty { labels.append(label) }
    }
}
