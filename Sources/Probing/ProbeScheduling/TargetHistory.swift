import ClusterHealth

/// Turns the outcomes of one target's probes into a lasting state, as one prober sees it.
///
/// A target is lost after two failures in a row, and back after two successes in a row. There are three exceptions.
///
/// **Flapping.** Each recovery makes the next change harder, up to 8 failures and 16 successes in a row. So a target with packet loss
/// settles in one state, which depends on the loss rate. Two refused connections in a row still make a target lost, because packet loss
/// causes no refusals. Earlier recoveries are forgotten after 64 successes in a row. They are also forgotten in maintenance, where one
/// success brings a target back.
///
/// **Rate limits.** When a lost target succeeds, the next probe is sent early to confirm the recovery. A rate limit may reject that early
/// probe. So its failure does not cancel the recovery: at least one success still counts, and the probes return to the normal interval.
/// Status 429 or 503 or a refused connection cannot be packet loss, so each later success then counts as 8. Any other failure may have been
/// chance, so early probes are tried once more.
///
/// **Extra probes.** If the first success comes from an extra probe that the view has requested, at least 6 successes in a row are needed.
/// A target that keeps crashing could pass two probes by luck, and would then count as up for a whole interval. The target's page waits for
/// these probes, as it does for a flapping target.
struct TargetHistory: Equatable, Sendable {
    private(set) var stage = Stage.unprobed
    /// The problem of the last probe that failed.
    private(set) var problem = TargetProblem.silent
    private(set) var hasFailedLast = false
    /// The length of the current run of successes or of failures, at most 255.
    private var run: UInt8 = 0
    /// How often the target has recovered after being lost. The higher the count, the more probes a change of state needs.
    private var returns: UInt8 = 0
    /// How much each success adds to `run` while a rate limit is suspected. It is set when a lost target succeeds and then fails the early
    /// probe that should confirm the recovery. It is reset when the target is back or fails again, or early probes resume.
    private var limitedWeight: UInt8?
    /// Whether the prober has already made its second attempt to confirm a recovery with early probes. A regular failure resets this.
    private var hasRetried: Bool = false
    /// Whether the current run of successes began with a probe that the view requested outside the regular schedule.
    private var mayBeLuck: Bool = false

    enum Stage: UInt8, Sendable {
        case unprobed, reached, failing, wavering, lost
    }

    /// After this many successes in a row, a target counts as steady.
    static let steadyRun: UInt8 = 16
    /// After this many successes in a row, `returns` is reset.
    static let forgetfulRun: UInt8 = 64

    /// How many failures in a row make the target lost.
    private var failuresNeeded: UInt8 { returns < 2 ? 2 : returns == 2 ? 4 : 8 }
    /// How many successes in a row bring a lost target back.
    private var responsesNeeded: UInt8 { returns == 0 ? (mayBeLuck ? 6 : 2) : returns == 1 ? 8 : 16 }

    /// Whether the target may be changing between reached and lost, so that the next probe should come early to confirm the change.
    var isUndecided: Bool {
        switch stage {
        case .unprobed, .reached: false
        case .failing, .wavering: true
        case .lost: !hasFailedLast && limitedWeight == nil
        }
    }

    /// Whether the target is reached, or is lost and has failed its last probe. Only then may an extra probe precede the scheduled one.
    var isSettled: Bool { stage == .reached || stage == .lost && hasFailedLast }

    /// Whether the next probe must come a whole interval after the last success, so that no rate limit can be the cause of its failure.
    ///
    /// A first failure without a response, or with a refused connection, is still confirmed at once. Dead servers fail that way, and
    /// firewalls that limit the rate that way let a few probes through.
    var needsWholeInterval: Bool {
        let isRejected = (problem.isResponse && problem != .refused) || !problem.reason.isEmpty
        return limitedWeight != nil || (isRejected && (stage == .failing || stage == .wavering))
    }

    mutating func responded(mayBeLuck: Bool = false) {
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
            if limitedWeight == 1, !hasRetried {
                limitedWeight = nil
                hasRetried = true
            }
            guard run >= responsesNeeded else { return }
            returns = min(returns, .max - 1) + 1
            stage = .reached
            limitedWeight = nil
        }
        if run >= TargetHistory.forgetfulRun { returns = 0 }
    }

    mutating func failed(_ problem: TargetProblem) {
        mayBeLuck = false
        guard stage != .lost || hasFailedLast || limitedWeight != nil else {
            let isLimit = problem == .refused || [429, 503].contains { problem.label == TargetProblem(status: $0).label }
            if !isLimit { run = 1 }
            limitedWeight = isLimit ? 8 : 1
            return
        }
        limitedWeight = nil
        hasRetried = false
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

    mutating func respondedInMaintenance() {
        self = TargetHistory()
        responded()
    }
}
