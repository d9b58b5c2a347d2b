/// What a list would do to the active list if it replaced that list. The names are sorted.
public struct ListDifference: Equatable, Sendable {
    public private(set) var removed: [String] = []
    public private(set) var changed: [String] = []
    public private(set) var added: [String] = []

    /// - Complexity: O(n log n)
    public init(of list: TargetList, from targetSet: TargetSet) {
        self.init(TargetPair.differing(active: targetSet.listedTargetsByName, written: list.targets))
    }

    init(_ pairs: [TargetPair]) {
        removed = pairs.filter { $0.written == nil }.map(\.name)
        changed = pairs.filter { $0.written != nil && $0.active != nil }.map(\.name)
        added = pairs.filter { $0.active == nil }.map(\.name)
    }

    public var count: Int { removed.count + changed.count + added.count }
}

/// One name's target in the active list, and in a node's files. At least one of the two exists.
struct TargetPair {
    let name: String
    let key: UInt64
    let active: Target?
    let written: Target?

    /// The pairs whose two targets differ, sorted by name. Both arguments are sorted by name.
    static func differing(active: [Target], written: [Target]) -> [TargetPair] {
        var pairs: [TargetPair] = []
        var actives: ArraySlice<Target> = active[...]
        var writtens: ArraySlice<Target> = written[...]
        while let name = [actives.first?.name, writtens.first?.name].compactMap(\.self).min() {
            let one: Target? = actives.first?.name == name ? actives.popFirst() : nil
            let other: Target? = writtens.first?.name == name ? writtens.popFirst() : nil
            if one != other { pairs.append(TargetPair(name: name, key: NameKey.of(name), active: one, written: other)) }
        }
        return pairs
    }
}

extension TargetSet {
    var listedTargetsByName: [Target] { positionsByName.filter { !rows[$0].isImported }.map { targets[$0] } }
}
