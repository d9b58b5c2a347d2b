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
    /// How many token replacements in a row have not made any target stop refusing. The back-off grows with this count.
    private var futile: Int = 0
    /// The last two token replacements that helped, oldest first. A replacement has helped if a target that refused an older token accepts
    /// the new token.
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
    /// How long to remember that nodes have revoked each other's tokens. During this time, a failing target may get a new token every
    /// minute, without further back-off. That costs at most 120 tokens.
    private static let contestRememberedFor: Duration = .seconds(7_200)
    private static let refusalsWhenContested: Int = 8
    /// The pauses between replacements in seconds, indexed by `futile`. `pausesInDoubt` applies while the token may be at fault and the
    /// target has no result. `pausesInFailure` applies while the target counts as failing.
    private static let pausesInDoubt: [Int] = [1, 4, 4, 15, 30]
    private static let pausesInFailure: [Int] = [60, 60, 120, 240, 900, 3_600, 21_600]

    /// Records that a target has responded with 401 or 403, and decides whether the target or the token is at fault.
    ///
    /// - Parameters:
    ///   - token: the serial number of the refused token.
    ///   - isFresh: whether the token was issued while the probe waited.
    ///   - isUrgent: true for `/probe`, which cannot leave the decision to a later probe. The target then normally fails after refusing two
    ///     tokens instead of three.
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
        futile = 0
        helpful = helpful.suffix(1) + [(token, now)]
    }

    /// Whether the token may be replaced for a failing target. Some targets respond to a revoked token with an error or a login page.
    func allowsReplacementForFailure(at now: Instant) -> Bool {
        // Skip the back-off if nodes have recently revoked each other's tokens. Most nodes then hold a revoked token, and they need a new
        // token soon to notice when the target recovers.
        let wasContested: Bool = helpful.count == 2 && helpful[1].at < helpful[0].at + Self.contestedFor
        let isRecent: Bool = helpful.last.map { now < $0.at + Self.contestRememberedFor } ?? false
        return rest(of: Self.pausesInFailure, level: wasContested && isRecent ? 0 : futile, at: now) == .zero
    }

    mutating func replaces(at now: Instant) {
        // Reset the back-off for a new failure. While a failure lasts, the token is replaced after the longest pause at the latest. So if
        // twice that time has passed without a replacement, the earlier failure has ended.
        if let replacedAt, let longest = Self.pausesInFailure.last, now > replacedAt + .seconds(2 * longest) { futile = 0 }
        replacedAt = now
        futile += 1
    }

    private func rest(of pauses: [Int], level: Int, at now: Instant) -> Duration {
        guard let replacedAt else { return .zero }
        return max(.zero, now.duration(to: replacedAt + .seconds(pauses[min(level, pauses.count - 1)])))
    }
}
