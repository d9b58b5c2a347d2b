import RaftCore

/// Groups a target set's targets into classes by the intervals and timeouts that one prober uses for them. For each class, `Limits` says
/// how long the leader may delay a verdict.
struct TimingClasses: Equatable, Sendable {
    /// The limits of each class, sorted by `Limits.cycle`.
    let limits: [Limits]
    /// For each row of the target set, the index of its target's class in `limits`.
    let ofRow: [Int]

    /// The waits for one class, in tenths of a second. A target's "silence" is the time since its last response. That response came one
    /// interval before the first failed probe.
    struct Limits: Comparable, Sendable {
        /// If a prober loses its uplink, a probe of every target in the class fails within this time.
        let cycle: UInt32
        let interval: UInt32
        /// The timing in nanoseconds, because rounding errors would add up over many intervals.
        private let exact: (interval: Int64, connectTimeout: Int64, timeout: Int64)
        /// A lost target's verdict waits for other failing targets, so that they go down together. The wait ends when the lost target has
        /// been silent for this long. `together` applies if its probes fail quickly, and `togetherWhenSlow` if they are slow to fail.
        let together: UInt32
        let togetherWhenSlow: UInt32
        /// How long a prober may need to reach the target again after its uplink has returned.
        let recovery: UInt32

        private static let margin: Duration = .milliseconds(300)

        init(_ timing: TargetTiming, second: Duration) {
            let margin: Duration = Limits.margin
            cycle = (timing.interval + timing.connectTimeout).tenths
            interval = timing.interval.tenths
            exact = (timing.interval.wholeNanoseconds, timing.connectTimeout.wholeNanoseconds, timing.timeout.wholeNanoseconds)
            together =
                (timing.interval + timing.pace + timing.confirmation + min(timing.connectTimeout, timing.confirmation) + margin).tenths
            togetherWhenSlow = (timing.interval + timing.pace + timing.timeout * 2 + margin).tenths
            recovery = (timing.interval + max(timing.interval, timing.connectTimeout) + max(second, timing.timeout)).tenths
        }

        /// The longest that a target can seem silent because the prober's own uplink has failed, too briefly for the prober to count as
        /// isolated.
        ///
        /// Such an uplink failure lasts up to one `cycle`. In the worst case, it first breaks a slow probe that had almost finished. Then a
        /// probe that starts just before the uplink returns times out, and the next probe starts only at its scheduled time.
        ///
        /// - Parameter witnessCycle: the prober's result of `witnessCycle(of:_:at:)`. The longer of this value and `cycle` is used.
        func disputed(witnessCycle: UInt32) -> UInt32 {
            let outage: Int64 = witnessCycle > cycle ? (Int64(witnessCycle) + 1) * 100_000_000 : exact.interval + exact.connectTimeout
            let slots: Int64 = (exact.timeout + outage + exact.connectTimeout) / exact.interval + 1
            // The silence is measured from the last response, which came one interval before the first failure, so add that interval. If
            // the timeout is longer than the interval, add the timeout instead, because the next response can take that long.
            return (Duration.nanoseconds(slots * exact.interval + max(exact.interval, exact.timeout)) + Limits.margin).tenths
        }

        static func == (lhs: Limits, rhs: Limits) -> Bool { lhs.order == rhs.order }

        static func < (lhs: Limits, rhs: Limits) -> Bool { lhs.order < rhs.order }

        private var order: (UInt32, Int64, Int64, Int64, UInt32, UInt32) {
            (cycle, exact.interval, exact.connectTimeout, exact.timeout, together, recovery)
        }
    }

    /// - Complexity: O(targets × log targets), and O(targets) when neighbours have the same timing.
    init(_ targets: [Target], of prober: ProberTiming?, defaults: TargetSetTiming) {
        let prober = prober ?? ProberTiming(interval: defaults.interval, timeout: defaults.timeout, modules: [])
        var runs: [(limits: Limits, count: Int)] = []
        for position in targets.indices {
            if position > 0, targets[position].hasTiming(of: targets[position - 1]) {
                runs[runs.count - 1].count += 1
            } else {
                runs.append((Limits(prober.timing(of: targets[position], defaults: defaults), second: defaults.second), 1))
            }
        }
        var distinct: [Limits] = []
        for limits in runs.map(\.limits).sorted() where limits != distinct.last { distinct.append(limits) }
        limits = distinct
        ofRow = runs.flatMap { repeatElement(distinct.position(of: $0.limits) ?? 0, count: $0.count) }
    }

    /// How long a prober would need to notice the loss of its uplink, in tenths of a second.
    ///
    /// Only targets that the prober reaches now can reveal that loss. So this function counts the targets class by class, starting with the
    /// shortest `Limits.cycle`. It stops once the prober reaches a tenth of the targets counted so far, and returns the cycle of that
    /// class.
    ///
    /// - Returns: 0 if the count already stops at the first class that has probed targets, or if the prober is isolated.
    /// - Complexity: O(targets)
    func witnessCycle(of report: TargetReport, _ rows: [TargetRow], at positions: [Int]) -> UInt32 {
        guard limits.count > 1, !report.exceptions.isEmpty else { return 0 }
        var counts = limits.map { _ in (reached: 0, probed: 0) }
        var next = TargetReport.Cursor()
        for position in positions where rows[position].id <= report.knownThrough {
            let exception = report.exception(for: rows[position].id, from: &next)
            let number = ofRow[position]
            guard exception?.stage != .unprobed else { continue }
            counts[number].probed += 1
            if exception?.problem.isResponse ?? true { counts[number].reached += 1 }
        }
        var reached = 0
        var probed = 0
        for (count, limits) in zip(counts, limits) {
            reached += count.reached
            probed += count.probed
            if reached > 0, reached * 10 >= probed { return probed > count.probed ? limits.cycle : 0 }
        }
        return 0
    }
}

extension Target {
    fileprivate func hasTiming(of other: Target) -> Bool {
        intervalMilliseconds == other.intervalMilliseconds && timeoutMilliseconds == other.timeoutMilliseconds && probe == other.probe
            && module == other.module && isURL == other.isURL
    }
}
