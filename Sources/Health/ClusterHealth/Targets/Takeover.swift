import RaftCore

extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }

    /// Whether the name ends with `ownerSuffix`.
    public var isFurther: Bool { !ownerSuffix.isEmpty && name.hasSuffix(ownerSuffix) }

    fileprivate var probeAndOwner: String {
        ([address, "\(probe.rawValue)", module, hostname, ownerSuffix] + variant).joined(separator: "\n")
    }

    /// What identifies the target's entry wherever it stands in its list. That includes the name without its suffixes.
    fileprivate var entry: String { name.prefix { $0 != "#" } + "\n" + probeAndOwner }

    /// Whether this target and its twin are the entries of two owners, and not one entry before and after a rename.
    func isOfAnotherOwner(than twin: Target) -> Bool { ownerSuffix != twin.ownerSuffix && (isFurther || twin.isFurther) }
}

/// The first entry of an address has the plain name, and the others have suffixes. So if an edit adds, deletes or reorders entries, one of
/// another team, module or method can take a name over. Each entry must then keep its own maintenance and plans.
///
///     before                          after a swap
///     db1               team: lab     db1#lab
///     db1#shop          team: shop    db1
///
/// An import avoids this while there is a maintenance or a plan. See `ImportSettings.holder(of:among:)`.
struct Takeovers {
    /// An entry that has another name after the change.
    struct Move {
        /// The position of its target before the change.
        let position: Int
        let name: String
    }

    /// Sorted by name.
    let moves: [Move]
    /// The names that their entries have given up or lost to another one, sorted.
    let names: [String]
    /// The positions of the targets that keep their rows under one of `names`, because the next entry has the same probe.
    let keptRows: [Int]

    init(_ targetSet: TargetSet, _ change: TargetSetChange) {
        let reowned: [(position: Int, target: Target)] = targetSet.reowned(by: change)
        let ending: [Int] = (change.removed.compactMap(targetSet.position(of:)) + reowned.map(\.position)).sorted()
        moves = targetSet.moves(from: ending, to: change.added + reowned.map(\.target)).sorted { $0.name < $1.name }
        let involved: [String] = targetSet.names(in: moves)
        names = ending.map { targetSet.targets[$0].name }.filter { involved.position(of: $0) != nil }.sorted()
        keptRows = reowned.filter { involved.position(of: $0.target.name) != nil }.map(\.position)
    }

    /// The former position of the entry that has moved to `name`.
    func origin(of name: String) -> Int? { moves.position(of: name, by: \.name).map { moves[$0].position } }
}

extension TargetSet {
    /// The targets that get another `team` or `severity`, with their new labels.
    fileprivate func reowned(by change: TargetSetChange) -> [(position: Int, target: Target)] {
        let labelled: [(id: TargetID, labels: [Target.Label])] =
            change.updated.map { ($0.id, $0.target.labels) } + change.relabelled.map { ($0.target, $0.labels) }
        return labelled.compactMap { id, labels in
            guard let position = position(of: id) else { return nil }
            var target: Target = targets[position]
            target.labels = labels
            return target.ownerSuffix == targets[position].ownerSuffix ? nil : (position, target)
        }
    }

    /// The former and the new names, sorted.
    fileprivate func names(in moves: [Takeovers.Move]) -> [String] { moves.flatMap { [$0.name, targets[$0.position].name] }.sorted() }

    fileprivate func moves(from leaving: [Int], to arriving: [Target]) -> [Takeovers.Move] {
        let related: [Takeovers.Move] = moves(from: leaving, to: arriving, by: \.entry)
        guard !related.isEmpty else { return [] }
        // An entry that gains or loses the label `member` has an unrelated name. It counts if it gives up or gets a contested one.
        let contested: [String] = names(in: related)
        let origins: [Int] = related.map(\.position).sorted()
        let filled: [String] = related.map(\.name).sorted()
        let others: [Takeovers.Move] = moves(
            from: leaving.filter { origins.position(of: $0) == nil }, to: arriving.filter { filled.position(of: $0.name) == nil },
            by: \.probeAndOwner)
        return related
            + others.filter { contested.position(of: $0.name) != nil || contested.position(of: targets[$0.position].name) != nil }
    }

    /// Pairs the targets whose `key` occurs exactly once on each side.
    private func moves(from leaving: [Int], to arriving: [Target], by key: (Target) -> String) -> [Takeovers.Move] {
        func unique(_ targets: [Target]) -> [(key: String, index: Int)] {
            let all: [(key: String, index: Int)] = targets.enumerated().map { (key($1), $0) }.sorted { $0.key < $1.key }
            return all.indices.filter {
                ($0 == 0 || all[$0 - 1].key != all[$0].key) && ($0 == all.count - 1 || all[$0 + 1].key != all[$0].key)
            }
            .map { all[$0] }
        }
        guard !leaving.isEmpty, !arriving.isEmpty else { return [] }
        let former: [(key: String, index: Int)] = unique(leaving.map { targets[$0] })
        return unique(arriving).compactMap { key, index in
            former.position(of: key, by: \.key).map { Takeovers.Move(position: leaving[former[$0].index], name: arriving[index].name) }
        }.filter { targets[$0.position].name != $0.name }
    }
}
