/// Decides whether a 401 or 403 is the target's failure or the token's, and how often a module's suspect token is replaced.
///
/// A target that has refused three tokens in a row counts as failing. The pause between replacements grows while they do not
/// help, because some services issue only 1,000 tokens a month.
///
/// Some token servers revoke a client's last token with each new one, so nodes that share a client revoke each other's tokens. The token is
/// then *contested*: even a new one may be revoked before it arrives, so a target fails only after refusing several new ones.
struct TokenRefusals {
    typealias Instant = ContinuousClock.Instant

    /// The current run of refusals of each target whose latest response was a refusal.
    private var streaks: [String: Streak] = [:]
    private var replacedAt: Instant?
    /// How often the token has been replaced since a replacement last helped.
    private var futile: Int = 0
    /// The last two tokens that a target accepted after it had refused the one before, oldest first.
    private var helpful: [(token: Int, at: Instant)] = []

    private struct Streak {
        var lastToken: Int?
        var tokens: Int = 0
        var freshTokens: Int = 0
    }

    enum Verdict: Equatable {
        case targetFails
        /// The token may be revoked, and can be replaced after this pause.
        case replace(after: Duration)
        /// The probe has already used a new token, but that one may have been revoked too.
        case unknown
    }

    private static let maximumTargets: Int = 40_000
    private static let contestedFor: Duration = .seconds(600)
    /// For this long after the token was contested, `pausesInFailure` stays at its first step. That costs at most 120 tokens.
    private static let contestRememberedFor: Duration = .seconds(7_200)
    private static let refusalsWhenContested: Int = 8
    /// The pauses between replacements in seconds, indexed by `futile`. `pausesInDoubt` applies while the token may be at fault and the
    /// target has no result. `pausesInFailure` applies while the target counts as failing.
    private static let pausesInDoubt: [Int] = [1, 4, 4, 15, 30]
    private static let pausesInFailure: [Int] = [60, 60, 120, 240, 900, 3_600, 21_600]

    /// - Parameters:
    ///   - token: the number of the refused token, which rises with each grant.
    ///   - isFresh: whether the token was issued while the probe waited.
    ///   - isUrgent: true for `/probe`, which has no later probe to wait for. Two refused tokens are enough then.
    mutating func refused(_ token: Int, isFresh: Bool, isUrgent: Bool = false, by target: String, at now: Instant) -> Verdict {
        if streaks.count >= Self.maximumTargets { streaks = [:] }
        var streak: Streak = streaks[target] ?? Streak()
        if streak.lastToken != token {
            streak = Streak(lastToken: token, tokens: streak.tokens + 1, freshTokens: streak.freshTokens + (isFresh ? 1 : 0))
        }
        streaks[target] = streak
        let isContested: Bool = helpful.count == 2 && now < helpful[0].at + Self.contestedFor
        let isOwn: Bool = isContested ? streak.freshTokens >= Self.refusalsWhenContested : streak.tokens >= (isUrgent ? 2 : 3)
        if isOwn { return .targetFails }
        return isFresh ? .unknown : .replace(after: rest(of: Self.pausesInDoubt, level: isContested ? 0 : futile, at: now))
    }

    mutating func accepted(_ token: Int, by target: String, at now: Instant) {
        guard let refused = streaks.removeValue(forKey: target)?.lastToken, refused < token, helpful.last?.token != token else { return }
        (futile, helpful) = (0, helpful.suffix(1) + [(token, now)])
    }

    /// Whether the token may be replaced for a failing target. Some targets respond to a revoked token with an error or a login page.
    func allowsReplacementForFailure(at now: Instant) -> Bool {
        // Keep the pause short where nodes revoke each other's tokens, because most nodes hold a revoked one when the target is repaired.
        let wasContested: Bool = helpful.count == 2 && helpful[1].at < helpful[0].at + Self.contestedFor
        let isRecent: Bool = helpful.last.map { now < $0.at + Self.contestRememberedFor } ?? false
        return rest(of: Self.pausesInFailure, level: wasContested && isRecent ? 0 : futile, at: now) == .zero
    }

    mutating func replaces(at now: Instant) {
        // A lasting failure replaces the token after the longest pause. So a gap of twice that time means a new
        // failure: reset the back-off.
        if let replacedAt, let longest = Self.pausesInFailure.last, now > replacedAt + .seconds(2 * longest) { futile = 0 }
        (replacedAt, futile) = (now, futile + 1)
    }

    private func rest(of pauses: [Int], level: Int, at now: Instant) -> Duration {
        guard let replacedAt else { return .zero }
        return max(.zero, now.duration(to: replacedAt + .seconds(pauses[min(level, pauses.count - 1)])))
    }
}
