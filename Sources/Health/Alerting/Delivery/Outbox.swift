import ClusterHealth
import RaftCore

/// Tracks, for one Alertmanager, which alerts must still be posted to it, and which it is known to have already.
///
/// There is one record for each firing alert. A resolved alert is normally kept for five minutes after Alertmanager has accepted it. If
/// Alertmanager never had the firing alert, the five minutes count from the alert's end instead. So nothing piles up while Alertmanager is
/// unreachable.
struct Outbox: Sendable {
    /// The records, sorted by their alerts' labels.
    private(set) var records: [Record] = []
    /// While failed posts suggest that Alertmanager has restarted, the time of the last successful `Courier.pulse`. Otherwise nil. Resolved
    /// alerts do not age after this time, because Alertmanager may have lost them.
    var awaySince: MonotonicInstant?
    /// When the heartbeat went missing from Alertmanager's responses. While it is missing, a restart of Alertmanager between two posts
    /// would go unnoticed, so resolved alerts are kept for longer.
    var hiddenSince: MonotonicInstant?
    /// Whether resolved alerts are held back, so that only firing alerts are posted.
    var holdsResolves: Bool = false

    struct Record: Sendable {
        var alert: Alert
        let isCritical: Bool
        let isFiring: Bool
        /// When the alert began to fire, or when it was resolved.
        let since: MonotonicInstant
        var need: Need? = .news
        /// Whether the alert has stopped firing, but its outcome, such as "recovered", is not known yet. Nothing is sent for the alert
        /// meanwhile.
        var isUndecided: Bool = false
        var isInFlight: Bool = false
        /// Whether Alertmanager has ever accepted the alert as firing, or listed it. If not, resolving the alert is only a precaution.
        var hasArrived: Bool = false
        /// When Alertmanager accepted the alert. Nil while Alertmanager is not believed to have it.
        var acceptedAt: MonotonicInstant?
        var firstAcceptedAt: MonotonicInstant?
        var isConfirmed: Bool = false
        /// How many reads in a row have shown that an accepted post had no effect: a firing alert is missing, or a resolved one is still
        /// listed.
        var misses: Int = 0
        var trouble: Trouble?
        /// The largest batch that this alert may be part of. A failure sets this to half the size of the failed batch, so that an alert
        /// that Alertmanager refuses ends up being sent alone.
        var company: Int = Outbox.batchSize
        var retryAt: MonotonicInstant

        init(_ alert: Alert, isFiring: Bool, at now: MonotonicInstant) {
            self.alert = alert
            self.isFiring = isFiring
            isCritical = alert.isCritical
            since = now
            retryAt = now
        }

        /// The order of posting, lowest rank first. Critical alerts come before the others. An alert comes last once failures have shrunk
        /// its batch to that alert alone. Among alerts of the same urgency, resolved ones follow firing ones. Otherwise a restarted
        /// Alertmanager could have only a group's resolved alert, and report the whole group as resolved.
        fileprivate var rank: Int {
            (company == 1 && trouble != nil ? 8 : 0) + (isCritical ? 0 : 4) + (!isFiring ? 2 : need == .renewal ? 1 : 0)
        }

        fileprivate mutating func sendAgain() {
            need = isUndecided ? nil : .news
            acceptedAt = nil
            isConfirmed = false
        }
    }

    enum Need: Sendable {
        /// Alertmanager does not have the alert in this state yet.
        case news
        /// Alertmanager has the alert, but it would expire or its annotations have changed.
        case renewal
    }

    private static let batchSize: Int = 500
    /// The size limit of a batch, which is half of what nginx accepts by default.
    private static let batchBytes: Int = 512 << 10
    /// How long a resolved alert is kept after it was accepted. If Alertmanager restarts before the group's next notification, the alert
    /// must be sent again. That notification comes within one `group_interval`, which is five minutes by default.
    static let resolvesLast: Duration = .seconds(300)
    /// How long Alertmanager may take to notify about a resolved alert. This is the `group_interval` of the bundled routes for pages, plus
    /// the time for which an Alertmanager waits for its peers to notify first.
    private static let resolvesLeave: Duration = .seconds(90)
    /// How long resolved alerts are kept at most for an Alertmanager that accepts posts but can never be read.
    private static let hiddenResolvesLast: Duration = .seconds(3_600)
    private static let retryInterval: Duration = .seconds(5)

    // MARK: What is owed

    /// - Parameters:
    ///   - firing: the firing alerts, sorted by their labels.
    ///   - ending: returns the resolved form of an alert that no longer fires. If it returns nil, the next update asks again.
    mutating func update(_ firing: [Alert], at now: MonotonicInstant, ending: (Alert) -> Alert?) {
        var merged: [Record] = []
        var next: Int = 0
        func turned(_ record: Record, into alert: Alert, isFiring: Bool) -> Record {
            var new: Record = Record(alert, isFiring: isFiring, at: now)
            new.isInFlight = record.isInFlight
            new.hasArrived = record.hasArrived
            return new
        }
        func ended(_ record: Record) -> Record {
            guard record.isFiring || record.isUndecided else { return record }
            let resolve: Alert? = ending(record.alert)
            var new: Record = turned(record, into: resolve ?? record.alert, isFiring: false)
            if resolve == nil {
                new.isUndecided = true
                new.need = nil
            }
            return new
        }
        for alert in firing {
            while next < records.count, records[next].alert.precedes(alert) {
                merged.append(ended(records[next]))
                next += 1
            }
            guard next < records.count, records[next].alert.labels == alert.labels else {
                merged.append(Record(alert, isFiring: true, at: now))
                continue
            }
            var record: Record = records[next].isFiring ? records[next] : turned(records[next], into: alert, isFiring: true)
            if record.alert != alert {
                record.alert = alert
                record.need = record.need ?? .renewal
            }
            merged.append(record)
            next += 1
        }
        records = merged + records[next...].map(ended)
    }

    /// Adds alerts that another node has posted, as firing. The next `update` resolves those that no longer fire.
    ///
    /// - Parameter haveArrived: whether this outbox's Alertmanager listed the alerts, rather than another Alertmanager.
    mutating func hold(_ alerts: [Alert], haveArrived: Bool, at now: MonotonicInstant) {
        let unknown: [Alert] = alerts.filter { position(of: $0) == nil }
        if !unknown.isEmpty {
            records = (records + unknown.map { Record($0, isFiring: true, at: now) }).sorted { $0.alert.precedes($1.alert) }
        }
        for position in alerts.compactMap(position) where haveArrived { records[position].hasArrived = true }
    }

    /// Adds resolved alerts that a former leader may already have sent. An alert whose `isOwed` is false is sent only if Alertmanager
    /// restarts.
    mutating func recall(_ resolves: [(alert: Alert, isOwed: Bool)], at now: MonotonicInstant) {
        let unknown: [Record] = resolves.filter { position(of: $0.alert) == nil }.map { alert, isOwed in
            var record: Record = Record(alert, isFiring: false, at: now)
            record.hasArrived = true
            if !isOwed {
                record.need = nil
                record.acceptedAt = now
                record.firstAcceptedAt = now
                record.isConfirmed = true
            }
            return record
        }
        guard !unknown.isEmpty else { return }
        let all: [Record] = (records + unknown).sorted { $0.alert.precedes($1.alert) }
        records = all.indices.filter { $0 == 0 || all[$0 - 1].alert.labels != all[$0].alert.labels }.map { all[$0] }
    }

    var hasUndecided: Bool { records.contains(where: \.isUndecided) }

    /// Whether more new pages are waiting than fit into one request.
    var isBacklogged: Bool { records.count { $0.need == .news && $0.isFiring && $0.isCritical } > Self.batchSize }

    /// Drops the matching alerts, so that they are neither renewed nor resolved.
    mutating func forget(where isForgotten: (Alert) -> Bool) { records.removeAll { isForgotten($0.alert) } }

    /// Marks all firing alerts to be sent again, so that they do not expire. Also drops the resolved alerts that are no longer needed.
    mutating func renew(at now: MonotonicInstant) {
        let seenAt: MonotonicInstant = awaySince ?? now
        records.removeAll { record in
            guard !record.isFiring, !record.isInFlight else { return false }
            guard record.hasArrived else { return now - record.since > Self.resolvesLast }
            guard let acceptedAt = record.firstAcceptedAt else { return false }
            let mayBeLost: Bool = hiddenSince.map { $0 <= acceptedAt + Self.resolvesLast } ?? false
            return acceptedAt + (mayBeLost ? Self.hiddenResolvesLast : Self.resolvesLast) < seenAt
        }
        for position in records.indices where records[position].isFiring { records[position].need = records[position].need ?? .renewal }
    }

    /// Call this when Alertmanager accepts posts again. The failures were not caused by particular alerts, so the batch sizes and retry
    /// times are reset.
    mutating func recovered(at now: MonotonicInstant) {
        for position in records.indices {
            records[position].company = Self.batchSize
            records[position].retryAt = now
        }
        renew(at: now)
    }

    /// Call this when Alertmanager has restarted and lost its alerts. Resolved alerts are sent again too, because people were paged about
    /// them, and may not yet have been told of the end.
    ///
    /// - Parameter isListed: whether a read has confirmed the restart. If so, the restart may have happened as early as `hiddenSince`, and
    ///   the resolved alerts that were accepted around then or later are kept longer. If the restart is only assumed, `hiddenSince` is
    ///   ignored, because resolved alerts would otherwise pile up.
    mutating func restarted(isListed: Bool = false, at now: MonotonicInstant) {
        renew(at: now)
        forgetSupersededResolves(alsoUnsent: isListed)
        let ranUntil: MonotonicInstant = min(awaySince ?? now, isListed ? hiddenSince ?? now : now)
        for position in records.indices {
            // If Alertmanager stopped soon after it accepted this alert, as in a crash loop, it may have notified nobody. Then forget the
            // first acceptance, so that a resolved alert is kept for the full time after it is accepted again.
            if let acceptedAt = records[position].acceptedAt, ranUntil < acceptedAt + Self.resolvesLeave {
                records[position].firstAcceptedAt = nil
            }
            records[position].sendAgain()
        }
    }

    /// Drops a resolved `QuorumNodeDown` or `QuorumNoLeader` if the outbox has a later alert with the same subject. The two alerts share a
    /// notification group, and a restarted Alertmanager might notify when it has received only the earlier one. That would close the later
    /// outage's page with the wrong text, and the later resolved alert would then notify nobody.
    private mutating func forgetSupersededResolves(alsoUnsent: Bool) {
        let shared: [Int] = records.indices.filter { records[$0].alert.name == .nodeDown || records[$0].alert.name == .noLeader }
        var superseded: [Int] = []
        for position in shared where !records[position].isFiring && (alsoUnsent || records[position].acceptedAt != nil) {
            let earlier: Record = records[position]
            let later: [Int] = shared.filter { other in
                let alert: Alert = records[other].alert
                return alert.subject == earlier.alert.subject && (records[other].isFiring || alert.start ?? "" > earlier.alert.start ?? "")
            }
            // If the earlier alert has reached Alertmanager, mark the later ones as arrived too. Resolving them must now close its page.
            for other in later where earlier.hasArrived { records[other].hasArrived = true }
            if !later.isEmpty { superseded.append(position) }
        }
        for position in superseded.reversed() { records.remove(at: position) }
    }

    // MARK: Posts

    /// The most urgent records that may share a request. They are in flight until `accepted` or `failed`.
    ///
    /// - Parameter newerThan: if set, the batch has only critical alerts that began to fire after this instant.
    mutating func takeBatch(at now: MonotonicInstant, newerThan: MonotonicInstant?) -> [Record] {
        var ready: [(rank: Int, company: Int, retryAt: MonotonicInstant, position: Int)] = []
        for position in records.indices where records[position].need != nil && !records[position].isInFlight {
            let record: Record = records[position]
            guard record.isFiring || !holdsResolves else { continue }
            guard record.retryAt <= now, newerThan.map({ record.rank == 0 && record.since > $0 }) ?? true else { continue }
            ready.append((record.rank, record.company, record.retryAt, position))
        }
        ready.sort { ($0.rank, $1.company, $0.retryAt, $0.position) < ($1.rank, $0.company, $1.retryAt, $1.position) }
        guard let first = ready.first else { return [] }
        var batch: [Record] = []
        var bytes: Int = 0
        for next in ready.prefix(first.company) {
            bytes += records[next.position].alert.bytes
            let isAlike: Bool = next.company == first.company && records[next.position].isCritical == records[first.position].isCritical
            guard batch.isEmpty || isAlike && bytes <= Self.batchBytes else { break }
            records[next.position].isInFlight = true
            batch.append(records[next.position])
        }
        return batch
    }

    mutating func accepted(_ batch: [Record], at now: MonotonicInstant) {
        land(batch) { record, sent in
            record.hasArrived = record.hasArrived || sent.isFiring
            guard record.isFiring == sent.isFiring, !record.isUndecided else { return }
            record.firstAcceptedAt = record.firstAcceptedAt ?? now
            record.need = record.alert == sent.alert ? nil : .renewal
            record.acceptedAt = record.acceptedAt ?? now
            record.trouble = nil
            record.company = Self.batchSize
        }
    }

    mutating func failed(_ batch: [Record], _ cause: String, startedAt: MonotonicInstant, at now: MonotonicInstant) {
        land(batch) { record, _ in
            record.retryAt = batch.count == 1 && record.trouble != nil ? now + Self.retryInterval : now
            record.trouble = Trouble(cause, since: startedAt, after: record.trouble)
            record.company = (batch.count + 1) / 2
        }
    }

    private mutating func land(_ batch: [Record], _ change: (inout Record, _ sent: Record) -> Void) {
        for sent in batch {
            guard let position = position(of: sent.alert) else { continue }
            records[position].isInFlight = false
            change(&records[position], sent)
        }
    }

    // MARK: Reads

    /// Whether an accepted post has not yet been confirmed by a read.
    var awaitsConfirmation: Bool { records.contains { $0.acceptedAt != nil && !$0.isConfirmed } }

    /// Compares the posts that were accepted before the read began with what Alertmanager lists. An alert that differs is sent again.
    ///
    /// - Returns: the listed alerts that have no record.
    mutating func readBack(_ listed: [Alert], startedAt: MonotonicInstant) -> [Alert] {
        var isListed: [Bool] = records.map { _ in false }
        var unknown: [Alert] = []
        for alert in listed {
            if let position = position(of: alert) { isListed[position] = true } else { unknown.append(alert) }
        }
        for position in records.indices {
            if isListed[position] { records[position].hasArrived = true }
            guard let acceptedAt = records[position].acceptedAt, acceptedAt <= startedAt else { continue }
            if isListed[position] == records[position].isFiring {
                records[position].isConfirmed = true
                records[position].misses = 0
            } else {
                records[position].misses += 1
                records[position].sendAgain()
            }
        }
        return unknown
    }

    private func position(of alert: Alert) -> Int? {
        let position: Int = records.firstPosition { $0.alert.precedes(alert) }
        return position < records.count && records[position].alert.labels == alert.labels ? position : nil
    }
}

extension Alert {
    /// Whether the bundled Alertmanager routes page for this alert.
    var isCritical: Bool { !["warning", "info", "none"].contains(labels.value(of: "severity")) }

    /// An estimate of the alert's size in JSON.
    fileprivate var bytes: Int { (labels + annotations).reduce(128) { $0 + $1.name.utf8.count + $1.value.utf8.count + 8 } }
}
