import ClusterHealth
import RaftCore

/// The alerts that ended under a former leader, and that no Alertmanager lists any more.
///
/// A restart clears Alertmanager's alerts, but not its notification log. So a resolved alert that is rebuilt from the history still reaches
/// the receivers that were paged. It notifies nobody if its group has never paged, or is already resolved.
struct PastOutages: Sendable {
    private var waiting: [Page]

    struct Page: Sendable {
        let alert: Alert
        /// When a leader first posted the alert.
        let postedAt: WallTime
        /// How long ago the alert ended. It is set only if other alerts of the same incident kept firing for long afterwards. Their
        /// notification group may still be active, and would notify again if the resolved alert were repeated.
        var earlyEnd: Duration?
    }

    /// The shortest and the longest time after the last round until a surviving node pages that there is no leader.
    private static let leaderlessMilliseconds: ClosedRange<Int64> = 20_000...45_000

    /// - Parameter rules: the rules after they have evaluated this leader's first view.
    /// - Complexity: O(closed pages × log closed pages)
    init(_ rules: AlertRules) {
        let view: ClusterHealthView = rules.annotator.reading.view
        waiting = view.clusterTime.map { Self.ofTargets(rules, at: $0) + Self.ofMembers(view, rules.sender) } ?? []
    }

    /// Removes and returns the resolved alerts whose outcome is now known.
    ///
    /// - Parameter listed: the alerts that an Alertmanager still has. A rebuilt alert that matches one of them is dropped, because the
    ///   listed alert itself will be resolved, with its original labels.
    mutating func takeResolves(_ rules: AlertRules, listed: [Alert]) -> [Page] {
        guard !waiting.isEmpty else { return [] }
        let known: [String] = (rules.firing + listed).map(Self.identity).sorted()
        waiting.removeAll { known.position(of: Self.identity(of: $0.alert)) != nil }
        let resolves: [Alert?] = waiting.map { rules.finalResolve($0.alert) }
        defer { waiting = zip(waiting, resolves).filter { $1 == nil }.map(\.0) }
        return zip(waiting, resolves).compactMap { page, resolve in
            resolve.map { Page(alert: $0, postedAt: page.postedAt, earlyEnd: page.earlyEnd) }
        }
    }

    /// The key by which a rebuilt alert is matched with an existing one. Alerts about targets must agree in all label values. For a member
    /// or the quorum, the name and the subject are enough, because alerts that agree in those share a notification group, and resolving any
    /// one of them closes the group's page.
    private static func identity(of alert: Alert) -> String {
        let isAboutTargets: Bool = alert.name == .serverDown || alert.name == .mostServersDown
        return (isAboutTargets ? alert.labels.map(\.value) : [alert.subject.name, alert.subject.member]).joined(separator: " ")
    }

    private static func ofMembers(_ view: ClusterHealthView, _ sender: AlertSender) -> [Page] {
        let closed: [ClosedPage] = view.closedPagesOfMembers(holds: PageHolds(usual: sender.hold))
        var pages: [Page] = closed.map(\.name).distinct.compactMap { name in
            guard let outage = closed.last(where: { $0.name == name })?.details, let page = outage.page else { return nil }
            // Leave out the advice. The original alert's advice stated the cluster's failure tolerance, which the history does not record.
            let alert: Alert = sender.nodeDown(page.subject, outage, since: outage.since.alertLabel, standing: nil)
            return Page(alert: alert.withoutAdvice, postedAt: page.dueAt)
        }
        if view.rows.values.count > 1, let wall = view.wallTime,
            let gap = view.unwatched.last(where: { $0.from.age(at: $0.to) >= leaderlessMilliseconds.lowerBound }),
            gap.to.age(at: wall) <= ClosedPage.keptMilliseconds
        {
            let postedAt: WallTime = min(gap.to, WallTime(milliseconds: gap.from.milliseconds + leaderlessMilliseconds.upperBound))
            pages.append(Page(alert: sender.formerNoLeader.identified(by: gap.from.alertLabel), postedAt: postedAt))
        }
        return pages
    }

    private static func ofTargets(_ rules: AlertRules, at time: ClusterTime) -> [Page] {
        let view: ClusterHealthView = rules.annotator.reading.view
        let sender: AlertSender = rules.sender
        let closed: [ClosedPage] = view.closedPagesOfTargets(holds: PageHolds(usual: sender.hold))
        let firing: [Outage.Details] = rules.annotator.outages.targets.map(\.details).filter { $0.page != nil }
        // Sorted by incident, and within an incident with the latest end first.
        let ends: [(incident: WallTime, at: ClusterTime)] =
            (closed.map { ($0.details.incident, $0.closedAt) } + firing.map { ($0.incident, time) })
            .sorted { ($0.0, $1.1) < ($1.0, $0.1) }
        func earlyEnd(in incident: WallTime, closedAt: ClusterTime) -> Duration? {
            let last: ClusterTime = ends.position(of: incident, by: \.incident).map { ends[$0].at } ?? closedAt
            let isEarly: Bool = .milliseconds(last.millisecondsSince(closedAt)) > Outbox.resolvesLast
            return isEarly ? .milliseconds(time.millisecondsSince(closedAt)) : nil
        }
        let pages: [Page] = closed.compactMap { one in
            guard let page = one.details.page else { return nil }
            let status: TargetStatus? = rules.annotator.reading.status(of: TargetID(UInt32(truncatingIfNeeded: one.owner)))
            let target: PublishedTarget = status?.published ?? PublishedTarget(page.subject)
            let title: String = status?.title ?? page.subject.name
            return Page(
                alert: sender.serverDown(target, title, one.details, page), postedAt: page.dueAt,
                earlyEnd: earlyEnd(in: one.details.incident, closedAt: one.closedAt))
        }
        return pages
            + (view.uptime?.massFailures ?? []).compactMap { mass in
                guard let closedAt = mass.closedAt else { return nil }
                return Page(
                    alert: sender.mostServersDown([], mass).withoutAdvice, postedAt: mass.incident,
                    earlyEnd: earlyEnd(in: mass.incident, closedAt: closedAt))
            }
    }
}
