import Alerting
import ExporterConfiguration
import Logging
import NodeReplica
import RaftCore

/// All that this node tells one Alertmanager. Each has its own channel, so one that hangs delays no other.
///
/// A turn first asks for the leader's heartbeat. To the leader, a missing one means that Alertmanager has restarted. To a node without a
/// leader, it means that nobody else will page.
struct AlertChannel {
    private let service: AlertService
    private let position: Int
    private var client: AlertmanagerClient
    private var outbox: Outbox = Outbox()
    /// The term in which this node has filled the outbox, as the leader.
    private var term: Term?
    /// The alerts of the last turn.
    private var offered: [Alert]?
    private var nextTurn: ContinuousClock.Instant = .now
    private var nextRenewal: ContinuousClock.Instant = .now
    /// After a failed request, nobody knows what has arrived.
    private var hasFailed: Bool = false
    private var silence: Silence?
    /// This node's `QuorumNoLeader`, until it is resolved.
    private var alarm: Alert?
    private var hasWarned: Bool = false

    /// Since when Alertmanager responds without a heartbeat, and whether this node has had a view for all that time, or for none of it.
    private typealias Silence = (since: ContinuousClock.Instant, hasView: Bool)

    private static let interval: Duration = .seconds(5)
    private static let renewalInterval: Duration = .seconds(60)
    /// Keeps a usual request below the 1 MB that nginx accepts by default.
    private static let batchSize: Int = 500
    /// Enough to resolve and to fire every target.
    private static let maximumBatches: Int = 100

    init(_ service: AlertService, position: Int) {
        (self.service, self.position) = (service, position)
        client = AlertmanagerClient(url: service.settings.alertmanagers[position], settings: service.settings, timeout: .seconds(10))
    }

    mutating func run() async {
        while !Task.isCancelled {
            let current: LeaderAlerts.Current? = service.leader.current
            if let current, current.term != term {
                (term, outbox, offered, nextTurn, nextRenewal) = (current.term, Outbox(), nil, .now, .now)
            }
            let isNews: Bool = current?.firing.map { $0 != offered } ?? false
            if let sender = service.sender, isNews || nextTurn <= .now { await takeTurn(sender) }
            do { try await Task.sleep(for: .milliseconds(200)) } catch { return }
        }
    }

    private mutating func takeTurn(_ sender: AlertSender) async {
        (nextTurn, offered) = (.now + Self.interval, service.leader.current?.firing)
        let queued: Int = offered.map { outbox.postings(for: $0).count } ?? 0
        update { ($0.waitingSince, $0.queued) = ($0.waitingSince ?? .now, UInt64(queued)) }
        let state: DeliveryBoard.State
        let formerSilence: Silence? = silence
        silence = nil
        do {
            let heartbeat: Alert? = try await client.alerts(of: sender, named: .heartbeat).first?.alert
            if heartbeat != nil { update { $0.heartbeatAt = .now } }
            if service.leader.current != nil {
                try await lead(sender, hasRestarted: heartbeat == nil)
            } else {
                let hasView: Bool = service.hasView
                if heartbeat == nil { silence = formerSilence?.hasView == hasView ? formerSilence : (.now, hasView) }
                try await follow(sender, heartbeat, hasView: hasView)
            }
            hasFailed = false
            state = update { ($0.waitingSince, $0.error) = (nil, nil) }
        } catch {
            guard !Task.isCancelled else { return }
            hasFailed = true
            state = update { ($0.error, $0.errors, $0.hasOwnSettings) = (error.text, $0.errors + 1, nil) }
        }
        if let error = state.lastingError, !hasWarned {
            service.logger.warning("the Alertmanager \(client.url) accepts no alerts: \(error)")
        } else if state.lastingError == nil, hasWarned {
            service.logger.info("the Alertmanager \(client.url) accepts alerts again")
        }
        hasWarned = state.lastingError != nil
    }

    private mutating func lead(_ sender: AlertSender, hasRestarted: Bool) async throws(AlertmanagerClient.Failure) {
        guard let term else { return }
        update { $0.hasOwnSettings = nil }
        if hasRestarted { outbox.restarted(at: SystemClock.moment().monotonic) }
        if hasRestarted || hasFailed || alarm != nil || nextRenewal <= .now {
            let found: [Alert] = try await client.alerts(of: sender).map(\.alert)
            service.leader.adopt(outbox.readBack(found), from: position, in: term)
            alarm = nil
        }
        if nextRenewal <= .now {
            outbox.renew()
            nextRenewal = .now + Self.renewalInterval
        }
        for _ in 0..<Self.maximumBatches {
            guard let current = service.leader.current, current.term == term else { return }
            offered = current.firing
            let postings: [Outbox.Posting] = current.firing.map(outbox.postings) ?? []
            let batch: [Outbox.Posting] = postings.prefix(Self.batchSize).map {
                $0.isFiring ? $0 : Outbox.Posting(service.leader.resolved($0.alert), isFiring: false)
            }
            update { $0.queued = UInt64(postings.count) }
            try await client.post(batch + [Outbox.Posting(sender.heartbeat, isFiring: true)])
            outbox.accepted(batch, at: SystemClock.moment().monotonic)
            update { ($0.sent, $0.queued) = ($0.sent + UInt64(batch.count), UInt64(postings.count - batch.count)) }
            if batch.count == postings.count { return }
            // A long turn is no failure. But after one, only a whole turn shows that all alerts arrive.
            if !hasFailed { update { $0.waitingSince = .now } }
        }
    }

    private mutating func follow(_ sender: AlertSender, _ heartbeat: Alert?, hasView: Bool) async throws(AlertmanagerClient.Failure) {
        let silent: Duration = silence?.since.duration(to: .now) ?? .zero
        update { $0.hasOwnSettings = heartbeat.map(sender.hasSettings) ?? (hasView && silent > Self.interval * 4 ? false : nil) }
        if !hasView { nextTurn = min(nextTurn, .now + .seconds(1)) }
        if hasView || service.board.hasHeartbeat {
            if let alarm { try await client.post([Outbox.Posting(alarm, isFiring: false)]) }
            return alarm = nil
        }
        // After a restart of Alertmanager, a leader needs one interval to post its heartbeat again.
        guard silent > Self.interval + .seconds(1), let unreached = service.unreachedWithoutView else { return }
        try await raise(sender.noLeader(unreached: unreached), sender)
    }

    /// Pages, and renews what the last leader has left, because missing data resolves nothing. This node's copy of the view may be old.
    private mutating func raise(_ alert: Alert, _ sender: AlertSender) async throws(AlertmanagerClient.Failure) {
        if alarm == nil { service.logger.warning("no leader posts to the Alertmanager \(client.url), so this node pages") }
        alarm = alert
        try await client.post([Outbox.Posting(alert, isFiring: true)])
        guard nextRenewal <= .now else { return }
        let found: [Outbox.Posting] = try await client.alerts(of: sender).filter(\.alert.isLasting).map {
            Outbox.Posting($0.alert, isFiring: true)
        }
        for start in stride(from: 0, to: found.count, by: Self.batchSize) where !service.hasView {
            try await client.post(Array(found[start...].prefix(Self.batchSize)))
        }
        nextRenewal = .now + Self.renewalInterval
    }

    @discardableResult
    private func update(_ change: (inout DeliveryBoard.State) -> Void) -> DeliveryBoard.State { service.board.update(position, change) }
}
