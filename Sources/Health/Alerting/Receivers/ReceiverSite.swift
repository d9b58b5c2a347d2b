import RaftCore
import StatusDocuments

/// What a node knows of the receivers of one Alertmanager.
struct ReceiverSite: Sendable {
    /// `version`, `counters` and `roles` are from the last inspection that could read them. But `counters` is cleared if it stays
    /// unreadable while Alertmanager accepts posts.
    private var version: String?
    private(set) var counters: NotificationCounters?
    private(set) var roles: ReceiverRoles?
    private(set) var unread: Trouble?
    private(set) var histories: [CounterHistory] = []
    /// Since when this node's record of successful notifications is complete. An earlier page may have succeeded unnoticed.
    private(set) var knownSince: MonotonicInstant
    private var readAt: MonotonicInstant

    static let shortestQuietTime: Duration = .seconds(90)

    init(at now: MonotonicInstant) {
        knownSince = now
        readAt = now
    }

    /// - Parameter isSteady: whether Alertmanager has kept accepting posts, so that a failed read cannot be due to a restart.
    mutating func take(_ inspection: Inspection, isSteady: Bool, at now: MonotonicInstant) {
        roles = inspection.roles ?? roles
        version = inspection.version ?? version
        switch inspection.counters {
        case .failure(let cause):
            unread = Trouble(cause.text, since: now, after: unread)
            if isSteady, unread?.lasting(at: now) != nil {
                counters = nil
                histories = []
            }
        case .success(let read):
            take(read, at: now)
            counters = read
            unread = nil
            readAt = now
        }
        let quietTime: Duration = quietTime
        histories = histories.filter { roles?.receivers(of: $0.key).isEmpty != true }.suffix(NotificationCounters.maximumCounts)
        for position in histories.indices { histories[position].expire(quietTime: quietTime, at: now) }
    }

    mutating func inherit(_ note: StreakNote, writtenAt: MonotonicInstant) {
        let position: Int = place(of: note.key)
        histories[position].inherit(since: writtenAt + .seconds(-Int64(note.firstAge)), lastAt: writtenAt + .seconds(-Int64(note.lastAge)))
    }

    /// Whether this Alertmanager loads all alerts after a reload before it notifies. Before 0.30, Alertmanager can notify about a group
    /// when it has loaded only the group's resolved alerts. That notification closes the incident at the pager, although other alerts still
    /// fire. An unknown version counts as an old one.
    ///
    /// Source: Alertmanager, issue 3407 and pull request 4705.
    var reloadsWholeGroups: Bool {
        let numbers: [Int] = (version ?? "").split(separator: ".").prefix(2).map { Int($0) ?? 0 }
        return !numbers.lexicographicallyPrecedes([0, 30])
    }

    /// How long a counter must go without failures to end its `CounterHistory.acute` streak. This is long enough for the next attempt of a
    /// page that was refused.
    var quietTime: Duration { max(Self.shortestQuietTime, (roles?.pageInterval ?? .zero) + .seconds(30)) }

    var failing: [FailingReceiver] {
        FailingReceiver.all(histories.filter { $0.lasting?.isFailing == true }.map(\.key), roles: roles)
    }

    /// The counters of the receivers that may get pages. If Alertmanager's configuration is unknown, this has all counters.
    var pagers: [CounterHistory] { histories.filter { roles?.mayPage($0.key) ?? true } }

    /// The counters of the receivers that get `QuorumPagesFailing`. An element is nil if its counter is still 0.
    var defaultPagers: [CounterHistory?] {
        (roles.map { $0.keys(of: $0.paging) } ?? []).map { key in histories.last { $0.key.covers(key) } }
    }

    /// Whether all of `defaultPagers` show a sign of failure. A counter that includes heartbeats does not qualify, because only the
    /// heartbeats may be failing.
    func losesPages(by hasSign: (CounterHistory) -> Bool) -> Bool {
        let all: [CounterHistory?] = defaultPagers
        return !all.isEmpty && all.allSatisfy { $0.map { hasSign($0) && roles?.isShared($0.key) == false } ?? false }
    }

    private mutating func take(_ read: NotificationCounters, at now: MonotonicInstant) {
        let isContinued: Bool = counters.map(read.continues) ?? false
        let changes: [NotificationCounters.Count]? = counters.map(read.changes)
        for position in histories.indices where !isContinued { histories[position].begin(leftOver: 0) }
        for (number, count) in read.counts.enumerated() {
            let position: Int = place(of: count.key)
            if !isContinued, read.hasOutlivedReload(count.key, after: counters) { histories[position].begin(leftOver: count.unfinished) }
            histories[position].take(unfinished: count.unfinished, changes?[number], roles: roles, after: readAt, at: now)
            if changes == nil, count.successes > 0, roles?.mayPage(count.key) ?? true { knownSince = now }
        }
    }

    /// The index of a counter's history. A history is added if the counter is new.
    private mutating func place(of key: NotificationCounters.Key) -> Int {
        if let known = histories.firstIndex(where: { $0.key == key }) { return known }
        histories.append(CounterHistory(key))
        return histories.count - 1
    }
}

extension FailingReceiver {
    /// Groups failing counters into one `FailingReceiver` per integration.
    static func all(_ keys: [NotificationCounters.Key], roles: ReceiverRoles?) -> [FailingReceiver] {
        keys.map(\.integration).distinct.map { integration in
            let own: [NotificationCounters.Key] = keys.filter { $0.integration == integration }
            let names: [String]? = roles?.all.filter { own.contains(where: $0.isCounted) }.map(\.name)
            return FailingReceiver(integration: integration, receivers: names ?? own.compactMap(\.receiver))
        }
    }
}
