import ClusterHealth
import ProbeRuntime

/// Holds a module's OAuth2 token, and decides when the next token may be requested.
///
/// A token without a stated lifetime lasts five minutes. A failed request, including a failed DNS lookup, may be repeated after 1 s. That
/// pause doubles up to 30 s, and obeys `Retry-After`. Targets fail with the reason `no token` only after the `grace` period, which begins
/// again at a restart or a reload.
struct TokenSupply {
    typealias Instant = ContinuousClock.Instant

    /// The latest token. It stays in use while requests for the next one fail.
    private(set) var latest: Issued?
    /// The result of the latest token request if it failed; nil if it succeeded.
    private(set) var failure: ProbeResult?
    /// The way of sending the credentials that the server accepted last.
    private(set) var style: TokenRequest.Style?
    private var failedAt: Instant?
    /// The pause before the next request, which doubles with each failure in a row.
    private var pause: Duration = .zero
    /// Since when probes have needed a token and have got none.
    private var lackingSince: Instant?

    struct Issued: Sendable {
        let token: AccessToken
        /// The token's serial number. It rises with each successful request, even if the server issues the same token again.
        let number: Int
    }

    /// For this long without a token, scheduled probes have no result. After that, they fail with the reason `no token`.
    private static let grace: Duration = .seconds(300)
    /// The bounds of the pause after a failure. Without a pause, each of thousands of targets would ask a server that refuses.
    private static let pauses: ClosedRange<Duration> = Duration.seconds(1)...Duration.seconds(30)

    func usable(at now: Instant) -> Issued? { latest?.token.isUsable(at: now) == true ? latest : nil }

    func needsRenewal(at now: Instant) -> Bool { failure != nil || latest.map { now >= $0.token.renewAt } ?? true }

    /// Whether a token may be requested now, given the back-off after a failed request.
    ///
    /// - Parameter isUrgent: true for `/probe`. The back-off is then minimal, because the result should reflect a new token request, as in
    ///   blackbox_exporter.
    func allowsRequest(isUrgent: Bool = false, at now: Instant) -> Bool {
        guard let failure, let failedAt else { return true }
        // A request that the prober cancelled or had no time for says nothing about the server.
        if failure.obstacle == .stopped || failure.obstacle == .overloaded { return true }
        let hadResponse: Bool = failure.problem != nil && failure.problem != .silent
        let own: Duration = !isUrgent ? pause : hadResponse ? Self.pauses.lowerBound : .zero
        return now >= failedAt + max(own, (failure.metrics as? TokenRequest.Pause)?.duration ?? .zero)
    }

    mutating func record(_ result: ProbeResult, at now: Instant) {
        guard let grant = result.metrics as? TokenRequest.Grant else {
            failure = result
            failedAt = now
            style = nil
            pause = min(max(pause * 2, Self.pauses.lowerBound), Self.pauses.upperBound)
            return
        }
        latest = Issued(token: grant.token, number: (latest?.number ?? 0) + 1)
        failure = nil
        failedAt = nil
        style = grant.style
        pause = .zero
        lackingSince = nil
    }

    /// Records that a scheduled probe has got no token. Returns whether such probes have lacked a token for `grace` or longer.
    mutating func noteLack(at now: Instant) -> Bool {
        let since: Instant = lackingSince ?? now
        lackingSince = since
        return now >= since + Self.grace
    }
}
