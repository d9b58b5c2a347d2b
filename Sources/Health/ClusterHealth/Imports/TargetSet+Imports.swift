import RaftCore

// The changes that polls and operators make to imported targets.

extension TargetSet {
    /// - Returns: nil when the poll changes nothing.
    func change(
        for report: SourceReport, members: Membership?, history: UptimeLedger?, at time: ClusterTime, wallTime: WallTime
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
            var poll: PollChange = PollChange(report, of: source, in: self, members: members)
            poll.addNewEntries(history)
            poll.unlist(wasStale: former?.isStale ?? false, at: time)
            change = poll.change
            source = poll.source
        }
        guard source != former || change != TargetSetChange() else { return nil }
        source.reporter = report.node
        change.source = source
        change.removed.sort()
        addTwins(to: &change)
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
}

extension TargetSetChange {
    mutating func set(_ listing: TargetListing, of row: TargetRow) {
        if listing != row.listing { listings.append(Listed(target: row.id, listing: listing)) }
    }
}
