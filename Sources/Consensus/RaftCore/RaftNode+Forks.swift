// Every leader has all committed entries, unless stores went back unnoticed and elected it. A follower cannot take back what it has
// applied, so it reports such a fork, and its process ends.

extension RaftNode {
    /// Reports the first of the leader's entries that cannot stand in one log with what is committed here.
    ///
    /// - Returns: whether there is one.
    mutating func reportsFork(among positions: [LogPosition]) -> Bool {
        for theirs in positions {
            // Terms never fall along a log, so the nearest committed entry also says something about one that is not held.
            let index: LogIndex = max(log.baseIndex, min(theirs.index, commitIndex))
            guard let term = log.term(at: index) else { continue }
            let isTooOld: Bool = theirs.index >= index && theirs.term < term
            let isTooNew: Bool = theirs.index <= index && theirs.term > term
            guard isTooOld || isTooNew else { continue }
            output.facts.append(.forked(leaders: theirs, committed: LogPosition(index: index, term: term)))
            return true
        }
        return false
    }
}
