import ClusterHealth
import RaftCore

/// All that this node asks of one Alertmanager. It has four kinds of request, and none waits for another:
///
/// - The **pulse** is a post every few seconds: the leader's heartbeat, or no alert. It shows whether posts are accepted, and the clock.
/// - **Batches** carry the alerts.
/// - **Reads** show what has really arrived, what others have posted, and whether Alertmanager has restarted.
/// - **Inspections** show whether its receivers work.
///
/// Alerts are dated by Alertmanager's clock, which is the `Date` of its responses, so the nodes' clocks do not matter. For resolves, the
/// heartbeat's `updatedAt` corrects the `Date` of a proxy whose clock is ahead.
struct Courier: Sendable {
    var poster: Poster = Poster()
    private(set) var pulse: Routine = Routine()
    private(set) var read: Routine = Routine()
    private var inspection: Routine = Routine()
    private(set) var heartbeat: Heartbeat = Heartbeat()
    /// The alerts of `Alert.Name.watched` besides the heartbeat, as the last read that succeeded has shown them.
    private(set) var watched: [Alert] = []
    private(set) var errors: UInt64 = 0
    private(set) var sent: UInt64 = 0
    /// When Alertmanager has last accepted a post. A proxy that refuses this node's certificate responds too, and may allow reads.
    private(set) var acceptedAt: MonotonicInstant?
    private(set) var clock: AlertmanagerClock?
    /// How far `clock` is ahead of Alertmanager's own. Nil until a read has shown a heartbeat.
    private var secondsAhead: Int64?
    /// Resolves wait for `secondsAhead` until then, which is enough for a new leader's first two reads. One that is dated ahead would page.
    private var resolvesWaitUntil: MonotonicInstant?
    private var lastNumber: UInt64 = 0
    /// Nil when the next read should list everything.
    private var listedAt: MonotonicInstant?
    /// Pulses have failed, or the heartbeat has another start, and no read has shown since whether that was a restart.
    private var mayHaveRestarted: Bool = false
    /// By Alertmanager's clock. While it lists an alert with an earlier start, it has not restarted.
    private var knownSince: WallTime?
    /// The earliest start in the last read of all alerts, by Alertmanager's clock. Nil if that failed, or listed none.
    private var oldestStart: WallTime?
    /// The last time in which it took no posts for longer than a restart takes. Nil once it has caught up.
    private var absence: ClosedRange<MonotonicInstant>?

    /// A request that is repeated for ever, one at a time.
    struct Routine: Sendable {
        var flight: (number: UInt64, startedAt: MonotonicInstant)?
        /// Nil for at once.
        var dueAt: MonotonicInstant?
        var trouble: Trouble?
        /// The first and the last of the successes since the last failure.
        var worked: ClosedRange<MonotonicInstant>?

        func isDue(at now: MonotonicInstant) -> Bool { flight == nil && dueAt.map { $0 <= now } ?? true }

        fileprivate mutating func land(failure: String?, startedAt: MonotonicInstant, at now: MonotonicInstant) {
            trouble = failure.map { Trouble($0, since: startedAt, after: trouble) }
            (flight, worked) = (nil, failure == nil ? min(worked?.lowerBound ?? now, now)...now : nil)
        }
    }

    /// What is known of the leader's heartbeat there.
    struct Heartbeat: Sendable {
        /// As the last read that succeeded has shown it.
        var listed: ListedAlert?
        /// When the newest one that a read has shown was posted, by Alertmanager's clock. All nodes that read there agree on it.
        var newest: LeaderlessAlarm.Sign?
        /// Until when the last read counts as a sign of a leader. It outlasts one request that times out.
        var countsUntil: MonotonicInstant?
        /// Since when reads succeed without one, while this node has a view.
        var missingSince: MonotonicInstant?
        /// This node's own, since a read has last missed it.
        var acceptedAt: MonotonicInstant?
        /// The start of the first one that this leader has posted since a read has last shown one. A read that shows a later start
        /// means that Alertmanager has lost it, also if no former read is there to compare with.
        var unreadStart: WallTime?
        /// Whether the read in flight has to show this node's own.
        var isExpected: Bool = false
        var misses: Int = 0
    }

    /// What the node needs from Alertmanager.
    enum Duty: Sendable {
        case lead
        /// With a view.
        case follow
        /// Without a view, it looks for a leader's heartbeat more often.
        case look
        /// It has paged that there is no leader, and keeps the former one's alerts alive.
        case standIn
    }

    static let interval: Duration = .seconds(5)

    /// Starts with an empty outbox, and reads at once. The responses to former requests are ignored.
    mutating func begin() {
        (poster, listedAt, mayHaveRestarted, resolvesWaitUntil) = (Poster(), nil, false, nil)
        (pulse.dueAt, read.dueAt, read.flight, oldestStart) = (nil, nil, nil, nil)
        (heartbeat.acceptedAt, heartbeat.misses, heartbeat.missingSince, heartbeat.unreadStart) = (nil, 0, nil, nil)
    }

    /// The next read comes at once, and lists everything.
    mutating func readAgain() { (listedAt, read.dueAt) = (nil, nil) }

    /// For how long Alertmanager has had this cluster's alerts without a restart. Nil while that is not known.
    func uptime(at now: MonotonicInstant) -> Duration? {
        clock.flatMap { oldestStart?.age(at: $0.time(0, from: now)) }.map { .milliseconds($0) + Self.interval }
    }

    /// An Alertmanager that has run since a page was posted has had its resolve, or else it would still list the alert.
    ///
    /// - Parameter wall: the cluster's clock.
    mutating func recall(_ pages: [PastOutages.Page], wall: WallTime, at now: MonotonicInstant) {
        let running: Duration? = uptime(at: now)
        let resolves: [(alert: Alert, isOwed: Bool)] = pages.map { page in
            (page.alert, running.map { $0 < .milliseconds(page.postedAt.age(at: wall)) } ?? true)
        }
        poster.outbox.recall(resolves, at: now)
    }

    /// Returns an absence once, as soon as Alertmanager has been read again and has accepted the resolves that it had missed.
    mutating func takeEndedAbsence() -> ClosedRange<MonotonicInstant>? {
        guard absence != nil, listedAt != nil, poster.outbox.records.allSatisfy({ $0.isFiring || $0.need == nil }) else { return nil }
        return absence.take()
    }

    // MARK: Requests

    /// - Parameter mayPost: false holds the batches back.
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
            (inspection.flight, inspection.dueAt) = ((add(.inspect(sender, targets: targets)), now), now + Self.interval)
        }
        return requests
    }

    // MARK: Responses

    /// How a read of all alerts has ended.
    enum Listing: Sendable {
        /// Those that the outbox does not know.
        case found([Alert])
        /// Reads have failed for so long that nobody should wait for the next.
        case failed
    }

    mutating func finish(
        _ request: DeliveryRequest, _ outcome: DeliveryOutcome, _ duty: Duty, at now: MonotonicInstant, wall: WallTime
    ) -> Listing? {
        var (failure, listed): (DeliveryFailure?, [ListedAlert]?) = (nil, nil)
        switch outcome {
        case .accepted(let date):
            // The first pulse had no heartbeat, because the clock was not known.
            if clock == nil, duty == .lead { pulse.dueAt = nil }
            (clock, acceptedAt) = (AlertmanagerClock(date ?? wall, at: now), now)
        case .listed(let alerts): listed = alerts
        case .inspected: break
        case .failed(let cause):
            (failure, errors) = (cause, errors + 1)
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

    /// One that fails is no failure of delivery.
    mutating func finishInspection() { inspection.flight = nil }

    private mutating func finishPulse(_ failure: String?, beat: Posting?, startedAt: MonotonicInstant, at now: MonotonicInstant) {
        if failure == nil, let trouble = pulse.trouble {
            // A read that left meanwhile may hang until its timeout.
            if trouble.lasting(at: now) != nil { (absence, read.flight) = (trouble.since...now, nil) }
            poster.recovered(at: now)
            mayHaveRestarted = true
            readAgain()
        }
        if failure != nil { poster.outbox.awaySince = poster.outbox.awaySince ?? pulse.worked?.upperBound ?? startedAt }
        if failure == nil, let beat { (heartbeat.acceptedAt, heartbeat.unreadStart) = (now, heartbeat.unreadStart ?? beat.startsAt) }
        pulse.land(failure: failure, startedAt: startedAt, at: now)
    }

    private mutating func finishRead(
        _ listed: [ListedAlert]?, _ failure: String?, _ duty: Duty, startedAt: MonotonicInstant, at now: MonotonicInstant
    ) {
        // With thousands of alerts, any read can cost Alertmanager many seconds of CPU time, which it needs to notify.
        // Any time beyond the timeout was a pause of this node.
        let took: Duration = min(now - startedAt, DeliveryRequest.timeout)
        let pause: Duration = max(duty == .look || duty == .standIn ? .seconds(1) : Self.interval, took * 5)
        let seen: ListedAlert? = listed?.first { $0.alert.name == .heartbeat }
        if duty == .lead, seen == nil { poster.outbox.hiddenSince = poster.outbox.hiddenSince ?? read.worked?.upperBound ?? startedAt }
        read.land(failure: failure, startedAt: startedAt, at: now)
        read.dueAt = now + pause
        guard let listed else { return heartbeat.missingSince = nil }
        // The next heartbeat may have come before this read, but then it has another start.
        if duty == .lead, let former = heartbeat.listed, former.startsAt != seen?.startsAt { mayHaveRestarted = true }
        if let start = seen?.startsAt {
            if duty == .lead, let posted = heartbeat.unreadStart, posted < start { mayHaveRestarted = true }
            heartbeat.unreadStart = nil
        }
        (heartbeat.listed, secondsAhead) = (seen, seen.flatMap(AlertmanagerClock.secondsAhead) ?? secondsAhead)
        if let end = seen?.endsAt {
            heartbeat.newest = (WallTime(milliseconds: end.milliseconds - AlertmanagerClock.heartbeatSeconds * 1_000), now)
        }
        watched = listed.map(\.alert).filter { $0.isLasting && $0.name.map(Alert.Name.watched.contains) == true }
        heartbeat.missingSince = seen == nil && duty == .follow ? heartbeat.missingSince ?? now : nil
        if seen != nil {
            (heartbeat.countsUntil, heartbeat.misses) = (now + pause + DeliveryRequest.timeout + .seconds(1), 0)
        } else if heartbeat.isExpected {
            (heartbeat.misses, heartbeat.acceptedAt, pulse.dueAt) = (heartbeat.misses + 1, nil, nil)
        }
    }

    /// A resolve that is repeated without need notifies again. But without a list, a restart is the safer guess.
    private mutating func judgeRestart(
        _ listed: [ListedAlert]?, _ duty: Duty, isComplete: Bool, startedAt: MonotonicInstant, at now: MonotonicInstant
    ) {
        if mayHaveRestarted {
            // A read that left while posts were failing has failed for the same reason, so the next one decides.
            if listed == nil, let worked = pulse.worked, startedAt < worked.lowerBound { return readAgain() }
            let earliest: WallTime? = listed?.compactMap(\.startsAt).min()
            let hasSurvived: Bool = earliest.flatMap { start in knownSince.map { start < $0 } } ?? false
            // The heartbeat alone proves nothing, because it may have expired.
            if !hasSurvived, listed != nil, !isComplete, duty == .lead { return readAgain() }
            if !hasSurvived { poster.outbox.restarted(isListed: listed != nil, at: now) }
            mayHaveRestarted = false
            if pulse.trouble == nil { poster.outbox.awaySince = nil }
        }
        if listed != nil, heartbeat.listed != nil { poster.outbox.hiddenSince = nil }
        // A post that was stamped earlier has arrived by then, or never will.
        if listed != nil { knownSince = clock?.time(-DeliveryRequest.timeout.components.seconds, from: startedAt) }
    }
}
