/// When a prober finds a target unwell. Nil turns a kind of warning off.
public struct WarningThresholds: Equatable, Sendable {
    /// Of the last 60 regular probes; at least 3.
    public var unreliableFailures: Int? = 6
    public var slowAbove: Duration? = .seconds(2)
    public var partialAfter: Duration? = .seconds(300)
    public var certificateWithin: Duration? = .seconds(14 * 86_400)
    /// Whether short-lived certificates warn later than that. A threshold that the user has set holds for all.
    public var followsLifetime: Bool = true
    public var warnsOfFallback: Bool = true

    public init() {}
}
