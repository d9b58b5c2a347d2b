import ClusterHealth
import RaftCore

/// The leader's alerts about receivers: `QuorumReceiverFailing` for each integration, and `QuorumPagesFailing`.
///
/// Alertmanager retries the second at the pager, so it tests the receiver for as long as it fires.
struct ReceiverRules: Sendable {
    private let sender: AlertSender
    private var alarm: Alert?
    /// When the first attempt to send the alarm has its result. Nil for a former leader's.
    private var triedAt: MonotonicInstant?
    /// When the alarm has last arrived at its first attempt. Any later success may be a warning's, or a repair.
    private var refutedAt: MonotonicInstant?
    /// From a former leader, about failures that this node has not seen.
    private var inherited: [Alert] = []

    /// Warnings can share the pager's counters. If only they fail, the alarm arrives, and must not page again at each of their retries.
    private static let pause: Duration = .seconds(4 * 3_600)
    /// From the end of `group_wait` until the counters have been read.
    private static let attemptShows: Duration = .seconds(25)

    init(_ sender: AlertSender) { self.sender = sender }

    mutating func adopt(_ found: [Alert]) {
        let own: [Alert] = found.filter { $0.name == .receiverFailing || $0.name == .pagesFailing && alarm == nil }
        inherited = LeaderAlerts.distinct(inherited + own)
    }

    /// - Parameter newestPageAt: when the newest critical alert about anything else began to fire.
    mutating func evaluate(_ findings: ReceiverFindings, newestPageAt: MonotonicInstant?, wall: WallTime, at now: MonotonicInstant)
        -> [Alert]
    {
        let attempt: Duration = findings.pageWait + Self.attemptShows
        let isPageOwed: Bool = newestPageAt.map { page in page + attempt <= now && findings.pagedAt.map { $0 < page } ?? true } ?? false
        if alarm != nil, !findings.doSomePagesFail {
            (alarm, refutedAt, triedAt) = (nil, triedAt.flatMap { now <= $0 ? findings.pagedAt : nil }, nil)
        } else if alarm == nil, findings.doSomePagesFail, let former = inherited.first(where: { $0.name == .pagesFailing }) {
            alarm = sender.pagesFailing.identified(by: former.labels["since"])
        } else if alarm == nil, findings.doAllPagesFail, isPageOwed || refutedAt.map({ $0 + Self.pause <= now }) ?? true {
            (alarm, triedAt) = (sender.pagesFailing.identified(by: wall.alertLabel), now + attempt)
        }
        let own: [Alert] = findings.failures.map(sender.receiverFailing) + (alarm.map { [$0] } ?? [])
        inherited.removeAll { alert in
            let hasWorked: Bool = alert.name == .pagesFailing ? findings.pagedAt != nil : findings.working.contains(alert.subject.member)
            return hasWorked || !findings.mayHaveMissed || own.contains { $0.subject == alert.subject }
        }
        return own + inherited
    }
}
