import ClusterHealth

/// Turns the outcomes of one target's probes into a lasting state, as one prober sees it.
///
/// - A target is lost after two failures in a row, and back after two successes in a row.
/// - A target that is lost again soon after it came back is unsteady. Each return makes the next change harder, up to 8 failures and 16
///   successes in a row. So a target with packet loss settles in one state, which depends on the loss rate.
/// - A target is always lost after two refused connections in a row, because packet loss causes no refusals.
/// - Earlier returns are forgotten after 64 successes in a row. They are also forgotten in maintenance, where one
///   success brings a target back.
/// - After a lost target's success, the next probe comes early, and a rate limit may refuse it. So that probe's failure only ends the early
///   probes, and one success still counts. Status 429 or 503 and a refused connection are not packet loss, so after these each success
///   counts as 8. Any other failure may be chance, so the early probes get a second try.
/// - If the first success is an extra probe that the view has requested, 6 in a row are needed. A target that keeps crashing could pass two
///   by luck, and would then count as up for a whole interval. The page waits for this run as it does for an unsteady target's.
struct TargetHistory: Equatable, Sendable {
    private(set) var stage = Stage.unprobed
    /// The problem of the last probe that failed.
    private(set) var problem = TargetProblem.silent
    private(set) var hasFailedLast = false
    /// Equal outcomes at the end, at most 255.
    private var run: UInt8 = 0
    /// How often the target came back and was not steady afterwards.
    private var returns: UInt8 = 0
    /// How much each success adds to `run` after an early probe has failed. Nil again once the target is back or fails again.
    private var limitedWeight: UInt8?
    /// Whether the early probes have had their second try since the last regular failure.
    private var hasRetried: Bool = false
    /// Whether the current run of successes began with an extra probe.
    private var mayBeLuck: Bool = false

    enum Stage: UInt8, Sendable {
        case unprobed, reached, failing, wavering, lost
    }

    /// After this many successes in a row, a target counts as steady.
    static let steadyRun: UInt8 = 16
    /// After this many successes in a row, `returns` is reset.
    static let forgetfulRun: UInt8 = 64

    /// Failures in a row that lose the target.
    private var failuresNeeded: UInt8 { returns < 2 ? 2 : returns == 2 ? 4 : 8 }
    /// Answers in a row that bring it back.
    private var answersNeeded: UInt8 { returns == 0 ? (mayBeLuck ? 6 : 2) : returns == 1 ? 8 : 16 }

    /// Whether the last outcome speaks against the stage, so that the next probe should not wait for long.
    var isUndecided: Bool {
        switch stage {
        case .unprobed, .reached: false
        case .failing, .wavering: true
        case .lost: !hasFailedLast && limitedWeight == nil
        }
    }

    /// Whether the last outcome agrees with the stage. If it does not, no extra probe may come before the scheduled one.
    var isSettled: Bool { stage == .reached || stage == .lost && hasFailedLast }

    /// Whether the next probe must come a whole interval after the last success, so that no rate limit can be the cause of its failure.
    ///
    /// A first failure without a response, or with a refused connection, is still confirmed at once. Dead servers fail that way, and
    /// firewalls that limit the rate that way let a few probes through.
    var needsWholeInterval: Bool {
        let isRejected = (problem.isAnswer && problem != .refused) || !problem.reason.isEmpty
        return limitedWeight != nil || (isRejected && (stage == .failing || stage == .wavering))
    }

    mutating func answered(mayBeLuck: Bool = false) {
        if hasFailedLast { self.mayBeLuck = mayBeLuck }
        run = hasFailedLast ? 1 : UInt8(clamping: Int(run) + Int(limitedWeight ?? 1))
        hasFailedLast = false
        switch stage {
        case .unprobed:
            // The target's past is unknown, so a first success counts as a steady run.
            run = TargetHistory.steadyRun
            stage = .reached
        case .reached, .failing, .wavering: stage = .reached
        case .lost:
            if limitedWeight == 1, !hasRetried { (limitedWeight, hasRetried) = (nil, true) }
            guard run >= answersNeeded else { return }
            returns = min(returns, .max - 1) + 1
            (stage, limitedWeight) = (.reached, nil)
        }
        if run >= TargetHistory.forgetfulRun { returns = 0 }
    }

    mutating func failed(_ problem: TargetProblem) {
        mayBeLuck = false
        guard stage != .lost || hasFailedLast || limitedWeight != nil else {
            let isLimit = problem == .refused || [429, 503].contains { problem.label == TargetProblem(status: $0).label }
            (run, limitedWeight) = isLimit ? (run, 8) : (1, 1)
            return
        }
        (limitedWeight, hasRetried) = (nil, false)
        let isRefusedAgain = hasFailedLast && self.problem == .refused && problem == .refused
        self.problem = problem
        let wasSteady = stage == .unprobed || (!hasFailedLast && run >= TargetHistory.steadyRun)
        run = hasFailedLast ? min(run, .max - 1) + 1 : 1
        hasFailedLast = true
        switch stage {
        case .unprobed, .reached: stage = wasSteady && failuresNeeded == 2 ? .failing : .wavering
        case .failing, .wavering: if run >= failuresNeeded || isRefusedAgain { stage = .lost }
        case .lost: break
        }
    }

    mutating func maintenanceBegins() { returns = 0 }

    mutating func answeredInMaintenance() {
        self = TargetHistory()
        answered()
    }
}
