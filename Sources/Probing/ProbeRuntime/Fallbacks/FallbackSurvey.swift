public import ClusterHealth
import NameResolution
public import RaftCore

/// Finds out whether a target is up only thanks to a fallback, because one of its addresses or its gzip compression is broken.
///
/// Ordinary probes keep to what works, so they would not notice. The survey tracks each `Alternative` to reach the target: an address, or a
/// request for gzip. At most about once a minute, it chooses an unused `Alternative` for a probe to try first. Such a probe is a
/// `TrialProbe`.
///
/// With an interval above 30 s, the warning takes at least six intervals. If it is about an address that refuses connections, and most
/// nodes restart, it can stay for a day after the repair.
public struct FallbackSurvey: Sendable {
    /// One entry for each address, and one for gzip if probes avoid it, in the order in which they will be tested. A host that has recently
    /// had only one address has no entry.
    public private(set) var entries: [Entry] = []
    /// The changes for the event record: an address or gzip has begun to fail while the target was up, or has recovered.
    public internal(set) var changes: [(alternative: Alternative, result: ProbeResult)] = []
    /// The name of the target's own host, and what the other targets show about IPv6. Each lookup sets them.
    var context: (name: String, ipv6: IPv6Watch)?
    private let began: MonotonicInstant
    private var nextTrial: MonotonicInstant
    /// Whether the next probe may test an unused address or gzip. That is allowed only after an ordinary probe has succeeded. So a test
    /// never delays the confirmation of a failure, and a target with a long interval still gets the ordinary probes that count for the
    /// warnings `slow` and `unreliable`.
    private var mayStartTrial: Bool = false
    /// Whether an entry has raised the fallback warning on this prober. The warning's cause is then known, so addresses that this prober
    /// has never seen working no longer keep the warning from clearing.
    private var hasSeenCause: Bool = false
    /// The address that the last `TrialProbe` could not test, because the DNS response lacked it. The next probe tries it again.
    private var missed: Alternative?
    private var missesInARow: Int = 0

    public enum Alternative: Equatable, Sendable {
        case address(Hop)
        case gzip

        public var hop: Hop? { if case .address(let hop) = self { hop } else { nil } }

        func isTaken(by result: ProbeResult) -> Bool { hop.map(result.route.contains) ?? true }
    }

    public struct Entry: Sendable {
        public let alternative: Alternative
        /// When the last probe that tested `alternative` ended; nil before the first.
        public fileprivate(set) var ended: MonotonicInstant?
        public fileprivate(set) var problem: TargetProblem?
        public fileprivate(set) var certificates: ShownCertificates?
        /// Whether the address fails because this prober has no IPv6, or has lost it.
        public fileprivate(set) var isOutOfReach: Bool = false
        /// Whether this entry may be the cause of a warning that was raised before this prober started.
        fileprivate let isInherited: Bool
        /// When DNS last gave the address.
        fileprivate var givenAt: MonotonicInstant
        /// Whether the address is in the latest DNS response. For a host that a redirect led to, the probes must also still be redirected
        /// there.
        fileprivate var isPresent: Bool = true
        fileprivate var workedAt: MonotonicInstant?
        fileprivate var failingSince: MonotonicInstant?
        /// Whether the entry's last result is a failure that the target's users would see too. Failures while the whole target is down are
        /// ignored.
        fileprivate var isSuspect: Bool = false
        fileprivate var failedTrials: UInt8 = 0
        fileprivate var isInRecord: Bool = false

        /// Whether this address, or gzip, has failed often enough to raise the fallback warning.
        public var isFailing: Bool { failedTrials >= FallbackSurvey.trialsToWarn }
    }

    /// The time between two tests of unused addresses or gzip. It is a little under a minute, so that a probe which is due after exactly a
    /// minute is never too early to make the test.
    private static let spacing: Duration = .seconds(57)
    /// How many failed tests of one entry raise the fallback warning. They span two minutes, which is longer than a server's restart.
    private static let trialsToWarn: UInt8 = 3
    private static let memory: Duration = .seconds(86_400)
    private static let absence: Duration = .seconds(3_600)
    /// How long an address is remembered after DNS last gave it, because DNS may give only a part of a pool at a time. The time is a little
    /// under a quarter of an hour, so that a warning ends within that.
    private static let addressMemory: Duration = .seconds(885)
    /// How many addresses are remembered after DNS stops giving them, not counting those marked `isSuspect`. The limit matters for a pool
    /// whose addresses change with each DNS response.
    private static let maximumAbsent: Int = 64
    private static let maximumMisses: Int = 3

    init(at now: MonotonicInstant) {
        began = now
        nextTrial = now + Self.spacing
    }

    /// The certificates of all remembered addresses.
    public var certificates: ShownCertificates? {
        entries.reduce(nil) { all, entry in all?.joined(with: entry.certificates) ?? entry.certificates }
    }

    /// Whether this prober has tried every entry that could have caused a warning before the prober started.
    public var isComplete: Bool { !entries.contains { $0.isInherited && $0.ended == nil } }

    /// Whether an address or gzip keeps failing, so that the target depends on a fallback; nil when this prober cannot tell yet.
    public var needsFallback: Bool? {
        if entries.contains(where: \.isFailing) { return true }
        return isComplete && !entries.contains { $0.isSuspect || mayHaveWorked($0) } ? false : nil
    }

    /// Updates a host's entries with the addresses that a lookup has found.
    mutating func keep(_ found: [NetworkAddress], of host: String?, at now: MonotonicInstant) {
        var fresh: [NetworkAddress] = found
        var isKnownHost: Bool = false
        for position in entries.indices {
            guard let hop = entries[position].alternative.hop, hop.host == host else { continue }
            isKnownHost = true
            let index: Int? = fresh.firstIndex(of: hop.address)
            entries[position].isPresent = index != nil
            guard let index else { continue }
            fresh.remove(at: index)
            entries[position].givenAt = now
        }
        guard isKnownHost || found.count > 1 else { return }
        let isInherited: Bool = now - began < Self.addressMemory
        entries += fresh.map { Entry(alternative: .address(Hop(host: host, address: $0)), isInherited: isInherited, givenAt: now) }
    }

    /// Returns the unused address, or gzip, that the next probe should test; nil if no test is due. An entry that has begun to fail goes
    /// first, so that its warning does not wait until all other addresses have been tested.
    ///
    /// - Parameter winners: the addresses that the ordinary probes use, which need no test.
    mutating func takeTrial(besides winners: [Hop], at now: MonotonicInstant) -> Alternative? {
        guard mayStartTrial else { return nil }
        if let alternative = missed.take() { return alternative }
        guard now >= nextTrial else { return nil }
        let others: [Int] = entries.indices.filter { position in
            // Include addresses that DNS gave recently but not last time. If DNS responses alternate in step with the probes, the same
            // address could otherwise be absent whenever a test is due.
            let isExpected: Bool = entries[position].isPresent || now - entries[position].givenAt < Self.spacing
            return isExpected && entries[position].alternative.hop.map(winners.contains) != true
        }
        guard let position = others.last(where: { entries[$0].isSuspect && !entries[$0].isFailing }) ?? others.first else { return nil }
        let entry: Entry = entries.remove(at: position)
        entries.append(entry)
        mayStartTrial = false
        nextTrial = now + Self.spacing
        return entry.alternative
    }

    /// Records the result of testing an unused address or gzip. If DNS did not give the address, the next few probes try again.
    ///
    /// - Parameter verdict: the result of the whole probe, which may have fallen back to an ordinary run.
    mutating func record(trial result: ProbeResult, of alternative: Alternative, verdict: ProbeResult) {
        let looksAgain: Bool = result.isSuccess && !alternative.isTaken(by: result) && missesInARow < Self.maximumMisses
        missed = looksAgain ? alternative : nil
        missesInARow = looksAgain ? missesInARow + 1 : 0
        guard alternative.hop.map(result.judgedHops(beside: verdict).contains) ?? true else { return }
        record(result, of: alternative, isUp: verdict.isSuccess, isTrial: true)
    }

    /// Updates the entry of an address, or of gzip, with the result of a run that used it.
    ///
    /// - Parameter isUp: whether the probe as a whole has succeeded.
    mutating func record(_ result: ProbeResult, of alternative: Alternative, isUp: Bool, isTrial: Bool = false) {
        guard result.obstacle == nil, let position = entries.firstIndex(where: { $0.alternative == alternative }) else { return }
        var entry: Entry = entries[position]
        entry.failingSince = result.isSuccess ? nil : entry.failingSince ?? result.ended
        let culprit: IPv6Watch.Culprit = culprit(of: result, at: entry, isUp: isUp)
        entry.ended = result.ended
        entry.problem = result.problem
        // Keep the certificate of a server that is briefly down, because the server will come back with the same one.
        let isAway: Bool = !result.isSuccess && entry.workedAt.map { result.ended - $0 < Self.absence } == true
        if alternative != .gzip { entry.certificates = result.certificates ?? (isAway ? entry.certificates : nil) }
        entry.isOutOfReach = culprit == .prober
        if result.isSuccess { entry.workedAt = result.ended }
        if isUp || result.isSuccess {
            entry.isSuspect = Self.counts(result, against: entry)
            let limit: UInt8 = culprit == .undecided && !entry.isFailing ? Self.trialsToWarn - 1 : Self.trialsToWarn
            entry.failedTrials = entry.isSuspect ? min(entry.failedTrials + (isTrial ? 1 : 0), limit) : 0
            if entry.isInRecord ? result.isSuccess : entry.isSuspect {
                entry.isInRecord.toggle()
                changes.append((alternative, result))
            }
        }
        hasSeenCause = hasSeenCause || entry.isFailing
        entries[position] = entry
    }

    mutating func conclude(_ verdict: ProbeResult, avoidsGzip: Bool) {
        mayStartTrial = verdict.isSuccess && !verdict.isTrial
        if verdict.problem?.kind == .nameNotFound, verdict.address == nil { keep([], of: nil, at: verdict.ended) }
        if verdict.isSuccess { for hop in verdict.route { record(verdict, of: .address(hop), isUp: true) } }
        // Mark the hosts that this probe was not redirected to as absent. A failed probe may just have stopped early, so its route is used
        // only if the entries pile up, as with a site that redirects to a new name each time.
        if verdict.isSuccess || entries.count > Self.maximumAbsent { leaveHosts(outside: verdict.route) }
        forget(at: verdict.ended)
        guard verdict.isSuccess, avoidsGzip != entries.contains(where: { $0.alternative == .gzip }) else { return }
        guard !avoidsGzip else { return entries.append(Entry(alternative: .gzip, isInherited: true, givenAt: verdict.ended)) }
        record(verdict, of: .gzip, isUp: true)
        entries.removeAll { $0.alternative == .gzip }
    }

    /// Marks the addresses of a host as absent if the probes are no longer redirected to it, so that they are no longer tested.
    private mutating func leaveHosts(outside route: [Hop]) {
        for position in entries.indices {
            guard let host = entries[position].alternative.hop?.host else { continue }
            if !route.contains(where: { $0.host == host }) { entries[position].isPresent = false }
        }
    }

    private mutating func forget(at now: MonotonicInstant) {
        guard entries.contains(where: { !$0.isPresent }) else { return }
        let spare: [Entry] = entries.filter { !$0.isPresent && !$0.isSuspect }.sorted { $0.givenAt > $1.givenAt }
        let surplus: [Alternative] = spare.dropFirst(Self.maximumAbsent).map(\.alternative)
        entries.removeAll { !$0.isPresent && (now - $0.givenAt >= Self.addressMemory || surplus.contains($0.alternative)) }
        let hops: [Hop] = entries.compactMap(\.alternative.hop)
        entries.removeAll { entry in entry.alternative.hop.map { own in hops.count { $0.host == own.host } == 1 } ?? false }
    }

    /// Whose fault a failure is. The prober can be at fault only if an IPv6 address times out or is unreachable.
    private func culprit(of result: ProbeResult, at entry: Entry, isUp: Bool) -> IPv6Watch.Culprit {
        guard let hop = entry.alternative.hop, hop.address.isIPv6, let kind = result.problem?.kind else { return .target }
        let hasSentRequest: Bool = ["processing", "transfer"].contains(result.phases.last?.name)
        guard kind == .unreachable || (kind == .silent && !hasSentRequest) else { return .target }
        var culprit: IPv6Watch.Culprit = .target
        if isUp, entry.workedAt != nil, let context, let since = entry.failingSince, let former = entry.ended {
            culprit = context.ipv6.judgeSilence(
                of: IPv6Watch.Site(name: context.name, hop: hop), since: since, pause: result.ended - former,
                hasWarned: entry.isFailing, at: result.ended)
        }
        return kind == .unreachable && !hop.address.isRoutable ? .prober : culprit
    }

    private static func counts(_ result: ProbeResult, against entry: Entry) -> Bool {
        guard let problem = result.problem, !result.isBlemish, !entry.isOutOfReach else { return false }
        if [.status, .certificate, .malformed].contains(problem.kind) { return true }
        // A timeout does not count against gzip, because working compression also delays a streamed response.
        if entry.alternative == .gzip { return problem.kind == .closed }
        // Other failures count only if the address has worked within the last day. Otherwise it may be a standby server, which never
        // responds, or whose port forwarder closes the connection.
        return entry.workedAt.map { result.ended - $0 < memory } ?? false
    }

    /// Whether an address that does not respond may have worked within the last day, before this prober's start.
    private func mayHaveWorked(_ entry: Entry) -> Bool {
        guard !hasSeenCause, entry.isInherited, entry.alternative != .gzip, entry.workedAt == nil, !entry.isOutOfReach else { return false }
        return (entry.ended ?? began) - began < Self.memory
    }
}
