import RaftCore
import StatusDocuments

/// Tells from the Alertmanagers' counters which receivers fail. Every node does, so a new leader knows what the former one knew.
///
/// Peers take turns: when one has notified, the others do not try again. So a success at one also bears on the failures of the others.
struct ReceiverWatch: Sendable {
    private(set) var sites: [Site]
    private let startedAt: MonotonicInstant
    /// The last success of each integration, anywhere.
    private var successes: [(integration: String, at: MonotonicInstant)] = []

    /// One Alertmanager.
    struct Site: Sendable {
        /// These two are the last that could be read.
        fileprivate(set) var counters: NotificationCounters?
        fileprivate(set) var roles: ReceiverRoles?
        fileprivate(set) var unread: Trouble?
        fileprivate var gossip: Gossip?
        fileprivate var lonelySince: MonotonicInstant?
        fileprivate var failures: [Failure] = []

        fileprivate var paging: [String]? { roles.map { $0.integrations(of: $0.paging) } }

        fileprivate func isShared(_ integration: String) -> Bool { roles?.isShared(integration) ?? true }

        fileprivate func failure(of integration: String) -> Failure? { failures.first { $0.integration == integration } }
    }

    fileprivate struct Failure: Sendable {
        let integration: String
        var shownFrom: MonotonicInstant
        var lastAt: MonotonicInstant
        /// Since when it has failed with no success anywhere.
        var unbrokenSince: MonotonicInstant?
    }

    /// Alertmanager retries most errors within a second.
    private static let tolerated: Duration = .seconds(10)
    /// A failure beside successes is remembered until after the next attempt, which the bundled routes make within five minutes.
    private static let lastsBesideSuccess: Duration = .seconds(360)
    /// Nothing is attempted any more, so nothing could end it.
    private static let lasts: Duration = .seconds(3_600)

    init(alertmanagers: Int, at now: MonotonicInstant) { (sites, startedAt) = (Array(repeating: Site(), count: alertmanagers), now) }

    // MARK: Inputs

    /// - Parameter isSteady: whether that Alertmanager has been taking posts, so that a failed read is no restart.
    mutating func take(_ inspection: Inspection, from position: Int, isSteady: Bool, at now: MonotonicInstant) {
        (sites[position].gossip, sites[position].roles) = (inspection.gossip, inspection.roles ?? sites[position].roles)
        for one in sites.indices { sites[one].lonelySince = lacking(at: one).isEmpty ? nil : sites[one].lonelySince ?? now }
        switch inspection.counters {
        case .failure(let cause):
            sites[position].unread = Trouble(cause.text, since: now, after: sites[position].unread)
            if isSteady, sites[position].unread?.lasting(at: now) != nil {
                (sites[position].counters, sites[position].failures) = (nil, [])
            }
        case .success(let counters):
            for change in sites[position].counters.map(counters.changes) ?? [] {
                if change.successes > 0 { succeeded(change.integration, at: position, now) }
                // A request that was repeated with success is no failure.
                if change.failures > 0, change.successes == 0 || change.abandoned > 0 { failed(change, at: position, now) }
            }
            (sites[position].counters, sites[position].unread) = (counters, nil)
        }
        let roles: ReceiverRoles? = sites[position].roles
        sites[position].failures.removeAll { failure in
            now - failure.lastAt > (failure.unbrokenSince == nil ? Self.lastsBesideSuccess : Self.lasts)
                || roles?.receivers(with: failure.integration).isEmpty == true
        }
    }

    private mutating func succeeded(_ integration: String, at position: Int, _ now: MonotonicInstant) {
        successes = successes.filter { $0.integration != integration }.suffix(63) + [(integration, now)]
        let isRepair: Bool = sites.allSatisfy { $0.unread != nil || $0.failure(of: integration) != nil }
        for one in sites.indices {
            guard let known = sites[one].failures.firstIndex(where: { $0.integration == integration }) else { continue }
            let isMasked: Bool = sites[one].isShared(integration) && sites[one].failures[known].shownFrom <= now
            sites[one].failures[known].unbrokenSince = nil
            if one == position || isRepair, !isMasked { sites[one].failures.remove(at: known) }
        }
    }

    private mutating func failed(_ change: NotificationCounters.Count, at position: Int, _ now: MonotonicInstant) {
        var failure: Failure =
            sites[position].failure(of: change.integration)
            ?? Failure(integration: change.integration, shownFrom: now + Self.tolerated, lastAt: now)
        (failure.lastAt, failure.unbrokenSince) = (now, change.successes > 0 ? nil : failure.unbrokenSince ?? now)
        if change.abandoned > 0 { failure.shownFrom = min(failure.shownFrom, now) }
        sites[position].failures = sites[position].failures.filter { $0.integration != change.integration } + [failure]
    }

    // MARK: Findings

    func failing(at position: Int, _ now: MonotonicInstant) -> [FailingReceiver] {
        sites[position].failures.filter { $0.shownFrom <= now }.map(\.integration).sorted().map {
            FailingReceiver(integration: $0, receivers: sites[position].roles?.receivers(with: $0) ?? [])
        }
    }

    func missingPeers(at position: Int, _ now: MonotonicInstant) -> [Int] {
        sites[position].lonelySince.map { $0 + Trouble.tolerated <= now } == true ? lacking(at: position) : []
    }

    /// - Parameter present: the Alertmanagers that take this node's posts.
    func findings(among present: [Int], at now: MonotonicInstant) -> ReceiverFindings {
        var failures: [ReceiverFailure] = []
        for position in sites.indices {
            for receiver in failing(at: position, now) {
                if let known = failures.firstIndex(where: { $0.receiver.integration == receiver.integration }) {
                    failures[known].alertmanagers.append(position)
                } else {
                    failures.append(ReceiverFailure(receiver: receiver, alertmanagers: [position]))
                }
            }
        }
        let paging: [String] = sites.flatMap { $0.paging ?? [] }
        let isAnyLosing: Bool = sites.contains { losesPages($0, at: now) }
        // An empty receiver tells nobody either.
        let areAllLosing: Bool = present.allSatisfy { losesPages(sites[$0], at: now) || sites[$0].paging == [] }
        return ReceiverFindings(
            failures: failures, pageWait: sites.compactMap { $0.roles?.pageWait }.max() ?? .zero,
            doAllPagesFail: isAnyLosing && areAllLosing, doSomePagesFail: isAnyLosing,
            pagedAt: successes.filter { paging.contains($0.integration) }.map(\.at).max(), working: successes.map(\.integration),
            mayHaveMissed: now - startedAt < Self.lasts && sites.contains { $0.unread?.lasting(at: now) == nil })
    }

    private func losesPages(_ site: Site, at now: MonotonicInstant) -> Bool {
        guard let paging = site.paging, !paging.isEmpty, !paging.contains(where: site.isShared) else { return false }
        return paging.allSatisfy { site.failure(of: $0)?.unbrokenSince.map { $0 + Self.tolerated <= now } ?? false }
    }

    private func lacking(at position: Int) -> [Int] { sites[position].gossip?.missing(among: sites.map(\.gossip)) ?? [] }
}

/// What a node knows of the receivers of all Alertmanagers.
struct ReceiverFindings: Sendable {
    let failures: [ReceiverFailure]
    /// The longest `group_wait` of a page.
    let pageWait: Duration
    /// Whether every page fails at every Alertmanager, and at any.
    let doAllPagesFail: Bool
    let doSomePagesFail: Bool
    /// The last success of an integration that pages.
    let pagedAt: MonotonicInstant?
    /// The integrations that this node has seen succeed.
    let working: [String]
    /// Whether a failure that still counts may be older than this process.
    let mayHaveMissed: Bool
}

struct ReceiverFailure: Sendable {
    let receiver: FailingReceiver
    var alertmanagers: [Int]
}
