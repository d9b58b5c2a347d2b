/// The log entries that a node holds in memory. Earlier entries have been compacted into a snapshot.
///
/// Source: Raft, extended version, §5.3 and §7.
struct ReplicatedLog: Equatable, Sendable {
    /// The index before the first entry. It is at most the snapshot's index, and 0 without a snapshot.
    private(set) var baseIndex: LogIndex
    /// The term of the entry at `baseIndex`.
    private(set) var baseTerm: Term
    /// The entries, which start at `baseIndex.next` and have no gaps.
    private var entries: [LogEntry]
    /// The sum of `LogEntry.size` over all entries.
    private(set) var bytes = 0

    init(baseIndex: LogIndex = .zero, baseTerm: Term = .zero, entries: [LogEntry] = []) {
        self.baseIndex = baseIndex
        self.baseTerm = baseTerm
        self.entries = []
        append(entries)
    }

    var firstIndex: LogIndex { baseIndex.next }
    var lastIndex: LogIndex { LogIndex(baseIndex.rawValue + UInt64(entries.count)) }
    var lastTerm: Term { entries.last?.term ?? baseTerm }

    /// The term of the entry at an index. Nil if the index is below `baseIndex` or beyond the log's end.
    func term(at index: LogIndex) -> Term? { index == baseIndex ? baseTerm : entry(at: index)?.term }

    func entry(at index: LogIndex) -> LogEntry? {
        guard index > baseIndex, index <= lastIndex else { return nil }
        return entries[offset(of: index)]
    }

    /// Whether another log with the given last index and term is at least as up to date as this log (§5.4.1).
    func isNoNewerThan(lastIndex otherIndex: LogIndex, lastTerm otherTerm: Term) -> Bool {
        otherTerm > lastTerm || (otherTerm == lastTerm && otherIndex >= lastIndex)
    }

    /// The entries from `index` through `end`, limited by `maximumCount` and `maximumBytes`. The first entry is returned even if it exceeds
    /// a limit.
    func slice(from index: LogIndex, through end: LogIndex? = nil, maximumCount: Int = .max, maximumBytes: Int = .max) -> [LogEntry] {
        let last = min(end ?? lastIndex, lastIndex)
        guard index > baseIndex, index <= last else { return [] }
        var taken: [LogEntry] = []
        var bytes = 0
        for entry in entries[offset(of: index)...offset(of: last)] {
            bytes += entry.size
            if !taken.isEmpty, bytes > maximumBytes || taken.count >= maximumCount { break }
            taken.append(entry)
        }
        return taken
    }

    /// The last position at which this log may agree with another: the greatest index up to `bound` whose term is at most `limit`.
    func lastAgreement(atOrBelow bound: LogIndex, termAtMost limit: Term) -> (index: LogIndex, term: Term) {
        var index = min(bound, lastIndex)
        while index > baseIndex, let term = term(at: index) {
            if term <= limit { return (index, term) }
            index = index.previous
        }
        return (baseIndex, baseTerm)
    }

    mutating func append(_ more: [LogEntry]) {
        for entry in more {
            invariant(entry.index == lastIndex.next, "entry \(entry.index) appended behind \(lastIndex)")
            invariant(entry.term >= lastTerm, "entry \(entry.index) of term \(entry.term) appended behind term \(lastTerm)")
            entries.append(entry)
            bytes += entry.size
        }
    }

    /// Removes the entries through an index, which a snapshot covers.
    mutating func compact(through index: LogIndex) {
        guard index > baseIndex, let term = term(at: index) else { return }
        let count = offset(of: index) + 1
        bytes -= entries[..<count].reduce(0) { $0 + $1.size }
        entries.removeFirst(count)
        baseIndex = index
        baseTerm = term
    }

    /// The index through which to compact, so that the log keeps a tail that ends at `index`. The tail has at most `tailEntries` entries
    /// and `tailBytes` bytes.
    func compactionPoint(below index: LogIndex, tailEntries: Int, tailBytes: Int) -> LogIndex {
        var point = min(index, lastIndex)
        var count = 0
        var bytes = 0
        while point > baseIndex, count < tailEntries, let entry = entry(at: point), bytes + entry.size <= tailBytes {
            count += 1
            bytes += entry.size
            point = point.previous
        }
        return point
    }

    /// Removes the entries from an index on.
    mutating func truncate(from index: LogIndex) {
        invariant(index > baseIndex, "truncation from \(index) would cut into the snapshot at \(baseIndex)")
        guard index <= lastIndex else { return }
        bytes -= entries[offset(of: index)...].reduce(0) { $0 + $1.size }
        entries.removeSubrange(offset(of: index)...)
    }

    private func offset(of index: LogIndex) -> Int { Int(index.rawValue - baseIndex.rawValue - 1) }
}
