public import ClusterHealth
public import RaftCore

/// Counts one result for each interval of a target, so that the share of failures is the target's error rate. It decides nothing.
///
///     prober.ended(target, problem, at: now)
///     prober.count(problem == nil ? .success : .failure, of: target, in: &counter, at: now)
///
/// A regular probe counts once. An extra probe does not count, because most follow a failure, unless it takes the slot of a regular one.
///
/// **Skipped slots.** A probe that outlasts its interval skips slots, and those get the result of the *next* probe. A probe's weight must
/// not depend on its own result: a lost ping that waits for two intervals would count twice, and a loss of 10 % would show as 18 %.
/// Slots that pass while the prober is paused or has no result, or while the target is in maintenance, are not counted.
public struct ResultCounter: Sendable {
    public private(set) var successes: UInt64 = 0
    public private(set) var failures: UInt64 = 0
    /// When the last counted slot began; nil if the next probe stands only for its own slot.
    private var lastSlot: MonotonicInstant?
    private var lastEnded: MonotonicInstant = .never
    /// A bit for each of the latest results, the newest lowest: whether the probe failed.
    private var recent: UInt64 = 0
    /// Alternates, so that halving odd numbers of slots favours neither result.
    private var roundsUp: Bool = false

    /// How a probe ended, as far as it matters for counting.
    public enum Outcome: Sendable {
        case success, failure, noResult
        /// The probe tested another address, and had a second attempt if that failed. So it leaves its slot to the next probe.
        case trial
    }

    /// The bits of `recent` that must be successes before a run of failures, so that the run is an outage and not chance.
    private static let steadyBits: UInt64 = 1 << UInt64(TargetHistory.steadyRun) - 1
    private static let longestWaitIntervals: Int64 = 3

    public init() {}

    fileprivate mutating func count(_ outcome: Outcome, of target: Prober.Probed, at now: MonotonicInstant) {
        switch outcome {
        case .success:
            let slots: UInt64 = takeSlots(of: target)
            var failed: UInt64 = 0
            // An outage ended at some time during its last probe, so half of the slots that this probe skipped belong to the outage.
            if slots > 1, isInOutage {
                roundsUp.toggle()
                failed = (slots - (roundsUp ? 0 : 1)) / 2
            }
            successes += slots - failed
            failures += failed
            recent <<= 1
        case .failure:
            failures += takeSlots(of: target)
            recent = recent << 1 | 1
        case .noResult: lastSlot = nil
        case .trial: break
        }
        lastEnded = now
    }

    /// Whether the target has failed its latest probes, at least two, and not by chance: it was steady before, or none of its recent
    /// failures has come alone.
    private var isInOutage: Bool {
        let run: Int = (~recent).trailingZeroBitCount
        let hasSingleFailure: Bool = recent & ~(recent << 1) & ~(recent >> 1) & (.max >> 1) != 0
        return run >= 2 && ((recent >> run) & Self.steadyBits == 0 || !hasSingleFailure)
    }

    /// Returns for how many slots the target's latest probe stands, and marks those slots as counted.
    private mutating func takeSlots(of target: Prober.Probed) -> UInt64 {
        let interval: Int64 = target.rhythm.interval
        let isRegular: Bool = target.began == target.regular
        guard isRegular || target.began.nanoseconds - target.regular.nanoseconds >= interval else { return 0 }
        guard let last = lastSlot else {
            lastSlot = target.began
            return 1
        }
        // After a target has failed and responded in turn, the prober postpones its probe, and then skips a slot. A longer wait has other
        // causes than the target, such as an edit of the interval. So has a wait in which the prober was disturbed.
        let longestWait: Int64 = target.anewSince > lastEnded ? interval : Self.longestWaitIntervals * interval
        let latest: MonotonicInstant = min(target.began, lastEnded.moved(byNanoseconds: longestWait))
        // A quarter of an interval allows for probes that come early because they move towards their slot.
        let slots: Int64 = max(isRegular ? 1 : 0, (latest.nanoseconds - last.nanoseconds + interval / 4) / interval)
        lastSlot = latest < target.began ? target.began : min(target.began, last.moved(byNanoseconds: slots * interval))
        return UInt64(slots)
    }
}

extension Prober {
    /// Counts the target's latest probe. Call this after `ended` or `endedWithoutResult`, and before the next `takeDue`.
    ///
    /// - Complexity: O(log n)
    public func count(_ outcome: ResultCounter.Outcome, of target: TargetID, in counter: inout ResultCounter, at now: MonotonicInstant) {
        guard let position = ids.position(of: target) else { return }
        counter.count(isUndisturbed(at: position, now) ? outcome : .noResult, of: targets[position], at: now)
    }

    /// Whether the target's latest probe has run outside maintenance, and without a pause of this process. Call this as `count`.
    ///
    /// - Complexity: O(log n)
    public func isUndisturbed(_ target: TargetID, at now: MonotonicInstant) -> Bool {
        ids.position(of: target).map { isUndisturbed(at: $0, now) } ?? false
    }

    private func isUndisturbed(at position: Int, _ now: MonotonicInstant) -> Bool {
        let began: MonotonicInstant = targets[position].began
        let wasPaused: Bool = began < targets[position].anewSince && targets[position].isOverlong(at: now, defaultInterval: interval)
        let touchesMaintenance: Bool = targets[position].isInMaintenance || targets[position].releasedAt.map { began < $0 } == true
        return !wasPaused && !touchesMaintenance
    }
}
