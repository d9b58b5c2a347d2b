import RaftCore

/// Finds the target of each entry that a `TargetSource` lists, and names the new ones.
///
/// An entry is a probe with an owner, and keeps its name while any source lists it. That name is the plain one, or has the entry's
/// `Target.ownerSuffix`. If a member or a target with another probe has the name, it also gets `@JOB`.
///
/// If several sources list an entry, the source with the lowest `TargetSource.slot` sets its other labels and its timing. Otherwise two
/// sources that disagree would rewrite the target at every poll.
struct ImportRule {
    private let targetSet: TargetSet
    private let memberNames: [String]
    private let bit: UInt8
    private let byName: [Int]
    /// The names that `takeName` has given out, sorted.
    private var given: [String] = []

    enum Relation {
        case new
        /// `update` is the target as it shall be, if this source changes it.
        case known(position: Int, update: Target?)
        /// A target of the files has the same name and probe, and tells the entry's owner.
        case inFiles
    }

    /// - Parameter bit: the source's `TargetSource.bit`, or 0 if the source has no slot yet.
    init(_ targetSet: TargetSet, members: Membership?, bit: UInt8) {
        self.targetSet = targetSet
        self.bit = bit
        memberNames = members?.members.map(\.name) ?? []
        byName = targetSet.positionsByName
    }

    func position(named name: String) -> Int? { byName.position(of: name) { targetSet.targets[$0].name }.map { byName[$0] } }

    func relation(for entry: Target) -> Relation {
        if let position = position(named: entry.name), let known = relation(of: entry, toImportAt: position) { return known }
        let plain: String = entry.unqualifiedName
        let positions: [Int] = [plain, plain + entry.ownerSuffix].flatMap { [$0, $0 + "@" + entry.source] }.compactMap(position(named:))
        if let known = positions.compactMap({ relation(of: entry, toImportAt: $0) }).first { return known }
        return positions.contains { !targetSet.rows[$0].isImported && targetSet.targets[$0].covers(entry) } ? .inFiles : .new
    }

    /// Whether another source lists the target at present.
    func isShared(_ position: Int) -> Bool { targetSet.rows[position].listing.current & ~bit != 0 }

    /// Whether a new entry that continues no target may have the plain name. That name has a history, and perhaps a plan, so it is kept for
    /// its former owner. An entry that has had another name returns to that one.
    func deservesPlainName(_ entry: Target, _ history: UptimeLedger?) -> Bool {
        let plain: String = entry.unqualifiedName
        if let owner = history?.departedEntry(named: plain)?.ownerKey { return owner == entry.ownerKey }
        guard entry.nameWithoutJob == plain, history?.departedEntry(named: plain + entry.ownerSuffix) == nil else { return false }
        let start: String = plain + "#"
        let further = byName[byName.firstPosition { targetSet.targets[$0].name < start }...]
        return !further.prefix { targetSet.targets[$0].name.hasPrefix(start) }.contains { targetSet.targets[$0].hasSameProbe(as: entry) }
    }

    /// Gives a new entry the first of its names that is free. Returns nil if none is.
    ///
    /// - Parameter isLeaving: whether the target at a position gives its name up.
    mutating func takeName(for entry: Target, mayBePlain: Bool, isLeaving: (Int) -> Bool) -> String? {
        let plain: String = entry.unqualifiedName
        let own: String = plain + entry.ownerSuffix
        let job: String = "@" + entry.source
        let isOfAnotherProbe: Bool = position(named: plain).map { !targetSet.targets[$0].hasSameProbe(as: entry) } ?? false
        let plainNames: [String] = isOfAnotherProbe || memberNames.contains(plain) ? [plain, plain + job] : [plain]
        let name: String? = ((mayBePlain ? plainNames : []) + [own, own + job]).first { name in
            !memberNames.contains(name) && position(named: name).map(isLeaving) ?? true && given.position(of: name) == nil
        }
        if let name {
            let index: Int = given.firstPosition { $0 < name }
            given.insert(name, at: index)
        }
        return name
    }

    private func relation(of entry: Target, toImportAt position: Int) -> Relation? {
        let known: Target = targetSet.targets[position]
        let row: TargetRow = targetSet.rows[position]
        guard row.isImported, known.hasSameProbe(as: entry), known.labels == entry.labels || known.owner == entry.owner else { return nil }
        var named: Target = entry
        named.name = known.name
        let isFirstSource: Bool = row.listing.current & ~bit & (bit &- 1) == 0
        return .known(position: position, update: isFirstSource && named != known ? named : nil)
    }
}

extension Target {
    /// Whether this target probes as the entry does, and the entry writes no other `team` or `severity`.
    fileprivate func covers(_ entry: Target) -> Bool {
        hasSameProbe(as: entry) && [nil, label("team")].contains(entry.label("team"))
            && [nil, label("severity") ?? "critical"].contains(entry.label("severity"))
    }
}
