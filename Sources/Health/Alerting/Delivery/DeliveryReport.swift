import RaftCore
public import StatusDocuments

/// The state of delivery from one node to one Alertmanager.
public struct DeliveryReport: Equatable, Sendable {
    /// Why the heartbeat or a critical alert does not arrive. Nil if they do.
    public let error: String?
    /// A problem that does not stop pages, such as a warning alert that Alertmanager refuses. Unlike an `error`, it does not make the
    /// Prometheus rules take over the alerting. Nil while there is an `error`.
    public let warning: String?
    /// The number of failed posts and reads. Failed inspections do not count.
    public let errors: UInt64
    /// The number of alerts that Alertmanager has accepted. It includes renewals and resolved alerts, but not heartbeats.
    public let sent: UInt64
    public let queued: UInt64
    public let failingReceivers: [FailingReceiver]
    /// The integrations that Alertmanager's receivers use, such as `slack`. Empty if its counters cannot be read.
    public let integrations: [String]
    /// Why Alertmanager's counters cannot be read. Nil while there is an `error`.
    public let countersError: String?
    /// The positions of the other Alertmanagers that should be this one's peers, but are not.
    public let missingPeers: [Int]
    /// The hash of Alertmanager's configuration. Use it only for comparing, because the configuration contains secrets.
    public let configurationHash: String?
    /// The index of a faulty inhibit rule: one that lets a target's page mute the alerts about unrelated targets.
    let mutingRule: Int?

    /// How many reads in a row must miss an alert to count as a failure. A single miss may come from a restart.
    private static let missesOfAFailure: Int = 2

    /// - Parameter sender: a problem that keeps this node from posting to any Alertmanager.
    init(_ courier: Courier, sender: Trouble?, _ receivers: ReceiverWatch, position: Int, at now: MonotonicInstant) {
        let records: [Outbox.Record] = courier.poster.outbox.records
        func problem(with noun: String, _ belongs: (Outbox.Record) -> Bool) -> String? {
            var refused: [String] = []
            var missed: Int = 0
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
        errors = courier.errors
        sent = courier.sent
        queued = UInt64(records.count { $0.need != nil })
        let site: ReceiverSite = receivers.sites[position]
        failingReceivers = site.failing
        missingPeers = receivers.missingPeers(at: position, now)
        integrations =
            ((site.counters == nil ? [] : site.roles?.all.flatMap(\.integrations) ?? []) + failingReceivers.map(\.integration)).distinct
        mutingRule = site.roles?.mutingRule
        countersError = error == nil ? site.unread?.lasting(at: now) : nil
        configurationHash = site.unread == nil ? site.counters?.configurationHash : nil
    }
}
