import RaftCore

// Reconstructs `Outage.Details` from the rows of targets and members. This is for old stores, whose uptime history has no details.
//
// The fallback has one known error. If a target joined another target's incident, and an edit of the list has replaced its row since, the
// target gets the wrong incident.
extension ClusterHealthView {
    /// The recently ended alerts about targets, from which a new leader can build resolved notifications.
    ///
    /// - Parameter holds: this node's alert delays. They are used only while the history keeps no outage details.
    public func closedPagesOfTargets(holds: PageHolds) -> [ClosedPage] {
        guard let ledger = uptime?.targets, !keepsOutageDetails else { return uptime?.targets.closedPages ?? [] }
        return zip(targetSet.rows, targetSet.targets).compactMap {
            assumedPage(UInt64($0.id.rawValue), in: ledger, $1, closedAt: $0.since, holds)
        }
    }

    public func closedPagesOfMembers(holds: PageHolds) -> [ClosedPage] {
        guard let ledger = uptime?.nodes, !keepsOutageDetails else { return uptime?.nodes.closedPages ?? [] }
        return rows.compactMap {
            assumedPage($0.rawValue, in: ledger, Target(name: $1.name, address: $1.address), closedAt: $1.since, holds)
        }
    }

    /// Reconstructs the details of an open outage. `ofRow` has the details that follow from the row alone. If an edit of the list has
    /// replaced the row during the outage, the outage's start is taken from the uptime history instead.
    func assumed(_ id: UInt64, in ledger: UptimeLedger?, isDown: Bool, _ ofRow: Outage.Details) -> Outage.Details? {
        guard let time = clusterTime, let wall = wallTime else { return nil }
        func ago(_ milliseconds: Int64) -> ClusterTime {
            ClusterTime(milliseconds: time.milliseconds - min(time.milliseconds, UInt64(clamping: milliseconds)))
        }
        var details: Outage.Details = ofRow
        if let ledger, let track = ledger.track(of: id), let open = track.openOutage(now: ledger.timeline.now) {
            let absence: Int64 = wall.milliseconds.packable - open.start.milliseconds.packable - open.downMilliseconds
            if open.start < ofRow.since, absence <= Outage.Details.longestAbsenceMilliseconds {
                let began: ClusterTime = ago(open.downMilliseconds)
                details = Outage.Details(
                    since: open.start, reason: open.reason, incident: min(open.start, ofRow.incident), verdictAt: began,
                    verdictWall: open.start, heldSince: began)
            }
            if track.totals(since: track.spans.end - 1, now: ledger.timeline.now).maintenance > 0 {
                details.heldSince = ago(ledger.timeline.now - track.spans.end)
                details.followsMaintenance = true
            }
        } else if !isDown {
            return nil
        }
        details.isAssumed = true
        details.lastReason = nil
        return details
    }

    /// Reconstructs the record from which a new leader can resolve the alert of the latest outage. Returns nil unless that outage has ended
    /// recently, and lasted long enough to alert (`--alert.for`).
    private func assumedPage(_ id: UInt64, in ledger: UptimeLedger, _ subject: Target, closedAt: ClusterTime, _ holds: PageHolds)
        -> ClosedPage?
    {
        guard let time = clusterTime, time.millisecondsSince(closedAt) <= ClosedPage.keptMilliseconds,
            let outage = ledger.outages(of: id).first, outage.end != nil, outage.downMilliseconds >= holds.usualMilliseconds
        else { return nil }
        let dueAt: WallTime = WallTime(milliseconds: outage.start.milliseconds + Int64(holds.usualMilliseconds))
        let details: Outage.Details = Outage.Details(
            since: outage.start, reason: outage.reason, incident: outage.start, verdictAt: closedAt, verdictWall: outage.start,
            heldSince: closedAt, page: Outage.Page(of: subject, since: outage.start, dueAt: dueAt), isAssumed: true)
        return ClosedPage(owner: id, details: details, closedAt: closedAt)
    }
}
