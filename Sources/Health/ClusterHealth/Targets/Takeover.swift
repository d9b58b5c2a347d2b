import RaftCore

extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }

    /// What identifies the target's entry wherever it stands in its list: the name without suffixes, the probe and the owner.
    fileprivate var entry: String {
        let parts: [String] = [String(name.prefix { $0 != "#" }), address, "\(probe.rawValue)", module, hostname, ownerSuffix]
        return (parts + variant).joined(separator: "\n")
    }
}

/// The first entry of an address has the plain name, and the others have suffixes. So if an edit adds, deletes or reorders entries, one of
/// another team, module or method can take a name over. Each entry must then keep its own maintenance and plans.
///
///     before                          after a swap
///     db1               team: lab     db1#lab
///     db1#shop          team: shop    db1
struct Takeovers {
    /// An entry that has another name after the change.
    struct Move {
        /// The position of its target before the change.
        let position: Int
        let name: String
    }

    /// Sorted by name.
    let moves: [Move]
    /// The names that pass from one entry to another, sorted.
    let names: [String]
    /// The positions of the targets that keep their rows under one of `names`, because the next entry has the same probe.
    let keptRows: [Int]

    init(_ targetSet: TargetSet, _ change: TargetSetChange) {
        let labelled: [(id: TargetID, labels: [Target.Label])] =
            change.updated.map { ($0.id, $0.target.labels) } + change.relabelled.map { ($0.target, $0.labels) }
        let reowned: [(position: Int, target: Target)] = labelled.compactMap { id, labels in
            guard let position = targetSet.position(of: id) else { return nil }
            var target: Target = targetSet.targets[position]
            target.labels = labels
            return target.ownerSuffix == targetSet.targets[position].ownerSuffix ? nil : (position, target)
        }
        let leaving: [Int] = change.removed.compactMap(targetSet.position(of:)) + reowned.map(\.position)
        let arriving: [Target] = change.added + reowned.map(\.target)
        moves = Self.moves(from: leaving, in: targetSet, to: arriving)
        let before: [String] = leaving.map { targetSet.targets[$0].name }.sorted()
        let touched: [String] = moves.flatMap { [$0.name, targetSet.targets[$0.position].name] }.sorted()
        let names: [String] = arriving.map(\.name).filter { touched.position(of: $0) != nil && before.position(of: $0) != nil }.sorted()
        self.names = names
        keptRows = reowned.filter { names.position(of: $0.target.name) != nil }.map(\.position)
    }

    /// The former position of the entry that has moved to `name`.
    func origin(of name: String) -> Int? { moves.position(of: name, by: \.name).map { moves[$0].position } }

    private static func moves(from leaving: [Int], in targetSet: TargetSet, to arriving: [Target]) -> [Move] {
        guard !leaving.isEmpty, !arriving.isEmpty else { return [] }
        let entries: [(entry: String, position: Int)] = leaving.map { (targetSet.targets[$0].entry, $0) }.sorted { $0 < $1 }
        return arriving.compactMap { target in
            entries.position(of: target.entry, by: \.entry).map { Move(position: entries[$0].position, name: target.name) }
        }.filter { targetSet.targets[$0.position].name != $0.name }.sorted { $0.name < $1.name }
    }
}
