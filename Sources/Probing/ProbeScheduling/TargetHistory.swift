import ClusterHealth

/// Turns the outcomes of one target's probes into a lasting state, as one place sees it.
///
/// - Two failures in a row lose a target, and two answers in a row bring it back.
/// - One that is lost again soon after it came back is unsteady. Each return makes the next change harder, up to 8 failures and 16 answers
///   in a row. So a target that loses packets ends in one state: in which one depends on how many it loses.
/// - Two refused connections in a row always lose it, because packet loss refuses nothing.
/// - After 64 answers in a row, that is forgotten. So it is in maintenance, where one answer brings a target back.
/// - The probe after a lost target's answer comes early, and a rate limit may refuse it. So its failure only ends the early probes, and
///   leaves one answer standing. Status 429 or 503 and a refused connection are no packet loss, so after these each answer counts as 8.
///   Any other failure may be chance, so the early probes get a second try.
/// - An answer to an extra probe that the view has asked for must be the first of 6 in a row. A target that keeps crashing could give two
///   by luck, and would then count as up for a whole interval. The page waits for such a run as it does for that of an unsteady target.
struct TargetHistory: Equatable, Sendable {
    private(set) var stage = Stage.unprobed
    /// Of the last probe that failed.
    private(set) var problem = TargetProblem.silent
    private(set) var hasFailedLast = false
    /// Equal outcomes at the end, at most 255.
    private var run: UInt8 = 0
    /// How often the target came back and was not steady afterwards.
    private var returns: UInt8 = 0
    /// Set from the failure of an early probe until the target is back or fails again: what each answer counts meanwhile.
    private var limitedWeight: UInt8?
    /// Whether the early probes have had their second try since the last regular failure.
    private var hasRetried: Bool = false
    /// Whether the present run of answers began with an extra probe.
    private var mayBeLuck: Bool = false

    enum Stage: UInt8, Sendable {
        case unprobed, reached, failing, wavering, lost
    }

    /// As many answers in a row make the next failure a surprise.
    static let steadyRun: UInt8 = 16
    /// As many answers in a row make earlier returns irrelevant.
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

    /// Whether the last outcome agrees with the stage. After any other, the next probe has its time, and none may come sooner.
    var isSettled: Bool { stage == .reached || stage == .lost && hasFailedLast }

    /// Whether the next probe must come a whole interval after the last answer, so that no rate limit can be the cause of its failure.
    ///
    /// A first failure without a response, or with a refused connection, is confirmed at once. That is how servers die, and firewalls
    /// that answer so let a few probes through.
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
            // The past is unknown. A target that answers is taken for a steady one.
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
