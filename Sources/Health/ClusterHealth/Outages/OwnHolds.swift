/// The hold that each target has in place of `--alert.for`, according to its label `quorum_alert_for`.
public struct OwnHolds: Equatable, Sendable {
    /// The holds in milliseconds, indexed like the targets. Empty if no target has a valid label.
    private var holds: [UInt32?] = []

    public static let label: String = "quorum_alert_for"
    /// The limit of both the label and `--alert.for`.
    public static let longest: Duration = .seconds(86_400)

    /// - Complexity: O(targets)
    public init(_ targets: [Target]) {
        // The targets of a group share their label, so most of them need no parsing.
        var last: (text: String, milliseconds: UInt32?) = ("", nil)
        for position in targets.indices {
            guard let text = targets[position].labels.first(where: { $0.name == Self.label })?.value else { continue }
            if text != last.text { last = (text, Self.milliseconds(in: text)) }
            guard let milliseconds = last.milliseconds else { continue }
            if holds.isEmpty { holds = targets.map { _ in nil } }
            holds[position] = milliseconds
        }
    }

    public var isEmpty: Bool { holds.isEmpty }

    /// Nil for a target with the usual hold.
    public func milliseconds(at position: Int) -> UInt32? { isEmpty ? nil : holds[position] }

    /// Reads a value of the label. Returns nil if the value is invalid.
    public static func milliseconds(in text: String) -> UInt32? {
        DurationText.parse(text).flatMap { $0 <= longest ? PageHolds(usual: $0).usualMilliseconds : nil }
    }

    /// Whether the hold of a parent lasts at least as long as a target waits for the parent's alert. If both fail together, the target can
    /// then page first.
    public func doesParent(_ parent: Int, outlast position: Int, usual: PageHolds) -> Bool {
        func hold(_ position: Int) -> UInt64 { UInt64(milliseconds(at: position) ?? usual.usualMilliseconds) }
        return hold(parent) >= hold(position) + PageRule.parentMilliseconds
    }
}
