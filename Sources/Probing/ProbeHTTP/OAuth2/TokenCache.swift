import ClusterHealth
import ProbeOptions
import ProbeRuntime
import Synchronization

/// The token that all probes of a module share, on any thread. At most one request for it is in flight.
///
/// `TokenSupply` and `TokenRefusals` decide when a token is needed, and this class sends the requests.
final class TokenCache: Sendable {
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var supply: TokenSupply = TokenSupply()
        var refusals: TokenRefusals = TokenRefusals()
        /// The probes that wait for the request in flight; nil if there is no request. Each gets the request's outcome and timeout.
        var waiters: [@Sendable ((Outcome, Duration)) -> Void]?
    }

    enum Outcome: Sendable {
        /// The token is fresh if it was issued while the probe waited.
        case token(TokenSupply.Issued, isFresh: Bool)
        /// There is no token, and the `ProbeResult` says why the token request failed. `isOverdue` means that scheduled probes have lacked
        /// a token for so long that their targets count as failing.
        case missing(ProbeResult, isOverdue: Bool)
    }

    /// The token that a probe can have without waiting, or why there is none. Nil means that the probe should call `wait`.
    ///
    /// - Parameter refused: the number of a token that this target has refused. Other targets keep using it until a new one arrives.
    func available(for run: ProbeRun, _ options: OAuth2Options, besides refused: Int?) -> Outcome? {
        let now: ContinuousClock.Instant = .now
        let isScheduled: Bool = run.isScheduled
        let outcome: Outcome? = state.withLock { state in
            if let issued = state.supply.usable(at: now), issued.number != refused { return .token(issued, isFresh: false) }
            // If the last token request failed, a scheduled probe does not wait for the next, because that would delay its target's
            // verdict.
            guard let failure = state.supply.failure, isScheduled || !state.supply.allowsRequest(isUrgent: true, at: now) else {
                return nil
            }
            return .missing(failure, isOverdue: isScheduled && state.supply.noteLack(at: now))
        }
        if outcome != nil { renew(in: run, options) { $0.supply.needsRenewal(at: now) } }
        return outcome
    }

    /// Calls `resume` when a token is available or its request has failed. If no token request is in flight, starts one after `pause`.
    ///
    /// - Parameter resume: runs on any thread.
    func wait(
        in run: ProbeRun, _ options: OAuth2Options, besides refused: Int?, pause: Duration,
        resume: @escaping @Sendable ((Outcome, Duration)) -> Void
    ) {
        let isFirst: Bool = state.withLock { state in
            if let issued = state.supply.usable(at: .now), issued.number != refused {
                resume((.token(issued, isFresh: true), .zero))
                return false
            }
            guard state.waiters == nil else {
                state.waiters?.append(resume)
                return false
            }
            state.waiters = [resume]
            if refused != nil { state.refusals.replaces(at: .now + pause) }
            return true
        }
        if isFirst { request(in: run, options, after: pause) }
    }

    var isRenewing: Bool { state.withLock { $0.waiters != nil } }

    func withRefusals<Value: Sendable>(_ body: (inout TokenRefusals) -> Value) -> Value { state.withLock { body(&$0.refusals) } }

    /// Reports that a probe has failed with token `number`, which may have been revoked. If that token is still the latest and the back-off
    /// allows it, a new token is requested in the background for the next probe.
    func doubt(_ number: Int, in run: ProbeRun, _ options: OAuth2Options) {
        renew(in: run, options) { state in
            guard state.supply.latest?.number == number, state.refusals.allowsReplacementForFailure(at: .now) else { return false }
            state.refusals.replaces(at: .now)
            return true
        }
    }

    /// Starts a token request in the background if `isWanted` returns true. Does nothing during another request or the back-off.
    private func renew(in run: ProbeRun, _ options: OAuth2Options, if isWanted: (inout State) -> Bool) {
        let begins: Bool = state.withLock { state in
            guard state.waiters == nil, state.supply.allowsRequest(at: .now), isWanted(&state) else { return false }
            state.waiters = []
            return true
        }
        if begins { request(in: run, options, after: .zero) }
    }

    private func request(in run: ProbeRun, _ options: OAuth2Options, after pause: Duration) {
        // The request times out before the probe does, so that the probe can tell a slow token server from trouble at the prober.
        let timeout: Duration = run.remaining * 0.9
        let styles: [TokenRequest.Style] = state.withLock { $0.supply.style }.map { [$0] } ?? TokenRequest.Style.allCases
        run.startShared(timeout: timeout) { shared in
            shared.after(pause) { TokenRequest(options: options, styles: styles).start(shared) }
        } then: { result in
            self.record(result, timeout: timeout)
        }
    }

    private func record(_ result: ProbeResult, timeout: Duration) {
        let (issued, waiters): (TokenSupply.Issued?, [@Sendable ((Outcome, Duration)) -> Void]) = state.withLock { state in
            state.supply.record(result, at: .now)
            return (result.isSuccess ? state.supply.latest : nil, state.waiters.take() ?? [])
        }
        let outcome: Outcome = issued.map { .token($0, isFresh: true) } ?? .missing(result, isOverdue: false)
        for resume in waiters { resume((outcome, timeout)) }
    }
}
