public import RaftCore

extension TargetSet {
    /// The targets of the active list, without the imported ones.
    public var listedTargets: [Target] { zip(rows, targets).filter { !$0.0.isImported }.map(\.1) }

    /// Whether a node's target files may be an outdated copy. With `--watch.protect`, the node does not send such files to the leader.
    ///
    /// Only `content` that differs from the active list can be stale. It is stale in two cases:
    /// - The target set has no record of the node's files.
    /// - The files have changed, and their previous content did not match the active list either.
    public func isStale(_ content: ListDigest, of node: NodeID) -> Bool {
        guard let active = list?.digest, active.differs(from: content) else { return false }
        return files[node].map { accepted in accepted.differs(from: content) && accepted.differs(from: active) } ?? true
    }

    /// Whether a node's target files look stale (`isStale`) only because the node now derives a different list from the same files. If so,
    /// the active list stays. The files are not applied, and `--watch.protect` does not report them as held back.
    ///
    /// - Parameter formerReadings: the digests that the same files had earlier, with other modules or under another program version.
    public func supersedes(_ content: ListDigest, formerReadings: [ListDigest], of node: NodeID) -> Bool {
        guard let accepted = files[node], isStale(content, of: node) else { return false }
        return formerReadings.contains { !$0.differs(from: accepted) }
    }

    /// How many targets of the active list are missing from `other`. A target whose name `other` only masks is not missing.
    public func countMissing(in other: TargetList) -> Int {
        listedTargets.count { !other.contains($0.name) && MaskedName($0.name).map { other.contains($0.text()) } != true }
    }
}

extension ClusterHealthView {
    /// Keeps a member's next target files from counting as an edit of the active list. This is for a restore from a backup, possibly on a
    /// new machine. A backup has no target files, so the files on that machine may be the template or an old copy.
    public mutating func distrustFiles(of node: NodeID) { targetSet.forgetFile(ifActive: node) }
}
