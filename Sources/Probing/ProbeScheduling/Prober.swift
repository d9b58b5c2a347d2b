public import ClusterHealth
public import RaftCore

/// Decides when one place probes each target, and says what the results mean.
///
///     var prober = Prober(timing: .standard, startedAt: now)
///     prober.watch(roster.rows.map(\.id), knownThrough: roster.lastID, turn: 0, of: 3, at: now, wall: wall)
///     for target in prober.takeDue(at: now, wall: wall) { … }  // begin a probe of each
///     prober.ended(target, nil, at: later)                      // it has answered
///     let report = prober.report(observer: node, at: later)
///
/// The host begins the probes, calls `ended` or `endedWithoutResult` once for each of them, and calls `takeDue` again at `nextDue`.
///
/// **Times.** Probes are spread evenly over the interval. The places take turns by the wall clock, so that they ask each target one after
/// another. The monotonic clock drives the schedule, and each probe moves a little towards its slot. So a wall clock that jumps costs only
/// some evenness for a while.
///
/// **Fitness.** The place can judge once it has probed every target since its last disturbance. Disturbances are its start, a miss of its
/// own deadlines by half an interval, and a time in which it saw almost no target. During and right after such a time, its report is
/// provisional.
public struct Prober: Sendable {
    public let timing: RosterTiming
    /// Probes that may be under way at once. Others are late then.
    public let maximumAtOnce: Int
    /// Rises when the report has changed in more than its times.
    public private(set) var revision: UInt64 = 0
    /// Probes that began late by more than an eighth of the interval.
    public private(set) var lateProbes: UInt64 = 0

    /// Ascending.
    private var ids: [TargetID] = []
    /// At the same positions as their numbers.
    private var targets: [Probed] = []
    /// Those that are not being probed right now.
    private var queue = DueQueue()
    private var knownThrough = TargetID(0)
    private var underWay = 0
    /// This place's share of the interval, in nanoseconds.
    private var turnOffset: Int64 = 0
    /// The wall clock minus the monotonic one, in nanoseconds.
    private var wallOffset: Int64 = 0

    /// When the last disturbance ended, and how many there were.
    private var anewSince: MonotonicInstant
    private var disturbances: UInt32 = 0
    /// Targets that were not probed since then.
    private var owed = 0
    /// Targets with a result, and those among them whose machine answered the last probe in any way.
    private var withResult = 0
    private var seen = 0
    private var isBlind = false
    /// The last disturbance was only the end of a blindness, so the report goes on.
    private var isRecovering = false
    private var lastShortage: MonotonicInstant?

    /// Enough for 20,000 silent targets that are all probed twice an interval.
    public static let standardMaximumAtOnce = 10_000
    /// Probes that begin together. The host handles events before it begins more.
    public static let maximumPerTurn = 256
    /// With fewer targets, a place that reaches none of them can still judge.
    static let fewTargets = 10

    private struct Probed: Sendable {
        var history = TargetHistory()
        /// When the last probe of the normal rhythm began.
        var regular: MonotonicInstant
        /// When the last probe of all began.
        var began: MonotonicInstant
        /// The last answer, or the first probe when there was none.
        var silentSince: MonotonicInstant
        /// The disturbance after which `history` begins; nil while the target is owed a probe since the start.
        var disturbance: UInt32?
        var isUnderWay = false
        /// The next probe, or the one under way, only confirms the one before it.
        var confirms = false
        var hasResult = false
        var isSeen = false
        /// Set while probes end without a result.
        var noResultSince: MonotonicInstant?
    }

    public init(timing: RosterTiming, startedAt: MonotonicInstant, maximumAtOnce: Int = Prober.standardMaximumAtOnce) {
        self.timing = timing
        self.maximumAtOnce = max(1, maximumAtOnce)
        interval = timing.interval.wholeNanoseconds
        anewSince = startedAt
    }

    /// In nanoseconds.
    private let interval: Int64

    // MARK: The list

    /// Takes another list, or another turn. Targets that stay keep their history and their next probe. New ones are due within an interval.
    ///
    /// - Parameters:
    ///   - wanted: ascending.
    ///   - knownThrough: the greatest number of a target that this list takes into account.
    ///   - turn: the position of this place among the `places` that probe, from 0.
    /// - Complexity: O(n log n)
    public mutating func watch(
        _ wanted: [TargetID], knownThrough: TargetID, turn: Int, of places: Int, at now: MonotonicInstant, wall: WallTime
    ) {
        setWall(wall, at: now)
        turnOffset = interval / Int64(max(1, places)) * Int64(max(0, turn))
        self.knownThrough = knownThrough
        let isFirst = ids.isEmpty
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
            if old < ids.count, ids[old] == id {
                kept.append(targets[old])
                if let due = dues[old] { queue.add(position, at: due) }
            } else {
                let due = nextSlot(of: position, among: wanted.count, after: now)
                kept.append(Probed(regular: now, began: now, silentSince: now, disturbance: isFirst ? nil : disturbances))
                queue.add(position, at: due)
            }
        }
        (ids, targets) = (wanted, kept)
        underWay = targets.count { $0.isUnderWay }
        owed = targets.count { $0.disturbance != disturbances }
        withResult = targets.count { $0.hasResult }
        seen = targets.count { $0.isSeen }
        revision += 1
        updateSight(at: now)
    }

    // MARK: Probes

    /// When `takeDue` has something to do.
    public var nextDue: MonotonicInstant {
        guard let first = queue.first?.at else { return .never }
        return underWay < maximumAtOnce ? first : first.moved(byNanoseconds: interval / 2 + 1)
    }

    /// The targets to probe now, at most `maximumPerTurn`.
    ///
    /// - Complexity: O(due × log n), except after a disturbance.
    public mutating func takeDue(at now: MonotonicInstant, wall: WallTime) -> [TargetID] {
        setWall(wall, at: now)
        guard !isLate(at: now) else {
            beginAnew(at: now)
            spreadAnew(at: now)
            return []
        }
        var due: [TargetID] = []
        while let first = queue.first, first.at <= now, due.count < Prober.maximumPerTurn, underWay < maximumAtOnce {
            queue.removeFirst()
            let position = Int(first.position)
            if now.nanoseconds - first.at.nanoseconds > interval / 8 { lateProbes += 1 }
            targets[position].began = now
            if !targets[position].confirms { targets[position].regular = now }
            targets[position].isUnderWay = true
            underWay += 1
            due.append(ids[position])
        }
        return due
    }

    /// A probe has ended, with a problem or with an answer.
    ///
    /// - Complexity: O(log n)
    public mutating func ended(_ target: TargetID, _ problem: TargetProblem?, at now: MonotonicInstant) {
        guard let position = endProbe(of: target) else { return }
        let began = targets[position].began
        if now.nanoseconds - began.nanoseconds > interval { beginAnew(at: now) }
        // The process stood still while this probe was under way. So it was perhaps not the target that was silent.
        if problem == nil || began >= anewSince { record(problem, at: position, now) }
        schedule(position, at: now)
    }

    /// A probe has ended without a result, because of trouble at the prober. The prober has no opinion of this one target until the next.
    ///
    /// - Parameter isShortage: the machine lacks descriptors or the like. The report is then provisional for a while, because a leader of
    ///   an earlier version cannot mark single targets unknown, and would keep their last state.
    public mutating func endedWithoutResult(_ target: TargetID, isShortage: Bool = false, at now: MonotonicInstant) {
        if isShortage { lastShortage = now }
        guard let position = endProbe(of: target) else { return }
        let former = statement(at: position)
        beginHistory(at: position)
        targets[position].noResultSince = targets[position].noResultSince ?? now
        if statement(at: position) != former { revision += 1 }
        schedule(position, at: now)
    }

    private mutating func endProbe(of target: TargetID) -> Int? {
        guard let position = ids.position(of: target), targets[position].isUnderWay else { return nil }
        targets[position].isUnderWay = false
        underWay -= 1
        return position
    }

    private mutating func record(_ problem: TargetProblem?, at position: Int, _ now: MonotonicInstant) {
        let former = statement(at: position)
        targets[position].noResultSince = nil
        beginHistory(at: position)
        if targets[position].history.stage == .unprobed { targets[position].silentSince = targets[position].began }
        if let problem {
            targets[position].history.failed(problem)
        } else {
            targets[position].history.answered()
            targets[position].silentSince = now
        }
        let isSeen = problem?.isAnswer ?? true
        if !targets[position].hasResult { withResult += 1 }
        if isSeen != targets[position].isSeen { seen += isSeen ? 1 : -1 }
        (targets[position].hasResult, targets[position].isSeen) = (true, isSeen)
        updateSight(at: now)
        if statement(at: position) != former { revision += 1 }
    }

    /// Forgets what was known of a target before the last disturbance.
    private mutating func beginHistory(at position: Int) {
        guard targets[position].disturbance != disturbances else { return }
        targets[position].disturbance = disturbances
        targets[position].history = TargetHistory()
        owed -= 1
    }

    // MARK: Fitness

    /// Whether the place can judge, as long as it meets its deadlines.
    private var isFit: Bool { owed == 0 && !isBlind }
    /// Whether the report has results.
    private var isReady: Bool { owed == 0 || isRecovering }

    /// Whether a probe is overdue by half an interval: the process stood still, or has too much to do.
    private func isLate(at now: MonotonicInstant) -> Bool {
        guard let first = queue.first?.at else { return false }
        return now.nanoseconds - first.nanoseconds > interval / 2
    }

    private mutating func beginAnew(at now: MonotonicInstant) {
        if isReady { revision += 1 }
        isRecovering = false
        disturbances &+= 1
        anewSince = now
        owed = ids.count
    }

    /// A place that saw almost nothing has called targets lost that are not. When it sees again, it begins anew.
    private mutating func updateSight(at now: MonotonicInstant) {
        let isEnough = withResult >= Prober.fewTargets && withResult >= ids.count / 2
        let wasBlind = isBlind
        isBlind = isEnough && seen < (withResult + 9) / 10
        guard wasBlind, !isBlind else { return }
        let wasReady = isReady
        beginAnew(at: now)
        isRecovering = wasReady
    }

    // MARK: The schedule

    private mutating func schedule(_ position: Int, at now: MonotonicInstant) {
        let target = targets[position]
        targets[position].confirms = !target.confirms && target.history.isUndecided
        if targets[position].confirms {
            queue.add(position, at: target.began.moved(byNanoseconds: interval / 2))
        } else {
            let next = nextRegular(of: position, after: target.regular)
            // Long past after the process stood still.
            let isPast = now.nanoseconds - next.nanoseconds > interval / 4
            queue.add(position, at: isPast ? nextSlot(of: position, among: ids.count, after: now) : next)
        }
    }

    /// An interval later, and closer to the slot by at most an eighth of the interval.
    private func nextRegular(of position: Int, after regular: MonotonicInstant) -> MonotonicInstant {
        let next = regular.moved(byNanoseconds: interval)
        let ahead = untilSlot(of: position, among: ids.count, after: next)
        let error = ahead > interval / 2 ? ahead - interval : ahead
        return next.moved(byNanoseconds: min(max(error, -interval / 8), interval / 8))
    }

    private func nextSlot(of position: Int, among count: Int, after now: MonotonicInstant) -> MonotonicInstant {
        now.moved(byNanoseconds: untilSlot(of: position, among: count, after: now))
    }

    /// Nanoseconds from an instant to the next one at which a target is to be probed, by the wall clock; less than an interval.
    private func untilSlot(of position: Int, among count: Int, after instant: MonotonicInstant) -> Int64 {
        let slot = interval * Int64(position) / Int64(count) + turnOffset
        let ahead = (slot &- instant.nanoseconds &- wallOffset) % interval
        return ahead < 0 ? ahead + interval : ahead
    }

    /// After the process stood still, everything is due at once. Each target then waits for its slot.
    private mutating func spreadAnew(at now: MonotonicInstant) {
        queue.removeAll()
        for position in targets.indices where !targets[position].isUnderWay {
            targets[position].confirms = false
            queue.add(position, at: nextSlot(of: position, among: ids.count, after: now))
        }
    }

    private mutating func setWall(_ wall: WallTime, at now: MonotonicInstant) {
        wallOffset = wall.milliseconds.multipliedReportingOverflow(by: 1_000_000).partialValue &- now.nanoseconds
    }

    // MARK: The report

    /// What the place says of all targets now. A place that cannot judge names none of them: after its start, that would be all.
    ///
    /// - Complexity: O(n), with a small factor.
    public func report(observer: NodeID, at now: MonotonicInstant) -> TargetReport {
        var report = TargetReport(observer: observer, isFit: isFit && !isLate(at: now), knownThrough: knownThrough)
        guard isReady, !isLate(at: now) else { return report }
        if let lastShortage, now < lastShortage + timing.interval * 2 { report.isFit = false }
        report.isProvisional = !report.isFit
        for position in targets.indices {
            guard let stage = stage(at: position) else { continue }
            let since = stage == .unprobed ? targets[position].noResultSince ?? now : targets[position].silentSince
            let silence = (now.nanoseconds - since.nanoseconds) / 100_000_000
            report.exceptions.append(
                TargetException(
                    target: ids[position], stage: stage, problem: targets[position].history.problem,
                    silenceTenths: UInt32(clamping: silence)))
        }
        return report
    }

    /// Nil for a target that is reached.
    private func stage(at position: Int) -> TargetException.Stage? {
        guard targets[position].disturbance == disturbances, targets[position].noResultSince == nil else { return .unprobed }
        switch targets[position].history.stage {
        case .reached: return nil
        case .unprobed: return .unprobed
        case .failing: return .failing
        case .wavering: return .wavering
        case .lost: return .lost
        }
    }

    /// All that one probe can change in the report, apart from times. The problem is nil while the report has no results.
    private func statement(at position: Int) -> (isFit: Bool, TargetException.Stage?, TargetProblem?) {
        isReady ? (isFit, stage(at: position), targets[position].history.problem) : (false, nil, nil)
    }
}
