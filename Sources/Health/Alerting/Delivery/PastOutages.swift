import ClusterHealth
import RaftCore
import Redaction

/// The outages that may have paged under a former leader, and about which no alert is left.
///
/// A restart empties Alertmanager's alerts, but not its log of notifications. So a resolve that is made from the history closes the page,
/// and notifies nobody if its group has never paged or is closed already.
struct PastOutages: Sendable {
    private var waiting: [Page]
    private let startedAt: MonotonicInstant

    struct Page: Sendable {
        let alert: Alert
        /// When a leader first posted it.
        let postedAt: WallTime
    }

    /// One outage of the target at a position. Its age is 0 while it lasts.
    private typealias Found = (position: Int, outage: Outage, ageMilliseconds: Int64)

    /// The incidents from one event on, none of which began before that event.
    private typealias Run = (start: WallTime, incidents: PastIncidents)

    /// In cluster time, which stops while all nodes are down.
    private static let rememberedMilliseconds: Int64 = 3_600_000
    /// From the last round until a survivor has paged that there is no leader.
    private static let leaderlessMilliseconds: ClosedRange<Int64> = 20_000...45_000
    private static let waitForData: Duration = .seconds(120)

    /// - Parameter rules: after this leader's first view.
    /// - Complexity: O(targets + events × recent outages)
    init(_ rules: AlertRules, at now: MonotonicInstant) {
        let view: ClusterHealthView = rules.annotator.view
        startedAt = now
        waiting = view.clusterTime.map { Self.ofTargets(rules, at: $0) + Self.ofMembers(view, rules.sender, at: $0) } ?? []
    }

    /// The resolves that have become ready, each only once.
    ///
    /// - Parameter listed: alerts that an Alertmanager still has. They are resolved with their own labels.
    mutating func takeResolves(_ rules: AlertRules, listed: [Alert], at now: MonotonicInstant) -> [Page] {
        guard !waiting.isEmpty else { return [] }
        let known: [String] = (rules.firing + listed).map(Self.outage).sorted()
        waiting.removeAll { known.position(of: Self.outage(of: $0.alert)) != nil || rules.counterpart(of: $0.alert) != nil }
        let waitsForData: Bool = now < startedAt + Self.waitForData
        let resolves: [Alert?] = waiting.map { page in
            guard let resolve = rules.finalResolve(page.alert) else { return nil }
            let mayBeDown: Bool = rules.annotator.course(of: page.alert)?.includes(page.alert) ?? false
            return resolve.outcome == .unknown && (waitsForData || mayBeDown) ? nil : resolve
        }
        // A resolve alone would close its whole group, in which another target may be about to alert again.
        let open: [String] = waitsForData ? zip(waiting, resolves).filter { $1 == nil }.compactMap { $0.0.alert.incident }.distinct : []
        var (ready, left): ([Page], [Page]) = ([], [])
        for (page, resolve) in zip(waiting, resolves) {
            if let resolve, resolve.incident.map(open.contains) != true {
                ready.append(Page(alert: resolve, postedAt: page.postedAt))
            } else {
                left.append(page)
            }
        }
        waiting = left
        return ready
    }

    /// All alerts about a member share a group, so any of them closes it.
    private static func outage(of alert: Alert) -> String {
        "\(alert.subject.name) \(alert.name == .serverDown ? alert.start ?? "" : "") \(alert.subject.member)"
    }

    private static func ofMembers(_ view: ClusterHealthView, _ sender: AlertSender, at time: ClusterTime) -> [Page] {
        var pages: [Page] = view.rows.compactMap { id, row in
            guard let outage = OutageCourse(id, row, in: view).history.first(where: sender.hasPaged),
                age(of: outage, changedAt: row.since, row.sinceWall, at: time) <= rememberedMilliseconds
            else { return nil }
            // The description has the failure tolerance of that time, which the history lacks.
            let alert: Alert = sender.nodeDown(row, tolerance: 0).setting(["description": nil])
            return sender.page(alert.identified(by: outage.start.alertLabel), about: outage)
        }
        if view.rows.values.count > 1, let wall = view.wallTime,
            let gap = view.unwatched.last(where: { $0.from.age(at: $0.to) >= leaderlessMilliseconds.lowerBound }),
            gap.to.age(at: wall) <= rememberedMilliseconds
        {
            let postedAt: WallTime = min(gap.to, WallTime(milliseconds: gap.from.milliseconds + leaderlessMilliseconds.upperBound))
            pages.append(Page(alert: sender.formerNoLeader.identified(by: gap.from.alertLabel), postedAt: postedAt))
        }
        return pages
    }

    private static func ofTargets(_ rules: AlertRules, at time: ClusterTime) -> [Page] {
        let (view, sender): (ClusterHealthView, AlertSender) = (rules.annotator.view, rules.sender)
        let (roster, overview): (Roster, RosterOverview) = (view.roster, RosterOverview(view.roster, at: time))
        let recent: [Found] = recentOutages(in: view, overview, at: time)
        let runs: [Run] = runs(of: roster.events, recent)
        let paged: [(incident: WallTime, found: Found)] = recent.filter { sender.hasPaged($0.outage) }.map { found in
            let row: TargetRow = roster.rows[found.position]
            let start: WallTime = found.outage.start
            if row.sinceWall == start, let incident = row.incident { return (incident, found) }
            return (runs.last { $0.start <= start }?.incidents.incident(at: start) ?? start, found)
        }
        return paged.map(\.incident).distinct.flatMap { incident -> [Page] in
            let all: [Found] = paged.filter { $0.incident == incident }.map(\.found)
            let isMost: Bool = overview.isMost(all.map(\.position).distinct.count, unknownAsDown: overview.count(.unknown))
            // Those that ended long before the last one have had their notification.
            let oldest: Duration = .milliseconds(all.map(\.ageMilliseconds).min() ?? 0) + Outbox.resolvesLast
            let pages: [Page] = all.filter { .milliseconds($0.ageMilliseconds) <= oldest }.map { position, outage, _ in
                let labels: AlertSender.Outage = AlertSender.Outage(
                    address: Redaction.text(roster.targets[position].address), reason: outage.reason,
                    since: (isMost ? incident : outage.start).alertLabel, incident: incident.alertLabel)
                return sender.page(sender.serverDown(roster.targets[position], rules.annotator.titles[position], labels), about: outage)
            }
            guard isMost, let postedAt = pages.map(\.postedAt).max() else { return pages }
            let most: Alert = sender.mostServersDown(
                pages.map(\.alert), down: all.map(\.position).distinct.count, of: roster.rows.count, incident: incident.alertLabel)
            return pages + [Page(alert: most, postedAt: postedAt)]
        }
    }

    /// Splits the events where an incident has certainly begun.
    ///
    /// The history lacks the outage of a removed target, so `PastIncidents` assumes that it lasted until the next event. But an event
    /// continues an incident only for a target that has come back since the event before.
    private static func runs(of events: [RosterEvent], _ recent: [Found]) -> [Run] {
        let (downs, outages): ([RosterEvent], [Outage]) = (events.filter { $0.kind == .down }, recent.map(\.outage))
        let firsts: [Int] = downs.indices.filter { index in
            guard index > 0 else { return true }
            let (former, start): (WallTime, WallTime) = (downs[index - 1].wallTime, downs[index].wallTime)
            guard !outages.contains(where: { $0.start == former }) else { return false }
            let failed: [Int] = recent.filter { $0.outage.start == start }.map(\.position).sorted()
            let hasOneReturned: Bool = recent.contains { position, outage, _ in
                outage.start < start && former <= outage.end ?? start && failed.position(of: position) != nil
            }
            return !failed.isEmpty && !hasOneReturned
        }
        return zip(firsts, firsts.dropFirst() + [downs.count]).map { first, end in
            (downs[first].wallTime, PastIncidents(Array(downs[first..<end]), outages: outages))
        }
    }

    private static func recentOutages(in view: ClusterHealthView, _ overview: RosterOverview, at time: ClusterTime) -> [Found] {
        view.roster.rows.enumerated().flatMap { position, row -> [Found] in
            guard row.isUp != true || time.millisecondsSince(row.since) <= rememberedMilliseconds else { return [] }
            // Maintenance resolves an alert, and leaves the outage open.
            let maintained: Int64? =
                overview.states[position] == .maintenance
                ? view.uptime?.targets.totals(of: UInt64(row.id.rawValue), last: 2 * rememberedMilliseconds).maintenance : nil
            return OutageCourse(row, in: view).history.compactMap { outage -> Found? in
                let age: Int64 = max(maintained ?? 0, Self.age(of: outage, changedAt: row.since, row.sinceWall, at: time))
                return age <= rememberedMilliseconds ? (position, outage, age) : nil
            }
        }
    }

    /// The history has only wall times, so the row's last change relates them to cluster time.
    private static func age(of outage: Outage, changedAt change: ClusterTime, _ changeWall: WallTime, at time: ClusterTime) -> Int64 {
        outage.end.map { Int64(clamping: time.millisecondsSince(change)) + $0.age(at: changeWall) } ?? 0
    }
}

extension AlertSender {
    fileprivate func hasPaged(_ outage: ClusterHealth.Outage) -> Bool { .milliseconds(outage.downMilliseconds) >= hold }

    fileprivate func page(_ alert: Alert, about outage: ClusterHealth.Outage) -> PastOutages.Page {
        PastOutages.Page(
            alert: alert.setting(["down_since": outage.start.alertLabel]),
            postedAt: WallTime(milliseconds: outage.start.milliseconds + hold.wholeNanoseconds / 1_000_000))
    }
}

extension Alert {
    fileprivate var incident: String? { labels.value(of: "incident") }
}
