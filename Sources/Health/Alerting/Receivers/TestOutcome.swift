public import StatusDocuments

/// Follows the counters of the Alertmanagers after `alerts test`, until they show what has become of the test alert.
///
///     var outcome = TestOutcome(inspectionsBeforeThePost, receivers: whereEachHasRoutedIt)
///     for position in outcome.awaited { outcome.take(counters, from: position, after: timeSinceThePost) }  // until none is left
///     outcome.describe(in: &document)
public struct TestOutcome: Sendable {
    private let before: [Inspection]
    private var sites: [Site?]

    private struct Site: Sendable {
        var counters: NotificationCounters
        let roles: ReceiverRoles
        let integrations: [String]
        var worked: [String] = []
        /// Successes that came too early to be sure that they were the test's.
        var mayHaveWorked: [String] = []
        var failures: [(integration: String, countsFrom: Duration)] = []
        var elapsed: Duration = .zero

        var failing: [String] { failures.filter { $0.countsFrom <= elapsed }.map(\.integration).distinct }
        var hasResult: Bool { integrations.allSatisfy { worked.contains($0) || failing.contains($0) } }
    }

    /// A second test waits for the `group_interval` of the first, and each peer for those before it.
    public static let timeout: Duration = .seconds(90)
    private static let retrying: Duration = .seconds(10)

    /// - Parameter receivers: for each Alertmanager; nil where the alert will not leave.
    public init(_ before: [Inspection], receivers: [[String]?]) {
        self.before = before
        sites = zip(before, receivers).map { inspection, names in
            guard case .success(let counters) = inspection.counters, let roles = inspection.roles, let names else { return nil }
            let integrations: [String] = roles.integrations(of: names)
            return integrations.isEmpty ? nil : Site(counters: counters, roles: roles, integrations: integrations)
        }
    }

    /// The Alertmanagers whose counters are worth another read. A peer of one that has a result is not waited for.
    public var awaited: [Int] { sites.indices.filter { sites[$0]?.hasResult == false && peer(of: $0) == nil } }

    public mutating func take(_ counters: NotificationCounters, from position: Int, after elapsed: Duration) {
        guard var site = sites[position] else { return }
        for change in counters.changes(since: site.counters) where site.integrations.contains(change.integration) {
            if change.failures > 0 { site.failures.append((change.integration, elapsed + (change.abandoned > 0 ? .zero : Self.retrying))) }
            guard change.successes > 0 else { continue }
            site.mayHaveWorked.append(change.integration)
            if elapsed < site.roles.pageWait { continue }
            site.worked.append(change.integration)
            if change.abandoned == 0 { site.failures.removeAll { $0.integration == change.integration && elapsed < $0.countsFrom } }
        }
        (site.counters, site.elapsed) = (counters, elapsed)
        sites[position] = site
    }

    public func describe(in document: inout AlertingDocument) {
        for position in document.alertmanagers.indices {
            let missing: [Int] = before[position].gossip?.missing(among: before.map(\.gossip)) ?? []
            var one: AlertingDocument.Alertmanager = document.alertmanagers[position]
            one.missingPeers = missing.isEmpty ? nil : missing.map { document.alertmanagers[$0].url }
            if case .failure(let cause) = before[position].counters, one.error == nil { one.countersError = cause.text }
            if let site = sites[position] {
                let failing: [FailingReceiver] = site.failing.map {
                    FailingReceiver(integration: $0, receivers: site.roles.receivers(with: $0))
                }
                let isSent: Bool = site.integrations.allSatisfy(site.mayHaveWorked.contains)
                one.failingReceivers = failing.isEmpty ? nil : failing
                one.testResult =
                    !failing.isEmpty ? .failed : !site.hasResult && peer(of: position) != nil ? .peer : isSent ? .sent : .missing
                let shared: [String] = site.integrations.filter(site.roles.isShared)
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
