import Diagnostics

extension TargetSet {
    /// Pairs the targets whose names change only because of a secret: the secret is masked in another way, or it is replaced. Also
    /// pairs a job's further targets whose `team` or `severity` is edited.
    ///
    /// A replaced secret leaves no other trace of who continues whom. So it gives a pair only if exactly one such target goes, and
    /// exactly one comes.
    ///
    /// - Parameter leaving: the targets that are removed, or that their source no longer lists.
    /// - Returns: the pairs, in the order of `added`.
    /// - Complexity: O(n log n)
    func heirs(of leaving: [TargetID], among added: [Target]) -> [TargetSetChange.Heir] {
        guard !leaving.isEmpty, !added.isEmpty else { return [] }
        let former: [Int] = leaving.compactMap(position(of:))
        let formerNames: [String] = former.map { targets[$0].name }.sorted()
        let names: [String] = added.map(\.name).sorted()
        // A target that keeps its name is continued by its namesake.
        var candidates: [Candidate] =
            former.filter { names.position(of: targets[$0].name) == nil }.compactMap { Candidate(targets[$0], .goes(rows[$0].id)) }
            + added.indices.filter { formerNames.position(of: added[$0].name) == nil }.compactMap { Candidate(added[$0], .comes($0)) }
        let remasked: [TargetSetChange.Heir] = Candidate.takePairs(from: &candidates) { $0.outline + [$0.address] }
        let replaced: [TargetSetChange.Heir] = Candidate.takePairs(from: &candidates, by: \.outline)
        candidates.removeAll { $0.entry.isEmpty }
        let ofSameTeam: [TargetSetChange.Heir] = Candidate.takePairs(from: &candidates) { $0.entry + [$0.team] }
        return (remasked + replaced + ofSameTeam + Candidate.takePairs(from: &candidates, by: \.entry)).sorted { $0.index < $1.index }
    }

    /// The pairs of `heirs(of:among:)` whose heir another source has added already. An edit reaches several sources one after the other,
    /// and the former target goes only with the last of them.
    ///
    /// A replaced secret gives no pair here, because it looks like two targets that move between shards.
    ///
    /// - Returns: the positions of both targets.
    func listedHeirs(in change: TargetSetChange) -> [(former: Int, heir: Int)] {
        var leaving: [TargetID] = []
        var joined: [Int] = []
        for item in change.listings {
            guard let position = position(of: item.target), case let before = rows[position].listing.current, before != 0 else { continue }
            if item.listing.current == 0 { leaving.append(item.target) }
            if item.listing.current & ~before != 0 { joined.append(position) }
        }
        return heirs(of: leaving, among: joined.map { targets[$0] }).compactMap { heir in
            guard let former = position(of: heir.predecessor) else { return nil }
            return targets[former].hasSameProbe(as: targets[joined[heir.index]]) ? (former, joined[heir.index]) : nil
        }
    }
}

/// A target that a change removes or adds. It has a secret or a mask in its name, or it is an import's further target.
private struct Candidate {
    /// The target's name and probe, without secrets.
    let outline: [String]
    /// The job, plain name and probe of an import's further target. Empty for other targets.
    let entry: [String]
    let team: String
    let address: String
    let move: Move

    enum Move {
        case goes(TargetID)
        case comes(Int)
    }

    init?(_ target: Target, _ move: Move) {
        let isFurther: Bool = !target.source.isEmpty && target.isFurther
        guard let name = MaskedName.outline(of: target.name) ?? (isFurther ? target.name : nil) else { return nil }
        let probers: [String] = target.proberNames ?? []
        let probe: [String] = [target.probe.label, target.module, target.hostname, target.variant.joined(separator: "#")]
        outline = [name, Redaction.address(target.address)] + probe + probers
        entry = isFurther ? [target.source, String(target.name.dropLast(target.ownerSuffix.count))] + probe + probers : []
        team = target.label("team") ?? ""
        address = target.address
        self.move = move
    }

    private var goes: Bool { if case .goes = move { true } else { false } }

    /// Takes out the candidates that share their key with exactly one other, which moves the other way.
    static func takePairs(from candidates: inout [Candidate], by key: (Candidate) -> [String]) -> [TargetSetChange.Heir] {
        var rest: ArraySlice<(key: [String], candidate: Candidate)> = candidates.map { (key: key($0), candidate: $0) }.sorted {
            $0.key.lexicographicallyPrecedes($1.key)
        }[...]
        var pairs: [TargetSetChange.Heir] = []
        candidates = []
        while let first = rest.first {
            let group: [Candidate] = rest.prefix { $0.key == first.key }.map(\.candidate)
            rest = rest.dropFirst(group.count)
            // The sort is stable, so the targets that go stay ahead of those that come.
            if group.count == 2, case .goes(let id) = group[0].move, case .comes(let index) = group[1].move {
                pairs.append(TargetSetChange.Heir(index: index, predecessor: id))
            } else {
                candidates += group
            }
        }
        // Restore the order on which the next call relies.
        candidates = candidates.filter(\.goes) + candidates.filter { !$0.goes }
        return pairs
    }
}
