/// The targets whose label names the same probers, or those without the label.
public struct ProberGroup: Equatable, Sendable {
    /// Ascending; nil for all voters.
    public let names: [String]?
    /// Of its targets in the roster, ascending. At least one.
    public let positions: [Int]
}

/// The targets of a roster, sorted into groups. It follows from their labels, so it is neither stored nor sent.
struct ProberGroups: Equatable, Sendable {
    /// The one of all voters first, then ascending by names.
    private(set) var all: [ProberGroup] = []
    /// Some target has the label, whether or not that has an effect.
    private(set) var hasLabel: Bool = false
    /// The group of each target; empty while all belong to the first.
    private var ofRow: [Int] = []

    init() {}

    /// - Parameter isSetting: false while the label is an ordinary one.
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

    /// The names in a value of that label, ascending and each once; nil when it has none. Commas separate them, and blanks do not count.
    public static func proberNames(in value: String) -> [String]? {
        let words: [String] = value.utf8.split(separator: UInt8(ascii: ",")).compactMap { word in
            guard let first = word.firstIndex(where: { $0 > 0x20 }), let last = word.lastIndex(where: { $0 > 0x20 }) else { return nil }
            return String(decoding: word[first...last], as: UTF8.self)
        }.sorted()
        return words.isEmpty ? nil : words.indices.filter { $0 == 0 || words[$0 - 1] != words[$0] }.map { words[$0] }
    }

    /// What its label says; nil for all voters. Of a target in a roster, ask `Roster.proberNames(at:)`, because the label may still wait.
    public var proberNames: [String]? { labels.first { $0.name == Target.probersLabel }.flatMap { Target.proberNames(in: $0.value) } }
}

extension Roster {
    /// Every target is in one of them.
    public var proberGroups: [ProberGroup] { groupsByProbers.all }

    /// Whether some target has named probers.
    public var hasNamedProbers: Bool { groupsByProbers.hasNames }

    /// Whether a leader of version 0.2.0 has accepted the label as an ordinary one. It has no effect until all members are upgraded.
    public var hasWaitingProbers: Bool { groupsByProbers.hasLabel && !hasNamedProbers }

    /// The names of a target's probers, ascending; nil for all voters.
    public func proberNames(at position: Int) -> [String]? { groupsByProbers.names(at: position) }

    /// Whether a voter probes a target.
    public func isProbed(at position: Int, by voter: String) -> Bool { proberNames(at: position)?.contains(voter) ?? true }
}
