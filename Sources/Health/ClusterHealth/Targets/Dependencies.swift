import Diagnostics

/// The parent of each target, such as its gateway or host, according to the label `quorum_depends_on`.
public struct Dependencies: Equatable, Sendable {
    /// `parents` and `depths` are indexed like the targets. Both are empty if no target has the label.
    private var parents: [Int?] = []
    private var depths: [Int] = []
    /// The positions of the targets whose label names no target.
    public private(set) var orphans: [Int] = []
    /// The positions of the targets that depend on themselves through others. They count as having no parent.
    public private(set) var cyclic: [Int] = []

    public static let label: String = "quorum_depends_on"
    private static let mostAncestors: Int = 8

    /// A target whose label names the target itself has no parent. So the label can be set on a whole group that includes the parent.
    ///
    /// - Complexity: O(n log n) if a target has the label, and otherwise O(n).
    public init(_ targets: [Target]) {
        guard targets.contains(where: { $0.parentName != nil }) else { return }
        let byName: [Int] = targets.indices.sorted { targets[$0].name < targets[$1].name }
        var byMaskedName: [(name: String, position: Int)]?
        func masked(_ name: String) -> String { MaskedName(name)?.text() ?? name }
        // A list and an import mask their names at different times. So a label may have a secret that its parent's name no longer has,
        // or the other way round.
        func find(masked name: String, of child: Target) -> Int? {
            guard MaskedName.outline(of: name) != nil else { return nil }
            let all: [(name: String, position: Int)] =
                byMaskedName ?? byName.map { (name: masked(targets[$0].name), position: $0) }.sorted { $0.name < $1.name }
            byMaskedName = all
            guard let position = all.position(of: masked(name), by: \.name).map({ all[$0].position }) else { return nil }
            let parent: Target = targets[position]
            let counts: Bool = child.hasImported(name, asNewMaskOf: parent.name) || parent.hasImported(parent.name, asNewMaskOf: name)
            return counts ? position : nil
        }
        for (position, target) in targets.enumerated() {
            let parent: Int? = target.parentName.flatMap { name in
                byName.position(of: name) { targets[$0].name }.map { byName[$0] } ?? find(masked: name, of: target)
            }
            parents.append(parent == position ? nil : parent)
            if target.parentName != nil, parent == nil { orphans.append(position) }
        }
        depths = targets.map { _ in 0 }
        var isVisited: [Bool] = targets.map { _ in false }
        for start in targets.indices {
            var path: [Int] = []
            var next: Int? = start
            while let position = next, !isVisited[position] {
                path.append(position)
                isVisited[position] = true
                next = parents[position]
            }
            for position in path.drop(while: { $0 != next }) {
                parents[position] = nil
                cyclic.append(position)
            }
            for position in path.reversed() { depths[position] = parents[position].map { depths[$0] + 1 } ?? 0 }
        }
    }

    public var isEmpty: Bool { parents.isEmpty }

    public func parent(of position: Int) -> Int? { isEmpty ? nil : parents[position] }

    /// The positions of a target's parent, grandparent and so on. Only the nearest `mostAncestors` count, because a whole list could form
    /// one chain.
    public func ancestors(of position: Int) -> [Int] {
        Array(sequence(first: position, next: parent(of:)).dropFirst().prefix(Self.mostAncestors))
    }

    /// The positions of the targets that depend, directly or indirectly, on any target at `positions`. The result is sorted, and excludes
    /// `positions` themselves.
    ///
    /// - Complexity: O(targets × log targets)
    public func descendants(of positions: [Int]) -> [Int] {
        let chosen: [Int] = positions.sorted()
        var isBelow: [Bool] = parents.map { _ in false }
        for other in parents.indices.sorted(by: { depths[$0] < depths[$1] }) {
            if let parent = parents[other] { isBelow[other] = chosen.position(of: parent) != nil || isBelow[parent] }
        }
        return parents.indices.filter { isBelow[$0] && chosen.position(of: $0) == nil }
    }

    /// How many ancestors a target has.
    public func depth(of position: Int) -> Int { isEmpty ? 0 : depths[position] }
}

extension Target {
    /// The name in the target's label `quorum_depends_on`. Nil if the label is missing or empty, or names the target itself.
    public var parentName: String? {
        labels.first { $0.isSetting && $0.name == Dependencies.label && !$0.value.isEmpty && $0.value != name }?.value
    }

    /// Whether this target is imported, and its `text` masks a secret that version 2.0 leaves in `other`.
    ///
    /// Such a mask finds a parent only for an imported target. That must not change, because all replicas must find the same parents,
    /// also those of the last release.
    fileprivate func hasImported(_ text: String, asNewMaskOf other: String) -> Bool {
        !source.isEmpty && MaskedName(other)?.text() == text && MaskedName(other, rule: .former) == nil
    }
}
