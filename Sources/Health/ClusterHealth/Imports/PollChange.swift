import RaftCore

/// Works out what one successful poll changes in the target set. Call `addNewEntries` and then `unlist`.
struct PollChange {
    /// Its arrays are not sorted yet.
    private(set) var change: TargetSetChange = TargetSetChange()
    private(set) var source: TargetSource
    private let targetSet: TargetSet
    private let report: SourceReport
    private var rule: ImportRule
    private var new: [Target] = []
    /// The positions of the targets that the source has listed, and now lacks, ascending.
    private var absent: [Int] = []
    /// For each target, whether the source lists it after this poll.
    private var isListed: [Bool]
    /// For each target, whether a new entry continues it.
    private var isContinued: [Bool]

    init(_ report: SourceReport, of source: TargetSource, in targetSet: TargetSet, members: Membership?) {
        self.report = report
        self.source = source
        self.targetSet = targetSet
        self.source.skipped = report.skipped
        rule = ImportRule(targetSet, members: members, bit: source.bit)
        isListed = targetSet.rows.map { $0.listing.current & source.bit != 0 }
        isContinued = targetSet.rows.map { _ in false }
        // A node of 2.1 reports an entry under the name of the target that it replaces, and does not call that target missing.
        let namesakes: [Int] = report.listed.targets.map(\.name).compactMap(rule.position(named:))
        var isLacking: [Bool] = isContinued
        for position in namesakes + (report.missing + report.missingWithJob).compactMap(targetSet.position(of:)) {
            isLacking[position] = targetSet.rows[position].listing.sources & source.bit != 0
            isListed[position] = false
        }
        var isReported: [Bool] = isContinued
        for entry in report.listed.targets {
            switch rule.relation(for: entry) {
            case .inFiles: break
            case .new: new.append(entry)
            case .known(let position, let update):
                guard !exchange(&isReported[position], with: true) else { continue }
                let row: TargetRow = targetSet.rows[position]
                isListed[position] = true
                if let update { change.updated.append(TargetSetChange.Updated(id: row.id, target: update)) }
                change.set(TargetListing(sources: row.listing.current | source.bit), of: row)
            }
        }
        absent = isLacking.indices.filter { isLacking[$0] && !isReported[$0] }
    }

    /// Pairs the new entries with the absent targets, and names them. An absent target that another source still lists stays, as the twin.
    mutating func addNewEntries(_ history: UptimeLedger?) {
        let pairs: [Int?] = Lineage.pair(
            absent.map { Lineage.Entry(imported: targetSet.targets[$0], isAbsent: targetSet.rows[$0].isMissing) },
            new.map { Lineage.Entry(imported: $0) })
        let predecessors: [Int?] = pairs.map { $0.map { absent[$0] } }
        for case let position? in predecessors { isContinued[position] = !rule.isShared(position) }
        var room: Int = TargetList.maximumTargets - targetSet.rows.count
        // The entries with a predecessor choose first, so that they keep the form of their names.
        for index in new.indices.filter({ predecessors[$0] != nil }) + new.indices.filter({ predecessors[$0] == nil }) {
            var entry: Target = new[index]
            let former: Target? = predecessors[index].map { targetSet.targets[$0] }
            let replaced: Int? = predecessors[index].flatMap { isContinued[$0] ? $0 : nil }
            let mayBePlain: Bool = former.map { $0.nameWithoutJob == $0.unqualifiedName } ?? rule.deservesPlainName(entry, history)
            let name: String? = rule.takeName(for: entry, mayBePlain: mayBePlain) { $0 == replaced }
            guard let name, replaced != nil || room > 0 else {
                if let replaced { isContinued[replaced] = false }
                source.skipped &+= 1
                continue
            }
            entry.name = name
            if let replaced, former?.keepsRow(as: entry) == true {
                change.updated.append(TargetSetChange.Updated(id: targetSet.rows[replaced].id, target: entry))
                change.set(TargetListing(sources: source.bit), of: targetSet.rows[replaced])
                continue
            }
            // A replaced target goes at once. Its name may have a secret, and its secret may no longer work.
            if let replaced { change.removed.append(targetSet.rows[replaced].id) } else { room -= 1 }
            change.add(entry, after: predecessors[index].map { targetSet.rows[$0].id })
        }
    }

    /// Takes the other absent targets off the source's list, and removes those whose time has come.
    mutating func unlist(wasStale: Bool, at time: ClusterTime) {
        // Of several polls in quick succession, only the first increases `missedPolls`. Such polls happen when a node restarts, or takes
        // over from another node.
        let counts = source.countedAt.map { time.millisecondsSince($0) >= UInt64(source.intervalMilliseconds / 2) } ?? true
        let twins: [Int?] = absent.isEmpty ? [] : listedTwins
        for position in absent where !isContinued[position] {
            let row: TargetRow = targetSet.rows[position]
            var listing = row.listing
            guard listing.sources == source.bit else {
                listing.sources &= ~source.bit
                change.set(listing, of: row)
                continue
            }
            let since = listing.missingSince ?? time
            listing.missingSince = since
            var isDue = false
            if let twin = twins[position] {
                // This was the last source without the edit, or the only one that had it.
                isDue = true
                handPlainName(of: position, to: twin)
            } else if report.missingWithJob.position(of: row.id) != nil {
                // The target's whole job is missing. Do not remove the target if this is the first poll after the source was stale, because
                // the polled list may be incomplete.
                isDue = !wasStale && time.millisecondsSince(since) >= TargetListing.missingJobMilliseconds
            } else if counts {
                source.countedAt = time
                listing.missedPolls &+= 1
                isDue = listing.missedPolls >= TargetListing.pollsUntilRemoval
            }
            if isDue { change.removed.append(row.id) } else { change.set(listing, of: row) }
        }
    }

    /// For each target, a twin or a newcomer of it that this poll lists for the first time.
    private var listedTwins: [Int?] {
        func isJoined(_ position: Int) -> Bool { isListed[position] && targetSet.rows[position].listing.current & source.bit == 0 }
        var twins: [Int?] = targetSet.rows.map { _ in nil }
        for (newcomer, twin) in targetSet.twins {
            if isJoined(newcomer) { twins[twin] = twins[twin] ?? newcomer }
            if isJoined(twin) { twins[newcomer] = twins[newcomer] ?? twin }
        }
        return twins
    }

    /// Renames the twin if the leaving target has their plain name. The twin's other sources list it again with their next polls.
    private mutating func handPlainName(of position: Int, to twin: Int) {
        let id: TargetID = targetSet.rows[twin].id
        var renamed: Target = targetSet.targets[twin]
        guard targetSet.targets[position].name == renamed.unqualifiedName else { return }
        renamed.name = renamed.unqualifiedName
        change.removed.append(id)
        change.add(renamed, after: id)
    }
}
