// Maintains the `Outage.Details` in each `UptimeTrack`, and the `ClosedPage`s that remain when pages end.
extension UptimeLedger {
    /// Whether a page or a warning could become due even in a round in which no target changes its state.
    func hasWaitingPages(restsOnProbes: Bool) -> Bool { open.contains { tracks[$0].hasWaitingPage(restsOnProbes: restsOnProbes) } }

    /// Calls `body` with the index of each track that has an open outage, and with its target's position in `targetSet`, ascending.
    func forEachOpen(in targetSet: TargetSet, _ body: (_ index: Int, _ position: Int) -> Void) {
        let rows: [TargetRow] = targetSet.rows
        for index in open {
            // Once a round is recorded, the tracks are in the order of the rows.
            let id: TargetID = TargetID(UInt32(truncatingIfNeeded: tracks[index].id))
            if let position = index < rows.count && rows[index].id == id ? index : targetSet.position(of: id) { body(index, position) }
        }
    }

    func details(of target: TargetID) -> Outage.Details? {
        tracks.position(of: UInt64(target.rawValue), by: \.id).flatMap { tracks[$0].details }
    }

    func track(of id: UInt64) -> UptimeTrack? { tracks.position(of: id, by: \.id).map { tracks[$0] } }

    /// Stores an outage's details. If its former page has ended or has changed, that page is added to `closedPages`.
    mutating func set(_ details: Outage.Details, of id: UInt64, at time: ClusterTime) {
        guard let index = tracks.position(of: id, by: \.id), tracks[index].details != details else { return }
        if tracks[index].details?.page != details.page { closePage(of: tracks[index], at: time) }
        tracks[index].details = details
    }

    mutating func take(_ note: OutageRound.Note) {
        guard let index = tracks.position(of: UInt64(note.target.rawValue), by: \.id), tracks[index].isDown,
            var details = tracks[index].details
        else { return }
        switch note.observation {
        case .fails(let reason):
            details.lastReason = reason
            details.recoveredAt = nil
            details.isUnconfirmed = false
        case .responds(let tenths): details.recoveredAt = (timeline.now - 100 * Int64(tenths)).packable
        }
        tracks[index].details = details
    }

    /// Applies what the round's probes have shown about dependencies.
    mutating func takeEvidence(of round: OutageRound, at time: ClusterTime) {
        for target in round.responded {
            update(target) { $0.inquiry = $0.inquiry?.subject == .ancestors ? Inquiry(subject: .target, askedAt: time) : nil }
        }
        for target in round.independent {
            update(target) { details in
                details.isIndependent = true
                details.isBehind = false
                details.isCovered = false
                details.inquiry = nil
            }
        }
    }

    private mutating func update(_ target: TargetID, _ change: (inout Outage.Details) -> Void) {
        guard let index = tracks.position(of: UInt64(target.rawValue), by: \.id), var details = tracks[index].details else { return }
        change(&details)
        tracks[index].details = details
    }

    /// Forgets which down targets are responding again (`recoveredAt`). Call this after a gap in the data, because nobody saw whether their
    /// probes kept succeeding during the gap.
    mutating func breakRuns() {
        for index in open where tracks[index].details?.respondsAgain == true { tracks[index].details?.recoveredAt = nil }
    }

    mutating func closePage(of track: UptimeTrack, at time: ClusterTime) {
        guard let details = track.details, details.page != nil else { return }
        closedPages.append(ClosedPage(owner: track.id, details: details, closedAt: time))
    }

    mutating func forgetClosedPages(at time: ClusterTime) {
        let expired: Int = closedPages.prefix { time.millisecondsSince($0.closedAt) > ClosedPage.keptMilliseconds }.count
        let count: Int = max(expired, closedPages.count - ClosedPage.maximumCount)
        if count > 0 { closedPages = Array(closedPages.dropFirst(count)) }
    }

    /// Moves the page of each removed target in `gone` to one target that replaces it. If no target does, the page is closed.
    ///
    /// - Parameter successors: the former and the new ID of each target that was moved or renamed, sorted by the former ID.
    mutating func handOnPages(of gone: inout [UptimeTrack], successors: [(former: UInt64, new: UInt64)], at time: ClusterTime) {
        let twins: [(former: UInt64, new: UInt64)] = tracks.compactMap { track in
            track.details.flatMap { $0.page == nil ? $0.twin : nil }.map { ($0, track.id) }
        }.sorted { $0 < $1 }
        func heir(of id: UInt64) -> Int? {
            let new: UInt64? =
                successors.position(of: id, by: \.former).map { successors[$0].new }
                ?? twins.position(of: id, by: \.former).map { twins[$0].new }
            return new.flatMap { tracks.position(of: $0, by: \.id) }
        }
        for index in gone.indices {
            guard let details = gone[index].details else { continue }
            guard let heir = heir(of: gone[index].id) else {
                closePage(of: gone[index], at: time)
                gone[index].details?.page = nil
                continue
            }
            if details.page != nil {
                // Two removed targets that each have a page may have the same successor. Close the page that is replaced.
                if tracks[heir].details?.page != details.page { closePage(of: tracks[heir], at: time) }
                tracks[heir].details?.page = details.page
            }
            gone[index].details = nil
        }
        for (twin, id) in twins where tracks.position(of: twin, by: \.id) == nil {
            guard let index = tracks.position(of: id, by: \.id) else { continue }
            let successor: UInt64? = heir(of: twin).flatMap { $0 == index ? nil : tracks[$0].id }
            tracks[index].details?.twin = successor
        }
        for index in closedPages.indices where tracks.position(of: closedPages[index].owner, by: \.id) == nil {
            if let heir = heir(of: closedPages[index].owner) { closedPages[index].owner = tracks[heir].id }
        }
    }

    mutating func dropDetails() {
        for index in open { tracks[index].details = nil }
        departed.updateTracks { $0.details = nil }
        closedPages = []
    }

    mutating func readDetails(from reader: inout PackedReader) {
        var former: Outage.Details?
        for index in open { tracks[index].readDetails(from: &reader, after: &former) }
        departed.updateTracks { $0.readDetails(from: &reader, after: &former) }
        for _ in 0..<reader.count() where !reader.isDamaged { closedPages.append(ClosedPage(from: &reader, after: closedPages.last)) }
    }

    func packDetails(into bytes: inout [UInt8]) {
        var former: Outage.Details?
        for index in open { tracks[index].packDetails(into: &bytes, after: &former) }
        for entry in departed.entries { entry.track.packDetails(into: &bytes, after: &former) }
        bytes.pack(Int64(closedPages.count))
        for index in closedPages.indices { closedPages[index].pack(into: &bytes, after: closedPages[..<index].last) }
    }
}

extension UptimeTrack {
    func hasWaitingPage(restsOnProbes: Bool) -> Bool {
        guard isDown, let details, details.page == nil else { return false }
        guard restsOnProbes else { return !details.isCovered }
        // Skip a target that waits only for its parent and already has the warning about that wait, because its page can become due only
        // when the parent's page changes. Do not skip a target with a twin. The twin's page may be decided later in the same round, and
        // this target needs another round to notice that.
        let hangsOnParent: Bool = details.isCovered && details.isBehind && details.twin == nil
        return !(hangsOnParent && details.hasWaitedLong)
    }

    func paging(at position: Int) -> PagingOutage? {
        guard let details, details.page != nil else { return nil }
        return PagingOutage(position: position, since: details.since, incident: details.incident)
    }
}
