public import DNSMessages
import EventLoops

/// A query that probes send to the resolver's name servers themselves, because they need the records and not a host's addresses.
public struct RecordQuestion: Sendable {
    let name: String
    let type: RecordType

    public init(name: String, type: RecordType) {
        self.name = name
        self.type = type
    }

    var key: FailingNames.Key { FailingNames.Key(host: "\(type) \(name)", family: .v4) }
}

/// Decides by the rules of `FailingNames` when a `RecordQuestion` fails because of its zone. The zone then stays broken until the question
/// gets a response. Times are nanoseconds.
///
/// The questions have their own `ResolverCheck`, so that a failing record never replaces the witness of a host's name.
struct FailingRecords {
    private var failures: FailingNames = FailingNames()
    private var entries: [String: Entry] = [:]

    private struct Entry {
        let question: RecordQuestion
        let since: Int64
        var failedAt: Int64
        var isBroken: Bool = false
    }

    /// A question that has not failed for this long belongs to no target any more.
    private static let longestPause: Int64 = 2 * 86_400 * MonotonicClock.second

    /// A broken zone is known sooner than this, so a question that has no result for so long points to the resolver.
    private static let longestDoubt: Int64 = 240 * MonotonicClock.second

    /// What the checks of these questions have shown about the resolver.
    var outage: ResolverOutage { failures.outage }

    /// Whether a question that is still asked has been without a result for minutes.
    func isResolverFailing(at now: Int64) -> Bool {
        entries.values.contains { !$0.isBroken && $0.failedAt - $0.since >= Self.longestDoubt && now - $0.failedAt < NameCache.recentUse }
    }

    /// For each failing name, the type that a check must ask for. The name's addresses may still be in the resolver's cache.
    var witnessTypes: [String: RecordType] {
        let open: [Entry] = entries.values.filter { !$0.isBroken }.sorted { $0.failedAt < $1.failedAt }
        return Dictionary(open.map { ($0.question.name, $0.question.type) }) { _, later in later }
    }

    /// Records the reply to a question.
    /// - Parameter outage: what the lookups of hosts have shown about the resolver.
    /// - Returns: whether the question's zone is broken.
    mutating func note(_ reply: Reply, to question: RecordQuestion, outage: ResolverOutage, at now: Int64) -> Bool {
        let key: FailingNames.Key = question.key
        guard reply.error != nil else {
            entries[key.host] = nil
            failures.remove(key)
            return false
        }
        guard entries[key.host] != nil || entries.count < NameCache.maximumNames else { return false }
        var entry: Entry = entries[key.host] ?? Entry(question: question, since: now, failedAt: now)
        entry.failedAt = now
        if !entry.isBroken {
            let report: FailingNames.Report = FailingNames.Report(name: question.name, reply: reply, validUntil: nil, renewedAt: nil)
            entry.isBroken = failures.add(report, for: key, at: now) && !outage.mayExplainFailure(ofNameRenewedAt: nil, at: now)
        }
        entries[key.host] = entry
        return entry.isBroken
    }

    mutating func check(at now: Int64) -> ResolverCheck {
        entries = entries.filter { now - $0.value.failedAt < FailingRecords.longestPause }
        failures.keep { [entries] in entries[$0] != nil }
        return failures.check(at: now)
    }

    /// Applies a completed check.
    /// - Returns: the questions that the caller must ask, so that one that is rarely probed is judged before its next probe.
    mutating func apply(_ check: ResolverCheck, at now: Int64) -> [RecordQuestion] {
        let proved: [String] = failures.apply(check, at: now)
        return proved.compactMap { entries[$0] }.filter { now - $0.failedAt >= ResolverCheck.period }.map(\.question)
    }
}
