public import RaftCore

/// What one place says of all targets. A place is a voter that probes them.
///
/// It names exceptions only. A target that it covers and that is not among them answered its last probe.
public struct TargetReport: Equatable, Sendable {
    public var observer: NodeID
    /// Whether the place can judge. It cannot before it has probed each target once, after it missed its own deadlines, and while it
    /// reaches almost no target.
    public var isFit: Bool
    /// The prober is not fit only because it has lately reached almost no target, or lacked a resource. Its results are valid, and
    /// `ProberPanel` decides whether they count. Apart from `isFit`, because a leader of an earlier version believes every fit report.
    public var isProvisional: Bool
    /// The last target that the place knows. It has no opinion of later ones.
    public var knownThrough: TargetID
    /// The targets that it does not probe, ascending; none unless `isReady`. Its list may be older than the leader's, so it says which.
    public var skipped: [TargetID] = []
    /// Ascending by target. None unless `isReady`.
    public var exceptions: [TargetException]
    /// Nil in a report without exceptions, and from earlier versions. The leader then assumes its own flags and default timeouts.
    public var timing: ProberTiming?
    /// Nil unless `isReady`, and from version 0.1.0.
    public var opinions: WarningOpinions?
    /// For some time now, probes have had no result because the prober lacks CPU or descriptors.
    public var isOverloaded: Bool = false
    /// For each target that the prober's view asks for, the latest request that it has answered. Ascending by target.
    public var answers: [WantedProbe] = []

    /// Whether the report has results.
    public var isReady: Bool { isFit || isProvisional }

    public init(observer: NodeID, isFit: Bool, knownThrough: TargetID, exceptions: [TargetException] = [], isProvisional: Bool = false) {
        self.observer = observer
        self.isFit = isFit
        self.isProvisional = isProvisional
        self.knownThrough = knownThrough
        self.exceptions = exceptions
    }

    /// Whether it has an opinion of a target, or will have once it has probed it.
    ///
    /// - Complexity: O(log n)
    public func covers(_ target: TargetID) -> Bool { target <= knownThrough && skipped.position(of: target) == nil }

    /// - Complexity: O(log n)
    func exception(for target: TargetID) -> TargetException? { exceptions.position(of: target, by: \.target).map { exceptions[$0] } }

    /// Where a search through a report goes on, for a caller that asks in ascending order.
    struct Cursor {
        /// The silence of a skipped target's exception.
        var skippedTenths: UInt32 = 0
        var exception: Int = 0
        var skipped: Int = 0
        var opinion: Int = 0
    }

    func skips(_ target: TargetID, from next: inout Cursor) -> Bool {
        while next.skipped < skipped.count, skipped[next.skipped] < target { next.skipped += 1 }
        return next.skipped < skipped.count && skipped[next.skipped] == target
    }

    /// The exception of a target. A skipped one counts as not probed yet.
    func exception(for target: TargetID, from next: inout Cursor) -> TargetException? {
        if skips(target, from: &next) { return TargetException(target: target, stage: .unprobed, silenceTenths: next.skippedTenths) }
        while next.exception < exceptions.count, exceptions[next.exception].target < target { next.exception += 1 }
        return next.exception < exceptions.count && exceptions[next.exception].target == target ? exceptions[next.exception] : nil
    }
}

/// A target that did not answer its last probe from one place, or was not probed yet.
public struct TargetException: Equatable, Sendable {
    public var target: TargetID
    public var stage: Stage
    /// Of the last probe that failed. Without meaning for `.unprobed`.
    public var problem: TargetProblem
    /// Tenths of a second since the last answer, or since the first probe when there was none. For `.unprobed`, for how long
    /// probes have ended without a result.
    public var silenceTenths: UInt32
    /// The failed probe took longer than `TargetTiming.confirmation`. Targets that fail quickly do not wait for this one.
    public var isSlow = false
    /// Set while the prober only confirms the recovery of an unsteady target: for how many tenths of a second its outage has been over, if
    /// the run of successes goes on. It is negative at first for a target whose outage began late, because it needed extra failures.
    public var recoveryTenths: Int32?
    /// The target is or was in maintenance, and no probe that began after its end has failed.
    public var isFromMaintenance: Bool = false
    /// The silence counts from the prober's first probe, and not from a success.
    public var hasNeverResponded: Bool = false

    /// How sure the place is.
    public enum Stage: UInt8, Equatable, Sendable, CaseIterable {
        /// Not probed yet, or the last probe had no result: no opinion.
        case unprobed = 0
        /// The last probe failed, and the next one decides.
        case failing = 1
        /// The last probe failed, as earlier ones did now and then. Others that die do not wait for this one.
        case wavering = 2
        /// Two probes in a row failed, or too many of the last ones.
        case lost = 3
    }

    public init(target: TargetID, stage: Stage, problem: TargetProblem = .silent, silenceTenths: UInt32 = 0) {
        self.target = target
        self.stage = stage
        self.problem = problem
        self.silenceTenths = silenceTenths
    }
}
