/// The targets whose label `quorum_probers` names the same probers. The targets without that label form one group too.
public struct ProberGroup: Equatable, Sendable {
    /// The names of the probers, sorted. Nil for the group that all voters probe.
    public let names: [String]?
    /// The positions of the group's targets in the target set, ascending. There is at least one.
    public let positions: [Int]
}

/// The targets of a target set, grouped by their probers. The groups are derived from the labels, so they are neither stored nor sent.
struct ProberGroups: Equatable, Sendable {
    /// The groups. The one that all voters probe comes first, and the others are sorted by their probers' names.
    private(set) var all: [ProberGroup] = []
    /// Whether any target has the label `quorum_probers`, even if the label has no effect yet.
    private(set) var hasLabel: Bool = false
    /// For each target, the index of its group in `all`. Empty if all voters probe all targets.
    private var ofRow: [Int] = []

    init() {}

    /// - Parameter isSetting: whether `quorum_probers` has an effect. Below `FeatureLevel.probers`, it is an ordinary label.
    /// - Complexity: O(targets × log targets), and O(targets) without the label.
    init(_ targets: [Target], isSetting: Bool) {
        var named: [(key: String, position: Int)] = []
        var others: [Int] = []
        for position in targets.indices {
            let names: [String]? = targets[position].proberNames
            hasLabel = hasLabel || names != nil
            if let names, isSetting { named.append((names.joined(separator: ","), position)) } else { others.append(position) }
        }
        if !others.isEmpty { all.append(ProberGroup(names: nil, positions: others)) }
        guard !named.isEmpty else { return }
        named.sort { $0 < $1 }
        ofRow = Array(repeating: 0, count: targets.count)
        var rest: ArraySlice<(key: String, position: Int)> = named[...]
        while let first = rest.first {
            let positions: [Int] = rest.prefix { $0.key == first.key }.map(\.position)
            for position in positions { ofRow[position] = all.count }
            all.append(ProberGroup(names: targets[first.position].proberNames, positions: positions))
            rest = rest.dropFirst(positions.count)
        }
    }

    var hasNames: Bool { !ofRow.isEmpty }

    func names(at position: Int) -> [String]? { ofRow.isEmpty ? nil : all[ofRow[position]].names }
}

extension Target {
    /// The label that names a target's probers.
    public static let probersLabel: String = "quorum_probers"

    /// Parses the comma-separated names in a value of `quorum_probers`, ignoring blanks around them. Returns them sorted and without
    /// duplicates, or nil if there are none.
    public static func proberNames(in value: String) -> [String]? {
        let words: [String] = value.utf8.split(separator: UInt8(ascii: ",")).compactMap { word in
            guard let first = word.firstIndex(where: { $0 > 0x20 }), let last = word.lastIndex(where: { $0 > 0x20 }) else { return nil }
            return String(decoding: word[first...last], as: UTF8.self)
        }.sorted()
        return words.isEmpty ? nil : words.indices.filter { $0 == 0 || words[$0 - 1] != words[$0] }.map { words[$0] }
    }

    /// The probers that the target's label names, or nil for all voters. For a target in a target set, use `TargetSet.proberNames(at:)`
    /// instead, because the label may not be in effect yet.
    public var proberNames: [String]? { labels.first { $0.name == Target.probersLabel }.flatMap { Target.proberNames(in: $0.value) } }
}

extension TargetSet {
    /// The targets, grouped by their probers. Every target is in exactly one group.
    public var proberGroups: [ProberGroup] { groupsByProbers.all }

    /// Whether any target has a label `quorum_probers` that is in effect.
    public var hasNamedProbers: Bool { groupsByProbers.hasNames }

    /// Whether some targets have the label `quorum_probers`, but it has no effect yet. An old store can have it as an ordinary label. It
    /// takes effect with the leader's next round.
    public var hasWaitingProbers: Bool { groupsByProbers.hasLabel && !hasNamedProbers }

    /// The names of a target's probers, ascending; nil for all voters.
    public func proberNames(at position: Int) -> [String]? { groupsByProbers.names(at: position) }

    /// Whether a voter probes a target.
    public func isProbed(at position: Int, by voter: String) -> Bool { proberNames(at: position)?.contains(voter) ?? true }
}
