/// Decides whether a 401 or 403 is the target's failure or the token's, and how often a module's token is replaced for such a doubt.
///
/// A refusal is the target's own once it has refused three tokens in a row. The pause between replacements grows while they do not
/// help, because some services issue only 1,000 tokens a month.
///
/// Where each new token revokes the last, nodes with one client revoke each other's. The token is then *contested*: even a new one may
/// be revoked on its way, so a target must refuse several new ones.
struct TokenRefusals {
    typealias Instant = ContinuousClock.Instant

    /// Of the targets whose latest response was a refusal.
    private var streaks: [String: Streak] = [:]
    private var replacedAt: Instant?
    /// Replacements since one has last helped.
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
        /// The probe has had its new token, which may be revoked too.
        case unknown
    }

    private static let maximumTargets: Int = 40_000
    private static let contestedFor: Duration = .seconds(600)
    /// So long after a contest, the pause between replacements for a failure does not grow. That costs at most 120 tokens.
    private static let contestRememberedFor: Duration = .seconds(7_200)
    private static let refusalsWhenContested: Int = 8
    /// In seconds, by `futile`. A target has no result during the first kind of pause, and fails during the second.
    private static let pausesInDoubt: [Int] = [1, 4, 4, 15, 30]
    private static let pausesInFailure: [Int] = [60, 60, 120, 240, 900, 3_600, 21_600]

    /// - Parameters:
    ///   - token: its number, which rises with each grant.
    ///   - isFresh: it was issued while the probe waited.
    ///   - isUrgent: for `/probe`, which has no later probe to wait for. Two tokens are enough then.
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

    /// Whether a target that fails is worth another token. Some respond to a revoked one with an error or a login page.
    func allowsReplacementForFailure(at now: Instant) -> Bool {
        // Where nodes revoke each other's tokens, most hold a revoked one when the target is repaired.
        let wasContested: Bool = helpful.count == 2 && helpful[1].at < helpful[0].at + Self.contestedFor
        let isRecent: Bool = helpful.last.map { now < $0.at + Self.contestRememberedFor } ?? false
        return rest(of: Self.pausesInFailure, level: wasContested && isRecent ? 0 : futile, at: now) == .zero
    }

    mutating func replaces(at now: Instant) {
        // Failures that go on cause a replacement after the longest pause. So after twice that time, these are new ones.
        if let replacedAt, let longest = Self.pausesInFailure.last, now > replacedAt + .seconds(2 * longest) { futile = 0 }
        (replacedAt, futile) = (now, futile + 1)
    }

    private func rest(of pauses: [Int], level: Int, at now: Instant) -> Duration {
        guard let replacedAt else { return .zero }
        return max(.zero, now.duration(to: replacedAt + .seconds(pauses[min(level, pauses.count - 1)])))
    }
}
