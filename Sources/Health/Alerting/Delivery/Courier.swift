import ClusterHealth
import RaftCore

/// Manages the requests of `Delivery` to one Alertmanager, except reloads. There are four kinds of request, and none waits for another:
///
/// - The **pulse** is a post every few seconds. A leader's pulse carries the heartbeat, and any other node's is empty. The pulse shows
///   whether posts are accepted, and gives Alertmanager's time.
/// - **Batches** carry the alerts.
/// - **Reads** show what has really arrived, what others have posted, and whether Alertmanager has restarted.
/// - **Inspections** show whether Alertmanager's receivers work.
///
/// Alerts are dated by Alertmanager's clock, taken from the `Date` header of its responses, so the nodes' clocks matter only if that header
/// is missing. If a proxy with a fast clock sets that header, the error is measured from the heartbeat's `updatedAt`, and subtracted from
/// the times of resolved alerts.
struct Courier: Sendable {
    var poster: Poster = Poster()
    private(set) var pulse: Routine = Routine()
    private(set) var read: Routine = Routine()
    private var inspection: Routine = Routine()
    private(set) var heartbeat: Heartbeat = Heartbeat()
    /// The alerts from the last successful read whose names are in `Alert.Name.watched`. The heartbeat and the test alert are left out.
    private(set) var watched: [Alert] = []
    private(set) var errors: UInt64 = 0
    private(set) var sent: UInt64 = 0
    /// When Alertmanager last accepted a post. Error responses do not count. Nor do successful reads, because a proxy may allow this node
    /// to read but not to post, for example on the basis of its certificate.
    private(set) var acceptedAt: MonotonicInstant?
    private(set) var clock: AlertmanagerClock?
    /// How far `clock` is ahead of Alertmanager's own. Nil until a read has shown a heartbeat.
    private var secondsAhead: Int64?
    /// Resolved alerts are held back until `secondsAhead` is known, but at most until this time. Without `secondsAhead`, a resolved alert
    /// could get an end in the future, and Alertmanager would treat it as firing. The wait covers a new leader's first two reads.
    private var resolvesWaitUntil: MonotonicInstant?
    private var lastNumber: UInt64 = 0
    /// When a read last listed all alerts. Nil if the next read should list them all.
    private var listedAt: MonotonicInstant?
    /// Whether a restart of Alertmanager is suspected. It is set when pulses work again after a failure, or when the heartbeat's `startsAt`
    /// has changed. `judgeRestart` settles the question after a read.
    private var mayHaveRestarted: Bool = false
    /// A reference time for detecting a restart: the start of the last successful read minus one request timeout, by Alertmanager's clock.
    /// If Alertmanager still lists an alert that started before this time, it has not restarted since that read.
    private var knownSince: WallTime?
    /// The earliest start among the alerts of the last full read, by Alertmanager's clock. Nil if that read failed or listed no alerts.
    private var oldestStart: WallTime?
    /// The last period in which Alertmanager accepted no posts for longer than a restart takes. `Delivery.reloads` uses the period to
    /// decide on a reload. `takeEndedAbsence` clears the period once Alertmanager has accepted the resolved alerts that it missed.
    private var absence: ClosedRange<MonotonicInstant>?

    /// The state of a request that is repeated for ever, with at most one in flight.
    struct Routine: Sendable {
        var flight: (number: UInt64, startedAt: MonotonicInstant)?
        /// When the next request is due. Nil means at once.
        var dueAt: MonotonicInstant?
        var trouble: Trouble?
        /// The times of the first and the last success since the last failure.
        var worked: ClosedRange<MonotonicInstant>?

        func isDue(at now: MonotonicInstant) -> Bool { flight == nil && dueAt.map { $0 <= now } ?? true }

        fileprivate mutating func land(failure: String?, startedAt: MonotonicInstant, at now: MonotonicInstant) {
            trouble = failure.map { Trouble($0, since: startedAt, after: trouble) }
            flight = nil
            worked = failure == nil ? min(worked?.lowerBound ?? now, now)...now : nil
        }
    }

    /// What this node knows about the leader's heartbeat in this Alertmanager.
    struct Heartbeat: Sendable {
        /// The heartbeat as the last successful read listed it.
        var listed: ListedAlert?
        /// When the newest heartbeat was posted, by Alertmanager's clock. Only heartbeats that a read has listed count. All nodes that read
        /// this Alertmanager get the same time.
        var newest: LeaderlessAlarm.Sign?
        /// Until this time, the node assumes that a leader exists, because a read has listed the heartbeat. The time is late enough that
        /// one read that times out does not end the assumption.
        var countsUntil: MonotonicInstant?
        /// Since when successful reads have listed no heartbeat, while this node has a view.
        var missingSince: MonotonicInstant?
        /// When Alertmanager last accepted this node's own heartbeat. It is reset when a read fails to list that heartbeat.
        var acceptedAt: MonotonicInstant?
        /// The `startsAt` of the first heartbeat that this leader has posted since it last read a heartbeat back. Alertmanager keeps an
        /// alert's earliest start, so if a read lists a later one, Alertmanager has lost the posted heartbeat. This detects a restart even
        /// without an earlier read to compare with.
        var unreadStart: WallTime?
        /// Whether the read in flight should list this node's own heartbeat.
        var isExpected: Bool = false
        var misses: Int = 0
    }

    /// The node's role, which determines what it asks of Alertmanager.
    enum Duty: Sendable {
        case lead
        /// The node is a follower with a view.
        case follow
        /// The node has no view, so it looks for a leader's heartbeat more often.
        case look
        /// The node has paged that there is no leader, and keeps the former leader's alerts firing.
        case standIn
    }

    static let interval: Duration = .seconds(5)

    /// Starts with an empty outbox, and reads at once. The batches and the read that are in flight are abandoned.
    mutating func begin() {
        poster = Poster()
        listedAt = nil
        mayHaveRestarted = false
        resolvesWaitUntil = nil
        pulse.dueAt = nil
        read.dueAt = nil
        read.flight = nil
        oldestStart = nil
        heartbeat.acceptedAt = nil
        heartbeat.misses = 0
        heartbeat.missingSince = nil
        heartbeat.unreadStart = nil
    }

    /// Schedules a read of all alerts at once.
    mutating func readAgain() {
        listedAt = nil
        read.dueAt = nil
    }

    /// For how long Alertmanager has held this cluster's alerts without a restart. Nil if that is not known.
    func uptime(at now: MonotonicInstant) -> Duration? {
        clock.flatMap { oldestStart?.age(at: $0.time(0, from: now)) }.map { .milliseconds($0) + Self.interval }
    }

    /// Adds the resolved alerts of outages that ended under a former leader.
    ///
    /// A resolved alert is sent only if Alertmanager may have restarted since the firing alert was posted. An Alertmanager that has kept
    /// running, and no longer lists the firing alert, has already received the resolved one.
    ///
    /// - Parameter wall: the wall-clock time of the last round.
    mutating func recall(_ pages: [PastOutages.Page], wall: WallTime, at now: MonotonicInstant) {
        let running: Duration? = uptime(at: now)
        let resolves: [(alert: Alert, isOwed: Bool)] = pages.map { page in
            (page.alert, running.map { $0 < .milliseconds(page.postedAt.age(at: wall)) } ?? true)
        }
        poster.outbox.recall(resolves, at: now)
    }

    /// Returns `absence` and clears it, once Alertmanager has been read again and has accepted the resolved alerts that it missed.
    mutating func takeEndedAbsence() -> ClosedRange<MonotonicInstant>? {
        guard absence != nil, listedAt != nil, poster.outbox.records.allSatisfy({ $0.isFiring || $0.need == nil }) else { return nil }
        return absence.take()
    }

    // MARK: Requests

    /// - Parameter mayPost: whether batches of alerts may be sent. The other requests are sent in any case.
    mutating func requests(
        to position: Int, _ duty: Duty, _ sender: AlertSender, targets: [Target] = [], receivers: ReceiverWatch? = nil, mayPost: Bool,
        at now: MonotonicInstant
    ) -> [DeliveryRequest] {
        var requests: [DeliveryRequest] = []
        func add(_ action: DeliveryRequest.Action) -> UInt64 {
            lastNumber += 1
            requests.append(DeliveryRequest(alertmanager: position, action: action, number: lastNumber))
            return lastNumber
        }
        if pulse.isDue(at: now) {
            let beat: Posting? = duty == .lead ? clock?.firing(receivers?.heartbeat(of: sender, at: now) ?? sender.heartbeat, at: now) : nil
            pulse.flight = (add(.post(beat.map { [$0] } ?? [])), now)
            pulse.dueAt = now + Self.interval
        }
        poster.renewIfDue(at: now)
        poster.outbox.holdsResolves = secondsAhead == nil && resolvesWaitUntil.map { now < $0 } ?? true
        if mayPost, let clock, case let batch = poster.nextBatch(number: lastNumber + 1, at: now), !batch.isEmpty {
            let postings: [Posting] = batch.map {
                let alert: Alert = sender.relaying($0.alert, isStandIn: duty == .standIn)
                return $0.isFiring ? clock.firing(alert, at: now) : clock.resolved(alert, secondsAhead: secondsAhead ?? 0, at: now)
            }
            _ = add(.post(postings))
        }
        if read.isDue(at: now) {
            let isOverdue: Bool = listedAt.map { $0 + Poster.renewalInterval <= now } ?? true
            let listsAll: Bool = (duty == .lead || duty == .standIn) && (isOverdue || poster.isIdle && poster.outbox.awaitsConfirmation)
            read.flight = (add(.read(sender, only: listsAll ? nil : Alert.Name.watched)), now)
            heartbeat.isExpected = heartbeat.acceptedAt.map { now < $0 + Self.interval * 2 } ?? false
        }
        if inspection.isDue(at: now) {
            inspection.flight = (add(.inspect(sender, targets: targets)), now)
            inspection.dueAt = now + Self.interval
        }
        return requests
    }

    // MARK: Responses

    /// How a read of all alerts has ended.
    enum Listing: Sendable {
        /// The read succeeded. The value is the listed alerts that the outbox does not know.
        case found([Alert])
        /// Reads have failed for so long that the leader should not wait for the next one.
        case failed
    }

    mutating func finish(
        _ request: DeliveryRequest, _ outcome: DeliveryOutcome, _ duty: Duty, at now: MonotonicInstant, wall: WallTime
    ) -> Listing? {
        var failure: DeliveryFailure? = nil
        var listed: [ListedAlert]? = nil
        switch outcome {
        case .accepted(let date):
            // After a leader's first accepted pulse, send another at once. The first carried no heartbeat, because Alertmanager's clock was
            // not known yet.
            if clock == nil, duty == .lead { pulse.dueAt = nil }
            clock = AlertmanagerClock(date ?? wall, at: now)
            acceptedAt = now
        case .listed(let alerts): listed = alerts
        case .inspected: break
        case .failed(let cause):
            failure = cause
            errors += 1
            if clock == nil, cause.isAboutContent { clock = AlertmanagerClock(cause.date ?? wall, at: now) }
        }
        if clock != nil, resolvesWaitUntil == nil { resolvesWaitUntil = now + Self.interval * 2 + .seconds(2) }
        switch request.action {
        case .inspect: return nil
        case .post(let postings):
            if let flight = pulse.flight, flight.number == request.number {
                finishPulse(failure?.text, beat: postings.first, startedAt: flight.startedAt, at: now)
            } else if let count = poster.finish(request.number, failure: failure?.text, isAway: pulse.trouble != nil, at: now) {
                if failure == nil { sent += UInt64(count) }
            }
            return nil
        case .read(_, let only):
            guard let flight = read.flight, flight.number == request.number else { return nil }
            finishRead(listed, failure?.text, duty, startedAt: flight.startedAt, at: now)
            judgeRestart(listed, duty, isComplete: only == nil, startedAt: flight.startedAt, at: now)
            guard only == nil else { return nil }
            oldestStart = listed?.compactMap(\.startsAt).min()
            guard let listed else { return read.trouble?.lasting(at: now) == nil ? nil : .failed }
            listedAt = now
            return .found(poster.outbox.readBack(listed.map(\.alert).filter(\.isLasting), startedAt: flight.startedAt))
        }
    }

    /// Ends the inspection in flight. A failed inspection does not count as a delivery error.
    mutating func finishInspection() { inspection.flight = nil }

    private mutating func finishPulse(_ failure: String?, beat: Posting?, startedAt: MonotonicInstant, at now: MonotonicInstant) {
        if failure == nil, let trouble = pulse.trouble {
            // If Alertmanager was unreachable for long, abandon the read in flight, because that read may hang until its timeout.
            if trouble.lasting(at: now) != nil {
                absence = trouble.since...now
                read.flight = nil
            }
            poster.recovered(at: now)
            mayHaveRestarted = true
            readAgain()
        }
        if failure != nil { poster.outbox.awaySince = poster.outbox.awaySince ?? pulse.worked?.upperBound ?? startedAt }
        if failure == nil, let beat {
            heartbeat.acceptedAt = now
            heartbeat.unreadStart = heartbeat.unreadStart ?? beat.startsAt
        }
        pulse.land(failure: failure, startedAt: startedAt, at: now)
    }

    private mutating func finishRead(
        _ listed: [ListedAlert]?, _ failure: String?, _ duty: Duty, startedAt: MonotonicInstant, at now: MonotonicInstant
    ) {
        // Pause longer after a slow read. With thousands of alerts, a read can cost Alertmanager many seconds of CPU time that it needs for
        // notifying. Count at most the timeout: if the read seems to have taken longer, this node itself was stalled.
        let took: Duration = min(now - startedAt, DeliveryRequest.timeout)
        let pause: Duration = max(duty == .look || duty == .standIn ? .seconds(1) : Self.interval, took * 5)
        let seen: ListedAlert? = listed?.first { $0.alert.name == .heartbeat }
        if duty == .lead, seen == nil { poster.outbox.hiddenSince = poster.outbox.hiddenSince ?? read.worked?.upperBound ?? startedAt }
        read.land(failure: failure, startedAt: startedAt, at: now)
        read.dueAt = now + pause
        guard let listed else { return heartbeat.missingSince = nil }
        // If the heartbeat is gone or has a different start, suspect a restart. Its presence alone proves nothing, because it may have been
        // posted again between the restart and this read.
        if duty == .lead, let former = heartbeat.listed, former.startsAt != seen?.startsAt { mayHaveRestarted = true }
        if let start = seen?.startsAt {
            if duty == .lead, let posted = heartbeat.unreadStart, posted < start { mayHaveRestarted = true }
            heartbeat.unreadStart = nil
        }
        heartbeat.listed = seen
        secondsAhead = seen.flatMap(AlertmanagerClock.secondsAhead) ?? secondsAhead
        if let end = seen?.endsAt {
            heartbeat.newest = (WallTime(milliseconds: end.milliseconds - AlertmanagerClock.heartbeatSeconds * 1_000), now)
        }
        watched = listed.map(\.alert).filter { $0.isLasting && $0.name.map(Alert.Name.watched.contains) == true }
        heartbeat.missingSince = seen == nil && duty == .follow ? heartbeat.missingSince ?? now : nil
        if seen != nil {
            heartbeat.countsUntil = now + pause + DeliveryRequest.timeout + .seconds(1)
            heartbeat.misses = 0
        } else if heartbeat.isExpected {
            heartbeat.misses += 1
            heartbeat.acceptedAt = nil
            pulse.dueAt = nil
        }
    }

    /// Decides from a read whether Alertmanager has restarted. After a restart, the outbox sends all its alerts again. Assuming a restart
    /// wrongly has a cost, because a repeated resolved alert notifies again. Even so, if a restart is suspected and the read has failed,
    /// this method assumes the restart, unless the read was sent before posts worked again.
    private mutating func judgeRestart(
        _ listed: [ListedAlert]?, _ duty: Duty, isComplete: Bool, startedAt: MonotonicInstant, at now: MonotonicInstant
    ) {
        if mayHaveRestarted {
            // If this failed read was sent while posts were failing too, it says nothing about a restart. Let the next read decide.
            if listed == nil, let worked = pulse.worked, startedAt < worked.lowerBound { return readAgain() }
            let earliest: WallTime? = listed?.compactMap(\.startsAt).min()
            let hasSurvived: Bool = earliest.flatMap { start in knownSince.map { start < $0 } } ?? false
            // A new start of the heartbeat does not prove a restart, because the heartbeat may have expired. So a leader reads all alerts
            // before it decides.
            if !hasSurvived, listed != nil, !isComplete, duty == .lead { return readAgain() }
            if !hasSurvived { poster.outbox.restarted(isListed: listed != nil, at: now) }
            mayHaveRestarted = false
            if pulse.trouble == nil { poster.outbox.awaySince = nil }
        }
        if listed != nil, heartbeat.listed != nil { poster.outbox.hiddenSince = nil }
        // Subtract one request timeout, because a post that began before that time has either arrived by now or never will.
        if listed != nil { knownSince = clock?.time(-DeliveryRequest.timeout.components.seconds, from: startedAt) }
    }
}
