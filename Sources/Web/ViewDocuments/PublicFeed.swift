import ClusterHealth
package import PublicPage
package import RaftCore
import StatusDocuments

/// Makes the public page's feed. All its texts and times come from a `PublicDocument`, so the feed reveals no more than that.
///
/// An edit can change a target's title, key, name, address and ID, so none of those can identify an entry. Only the start is permanent.
/// That is why outages that start at the same instant share an entry, and so do plans.
package enum PublicFeed {
    /// Returns nil if the document is stale, because it could take back what another node has already published.
    package static func feed(of document: PublicDocument, cluster: ClusterID) -> AtomFeed? {
        guard !document.isStale, let now = document.updatedAt else { return nil }
        // This has only half of the bits of the cluster's ID, so no reader can work that ID out.
        let origin: UInt64 = NameKey.of(cluster.description)
        var outages: [Timestamp: [(title: String, outage: PublicDocument.Outage)]] = [:]
        var plans: [Timestamp: [(title: String, plan: PublicDocument.Planned)]] = [:]
        for target in document.targets {
            for outage in target.outages { outages[outage.start, default: []].append((target.title, outage)) }
            for plan in target.plannedMaintenance { plans[plan.start, default: []].append((target.title, plan)) }
        }
        var entries: [AtomFeed.Entry] = document.notices.map { entry(notice: $0) }
        entries += outages.map { entry(outages: $0.value, start: $0.key) }
        entries += plans.map { entry(plans: $0.value, start: $0.key, origin: origin, now: now) }
        return AtomFeed(
            id: id("feed \(origin)"), title: document.name.map { "\($0): status" } ?? "Status", author: document.name ?? "Status",
            entries: entries, dateIfEmpty: startOfDay(now))
    }

    private static func entry(notice: PublicDocument.Notice) -> AtomFeed.Entry {
        let text: String = (notice.title.map { "\($0): " } ?? "") + notice.text
        // Readers would take the end of an active notice for a promise.
        let ends: [Timestamp] = notice.isActive ? [] : [notice.end ?? notice.start]
        return AtomFeed.Entry(
            id: id("notice \(notice.start) \(text)"), title: (notice.isActive ? "" : "Past notice: ") + text,
            lines: [text] + ends.map { "This notice ended at \($0.utcText)." }, published: notice.start,
            updated: lastChange(start: notice.start, ends: ends))
    }

    private static func entry(outages: [(title: String, outage: PublicDocument.Outage)], start: Timestamp) -> AtomFeed.Entry {
        let down: [String] = distinct(outages.filter { $0.outage.end == nil }.map { $0.title })
        let all: [String] = distinct(outages.map { $0.title })
        // The headline never calls the whole entry resolved, because a target that is still down may have been removed from it.
        let headline: String =
            down.isEmpty
            ? "\(subject(all)) \(all.count == 1 ? "is" : "are") up again"
            : "\(subject(down)) \(down.count == 1 ? "is" : "are") down"
        let lines: [String] = outages.map { title, outage in
            // The downtime of an open outage grows, and would change the entry with every request.
            guard let end = outage.end else { return "\(title) went down at \(start.utcText)." }
            return "\(title) was down for \(Words.span(seconds: Double(outage.downSeconds))), between \(start.utcText) and \(end.utcText)."
        }
        return AtomFeed.Entry(
            id: id("outage \(start)"), title: headline, lines: distinct(lines), published: start,
            updated: lastChange(start: start, ends: outages.compactMap { $0.outage.end }))
    }

    /// Unrelated clusters plan for the same round times, so a plan's ID needs `origin`. The other IDs lack it, and so outlive `recover`.
    ///
    /// The entry is dated when its latest plan was made. The start cannot stand in for that, because a reader that goes by dates would skip
    /// all outages until then. A week before the start, the entry is updated as a reminder.
    private static func entry(
        plans: [(title: String, plan: PublicDocument.Planned)], start: Timestamp, origin: UInt64, now: Timestamp
    ) -> AtomFeed.Entry {
        let reminder: Timestamp = Timestamp(milliseconds: start.milliseconds - UptimeWindow.week.milliseconds)
        let isNear: Bool = reminder <= now
        let announced: Timestamp = plans.map { $0.plan.announced ?? startOfDay(now) }.max() ?? now
        let lines: [String] = plans.map { "Maintenance of \($0.title) is planned from \(start.utcText) to \($0.plan.end.utcText)." }
        return AtomFeed.Entry(
            id: id("maintenance \(origin) \(start)"),
            title: "\(isNear ? "Upcoming" : "Planned") maintenance of \(subject(distinct(plans.map { $0.title }))) at \(start.utcText)",
            lines: distinct(lines), published: plans.compactMap { $0.plan.announced }.min(),
            updated: isNear ? max(announced, reminder) : announced)
    }

    /// Stands in for a date that is not known. Unlike `now`, it is the same on all nodes and in the next request.
    private static func startOfDay(_ now: Timestamp) -> Timestamp {
        Timestamp(milliseconds: now.milliseconds - now.milliseconds % UptimeWindow.day.milliseconds)
    }

    /// A time that is later with each further end. The first end counts as at least a second after the start, for readers that drop
    /// fractions. Each other end adds a millisecond, because a recovery is backdated, and so can be before one that is already known.
    private static func lastChange(start: Timestamp, ends: [Timestamp]) -> Timestamp {
        guard let last = ends.max() else { return start }
        return Timestamp(milliseconds: max(last.milliseconds, start.milliseconds + 1_000) + Int64(ends.count - 1))
    }

    private static func subject(_ titles: [String]) -> String { titles.count > 3 ? "\(titles.count) services" : Words.list(titles) }

    private static func distinct(_ texts: [String]) -> [String] {
        var seen: Set<String> = []
        return texts.filter { seen.insert($0).inserted }
    }

    /// A UUID of version 8 that stands for `name`. Subscribers have stored these, so neither this function nor the names may change.
    /// Source: RFC 9562, §5.8.
    private static func id(_ name: String) -> String {
        let high: UInt64 = (NameKey.of("high " + name) & ~0xF000) | 0x8000
        let low: UInt64 = (NameKey.of("low " + name) >> 2) | (1 << 63)
        let fields: [(value: UInt64, digits: Int)] = [(high >> 32, 8), (high >> 16, 4), (high, 4), (low >> 48, 4), (low, 12)]
        let texts: [String] = fields.map { String((String(repeating: "0", count: 12) + String($0.value, radix: 16)).suffix($0.digits)) }
        return "urn:uuid:" + texts.joined(separator: "-")
    }
}
