import RaftCore

// The changes that polls and operators make to imported targets.

extension TargetSet {
    /// - Returns: nil when the poll changes nothing.
    func change(
        for report: SourceReport, members: Membership?, at time: ClusterTime, wallTime: WallTime
    ) throws(TargetSetRefusal) -> TargetSetChange? {
        let former = source(named: report.source)
        var source = if let former { former } else { try newSource(for: report, wallTime: wallTime) }
        var change = TargetSetChange()
        // Update `failure` only when the source becomes stale or recovers. Error texts differ between nodes and attempts, so each failed
        // poll would otherwise change the target set.
        if source.isStale != (report.failure != nil) {
            source.failure = report.failure
            source.since = wallTime
        }
        if report.failure == nil {
            source.intervalMilliseconds = report.intervalMilliseconds
            let listed = list(report.listed, by: source, members, &change)
            let missing: [TargetID] = report.missing.filter { position(of: $0).map { listed.position(of: $0) == nil } ?? false }
            change.heirs = heirs(of: missing, among: change.added)
            unlist(report, except: listed, by: &source, wasStale: former?.isStale ?? false, at: time, &change)
            let excess = max(0, rows.count - change.removed.count + change.added.count - TargetList.maximumTargets)
            change.added.removeLast(excess)
            change.heirs.removeAll { [count = change.added.count] in $0.index >= count }
            source.skipped = UInt32(clamping: Int(report.skipped) + excess)
        }
        guard source != former || change != TargetSetChange() else { return nil }
        source.reporter = report.node
        change.source = source
        change.removed.sort()
        change.updated.sort { $0.id < $1.id }
        change.listings.sort { $0.target < $1.target }
        return change
    }

    /// The change that removes a source, and also removes the targets that only this source lists.
    func change(dropping name: String) throws(TargetSetRefusal) -> TargetSetChange {
        guard let source = source(named: name) else { throw .noSuchSource(name) }
        var change = TargetSetChange()
        change.droppedSource = name
        for row in rows where row.listing.sources & source.bit != 0 {
            let others = row.listing.sources & ~source.bit
            if others == 0 { change.removed.append(row.id) } else { change.set(TargetListing(sources: others), of: row) }
        }
        return change
    }

    private func newSource(for report: SourceReport, wallTime: WallTime) throws(TargetSetRefusal) -> TargetSource {
        let free = (0..<UInt8(TargetSource.maximumCount)).first { slot in !sources.contains { $0.slot == slot } }
        guard let free else { throw .tooManySources }
        return TargetSource(
            name: report.source, slot: free, reporter: report.node, intervalMilliseconds: report.intervalMilliseconds, since: wallTime)
    }

    /// - Returns: the positions of the listed targets that were already imported, ascending.
    private func list(_ list: TargetList, by source: TargetSource, _ members: Membership?, _ change: inout TargetSetChange) -> [Int] {
        guard !list.targets.isEmpty else { return [] }
        let rule = ImportRule(self, members: members, bit: source.bit)
        var known: [Int] = []
        var new: [Target] = []
        for target in list.targets {
            switch rule.relation(for: target) {
            case .inFiles, .nameTaken: break
            case .new: new.append(target)
            case .replaces(let position):
                known.append(position)
                change.removed.append(rows[position].id)
                change.added.append(target)
            case .known(let position, let isUpdate):
                known.append(position)
                if isUpdate { change.updated.append(TargetSetChange.Updated(id: rows[position].id, target: target)) }
                change.set(TargetListing(sources: rows[position].listing.current | source.bit), of: rows[position])
            }
        }
        // Append new targets after the replacements, because the caller drops targets from the end of `added` if the target set is full.
        change.added += new
        return known.sorted()
    }

    private func unlist(
        _ report: SourceReport, except listed: [Int], by source: inout TargetSource, wasStale: Bool, at time: ClusterTime,
        _ change: inout TargetSetChange
    ) {
        // Of several polls in quick succession, only the first increases `missedPolls`. Such polls happen when a node restarts, or takes
        // over from another node.
        let counts = source.countedAt.map { time.millisecondsSince($0) >= UInt64(source.intervalMilliseconds / 2) } ?? true
        let continued: [TargetID] = change.heirs.map(\.predecessor).sorted()
        for id in report.missing + report.missingWithJob {
            guard let position = position(of: id), listed.position(of: position) == nil else { continue }
            var listing = rows[position].listing
            guard listing.sources == source.bit else {
                listing.sources &= ~source.bit
                change.set(listing, of: rows[position])
                continue
            }
            let since = listing.missingSince ?? time
            listing.missingSince = since
            var isDue = false
            if report.missing.position(of: id) == nil {
                // The target's whole job is missing. Do not remove the target if this is the first poll after the source was stale, because
                // the polled list may be incomplete.
                isDue = !wasStale && time.millisecondsSince(since) >= TargetListing.missingJobMilliseconds
            } else if continued.position(of: id) != nil {
                // The target lives on under a new name. Its former name may have a secret, and its former secret may no longer work.
                isDue = true
            } else if counts {
                source.countedAt = time
                listing.missedPolls &+= 1
                isDue = listing.missedPolls >= TargetListing.pollsUntilRemoval
            }
            if isDue { change.removed.append(id) } else { change.set(listing, of: rows[position]) }
        }
    }
}

extension TargetSetChange {
    mutating func set(_ listing: TargetListing, of row: TargetRow) {
        if listing != row.listing { listings.append(Listed(target: row.id, listing: listing)) }
    }
}
