import RaftCore

extension Target {
    /// What the name of a further target ends with, if its entry repeats another one for somebody else: `#TEAM#SEVERITY`, without a label
    /// that the target lacks.
    public var ownerSuffix: String { ["team", "severity"].compactMap(label).map { "#" + $0 }.joined() }

    fileprivate var probeAndOwner: String {
        ([address, "\(probe.rawValue)", module, hostname, ownerSuffix] + variant).joined(separator: "\n")
    }

    /// What identifies the target's entry wherever it stands in its list. That includes the name without its suffixes.
    fileprivate var entry: String { name.prefix { $0 != "#" } + "\n" + probeAndOwner }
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
    /// The names that their entries have given up or lost to another one, sorted.
    let names: [String]
    /// The positions of the targets that keep their rows under one of `names`, because the next entry has the same probe.
    let keptRows: [Int]

    init(_ targetSet: TargetSet, _ change: TargetSetChange) {
        func name(at position: Int) -> String { targetSet.targets[position].name }
        func touched(by moves: [Move]) -> [String] { moves.flatMap { [$0.name, name(at: $0.position)] }.sorted() }
        let reowned: [(position: Int, target: Target)] = targetSet.reowned(by: change)
        let ending: [Int] = (change.removed.compactMap(targetSet.position(of:)) + reowned.map(\.position)).sorted()
        let arriving: [Target] = change.added + reowned.map(\.target)
        // An import keeps a former name for some polls. That target is still probed, so it also keeps its maintenance.
        let leaving: [Int] = arriving.isEmpty ? [] : ending + targetSet.missing(after: change).filter { ending.position(of: $0) == nil }
        var moves: [Move] = targetSet.moves(from: leaving, to: arriving, by: \.entry)
        if !moves.isEmpty {
            // An entry that gains or loses the label `member` has an unrelated name. It counts if it gives up or gets a contested one.
            let contested: [String] = touched(by: moves)
            let (origins, filled): ([Int], [String]) = (moves.map(\.position).sorted(), moves.map(\.name).sorted())
            moves += targetSet.moves(
                from: leaving.filter { origins.position(of: $0) == nil }, to: arriving.filter { filled.position(of: $0.name) == nil },
                by: \.probeAndOwner
            ).filter { contested.position(of: $0.name) != nil || contested.position(of: name(at: $0.position)) != nil }
        }
        let involved: [String] = touched(by: moves)
        self.moves = moves.sorted { $0.name < $1.name }
        names = ending.map(name(at:)).filter { involved.position(of: $0) != nil }.sorted()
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

    fileprivate func missing(after change: TargetSetChange) -> [Int] {
        rows.indices.filter { position in
            let listed: Int? = change.listings.position(of: rows[position].id, by: \.target)
            return listed.map { change.listings[$0].listing.missingSince != nil } ?? rows[position].isMissing
        }
    }

    /// Pairs the targets whose `key` occurs exactly once on each side.
    fileprivate func moves(from leaving: [Int], to arriving: [Target], by key: (Target) -> String) -> [Takeovers.Move] {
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
