import ClusterHealth
import RaftCore

/// The alerts that fire while this node leads. All Alertmanagers get the same alerts, because peers with different alerts would each send
/// notifications.
struct LeaderAlerts: Sendable {
    let term: Term
    private(set) var rules: AlertRules
    private var receivers: ReceiverRules
    /// The firing alerts, sorted by their labels. Nil until the Alertmanagers have had time to list the alerts that a former leader has
    /// left.
    private(set) var firing: [Alert]?
    private(set) var confirmedAt: MonotonicInstant
    /// Second alerts about an outage that already has one. A leader makes such a duplicate if it cannot read the first alert from
    /// Alertmanager. The duplicates keep firing, because resolving one would announce that the outage is over.
    private var twins: [Alert] = []
    private var found: [Found] = []
    private var unread: [Int]
    private var waitsUntil: MonotonicInstant
    private var evaluated: (index: LogIndex, at: MonotonicInstant)?
    private var past: PastOutages?
    /// The length of the pause that follows a slow evaluation. The pause starts with the next leadership check, and checks during the pause
    /// evaluate no view. The pause leaves time for posts: a leader posts only between evaluations, and only while its last check is recent.
    /// Without the pause, an overloaded machine with thousands of alerts might never post.
    private var owedRest: Duration?
    private var restsUntil: MonotonicInstant

    private static let slowEvaluation: Duration = .seconds(1)
    private static let longestRest: Duration = .seconds(10)
    private static let restDuringBacklog: Duration = .seconds(5)

    /// Alerts that an Alertmanager lists, and that this leader has not sent there.
    struct Found: Sendable {
        let alerts: [Alert]
        let alertmanager: Int
        let readAt: MonotonicInstant
    }

    /// What the outboxes need from the evaluation of a view, in addition to `firing`.
    struct Decision: Sendable {
        let found: [Found]
        let recalled: [PastOutages.Page]
        let isNews: Bool
    }

    init(term: Term, sender: AlertSender, alertmanagers: Int, at now: MonotonicInstant) {
        self.term = term
        rules = AlertRules(sender)
        receivers = ReceiverRules(sender)
        unread = Array(0..<alertmanagers)
        confirmedAt = now
        waitsUntil = now + DeliveryRequest.timeout
        restsUntil = now
    }

    /// Whether this leader has evaluated every alert that it has read from the Alertmanagers. The outboxes then know all those alerts.
    var hasJudgedAll: Bool { firing != nil && found.isEmpty }

    mutating func finishTurn(at now: MonotonicInstant) {
        let took: Duration = now - confirmedAt
        if confirmedAt >= restsUntil, took > Self.slowEvaluation { owedRest = min(took, Self.longestRest) }
    }

    mutating func take(_ listing: Courier.Listing, from alertmanager: Int, at now: MonotonicInstant) {
        unread.removeAll { $0 == alertmanager }
        guard case .found(let alerts) = listing else { return }
        // Wait a moment for the other Alertmanagers, because the first to respond may have restarted and lost its alerts.
        waitsUntil = min(waitsUntil, now + .seconds(2))
        found.removeAll { $0.alertmanager == alertmanager }
        if !alerts.isEmpty { found.append(Found(alerts: alerts, alertmanager: alertmanager, readAt: now)) }
    }

    /// Handles a leadership check that has passed.
    ///
    /// Alerts that were read after the check began wait for the next check. They may come from a newer leader, and this view might wrongly
    /// resolve them.
    ///
    /// - Parameter isBacklogged: whether every outbox is backlogged. Views are then evaluated less often, because a new page would only
    ///   queue up, and each evaluation delays the posts. The queued alerts must arrive within one `group_wait` to form one notification.
    /// - Returns: nil if no view was evaluated.
    mutating func confirm(
        _ check: LeadershipCheck, _ findings: ReceiverFindings, isBacklogged: Bool, at now: MonotonicInstant,
        evaluate: (inout AlertRules) -> Void
    ) -> Decision? {
        confirmedAt = now
        if let rest = owedRest.take() { restsUntil = now + rest }
        guard now >= restsUntil else { return nil }
        if isBacklogged, let evaluated, now < evaluated.at + Self.restDuringBacklog { return nil }
        let ripe: [Found] = found.filter { $0.readAt <= check.startedAt }
        if firing == nil, now < waitsUntil, !unread.isEmpty { return nil }
        if firing == nil, now < waitsUntil + .seconds(5), ripe.count < found.count { return nil }
        guard evaluated?.index != check.index || !ripe.isEmpty else { return nil }
        found.removeAll { $0.readAt <= check.startedAt }
        evaluated = (check.index, now)
        let others: [Alert] = ripe.flatMap(\.alerts)
        if !others.isEmpty {
            let latest: [Alert] = Self.latestOfEachSubject(others)
            rules.adopt(latest)
            receivers.adopt(latest)
        }
        evaluate(&rules)
        let own: [Alert] = rules.firing
        if past == nil, rules.annotator.reading.view.clusterTime != nil { past = PastOutages(rules) }
        let recalled: [PastOutages.Page] = past?.takeResolves(rules, listed: others) ?? []
        twins = Self.distinct(twins + others).compactMap { twin in
            rules.counterpart(of: twin).flatMap { $0.labels == twin.labels ? nil : Alert(labels: twin.labels, annotations: $0.annotations) }
        }
        var further: [Alert] = twins
        if let wall = rules.annotator.reading.view.wallTime { further += receivers.evaluate(findings, wall: wall, at: now) }
        let all: [Alert] = further.isEmpty ? own : Self.distinct(own + further)
        defer { firing = all }
        return Decision(found: ripe, recalled: recalled, isNews: all != firing || !ripe.isEmpty)
    }

    /// Keeps only the newest alert about each subject. An Alertmanager that was unreachable may still have the alert of an earlier outage.
    private static func latestOfEachSubject(_ alerts: [Alert]) -> [Alert] {
        let sorted: [Alert] = alerts.sorted { ($0.subject, $1.age) < ($1.subject, $0.age) }
        return sorted.indices.filter { $0 == 0 || sorted[$0 - 1].subject != sorted[$0].subject }.map { sorted[$0] }
    }

    static func distinct(_ alerts: [Alert]) -> [Alert] {
        let sorted: [Alert] = alerts.sorted { $0.precedes($1) }
        return sorted.indices.filter { $0 == 0 || sorted[$0 - 1].labels != sorted[$0].labels }.map { sorted[$0] }
    }
}

extension Alert {
    fileprivate var age: String { start ?? labels["incident"] }
}
