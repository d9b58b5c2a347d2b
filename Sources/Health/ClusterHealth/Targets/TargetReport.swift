public import RaftCore

/// One prober's report about all targets. A prober is a voter that probes targets.
///
/// The report lists only exceptions. If it covers a target and has no exception for it, the target's last probe succeeded.
public struct TargetReport: Equatable, Sendable {
    public var observer: NodeID
    /// Whether the prober is ready to vote. It is not ready before it has probed each target once, after it has missed its own deadlines,
    /// or while it reaches almost no target.
    public var isFit: Bool
    /// Whether the prober has valid results although `isFit` is false. That is the case if its only problem is that it has recently reached
    /// almost no target, or lacked a resource. `ProberPanel` decides whether the results count. Such a prober cannot simply set `isFit`,
    /// because the leader would then always count its results.
    public var isProvisional: Bool
    /// The highest target ID that the prober knows. The prober has no opinion of newer targets.
    public var knownThrough: TargetID
    /// The targets that this prober does not probe, sorted by ID. The report names them because the prober's list may be older than the
    /// leader's. Empty unless `isReady`.
    public var skipped: [TargetID] = []
    /// The targets that fail, have no result, or have not yet recovered, sorted by ID. Empty unless `isReady`.
    public var exceptions: [TargetException]
    /// The prober's intervals and timeouts. Nil if the report has no exceptions. Without this value, the leader assumes its own
    /// `--watch.interval` and `--watch.timeout`, no separate interval for URLs, and the default timeout for modules.
    public var timing: ProberTiming?
    /// The warnings that the prober sees. Nil unless `isReady`.
    public var opinions: WarningOpinions?
    /// Whether probes have had no result for some time, because the prober lacks CPU or file descriptors.
    public var isOverloaded: Bool = false
    /// The requests for extra probes (`ClusterHealthView.wantedProbes`) that this prober has completed, sorted by target. Only the latest
    /// completed request for each target is listed.
    public var responses: [WantedProbe] = []

    /// Whether the report has probe results.
    public var isReady: Bool { isFit || isProvisional }

    public init(observer: NodeID, isFit: Bool, knownThrough: TargetID, exceptions: [TargetException] = [], isProvisional: Bool = false) {
        self.observer = observer
        self.isFit = isFit
        self.isProvisional = isProvisional
        self.knownThrough = knownThrough
        self.exceptions = exceptions
    }

    /// Whether the prober has an opinion of the target, or will have one after probing it.
    ///
    /// - Complexity: O(log n)
    public func covers(_ target: TargetID) -> Bool { target <= knownThrough && skipped.position(of: target) == nil }

    /// - Complexity: O(log n)
    func exception(for target: TargetID) -> TargetException? { exceptions.position(of: target, by: \.target).map { exceptions[$0] } }

    /// The current positions in a report's sorted arrays. A caller that looks up targets in ascending order needs only one pass.
    struct Cursor {
        /// The `silenceTenths` to use in the exception for a skipped target.
        var skippedTenths: UInt32 = 0
        var exception: Int = 0
        var skipped: Int = 0
        var opinion: Int = 0
    }

    func skips(_ target: TargetID, from next: inout Cursor) -> Bool {
        while next.skipped < skipped.count, skipped[next.skipped] < target { next.skipped += 1 }
        return next.skipped < skipped.count && skipped[next.skipped] == target
    }

    /// The exception for `target`, if any. A skipped target counts as not probed yet.
    func exception(for target: TargetID, from next: inout Cursor) -> TargetException? {
        if skips(target, from: &next) { return TargetException(target: target, stage: .unprobed, silenceTenths: next.skippedTenths) }
        while next.exception < exceptions.count, exceptions[next.exception].target < target { next.exception += 1 }
        return next.exception < exceptions.count && exceptions[next.exception].target == target ? exceptions[next.exception] : nil
    }
}

/// A target for which one prober has no result, whose last probe failed, or whose recovery the prober is still confirming.
public struct TargetException: Equatable, Sendable {
    public var target: TargetID
    public var stage: Stage
    /// Why the last failed probe failed. Meaningless for `.unprobed`.
    public var problem: TargetProblem
    /// The time since the last successful probe, or since the first probe if none has succeeded, in tenths of a second. For `.unprobed`, it
    /// is the time for which the probes have been ending without a result.
    public var silenceTenths: UInt32
    /// Whether the failed probe took longer than `TargetTiming.confirmation`. The leader briefly delays verdicts so that targets that fail
    /// together go down together, but it does not delay a quickly failing target for a slow one.
    public var isSlow = false
    /// How long ago the outage ended, in tenths of a second, assuming that the target's probes keep succeeding. It is set only while the
    /// prober is confirming the recovery of a target that has failed repeatedly.
    ///
    /// The value can be negative. If the prober needed extra failures to declare the target lost, the outage's start was recorded late. To
    /// make up for that, the outage's end is also moved later, possibly into the future.
    public var recoveryTenths: Int32?
    /// Whether the target is or was in maintenance, and no probe that began after the maintenance has failed.
    public var isFromMaintenance: Bool = false
    /// Whether no probe has succeeded yet, so that `silenceTenths` counts from the prober's first probe.
    public var hasNeverResponded: Bool = false

    /// How sure the prober is that the target is down.
    public enum Stage: UInt8, Equatable, Sendable, CaseIterable {
        /// The prober has no opinion, because it has not probed the target yet or the last probe had no result.
        case unprobed = 0
        /// The last probe failed, and the next probe decides whether the target is lost.
        case failing = 1
        /// The last probe failed, and the target has failed intermittently before. Verdicts about other targets do not wait for this one.
        case wavering = 2
        /// Enough probes in a row have failed, and the target has not recovered since. Two failures are enough, unless the target has often
        /// failed and returned.
        case lost = 3
    }

    public init(target: TargetID, stage: Stage, problem: TargetProblem = .silent, silenceTenths: UInt32 = 0) {
        self.target = target
        self.stage = stage
        self.problem = problem
        self.silenceTenths = silenceTenths
    }
}
