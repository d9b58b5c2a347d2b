import ClusterHealth
import RaftCore

/// What one Alertmanager has yet to be told, and what it has been seen to have.
///
/// It has one record for each alert that fires, for each resolve that is owed, and for those of the last five minutes. So nothing piles up
/// while Alertmanager is away.
struct Outbox: Sendable {
    /// Sorted by identity.
    private(set) var records: [Record] = []
    /// While Alertmanager may have restarted: when it last took a post. Resolves do not age meanwhile, because it may have lost them.
    var awaySince: MonotonicInstant?
    /// Since when no read shows the heartbeat. A restart between two posts goes unnoticed meanwhile, so resolves are kept for longer.
    var hiddenSince: MonotonicInstant?
    /// Whether only what fires may leave.
    var holdsResolves: Bool = false

    struct Record: Sendable {
        var alert: Alert
        let isCritical: Bool
        let isFiring: Bool
        /// When it began to fire, or ended.
        let since: MonotonicInstant
        var need: Need? = .news
        /// It no longer fires, and its resolve waits until the outcome is known. Nothing is sent meanwhile.
        var isUndecided: Bool = false
        var isInFlight: Bool = false
        /// Whether Alertmanager has ever accepted or listed it as firing. Otherwise its resolve is only a precaution.
        var hasArrived: Bool = false
        /// Nil while Alertmanager is not believed to have it.
        var acceptedAt: MonotonicInstant?
        var firstAcceptedAt: MonotonicInstant?
        var isConfirmed: Bool = false
        /// How many reads in a row have contradicted an accepted post.
        var misses: Int = 0
        var trouble: Trouble?
        /// With how many alerts it may share a request. Each failure halves that, until the alert that is refused travels alone.
        var company: Int = Outbox.batchSize
        var retryAt: MonotonicInstant

        init(_ alert: Alert, isFiring: Bool, at now: MonotonicInstant) {
            (self.alert, self.isFiring, isCritical, since, retryAt) = (alert, isFiring, alert.isCritical, now, now)
        }

        /// Lower goes first. Resolves follow what fires, because after a restart, a resolve alone would resolve its whole group.
        fileprivate var rank: Int {
            (company == 1 && trouble != nil ? 8 : 0) + (isCritical ? 0 : 4) + (!isFiring ? 2 : need == .renewal ? 1 : 0)
        }

        fileprivate mutating func sendAgain() { (need, acceptedAt, isConfirmed) = (isUndecided ? nil : .news, nil, false) }
    }

    enum Need: Sendable {
        /// Alertmanager lacks it.
        case news
        /// It would expire, or has other annotations now.
        case renewal
    }

    private static let batchSize: Int = 500
    /// Half of what nginx accepts by default.
    private static let batchBytes: Int = 512 << 10
    /// Alertmanager loses a resolve if it restarts before the group's next notification. This is its default `group_interval`.
    static let resolvesLast: Duration = .seconds(300)
    /// The `group_interval` of the bundled routes for pages, and the waits of peers.
    private static let resolvesLeave: Duration = .seconds(90)
    /// Bounds the resolves that are kept for an Alertmanager that takes posts and can never be read.
    private static let hiddenResolvesLast: Duration = .seconds(3_600)
    private static let retryInterval: Duration = .seconds(5)

    // MARK: What is owed

    /// - Parameters:
    ///   - firing: sorted by identity.
    ///   - ending: gives an alert that no longer fires the annotations of its resolve. After nil, the next update asks again.
    mutating func update(_ firing: [Alert], at now: MonotonicInstant, ending: (Alert) -> Alert?) {
        var (merged, next): ([Record], Int) = ([], 0)
        func turned(_ record: Record, into alert: Alert, isFiring: Bool) -> Record {
            var new: Record = Record(alert, isFiring: isFiring, at: now)
            (new.isInFlight, new.hasArrived) = (record.isInFlight, record.hasArrived)
            return new
        }
        func ended(_ record: Record) -> Record {
            guard record.isFiring || record.isUndecided else { return record }
            let resolve: Alert? = ending(record.alert)
            var new: Record = turned(record, into: resolve ?? record.alert, isFiring: false)
            if resolve == nil { (new.isUndecided, new.need) = (true, nil) }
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
            if record.alert != alert { (record.alert, record.need) = (alert, record.need ?? .renewal) }
            merged.append(record)
            next += 1
        }
        records = merged + records[next...].map(ended)
    }

    /// Takes alerts that somebody else has posted, as firing. The next `update` resolves those that do not.
    ///
    /// - Parameter haveArrived: whether this Alertmanager has listed them, and not another one.
    mutating func hold(_ alerts: [Alert], haveArrived: Bool, at now: MonotonicInstant) {
        let unknown: [Alert] = alerts.filter { position(of: $0) == nil }
        if !unknown.isEmpty {
            records = (records + unknown.map { Record($0, isFiring: true, at: now) }).sorted { $0.alert.precedes($1.alert) }
        }
        for position in alerts.compactMap(position) where haveArrived { records[position].hasArrived = true }
    }

    /// Takes resolves that a former leader may have sent. One that is not owed is sent only if Alertmanager restarts.
    mutating func recall(_ resolves: [(alert: Alert, isOwed: Bool)], at now: MonotonicInstant) {
        let unknown: [Record] = resolves.filter { position(of: $0.alert) == nil }.map { alert, isOwed in
            var record: Record = Record(alert, isFiring: false, at: now)
            record.hasArrived = true
            if !isOwed { (record.need, record.acceptedAt, record.firstAcceptedAt, record.isConfirmed) = (nil, now, now, true) }
            return record
        }
        guard !unknown.isEmpty else { return }
        let all: [Record] = (records + unknown).sorted { $0.alert.precedes($1.alert) }
        records = all.indices.filter { $0 == 0 || all[$0 - 1].alert.labels != all[$0].alert.labels }.map { all[$0] }
    }

    var hasUndecided: Bool { records.contains(where: \.isUndecided) }

    /// Whether more new pages wait than one request takes.
    var isBacklogged: Bool { records.count { $0.need == .news && $0.isFiring && $0.isCritical } > Self.batchSize }

    /// Neither sends nor resolves these any more.
    mutating func forget(where isForgotten: (Alert) -> Bool) { records.removeAll { isForgotten($0.alert) } }

    /// All that fires is sent again, so that it does not expire.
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

    /// Alertmanager takes posts again, so the failures said nothing about the alerts.
    mutating func recovered(at now: MonotonicInstant) {
        for position in records.indices { (records[position].company, records[position].retryAt) = (Self.batchSize, now) }
        renew(at: now)
    }

    /// Alertmanager has lost its alerts. A resolve is still owed, because the page has left.
    ///
    /// - Parameter isListed: whether a read has shown the restart, which may then be as old as `hiddenSince`. A mere guess does not
    ///   extend the life of hidden resolves, or they would pile up.
    mutating func restarted(isListed: Bool = false, at now: MonotonicInstant) {
        renew(at: now)
        forgetSupersededResolves(alsoUnsent: isListed)
        let ranUntil: MonotonicInstant = min(awaySince ?? now, isListed ? hiddenSince ?? now : now)
        for position in records.indices {
            // In a crash loop, it never runs for long enough to notify.
            if let acceptedAt = records[position].acceptedAt, ranUntil < acceptedAt + Self.resolvesLeave {
                records[position].firstAcceptedAt = nil
            }
            records[position].sendAgain()
        }
    }

    /// All outages of one member, or of the quorum, share a group. A restarted Alertmanager can flush that group with only the resolve of
    /// an earlier outage. That would close the latest outage's page with the wrong words, and the right resolve would notify nobody.
    private mutating func forgetSupersededResolves(alsoUnsent: Bool) {
        let shared: [Int] = records.indices.filter { records[$0].alert.name == .nodeDown || records[$0].alert.name == .noLeader }
        var superseded: [Int] = []
        for position in shared where !records[position].isFiring && (alsoUnsent || records[position].acceptedAt != nil) {
            let earlier: Record = records[position]
            let later: [Int] = shared.filter { other in
                let alert: Alert = records[other].alert
                return alert.subject == earlier.alert.subject && (records[other].isFiring || alert.start ?? "" > earlier.alert.start ?? "")
            }
            // Their resolves must now close its page too.
            for other in later where earlier.hasArrived { records[other].hasArrived = true }
            if !later.isEmpty { superseded.append(position) }
        }
        for position in superseded.reversed() { records.remove(at: position) }
    }

    // MARK: Posts

    /// The most urgent records that may share a request. They are in flight until `accepted` or `failed`.
    ///
    /// - Parameter newerThan: takes only the critical alerts that have begun to fire after this.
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
        var (batch, bytes): ([Record], Int) = ([], 0)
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
            (record.acceptedAt, record.trouble, record.company) = (record.acceptedAt ?? now, nil, Self.batchSize)
        }
    }

    mutating func failed(_ batch: [Record], _ cause: String, startedAt: MonotonicInstant, at now: MonotonicInstant) {
        land(batch) { record, _ in
            record.retryAt = batch.count == 1 && record.trouble != nil ? now + Self.retryInterval : now
            (record.trouble, record.company) = (Trouble(cause, since: startedAt, after: record.trouble), (batch.count + 1) / 2)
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

    /// Whether a read could confirm something.
    var awaitsConfirmation: Bool { records.contains { $0.acceptedAt != nil && !$0.isConfirmed } }

    /// Compares what was accepted before the read began with what Alertmanager lists, and sends again what differs.
    ///
    /// - Returns: the listed alerts that have no record.
    mutating func readBack(_ listed: [Alert], startedAt: MonotonicInstant) -> [Alert] {
        var (isListed, unknown): ([Bool], [Alert]) = (records.map { _ in false }, [])
        for alert in listed {
            if let position = position(of: alert) { isListed[position] = true } else { unknown.append(alert) }
        }
        for position in records.indices {
            if isListed[position] { records[position].hasArrived = true }
            guard let acceptedAt = records[position].acceptedAt, acceptedAt <= startedAt else { continue }
            if isListed[position] == records[position].isFiring {
                (records[position].isConfirmed, records[position].misses) = (true, 0)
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
    /// Whether the bundled routes page for it.
    var isCritical: Bool { !["warning", "info", "none"].contains(labels.value(of: "severity")) }

    /// About its size in JSON.
    fileprivate var bytes: Int { (labels + annotations).reduce(128) { $0 + $1.name.utf8.count + $1.value.utf8.count + 8 } }
}
