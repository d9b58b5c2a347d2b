public import ClusterHealth
public import RaftCore

/// Decides when one prober probes each target, and says what the results mean.
///
///     var prober = Prober(timing: .standard, startedAt: now)
///     prober.watch(targetSet.rows.map(\.id), knownThrough: targetSet.lastID, turn: 0, of: 3, at: now, wall: wall)
///     for target in prober.takeDue(at: now, wall: wall) { … }  // begin a probe of each
///     prober.ended(target, nil, at: later)                      // it has responded
///     let report = prober.report(observer: node, at: later)
///
/// The host begins the probes, calls `ended` or `endedWithoutResult` once for each of them, and calls `takeDue` again at `nextDue`.
///
/// **Times.** Each target has a `ProbeRhythm`. The monotonic clock drives the schedule, and each probe moves towards its slot by the wall
/// clock. So a wall clock that jumps costs only some evenness for a while.
///
/// **Readiness.** The prober is ready once it has probed every target since its last disturbance, or `warmUp` has passed. Disturbances are
/// its start, a miss of its own deadlines by half the default interval, and a time in which it reached almost no target. During and right
/// after such a time, its report is provisional. That time concerns only the targets of one `Reachability`.
public struct Prober: Sendable {
    public let timing: TargetSetTiming
    /// The most probes that may be in flight at once. Further probes wait, and become late.
    public let maximumAtOnce: Int
    /// Rises when the report has changed in more than its times.
    public private(set) var revision: UInt64 = 0
    /// Probes that began late by more than an eighth of the interval.
    public private(set) var lateProbes: UInt64 = 0
    /// How often overdue probes were dropped, because the prober fell behind or had too many probes in flight.
    public private(set) var overruns: UInt64 = 0
    /// The targets of the latest `takeDue` that need a fresh lookup, because they are about to page or have just left maintenance.
    public private(set) var freshLookups: [(target: TargetID, lookup: FreshLookup)] = []

    /// The targets' IDs in ascending order.
    private(set) var ids: [TargetID] = []
    /// The state of each target, in the order of `ids`.
    private(set) var targets: [Probed] = []
    private(set) var qualities: [TargetQuality] = []
    /// The targets that have no probe in flight.
    private var queue = DueQueue()
    private(set) var requests: RequestedProbes = RequestedProbes()
    private var lastExtraProbes: ExtraProbes = ExtraProbes()
    private(set) var knownThrough = TargetID(0)
    private(set) var skipped: [TargetID] = []
    private(set) var settings: ProberTiming?
    private var inFlight = 0
    /// The wall clock minus the monotonic one, in nanoseconds.
    private var wallOffset: Int64 = 0

    /// The number of targets that were not probed since their last disturbance.
    private var owed = 0
    /// When the prober stops waiting for the targets that `owed` counts; nil once it has stopped.
    private var readyBy: MonotonicInstant?
    /// How many targets respond, per prober set: first for the targets that all voters probe, then for each part of the `ProberShare`.
    private var reachability: [Reachability] = []
    /// The indices in `reachability` of the largest prober sets. Only their targets show whether this machine's network works.
    private var widest: [Int] = []
    /// Whether the prober is probing targets again because it was cut off from them. Its report still has results meanwhile.
    private var isRecovering = false
    private(set) var lastShortage: MonotonicInstant?
    private(set) var overload: OverloadWatch

    /// The default limit lets all targets be probed at once. A lower limit would let dead targets take every slot, because a dead target
    /// whose timeout exceeds its interval nearly always has a probe in flight.
    public static let standardMaximumAtOnce = TargetList.maximumTargets
    /// The most probes that begin together. The host handles events before it begins more.
    public static let maximumPerTurn = 256

    public init(timing: TargetSetTiming, startedAt: MonotonicInstant, maximumAtOnce: Int = Prober.standardMaximumAtOnce) {
        self.timing = timing
        self.maximumAtOnce = max(1, maximumAtOnce)
        interval = timing.interval.wholeNanoseconds
        overload = OverloadWatch(timing: timing)
    }

    /// The default interval, in nanoseconds.
    let interval: Int64

    /// The time for one round of probes with the default timing, including their timeout.
    private var warmUp: Duration { timing.ofPlainTarget.pace * 13 / 10 }

    // MARK: The list

    /// Sets the list of targets and this prober's turn. Targets that stay keep their history and their next probe. New ones are due soon.
    ///
    /// - Parameters:
    ///   - wanted: the targets' IDs, ascending.
    ///   - timings: in the order of `wanted`; nil if all targets have the default timing.
    ///   - thresholds: in the order of `wanted`; nil for the defaults.
    ///   - settings: the settings behind the timings, which are reported to the leader.
    ///   - maintained: the targets in maintenance, ascending. Their failures count neither for flapping nor for warnings.
    ///   - share: the prober sets of the targets that name their probers.
    ///   - knownThrough: the greatest target ID that this list takes into account.
    ///   - turn: the position of this prober, from 0. `proberCount` is the number of probers.
    /// - Complexity: O(n log n)
    public mutating func watch(
        _ wanted: [TargetID], timings: [TargetTiming]? = nil, thresholds: [WarningThresholds]? = nil, settings: ProberTiming? = nil,
        maintained: [TargetID] = [], share: ProberShare = ProberShare(), knownThrough: TargetID, turn: Int, of proberCount: Int,
        at now: MonotonicInstant, wall: WallTime
    ) {
        setWall(wall, at: now)
        var sets: [Int] = Array(repeating: 0, count: wanted.count)
        for (number, part) in share.parts.enumerated() {
            for position in part.targets.compactMap({ wanted.position(of: $0) }) { sets[position] = number + 1 }
        }
        let rhythms = ProbeRhythm.spread(
            timings ?? Array(repeating: timing.ofPlainTarget, count: wanted.count), sets: sets,
            turns: [(turn, proberCount)] + share.parts.map { ($0.turn, $0.set.voters.count) })
        self.knownThrough = knownThrough
        self.settings = settings
        skipped = share.skipped
        let isFirst = ids.isEmpty
        if isFirst { readyBy = now + warmUp }
        var kept: [Probed] = []
        kept.reserveCapacity(wanted.count)
        var dues = [MonotonicInstant?](repeating: nil, count: ids.count)
        while let item = queue.first {
            dues[Int(item.position)] = item.at
            queue.removeFirst()
        }
        var old = 0
        for (position, id) in wanted.enumerated() {
            while old < ids.count, ids[old] < id { old += 1 }
            let rhythm = rhythms[position]
            let soon = rhythm.soon(after: now, wallOffset: wallOffset)
            if old < ids.count, ids[old] == id {
                kept.append(targets[old])
                kept[position].rhythm = rhythm
                kept[position].setMaintenance(maintained.position(of: id) != nil, at: now)
                guard var due = dues[old] else { continue }
                if rhythm.interval < targets[old].rhythm.interval { due = min(due, soon) }
                if kept[position].hasStaleFailure, rhythm.isLong {
                    due = min(due, max(soon, kept[position].began.moved(byNanoseconds: rhythm.confirmation)))
                }
                queue.add(position, at: due)
            } else {
                kept.append(Probed(rhythm: rhythm, regular: now, began: now, silentSince: now, anewSince: now, isOwed: isFirst))
                kept[position].setMaintenance(maintained.position(of: id) != nil, at: now)
                queue.add(position, at: soon)
            }
        }
        qualities = wanted.indices.map { position in
            var quality: TargetQuality = ids.position(of: wanted[position]).map { qualities[$0] } ?? TargetQuality()
            quality.thresholds = thresholds?[position] ?? WarningThresholds()
            return quality
        }
        ids = wanted
        targets = kept
        inFlight = targets.count { $0.isInFlight }
        owed = targets.count { $0.isOwed }
        revision += 1
        countReachable(sets, share, at: now)
    }

    /// Takes the view's requests for probes. Only a target with a long interval needs an extra probe for them.
    ///
    /// - Complexity: O(n log n)
    public mutating func ask(_ extraProbes: ExtraProbes, at now: MonotonicInstant) {
        guard !extraProbes.awaited.isEmpty || requests.count > 0 || extraProbes != lastExtraProbes else { return }
        requests.replace(with: extraProbes.awaited)
        let positions: [Int] = extraProbes.rechecks.compactMap { ids.position(of: $0) }
        let seldom: Int = positions.count { targets[$0].rhythm.isLong }
        for position in positions where lastExtraProbes.rechecks.position(of: ids[position]) == nil {
            targets[position].planRecheck(among: seldom, wallOffset: wallOffset, at: now)
        }
        lastExtraProbes = extraProbes
        var waiting: DueQueue = queue
        waiting.bringForward { position, due in hastened(due, of: position, at: now) }
        queue = waiting
    }

    // MARK: Probes

    /// When `takeDue` has something to do.
    public var nextDue: MonotonicInstant {
        let ready = owed > 0 ? readyBy ?? .never : .never
        guard let first = queue.first?.at else { return ready }
        return min(ready, inFlight < maximumAtOnce ? first : first.moved(byNanoseconds: interval / 2 + 1))
    }

    /// The targets to probe now, at most `maximumPerTurn`.
    ///
    /// - Complexity: O(due × log n), except after a disturbance.
    public mutating func takeDue(at now: MonotonicInstant, wall: WallTime) -> [TargetID] {
        setWall(wall, at: now)
        freshLookups = []
        guard !isLate(at: now) else {
            overruns += 1
            overload.noteSign(at: now)
            beginAnew(at: now)
            spreadAnew(at: now)
            return []
        }
        if let deadline = readyBy, now >= deadline {
            if owed > 0 { revision += 1 }
            readyBy = nil
        }
        var due: [TargetID] = []
        while let first = queue.first, first.at <= now, due.count < Prober.maximumPerTurn, inFlight < maximumAtOnce {
            queue.removeFirst()
            let position = Int(first.position)
            if now.nanoseconds - first.at.nanoseconds > targets[position].rhythm.interval / 8 { lateProbes += 1 }
            if let lookup = targets[position].begin(at: now) { freshLookups.append((ids[position], lookup)) }
            inFlight += 1
            requests.beginProbe(of: ids[position])
            due.append(ids[position])
        }
        return due
    }

    /// Records the result of a probe. `problem` is nil for a success.
    ///
    /// - Parameter facts: nil when nothing was measured but the time since `takeDue`.
    /// - Returns: whether the probe counts as a regular one.
    /// - Complexity: O(log n), and O(n) when the prober finds itself isolated.
    @discardableResult
    public mutating func ended(_ target: TargetID, _ problem: TargetProblem?, facts: ProbeFacts? = nil, at now: MonotonicInstant) -> Bool {
        guard let position = endProbe(of: target) else { return false }
        defer { schedule(position, at: now) }
        let began = targets[position].began
        let isOverlong: Bool = targets[position].isOverlong(at: now, defaultInterval: interval)
        if isOverlong, !targets[position].wasExcused, began >= targets[position].anewSince { beginAnew(at: now) }
        // Excuse a failure if the prober was disturbed while the probe was in flight, because the target may not be at fault.
        guard problem == nil || began >= targets[position].anewSince else {
            targets[position].excuseFailure(at: now)
            return false
        }
        if problem == nil { targets[position].wasExcused = isOverlong }
        let setIndex: Int = targets[position].setIndex
        let wasIsolated: Bool = reachability[setIndex].isIsolated
        record(problem, at: position, now)
        if targets[position].history.isSettled, requests.settle(target) { revision += 1 }
        if reachability[setIndex].isIsolated, !wasIsolated {
            for other in qualities.indices where targets[other].setIndex == setIndex { qualities[other].excuseLatestFailures() }
        }
        if reachability[setIndex].isIsolated || wasIsolated { reachability[setIndex].isolatedUntil = now }
        let isRegular: Bool = !targets[position].confirms
        let isExcused: Bool = targets[position].isInMaintenance || reachability[setIndex].isolatedUntil.map { began <= $0 } == true
        qualities[position].record(
            facts ?? ProbeFacts(duration: now - began), isSuccess: problem == nil, isRegular: isRegular,
            isExcused: isExcused, isLost: targets[position].history.stage == .lost, at: now)
        return isRegular
    }

    /// Records a probe without a result, caused by trouble at the prober. The prober has no opinion of the target until its next result.
    ///
    /// - Parameters:
    ///   - isShortage: the machine lacks descriptors or the like. The report is then provisional for a while.
    ///   - isOverload: the prober had no time for the probe.
    public mutating func endedWithoutResult(
        _ target: TargetID, isShortage: Bool = false, isOverload: Bool = false, at now: MonotonicInstant
    ) {
        if isShortage || isOverload { overload.noteSign(at: now) }
        guard let position = endProbe(of: target) else { return }
        // If an extra probe before a page has no result, keep the earlier failure. A target without data would have its page delayed.
        guard !targets[position].isRecheck || targets[position].isOwed else { return schedule(position, at: now) }
        if isShortage { lastShortage = now }
        qualities[position].recordWithoutResult(isRegular: !targets[position].confirms)
        let former = statement(at: position)
        beginHistory(at: position)
        targets[position].noResultSince = targets[position].noResultSince ?? now
        if statement(at: position) != former { revision += 1 }
        schedule(position, at: now)
    }

    private mutating func endProbe(of target: TargetID) -> Int? {
        guard let position = ids.position(of: target), targets[position].isInFlight else { return nil }
        targets[position].isInFlight = false
        inFlight -= 1
        return position
    }

    private mutating func record(_ problem: TargetProblem?, at position: Int, _ now: MonotonicInstant) {
        let former = statement(at: position)
        targets[position].noResultSince = nil
        beginHistory(at: position)
        targets[position].record(problem, at: now)
        let isSeen = problem?.isResponse ?? true
        reachability[targets[position].setIndex].record(isSeen: isSeen, was: targets[position].isSeen)
        targets[position].isSeen = isSeen
        updateReachability(targets[position].setIndex, at: now)
        if statement(at: position) != former { revision += 1 }
    }

    /// Forgets what was known of a target before the last disturbance.
    private mutating func beginHistory(at position: Int) {
        guard targets[position].isOwed else { return }
        targets[position].isOwed = false
        targets[position].history = TargetHistory()
        targets[position].recovery = RecoveryClock()
        owed -= 1
    }

    // MARK: Fitness

    /// Whether almost no target has responded to its last probe, so that this machine's network may be the cause.
    ///
    /// Only the targets with the most probers count, so a private network can neither hide an isolation nor look like one.
    public var isIsolated: Bool {
        let seen: Int = widest.reduce(0) { $0 + reachability[$1].seen }
        return ProberReach.isIsolated(reached: seen, missed: widest.reduce(-seen) { $0 + reachability[$1].withResult })
    }

    /// Whether the prober is ready to judge targets, provided that it meets its deadlines.
    var isFit: Bool { isWarm && !widest.contains { reachability[$0].isBlind } }
    /// Whether this prober's report to the leader may include results.
    var isReady: Bool { isWarm || isRecovering }
    private var isWarm: Bool { owed == 0 || readyBy == nil }

    /// Whether a probe is overdue by half an interval: the process stood still, or has too much to do.
    func isLate(at now: MonotonicInstant) -> Bool {
        guard let first = queue.first?.at else { return false }
        return now.nanoseconds - first.nanoseconds > interval / 2
    }

    /// Marks results as outdated, so that the targets must be probed again. `setIndex` limits this to one prober set; nil means all
    /// targets.
    private mutating func beginAnew(in setIndex: Int? = nil, at now: MonotonicInstant) {
        if isReady { revision += 1 }
        isRecovering = false
        for position in targets.indices where setIndex == nil || targets[position].setIndex == setIndex {
            targets[position].isOwed = true
            targets[position].anewSince = now
        }
        owed = targets.count { $0.isOwed }
        readyBy = now + warmUp
        // The earlier results are void, so probe soon any affected target with a long interval.
        queue.bringForward { [targets, wallOffset] position, _ in
            let target: Probed = targets[position]
            return target.isOwed && target.rhythm.isLong ? target.rhythm.soon(after: now, wallOffset: wallOffset) : .never
        }
    }

    /// Recounts the responding targets of each prober set. `sets` gives each target's index in `reachability`.
    private mutating func countReachable(_ sets: [Int], _ share: ProberShare, at now: MonotonicInstant) {
        reachability = [Reachability(of: nil, after: reachability)] + share.parts.map { Reachability(of: $0.set, after: reachability) }
        for (position, setIndex) in sets.enumerated() {
            targets[position].setIndex = setIndex
            reachability[setIndex].add(isSeen: targets[position].isSeen)
        }
        let width: Int? = reachability.map(\.width).max()
        widest = reachability.indices.filter { reachability[$0].width == width }
        for setIndex in reachability.indices { updateReachability(setIndex, at: now) }
    }

    /// Discards the results of a prober set when this prober is no longer cut off from its targets, because it wrongly called them lost.
    private mutating func updateReachability(_ setIndex: Int, at now: MonotonicInstant) {
        guard reachability[setIndex].update() else { return }
        let wasReady = isReady
        beginAnew(in: setIndex, at: now)
        isRecovering = wasReady
    }

    // MARK: The schedule

    private mutating func schedule(_ position: Int, at now: MonotonicInstant) {
        targets[position].isRecheck = false
        let target = targets[position]
        let lacksResult = target.noResultSince != nil || target.isOwed
        targets[position].confirms = target.history.isUndecided && (target.rhythm.isLong ? !lacksResult : !target.confirms)
        let confirmation = max(now, target.began.moved(byNanoseconds: target.rhythm.confirmation))
        let due: MonotonicInstant
        if targets[position].confirms {
            due = confirmation
        } else if lacksResult || target.hasStaleFailure, target.rhythm.isLong {
            due = target.rhythm.soon(after: confirmation, wallOffset: wallOffset)
        } else {
            // If a probe was postponed because of a possible rate limit and then succeeded, skip a slot. The next slot is less than an
            // interval away, so the rate limit would refuse that probe again.
            let skips = target.isPutOff && target.succeeded == target.began
            due = target.rhythm.next(
                after: target.regular.moved(byNanoseconds: skips ? target.rhythm.interval : 0), now: now, wallOffset: wallOffset)
        }
        let earliest = target.history.needsWholeInterval ? target.succeeded.map(target.rhythm.wholeInterval(after:)) ?? due : due
        targets[position].isPutOff = earliest > due
        queue.add(position, at: hastened(max(due, earliest, confirmation), of: position, at: now))
    }

    /// Returns when to probe the target, normally at `due`. A settled target with a long interval is probed earlier if the view has
    /// requested a probe, or if the target is about to page.
    private mutating func hastened(_ due: MonotonicInstant, of position: Int, at now: MonotonicInstant) -> MonotonicInstant {
        guard targets[position].rhythm.isLong, targets[position].history.isSettled else { return due }
        guard requests.isOpen(for: ids[position]) else { return targets[position].hasten(due, awaited: .never, at: now) }
        // Requests can repeat without end, so a requested probe waits at least 15 s after the previous probe.
        let earliest: MonotonicInstant = max(now, targets[position].began + timing.second * 15)
        let extra: MonotonicInstant = targets[position].rhythm.requested(after: earliest, among: requests.count, wallOffset: wallOffset)
        return targets[position].hasten(due, awaited: extra, at: now)
    }

    /// Gives each target a new slot after a pause of the process, because all would otherwise be due at once.
    private mutating func spreadAnew(at now: MonotonicInstant) {
        queue.removeAll()
        for position in targets.indices where !targets[position].isInFlight {
            targets[position].confirms = false
            queue.add(position, at: targets[position].rhythm.soon(after: now, wallOffset: wallOffset))
        }
    }

    private mutating func setWall(_ wall: WallTime, at now: MonotonicInstant) {
        wallOffset = wall.milliseconds.multipliedReportingOverflow(by: 1_000_000).partialValue &- now.nanoseconds
    }
}
