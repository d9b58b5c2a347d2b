public import RaftCore

extension Node {
    /// The log entries after the published applied index. After a start they stay unapplied until a leader says which are committed.
    public var unappliedEntries: [LogEntry] {
        let raft: RaftNode = replica.raft
        return stride(from: published.appliedIndex.rawValue, to: raft.lastLogIndex.rawValue, by: 1)
            .compactMap { raft.entry(at: LogIndex($0).next) }
    }
}
