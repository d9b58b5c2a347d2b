import RaftCore
import StatusDocuments

/// What the counters of all Alertmanagers show together. Peers take turns to notify, so a page is lost only if it fails at every
/// Alertmanager.
struct ReceiverFindings: Sendable {
    let sites: [ReceiverSite]
    /// The Alertmanagers that accept this node's posts, and have a receiver to page.
    let paging: [ReceiverSite]
    let pages: [DuePage]
    /// How long this process has been reading the counters.
    let watched: Duration

    /// How long a notification attempt may take to show up. This covers the time for which an Alertmanager waits for its peers to notify
    /// first, and the next read of the counters.
    private static let attemptShows: Duration = .seconds(25)

    var failures: [ReceiverFailure] {
        let all: [[FailingReceiver]] = sites.map(\.failing)
        return all.joined().map(\.integration).distinct.map { integration in
            let names: [String] = all.joined().filter { $0.integration == integration }.flatMap(\.receivers).distinct
            return ReceiverFailure(
                receiver: FailingReceiver(integration: integration, receivers: names),
                alertmanagers: all.indices.filter { all[$0].contains { $0.integration == integration } })
        }
    }

    var quietTime: Duration { sites.map(\.quietTime).max() ?? ReceiverSite.shortestQuietTime }

    /// The last success of a receiver to which `QuorumPagesFailing` is routed.
    var pagedAt: MonotonicInstant? { sites.flatMap(\.defaultPagers).compactMap { $0?.succeededAt }.max() }

    /// Whether all default pagers (`ReceiverRoles.paging`) keep failing at every Alertmanager, and none has succeeded since shortly before
    /// the failures began.
    var doAllPagesFail: Bool {
        let pagedAt: MonotonicInstant? = pagedAt
        return losesPages { counter in
            guard let streak = counter.acute, streak.isFailing else { return false }
            // Allow two reads of slack. If two URLs share a counter, the healthy one may respond one read before the dead one fails.
            return pagedAt.map { $0 + Courier.interval * 2 < streak.since } ?? true
        }
    }

    /// Whether some pager (a receiver of pages) fails at every Alertmanager. `hasSign` says whether a counter shows a failure. Two
    /// conditions must hold:
    /// - Every Alertmanager in `paging` has a pager whose counter satisfies `hasSign`.
    /// - One of those pagers satisfies `hasSign` at every Alertmanager that may notify it.
    func doesAPagerFail(by hasSign: (CounterHistory) -> Bool) -> Bool {
        let failing: [[NotificationCounters.Key]] = paging.map { $0.pagers.filter(hasSign).map(\.key) }
        guard !failing.contains(where: \.isEmpty) else { return false }
        return failing.joined().contains { key in
            zip(paging, failing).allSatisfy { site, own in
                site.roles?.mayPage(key) == false || own.contains { $0.covers(key) || key.covers($0) }
            }
        }
    }

    /// Whether a page should have been sent by now but has failed everywhere, and no pager has succeeded since it became due.
    func isPageLost(at now: MonotonicInstant) -> Bool { pages.contains { isLost($0, at: now) } }

    private func isLost(_ page: DuePage, at now: MonotonicInstant) -> Bool {
        // A page that joins a group waits for that group's next notification.
        let wait: Duration = sites.compactMap(\.roles).map { max($0.pageWait, $0.pageInterval) }.max() ?? .zero
        let triedAt: MonotonicInstant = page.listedAt + wait + Self.attemptShows
        let isUndecided: Bool = triedAt <= now && now <= triedAt + quietTime * 2
        let mayHaveArrived: Bool = sites.contains { site in
            page.dueAt + DuePage.precision < site.knownSince
                || site.pagers.contains { $0.succeededAt.map { page.dueAt <= $0 + DuePage.precision } ?? false }
        }
        guard isUndecided, !mayHaveArrived else { return false }
        return losesPages { counter in
            let hasFailed: Bool = counter.lasting.map { page.dueAt <= $0.lastAt && $0.since <= triedAt + wait } ?? false
            // If `acute` is nil, the failures have stopped and no retry is pending. Alertmanager has then given up on the page, because the
            // outage ended before the next attempt.
            let awaitsRetry: Bool = counter.acute?.isFailing == false
            return hasFailed && !awaitsRetry
        }
    }

    private func losesPages(by hasSign: (CounterHistory) -> Bool) -> Bool {
        !paging.isEmpty && paging.allSatisfy { $0.losesPages(by: hasSign) }
    }
}

struct ReceiverFailure: Sendable {
    let receiver: FailingReceiver
    let alertmanagers: [Int]
}
