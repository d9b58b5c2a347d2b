extension ClusterHealthView {
    /// Pairs each target that the last log entry has added with its twin, if it has one. A twin is an older target with the same address
    /// and probe settings, whose history the new target inherits (see `Succession`).
    ///
    /// - Parameter old: the view before that entry.
    /// - Returns: each new target's position in this view's target set, and its twin's position in the old target set.
    public func twins(since old: ClusterHealthView) -> [(new: Int, old: Int)] {
        guard targetSet.lastID > old.targetSet.lastID, !old.targetSet.rows.isEmpty, let clusterTime else { return [] }
        let added: [Int] = targetSet.rows.indices.filter { targetSet.rows[$0].id > old.targetSet.lastID }
        var change: TargetSetChange = TargetSetChange()
        change.added = added.map { targetSet.targets[$0] }
        change.removed = old.targetSet.rows.map(\.id).filter { targetSet.position(of: $0) == nil }
        // An imported predecessor is not removed while another source lists it.
        let unlisted: [TargetID] = old.targetSet.rows.filter { row in
            let sources: UInt8 = targetSet.position(of: row.id).map { targetSet.rows[$0].listing.current } ?? 0
            return sources != 0 && row.listing.current & ~sources != 0
        }.map(\.id)
        change.heirs = old.targetSet.heirs(of: change.removed + unlisted, among: change.added)
        let succession: Succession = Succession(old.targetSet, change, at: clusterTime)
        return added.compactMap { position in
            guard let twin = succession.twin(of: UInt64(targetSet.rows[position].id.rawValue)) else { return nil }
            return old.targetSet.position(of: TargetID(UInt32(truncatingIfNeeded: twin))).map { (position, $0) }
        }
    }
}

extension UptimeLedger {
    /// The outages that the last log entry has opened or closed, sorted by the ID of their target or node. An outage that a newly added
    /// target or node has inherited is not included.
    ///
    /// - Parameter old: the ledger before that entry.
    /// - Complexity: O(1) if no track has changed, because the arrays then share their storage.
    public func changedOutages(since old: UptimeLedger) -> [(id: UInt64, outage: Outage)] {
        guard tracks != old.tracks else { return [] }
        var changed: [(id: UInt64, outage: Outage)] = []
        for track in tracks {
            guard let former = old.tracks.position(of: track.id, by: \.id), old.tracks[former] != track else { continue }
            guard let latest = outages(of: track.id).first else { continue }
            let wasOpen: Bool = old.outages(of: track.id).first.map { $0.end == nil } ?? false
            if wasOpen != (latest.end == nil) { changed.append((track.id, latest)) }
        }
        return changed
    }
}
