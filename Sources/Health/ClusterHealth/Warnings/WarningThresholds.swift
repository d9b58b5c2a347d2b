/// The thresholds at which a prober votes for a warning. A nil threshold turns that kind of warning off.
public struct WarningThresholds: Equatable, Sendable {
    /// How many of the last 60 regular probes must fail for the warning `unreliable`. The minimum is 3.
    public var unreliableFailures: Int? = 6
    public var slowAbove: Duration? = .seconds(2)
    public var partialAfter: Duration? = .seconds(300)
    public var certificateWithin: Duration? = .seconds(14 * 86_400)
    /// Whether a short-lived certificate warns closer to its expiry than `certificateWithin` says. This is false if the user has set
    /// `certificateWithin`, so that the user's value applies to all certificates.
    public var followsLifetime: Bool = true
    public var warnsOfFallback: Bool = true

    public init() {}
}
