public import StatusDocuments

/// Follows the counters of the Alertmanagers after `alerts test`, until they show what has become of the test alert.
///
///     var outcome = TestOutcome(inspectionsBeforeThePost, receivers: whereEachHasRoutedIt)
///     for position in outcome.awaited { outcome.take(counters, from: position, after: timeSinceThePost) }  // until none is left
///     outcome.describe(in: &document)
///
/// A test alert fails if its notification is refused, keeps failing for 10 s or hangs for 25 s.
public struct TestOutcome: Sendable {
    private let before: [Inspection]
    private var sites: [Site?]

    private struct Site: Sendable {
        var counters: NotificationCounters
        let roles: ReceiverRoles
        /// The counters of the receivers to which the test alert is routed.
        let keys: [NotificationCounters.Key]
        var trials: [Trial] = []

        var isSent: Bool { keys.allSatisfy { key in trials.contains { $0.key.covers(key) && $0.mayHaveWorked } } }
        var hasResult: Bool { keys.allSatisfy { key in trials.contains { $0.key.covers(key) && ($0.hasFailed || $0.hasPassed) } } }
    }

    /// What one counter has shown since the post.
    private struct Trial: Sendable {
        let key: NotificationCounters.Key
        /// `mayHaveWorked` is set by any success. `hasWorked` needs a success that came late enough to be the test's notification.
        var mayHaveWorked: Bool = false
        var hasWorked: Bool = false
        var hasFailed: Bool = false
        /// Whether a notification is stuck, possibly one from before the test. A stuck notification of an earlier test keeps this test's
        /// notification from being tried at all.
        var isBlocked: Bool = false
        /// The successes since the post. One is needed for each destination that shares the counter (`Routing.Receiver.items`).
        var successCount: Int64 = 0
        var successes: ConfirmedSuccesses = ConfirmedSuccesses()
        /// Whether the test's notification could have been sent by the time of the last read.
        var wasDue: Bool = false
        var unfinished: Int64 = 0
        /// When the trial fails, unless its notifications have succeeded by then.
        var deadline: Duration?

        var hasPassed: Bool { hasWorked && deadline == nil }

        /// - Parameter isExact: false if a receiver has `send_resolved: false`. A resolved notification that it skips, such as that of an
        ///   earlier test, counts as `unfinished` for ever.
        mutating func take(_ change: NotificationCounters.Count, isExact: Bool, isDue: Bool, after elapsed: Duration) {
            if successes.take(change) {
                mayHaveWorked = true
                hasWorked = hasWorked || wasDue
            }
            wasDue = isDue
            successCount += change.successes
            unfinished = max(0, unfinished + change.unfinished)
            let isInFlight: Bool = unfinished > 0 && (isExact || change.successes == 0)
            let allowed: Duration = change.failures > 0 ? TestOutcome.retrying : TestOutcome.hanging
            deadline = isInFlight ? min(deadline ?? elapsed + allowed, elapsed + allowed) : nil
            if !isInFlight { unfinished = 0 }
            hasFailed = hasFailed || change.abandoned > 0 || deadline.map { $0 <= elapsed } == true
        }
    }

    /// How long to wait for a result. The time allows for two delays. A test soon after another one is sent only after the
    /// `group_interval`. And each Alertmanager in a cluster waits for its turn before it notifies.
    public static let timeout: Duration = .seconds(90)
    private static let retrying: Duration = .seconds(10)
    /// How long a notification may hang. This is short enough that even a second test gets its result within `timeout`.
    private static let hanging: Duration = .seconds(25)

    /// - Parameter receivers: for each Alertmanager, the receivers of the test alert. Nil for an Alertmanager that will not send it.
    public init(_ before: [Inspection], receivers: [[String]?]) {
        self.before = before
        sites = zip(before, receivers).map { inspection, names in
            guard case .success(let counters) = inspection.counters, let roles = inspection.roles, let names else { return nil }
            let keys: [NotificationCounters.Key] = roles.keys(of: names)
            return keys.isEmpty ? nil : Site(counters: counters, roles: roles, keys: keys)
        }
    }

    /// The Alertmanagers whose counters should be read again. An Alertmanager is not awaited if one of its peers already has a result.
    public var awaited: [Int] { sites.indices.filter { sites[$0]?.hasResult == false && peer(of: $0) == nil } }

    public mutating func take(_ counters: NotificationCounters, from position: Int, after elapsed: Duration) {
        guard var site = sites[position] else { return }
        for (total, change) in zip(counters.counts, counters.changes(since: site.counters))
        where site.keys.contains(where: change.key.covers) {
            let known: Int = site.trials.firstIndex { $0.key == change.key } ?? site.trials.count
            let isExact: Bool = site.roles.finishesAll(change.key)
            if known == site.trials.count { site.trials.append(Trial(key: change.key)) }
            site.trials[known].take(change, isExact: isExact, isDue: elapsed >= site.roles.pageWait, after: elapsed)
            let itemCount: Int = site.roles.itemCount(of: site.keys.compactMap(\.receiver), countedBy: change.key)
            let haveAllWorked: Bool = site.trials[known].mayHaveWorked && site.trials[known].successCount >= itemCount
            site.trials[known].isBlocked = isExact && total.unfinished > 0 && !haveAllWorked
        }
        site.counters = counters
        sites[position] = site
    }

    public func describe(in document: inout AlertingDocument) {
        for position in document.alertmanagers.indices {
            let missing: [Int] = before[position].gossip?.missing(among: before.map(\.gossip)) ?? []
            var one: AlertingDocument.Alertmanager = document.alertmanagers[position]
            if !missing.isEmpty { one.missingPeers = missing.map { document.alertmanagers[$0].url } }
            if case .failure(let cause) = before[position].counters, one.error == nil { one.countersError = cause.text }
            if let site = sites[position] {
                let isLeftToPeer: Bool = !site.hasResult && peer(of: position) != nil
                let failed: [Trial] = site.trials.filter { $0.hasFailed || $0.isBlocked && !isLeftToPeer }
                one.failingReceivers = failed.isEmpty ? nil : FailingReceiver.all(failed.map(\.key), roles: site.roles)
                one.testResult = !failed.isEmpty ? .failed : isLeftToPeer ? .peer : site.isSent ? .sent : .missing
                let shared: [String] = site.trials.map(\.key).filter(site.roles.isShared).map(\.integration).distinct
                one.sharedIntegrations = shared.isEmpty ? nil : shared
            }
            document.alertmanagers[position] = one
        }
    }

    private func peer(of position: Int) -> Int? {
        sites.indices.first {
            $0 != position && sites[$0]?.hasResult == true && before[position].gossip?.reaches(before[$0].gossip) == true
        }
    }
}
