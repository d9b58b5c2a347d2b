import ClusterHealth
import RaftCore

/// The leader's alerts about receivers.
///
/// - `QuorumReceiverFailing` warns people about a failing receiver, with one alert per integration.
/// - `QuorumPagesAtRisk` inhibits the heartbeat while some pager fails at every Alertmanager.
/// - `QuorumPagesFailing` says that a page was lost. It is a page itself, which Alertmanager keeps retrying, so it arrives as soon as the
///   pager works again.
///
/// Once one of these alerts fires, it lasts while the counters show any sign of the failure. This also holds for a former leader's alerts.
/// A node that has just started may not have seen such a sign yet, so it keeps the alert until it has read the counters for long enough. In
/// either case, `QuorumPagesFailing` ends as soon as one of its own receivers succeeds.
struct ReceiverRules: Sendable {
    private let sender: AlertSender
    private var firing: [Alert] = []

    init(_ sender: AlertSender) { self.sender = sender }

    mutating func adopt(_ found: [Alert]) {
        let names: [Alert.Name?] = [.receiverFailing, .pagesAtRisk, .pagesFailing]
        firing += found.filter { alert in names.contains(alert.name) && !firing.contains { $0.subject == alert.subject } }
    }

    mutating func evaluate(_ findings: ReceiverFindings, wall: WallTime, at now: MonotonicInstant) -> [Alert] {
        let kept: [Alert] = firing.filter { lasts($0, findings, wall: wall, at: now) }
        var own: [Alert] = findings.failures.map(sender.receiverFailing)
        if findings.doesAPagerFail(by: { $0.acute?.isFailing == true }) { own.append(sender.pagesAtRisk) }
        if !kept.contains(where: { $0.name == .pagesFailing }), findings.isPageLost(at: now) {
            own.append(sender.pagesFailing.identified(by: wall.alertLabel))
        }
        firing = own + kept.filter { alert in !own.contains { $0.subject == alert.subject } }
        return firing
    }

    private func lasts(_ alert: Alert, _ findings: ReceiverFindings, wall: WallTime, at now: MonotonicInstant) -> Bool {
        if alert.name == .pagesAtRisk { return findings.watched < findings.quietTime || findings.doesAPagerFail { $0.acute != nil } }
        let isYoung: Bool = findings.watched < CounterHistory.warningLasts
        if alert.name == .receiverFailing {
            return isYoung
                || findings.sites.flatMap(\.histories).contains { $0.key.integration == alert.subject.member && $0.lasting != nil }
        }
        let age: Duration = .milliseconds(alert.startWall?.age(at: wall) ?? 0)
        let hasArrived: Bool = findings.pagedAt.map { now - $0 <= age + Courier.interval } ?? false
        return !hasArrived && (isYoung || findings.sites.flatMap(\.defaultPagers).contains { $0?.lasting != nil })
    }
}
