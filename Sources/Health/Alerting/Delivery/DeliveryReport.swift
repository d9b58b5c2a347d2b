import RaftCore
public import StatusDocuments

/// How a node's alerts reach one Alertmanager.
public struct DeliveryReport: Equatable, Sendable {
    /// Why the heartbeat or a critical alert does not arrive.
    public let error: String?
    /// What else is wrong. Pages still leave, so the rules do not take over. Nil while there is an `error`.
    public let warning: String?
    /// Failed requests.
    public let errors: UInt64
    /// Accepted alerts, renewals and resolves, without heartbeats.
    public let sent: UInt64
    public let queued: UInt64
    public let failingReceivers: [FailingReceiver]
    /// Those that its receivers use, if its counters can be read.
    public let integrations: [String]
    /// Why its counters cannot be read. Nil while there is an `error`.
    public let countersError: String?
    /// The positions of the Alertmanagers that it should have as peers, and has not.
    public let missingPeers: [Int]
    /// Of its configuration, which has secrets. It is only for comparing.
    public let configurationHash: String?
    /// As in `ReceiverRoles`.
    let mutingRule: Int?

    /// One miss may be a restart.
    private static let missesOfAFailure: Int = 2

    /// - Parameter sender: what keeps this node from posting anywhere.
    init(_ courier: Courier, sender: Trouble?, _ receivers: ReceiverWatch, position: Int, at now: MonotonicInstant) {
        let records: [Outbox.Record] = courier.poster.outbox.records
        func problem(with noun: String, _ belongs: (Outbox.Record) -> Bool) -> String? {
            var (refused, missed): ([String], Int) = ([], 0)
            for record in records where (record.trouble != nil || record.misses > 0) && belongs(record) {
                if let cause = record.trouble?.lasting(at: now) { refused.append(cause) }
                if record.misses >= Self.missesOfAFailure { missed += 1 }
            }
            func some(_ count: Int) -> String { "\(Words.number(count)) \(noun)\(count == 1 ? "" : "s")" }
            if let cause = refused.first { return "it has not accepted \(some(refused.count)): \(cause)" }
            guard missed > 0 else { return nil }
            let advice: String = noun == "resolve" ? "the clock of a proxy" : "--alerts.per-alertname-limit, or the limits of a proxy"
            return "it has accepted \(some(missed)), but its list does not show that; check \(advice)"
        }
        let waiting: Trouble? = courier.pulse.flight.map { Trouble("it does not respond", since: $0.startedAt, after: nil) }
        let lostHeartbeat: String? =
            courier.heartbeat.misses >= Self.missesOfAFailure
            ? "it accepts the heartbeat, but does not list it; check its limits, and the clock and upstream of a proxy" : nil
        error =
            (courier.pulse.trouble ?? waiting)?.lasting(at: now) ?? sender?.lasting(at: now) ?? lostHeartbeat
            ?? problem(with: "critical alert") { $0.isFiring && $0.isCritical }
        let unconfirmed: String? = courier.read.trouble?.lasting(at: now).map { "alerts cannot be confirmed, because reads fail: \($0)" }
        let lesser: String? = problem(with: "warning") { $0.isFiring } ?? problem(with: "resolve") { !$0.isFiring }
        warning = error == nil ? lesser ?? unconfirmed : nil
        (errors, sent, queued) = (courier.errors, courier.sent, UInt64(records.count { $0.need != nil }))
        let site: ReceiverSite = receivers.sites[position]
        (failingReceivers, missingPeers) = (site.failing, receivers.missingPeers(at: position, now))
        integrations =
            ((site.counters == nil ? [] : site.roles?.all.flatMap(\.integrations) ?? []) + failingReceivers.map(\.integration)).distinct
        mutingRule = site.roles?.mutingRule
        countersError = error == nil ? site.unread?.lasting(at: now) : nil
        configurationHash = site.unread == nil ? site.counters?.configurationHash : nil
    }
}
