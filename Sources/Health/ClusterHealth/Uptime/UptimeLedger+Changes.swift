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
