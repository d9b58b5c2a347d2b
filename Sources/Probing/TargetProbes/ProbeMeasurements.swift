public import ClusterHealth
public import ProbeRuntime
import ProbeScheduling
public import RaftCore

/// The latest probes of each target.
public struct ProbeMeasurements: Sendable {
    /// The targets' IDs in ascending order.
    public private(set) var ids: [TargetID] = []
    /// One entry for each target, in the order of `ids`.
    private var entries: [Entry] = []
    /// One counter for each target, in the order of `ids`. Empty unless results are counted.
    private var counters: [ResultCounter] = []
    public internal(set) var responses: ResponseHistograms = ResponseHistograms()

    /// A result behind one reference, so that copying the table is cheap.
    final class Latest: Sendable {
        let result: ProbeResult
        let survey: FallbackSurvey?

        init(_ result: ProbeResult, survey: FallbackSurvey? = nil) {
            self.result = result
            self.survey = survey
        }

        /// The certificates of this probe, and of the name's other addresses.
        var certificates: ShownCertificates? { survey?.certificates?.joined(with: result.certificates) ?? result.certificates }

        /// Whether both probes failed for the same cause, or neither failed. The address does not count, because it may
        /// differ with each probe.
        fileprivate func hasCause(of other: Latest?) -> Bool {
            guard let problem = result.problem else { return other?.result.problem == nil }
            guard let other, problem == other.result.problem else { return false }
            return result.phases.last?.name == other.result.phases.last?.name && result.scene?.host == other.result.scene?.host
        }
    }

    /// What is kept of a probe that failed.
    public final class Failure: Sendable {
        public let problem: TargetProblem
        public let detail: String
        public let ended: MonotonicInstant

        fileprivate init(_ problem: TargetProblem, _ result: ProbeResult) {
            self.problem = problem
            detail = result.detail
            ended = result.ended
        }
    }

    private struct Entry {
        var recent: RecentProbes = RecentProbes()
        var lastFailure: Failure?
        var latest: Latest?
        /// The latest probe that succeeded or failed.
        var conclusive: Latest?
        var timing: TargetTiming
        var certificate: (shown: ShownCertificates, shownAt: MonotonicInstant)?
        /// How many HTTP requests the latest successful probe made after its first, such as for redirects.
        var furtherRequests: UInt8 = 0
    }

    /// How many connections each second the targets' redirects need, judged by each target's latest success.
    /// - Complexity: O(n)
    var redirectsPerSecond: Double {
        var sum: Double = 0
        for position in entries.indices where entries[position].furtherRequests > 0 {
            sum += Duration.seconds(entries[position].furtherRequests) / entries[position].timing.interval
        }
        return sum
    }

    /// The target's latest result; nil until its first probe has ended.
    /// - Complexity: O(log n)
    public func result(of target: TargetID) -> ProbeResult? { ids.position(of: target).flatMap { entries[$0].latest?.result } }

    /// The target's recent probes; empty for a target that is not on the list.
    ///
    /// - Complexity: O(log n)
    public func recent(of target: TargetID) -> RecentProbes { ids.position(of: target).map { entries[$0].recent } ?? RecentProbes() }

    /// The target's latest failed probe; nil if none has failed.
    ///
    /// - Complexity: O(log n)
    public func lastFailure(of target: TargetID) -> Failure? { ids.position(of: target).flatMap { entries[$0].lastFailure } }

    /// The state of the target's alternative addresses and of gzip; nil for a target without such a fallback.
    /// - Complexity: O(log n)
    public func survey(of target: TargetID) -> FallbackSurvey? { ids.position(of: target).flatMap { entries[$0].conclusive?.survey } }

    /// The result of the latest probe that succeeded or failed.
    /// - Complexity: O(log n)
    public func conclusiveResult(of target: TargetID) -> ProbeResult? {
        ids.position(of: target).flatMap { entries[$0].conclusive?.result }
    }

    /// The target's timing, with the timeout of its module on this node.
    /// - Complexity: O(log n)
    public func timing(of target: TargetID) -> TargetTiming? { ids.position(of: target).map { entries[$0].timing } }

    /// The certificates that the target has shown recently; nil if they are not known.
    /// - Complexity: O(log n)
    public func certificates(of target: TargetID) -> ShownCertificates? {
        ids.position(of: target).flatMap { entries[$0].certificate?.shown }
    }

    /// Calls `body` with the position among `rows` and the duration of each latest probe that has succeeded and is fresh.
    /// - Complexity: O(n)
    public func forEachLatency(of rows: [TargetRow], at now: MonotonicInstant, _ body: (Int, Duration) -> Void) {
        forEachEntry(of: rows) { row, entry in
            guard let latest = entries[entry].latest, latest.result.isSuccess else { return }
            if now - latest.result.ended <= entries[entry].timing.freshness { body(row, latest.result.duration) }
        }
    }

    /// Calls `body` for each target with known certificates. It passes the target's index in `rows`, and the earliest expiry of those
    /// certificates in seconds since 1970.
    public func forEachCertificateEnd(of rows: [TargetRow], _ body: (Int, Int64) -> Void) {
        forEachEntry(of: rows) { row, entry in if let expiry = entries[entry].certificate?.shown.earliest.expiry { body(row, expiry) } }
    }

    /// Returns the positions among `rows` of the targets whose latest probe has met `obstacle`.
    /// - Complexity: O(n)
    public func positions(with obstacle: LoginObstacle, among rows: [TargetRow]) -> [Int] {
        var found: [Int] = []
        forEachEntry(of: rows) { row, entry in if entries[entry].latest?.result.loginObstacle == obstacle { found.append(row) } }
        return found
    }

    /// Calls `body` for each target whose results are counted. It passes the target's index in `rows`, its successes and failures, and its
    /// latest probe if that has a result and is fresh.
    /// - Complexity: O(n)
    public func forEachCount(
        of rows: [TargetRow], at now: MonotonicInstant, _ body: (Int, _ successes: UInt64, _ failures: UInt64, ProbeResult?) -> Void
    ) {
        guard !counters.isEmpty else { return }
        forEachEntry(of: rows) { row, entry in
            var latest: Latest? = entries[entry].latest === entries[entry].conclusive ? entries[entry].latest : nil
            if let ended = latest?.result.ended, now - ended > entries[entry].timing.freshness { latest = nil }
            body(row, counters[entry].successes, counters[entry].failures, latest?.result)
        }
    }

    /// Calls `body` with each target's index in `rows` and its index in `entries`. Both ascend by ID, so one pass is enough.
    private func forEachEntry(of rows: [TargetRow], _ body: (Int, Int) -> Void) {
        var entry: Int = 0
        for row in rows.indices {
            let id: TargetID = rows[row].id
            while entry < ids.count, ids[entry] < id { entry += 1 }
            if entry < ids.count, ids[entry] == id { body(row, entry) }
        }
    }

    /// Replaces the list of targets. Targets that stay keep their results.
    ///
    /// - Parameter countedAs: for each target, the former ID whose counter it continues, if any. Empty if results are not counted.
    mutating func keep(_ wanted: [TargetID], timings: [TargetTiming], countedAs: [TargetID?] = []) {
        counters = countedAs.map { former in former.flatMap { ids.position(of: $0) }.map { counters[$0] } ?? ResultCounter() }
        entries = zip(wanted, timings).map { id, timing in
            var entry: Entry = ids.position(of: id).map { entries[$0] } ?? Entry(timing: timing)
            entry.timing = timing
            return entry
        }
        ids = wanted
    }

    /// Stores a target's latest probe.
    ///
    /// - Returns: whether the target has begun to fail, fails for a different cause, or has recovered. A new target counts as healthy.
    @discardableResult
    mutating func record(_ latest: Latest, recent: RecentProbes, of target: TargetID) -> Bool {
        guard let position = ids.position(of: target) else { return false }
        let hasChanged: Bool = latest.result.obstacle == nil && !latest.hasCause(of: entries[position].conclusive)
        entries[position].latest = latest
        entries[position].recent = recent
        if latest.result.obstacle == nil { entries[position].conclusive = latest }
        if latest.result.isSuccess { entries[position].furtherRequests = UInt8(clamping: latest.result.traffic.httpRequests - 1) }
        if let problem = latest.result.problem { entries[position].lastFailure = Failure(problem, latest.result) }
        let now = latest.result.ended
        if let shown = latest.certificates {
            entries[position].certificate = (shown, now)
        } else if let shownAt = entries[position].certificate?.shownAt, now - shownAt > entries[position].timing.interval * 2 {
            // Forget the certificate, because the target may have another one by now, which this prober cannot see.
            entries[position].certificate = nil
        }
        return hasChanged
    }

    /// Counts the probe whose end `prober` has just recorded. The list must have been set with `countedAs`.
    mutating func count(_ latest: Latest, of target: TargetID, by prober: Prober, at now: MonotonicInstant) {
        guard let position = ids.position(of: target) else { return }
        let outcome: ResultCounter.Outcome =
            switch latest.result.outcome {
            case .noResult: .noResult
            case .success: latest.result.isTrial ? .trial : .success
            case .failure: latest.result.isTrial ? .trial : .failure
            }
        prober.count(outcome, of: target, in: &counters[position], at: now)
    }

    /// Adds certificates that the latest probe has not seen, but that other servers of the target still show.
    mutating func add(_ others: ShownCertificates, to target: TargetID) {
        guard let position = ids.position(of: target), let known = entries[position].certificate else { return }
        entries[position].certificate = (known.shown.joined(with: others), known.shownAt)
    }
}

extension TargetTiming {
    /// How long a result stays fresh: until the next probe's result is overdue by an interval.
    public var freshness: Duration { interval + interval + timeout }
}
