import ClusterHealth
import ProbeOptions
import ProbeRuntime

/// Gets the OAuth2 token for one probe, and handles the target's refusal of that token. It runs on the probe's event loop.
final class TokenUse {
    private let options: OAuth2Options
    private let cache: TokenCache
    private let run: ProbeRun
    private var outcome: TokenCache.Outcome?
    private var replacements: Int = 0

    private static let reason: String = "no token"
    /// How often one probe may retry with another token: once with a token that another probe has fetched, and once with a new token.
    private static let maximumReplacements: Int = 2
    private static let longestPause: Duration = .seconds(1)

    init(_ options: OAuth2Options, in run: ProbeRun) {
        self.options = options
        self.run = run
        cache = options.shared { TokenCache() }
    }

    /// The value of the `Authorization` header; nil without a token.
    var authorization: String? { if case .token(let issued, _) = outcome { issued.token.authorization } else { nil } }
    var hasAsked: Bool { outcome != nil }

    /// Gets a token from the cache, or waits for the token server.
    ///
    /// - Parameter then: continues the probe. A scheduled probe continues even without a token, so that a dead target is still detected.
    func obtain(then: @escaping () -> Void) {
        if let known = cache.available(for: run, options, besides: nil) {
            proceed(with: known, then)
        } else {
            wait(besides: nil, pause: .zero, then)
        }
    }

    /// The target has responded without refusing the token.
    func accepted() {
        guard case .token(let issued, _) = outcome else { return }
        cache.withRefusals { $0.accepted(issued.number, by: target, at: .now) }
    }

    /// The target has responded with an unexpected 401 or 403.
    ///
    /// - Returns: nil if the refusal is the target's failure. Otherwise a step that finishes the run, or calls `repeatRequest`.
    func refused(with status: Int, repeatRequest: @escaping () -> Void) -> (() -> Void)? {
        guard case .token(let issued, let isFresh) = outcome else { return nil }
        let verdict: TokenRefusals.Verdict = cache.withRefusals {
            $0.refused(issued.number, isFresh: isFresh, isUrgent: !run.isScheduled, by: target, at: .now)
        }
        guard verdict != .targetFails else {
            if !isFresh { cache.doubt(issued.number, in: run, options) }
            return nil
        }
        if case .replace(let pause) = verdict, replacements < Self.maximumReplacements {
            let known: TokenCache.Outcome? = cache.available(for: run, options, besides: issued.number)
            let affordable: Duration = min(Self.longestPause, run.remaining / 4)
            let isSoon: Bool = pause <= affordable || cache.isRenewing
            if known != nil || isSoon {
                return { [self] in
                    replacements += 1
                    if let known { return proceed(with: known, repeatRequest) }
                    // Add jitter, because all nodes probe at the same time. Otherwise another node's request could revoke each new token
                    // before its use.
                    let jitter: Duration = run.isScheduled ? affordable * Double.random(in: 0...1) : .zero
                    wait(besides: issued.number, pause: min(pause, affordable) + jitter, repeatRequest)
                }
            }
        }
        guard run.isScheduled else { return nil }
        return {
            self.run.giveUp(
                .token("status \(status) may be due to a revoked token; if this lasts, give each node an OAuth2 client of its own"))
        }
    }

    /// Reports that the response has failed a check. The token may then be replaced, because some targets respond to a revoked token with a
    /// login page.
    func doubt() {
        if run.isScheduled, case .token(let issued, isFresh: false) = outcome { cache.doubt(issued.number, in: run, options) }
    }

    /// Finishes a run that has got no token.
    func finishWithoutToken() {
        guard case .missing(let result, let isOverdue) = outcome else { return }
        // A scheduled probe has already connected to its target here. So a failed DNS lookup is blamed on the token server's name, and not
        // on this prober's resolver.
        let isLookupFailure: Bool = if case .resolver = result.obstacle { run.isScheduled } else { false }
        guard result.problem != nil || isLookupFailure else { return run.giveUp(result.obstacle ?? .stopped) }
        run.begin("token")
        let detail: String = result.problem == .silent ? "the token request timed out" : "the token request failed: \(result.detail)"
        guard isOverdue || !run.isScheduled else { return run.giveUp(.token("\(Self.reason): \(detail)")) }
        // A scheduled probe never reports a timeout here. Its target has accepted the connection, so this prober must not look isolated.
        run.fail(TargetProblem(result.problem?.isResponse == true || run.isScheduled ? .malformed : .silent, reason: Self.reason), detail)
    }

    private var target: String { run.hostname.isEmpty ? run.address : "\(run.address) \(run.hostname)" }

    private func wait(besides refused: Int?, pause: Duration, _ next: @escaping () -> Void) {
        run.begin("token")
        var isWaiting: Bool = true
        func end(with outcome: TokenCache.Outcome?) {
            guard exchange(&isWaiting, with: false) else { return }
            guard let outcome else { return wait(besides: refused, pause: .zero, next) }
            if run.isScheduled { run.restartTimeout() }
            proceed(with: outcome, next)
        }
        // Stop waiting just before this probe's timeout, because the request in flight may belong to a probe with more time.
        run.after(run.remaining * 0.95) { end(with: .missing(ProbeResult(outcome: .failure(.silent)), isOverdue: false)) }
        let resume: @Sendable ((TokenCache.Outcome, Duration)) -> Void = run.waitForShared {
            [run] (reply: (TokenCache.Outcome, Duration)) in
            guard case .missing(let result, _) = reply.0 else { return end(with: reply.0) }
            // Request the token again if the shared request timed out, but this probe can afford a longer timeout. Also do so if the thread
            // that ran the request has stopped.
            let wasCut: Bool = result.problem == .silent && run.remaining > reply.1 || result.obstacle == .stopped
            end(with: wasCut ? nil : reply.0)
        }
        cache.wait(in: run, options, besides: refused, pause: pause, resume: resume)
    }

    private func proceed(with outcome: TokenCache.Outcome, _ next: () -> Void) {
        self.outcome = outcome
        switch outcome {
        case .token(let issued, _): run.learnedSecrets.append(issued.token.value)
        // A scheduled probe continues without a token, to test whether the target accepts connections. That test is unnecessary if the
        // target has just refused a token.
        case .missing: guard run.isScheduled, replacements == 0 else { return finishWithoutToken() }
        }
        next()
    }
}
