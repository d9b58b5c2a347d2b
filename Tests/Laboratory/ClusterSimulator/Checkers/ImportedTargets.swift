import ClusterHealth
import RaftCore

/// Files and sources change only their own targets. An imported target comes from a poll, goes only after it has been missing for long
/// enough, and does not go down meanwhile.
struct ImportedTargets {
    /// All lists that each source has ever returned.
    private var lists: [String: [TargetList]] = [:]

    mutating func polled(_ poll: SourcePoll) {
        if case .listed(let list) = poll.result { lists[poll.source, default: []].append(list) }
    }

    /// - Parameter targetSet: of the view that the round was drawn from.
    func proposed(_ part: TargetSetRound, at time: ClusterTime, _ targetSet: TargetSet) throws(Violation) {
        for (row, target) in zip(targetSet.rows, targetSet.targets) {
            if row.isMissing, part.verdicts.contains(where: { $0.target == row.id && !$0.isUp }) {
                throw fail("\(target.name) is missing, and goes down")
            }
            if let change = part.change, change.removed.contains(row.id), !mayRemove(row, target, by: change, at: time, targetSet) {
                throw fail("\(target.name) is removed with \(row.listing)")
            }
        }
        guard let change = part.change, let source = change.source else { return }
        var staleness = TargetSetChange()
        staleness.source = source
        guard !source.isStale || change == staleness else { throw fail("\(source.name) is stale, and changes targets") }
        guard change != staleness || !targetSet.sources.contains(source) else {
            throw fail("an entry changes nothing about \(source.name)")
        }
        let kept = zip(targetSet.rows, targetSet.targets).filter { !change.removed.contains($0.0.id) }.map(\.1.name)
        for target in change.added where kept.contains(target.name) { throw fail("\(target.name) is added twice") }
        for var target in change.added + change.updated.map(\.target) {
            target.name = String(target.name.prefix { $0 != "@" })
            guard lists[source.name]?.last(where: { $0.targets.contains(target) }) != nil else {
                throw fail("\(source.name) never listed \(target)")
            }
        }
    }

    private func mayRemove(_ row: TargetRow, _ target: Target, by change: TargetSetChange, at time: ClusterTime, _ targetSet: TargetSet)
        -> Bool
    {
        guard row.isImported else { return change.list != nil }
        if change.added.contains(where: { $0.name == target.name }) { return true }
        // The same server may go on with another `@JOB`, or without one.
        let heir = Inheritance(targetSet, change).continued.first { $0.former == target.name }?.new
        if heir?.prefix(while: { $0 != "@" }) == target.name.prefix(while: { $0 != "@" }) { return true }
        let owner = targetSet.sources.first { row.listing.sources == 1 << $0.slot }
        if let dropped = change.droppedSource { return owner?.name == dropped }
        guard let owner, owner.name == change.source?.name, let since = row.listing.missingSince else { return false }
        let waited = time.milliseconds - since.milliseconds
        return waited >= 600_000 || (row.listing.missedPolls == 2 && waited + 1 >= owner.intervalMilliseconds)
    }

    private func fail(_ words: String) -> Violation { Violation("imported-targets", words) }
}
