public import RaftCore

extension Roster {
    /// The targets of the active list, without the imported ones.
    public var listedTargets: [Target] { zip(rows, targets).filter { !$0.0.isImported }.map(\.1) }

    /// Whether a node's files have changed although they were not known to match the active list before the change. `--watch.protect` holds
    /// back such content.
    public func isStale(_ content: ListDigest, of node: NodeID) -> Bool {
        guard let active = list?.digest, active.differs(from: content) else { return false }
        return files[node].map { accepted in accepted.differs(from: content) && accepted.differs(from: active) } ?? true
    }

    /// Whether a node's files only seem to have changed, while a newer list is active. Such content is neither applied nor held back.
    ///
    /// - Parameter formerReadings: the digests that the same files had with other modules, or when another version read them.
    public func supersedes(_ content: ListDigest, formerReadings: [ListDigest], of node: NodeID) -> Bool {
        guard let accepted = files[node], isStale(content, of: node) else { return false }
        return formerReadings.contains { !$0.differs(from: accepted) }
    }

    /// How many targets of the active list are missing from `other`.
    public func countMissing(in other: TargetList) -> Int { listedTargets.count { !other.contains($0.name) } }
}

extension ClusterHealthView {
    /// Stops treating a member's next files as an edit of the active list, because its machine may be new. The files were not in the
    /// backup, so they may be the template or an old copy.
    public mutating func distrustFiles(of node: NodeID) { roster.forgetFile(ifActive: node) }
}
