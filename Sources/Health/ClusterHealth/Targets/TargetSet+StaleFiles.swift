public import RaftCore

extension TargetSet {
    /// The targets of the active list, without the imported ones.
    public var listedTargets: [Target] { zip(rows, targets).filter { !$0.0.isImported }.map(\.1) }

    /// Whether a node's target files differ from its last report only because the node now derives another list from them, and a newer
    /// list is active. That list then stays, also without `--watch.protect`.
    ///
    /// - Parameter formerReadings: the digests that the same files had earlier, with other modules or under another program version.
    public func supersedes(_ content: ListDigest, formerReadings: [ListDigest], of node: NodeID) -> Bool {
        guard let active = list?.digest, let accepted = files[node] else { return false }
        let isStale: Bool = active.differs(from: content) && accepted.differs(from: content) && accepted.differs(from: active)
        return isStale && formerReadings.contains { !$0.differs(from: accepted) }
    }

    /// How many targets of the active list are missing from `other`. A target whose name `other` only masks is not missing.
    public func countMissing(in other: TargetList) -> Int {
        listedTargets.count { !other.contains($0.name) && $0.maskedName.map { other.contains($0.text()) } != true }
    }
}

extension ClusterHealthView {
    /// Keeps a member's next target files from counting as an edit of the active list. This is for a restore from a backup, possibly on a
    /// new machine. A backup has no target files, so the files on that machine may be the template or an old copy.
    public mutating func distrustFiles(of node: NodeID) { targetSet.forgetFile(ifActive: node) }
}
