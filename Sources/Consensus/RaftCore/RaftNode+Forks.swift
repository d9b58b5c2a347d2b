// A leader has all committed entries, unless it was elected by voters whose stores had been rolled back unnoticed. In that case the
// leader's log can contradict a follower's committed entries: the logs have forked. The follower cannot undo what it has applied, so it
// reports the fork, and its process exits.

extension RaftNode {
    /// Compares positions from the leader's log with this node's committed entries, and reports the first contradiction as a fork.
    ///
    /// - Returns: whether a contradiction was found.
    mutating func reportsFork(among positions: [LogPosition]) -> Bool {
        for theirs in positions {
            // Terms never decrease along a log, so a position outside the committed range can be compared with the nearest committed entry.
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
