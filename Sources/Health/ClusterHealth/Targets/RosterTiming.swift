import RaftCore

/// The times by which targets are probed and judged.
public struct RosterTiming: Equatable, Sendable {
    /// Between two probes of a target from one place.
    public private(set) var interval: Duration
    /// The same for targets that are URLs; nil when it is `interval`. No timeout depends on it.
    public var urlInterval: Duration?
    /// How long the built-in probes wait for a response; nil for the default.
    public private(set) var timeout: Duration?
    /// The unit of all fixed times. Only the simulator shortens it, because its clusters run faster than real ones.
    public private(set) var second = Duration.seconds(1)

    /// From 0.2 s to an hour.
    public static let range = Duration.milliseconds(200)...Duration.seconds(3_600)

    /// - Throws: `HealthConfigurationError.outOfRange`
    public init(interval: Duration, timeout: Duration? = nil, second: Duration = .seconds(1)) throws(HealthConfigurationError) {
        try HealthConfigurationError.check(
            interval, "watch interval", from: RosterTiming.range.lowerBound, to: RosterTiming.range.upperBound)
        self.interval = interval
        self.timeout = timeout
        self.second = second
    }

    private init() { interval = .seconds(5) }

    /// Every five seconds.
    public static let standard = RosterTiming()

    func with(interval: Duration, urlInterval: Duration?, timeout: Duration?) -> RosterTiming {
        var other = self
        (other.interval, other.urlInterval, other.timeout) = (interval, urlInterval, timeout)
        return other
    }

    /// The timing of a TCP target that has none of its own.
    public var ofPlainTarget: TargetTiming { TargetTiming(of: Target(name: "", address: ""), defaults: self) }
    /// How long a place waits for a connection or an echo.
    public var connectPatience: Duration { interval / 4 }
    /// How old a report may be. A prober makes one at least once a second.
    public var reportFreshness: Duration { second * 3 }
    /// For how long too few places may be able to judge, before all states are unknown.
    public var blindAfter: Duration { interval * 3 }
    /// How long a prober may need to probe every target once and report it.
    var warmUp: Duration { interval * 2 + second }
    /// How long isolated probers wait for the one that reached the targets. Enough for a reboot.
    var restartGrace: Duration { second * 120 + warmUp }
}

extension Duration {
    /// In whole tenths of a second, the unit of reports; 0 when negative.
    var tenths: UInt32 { UInt32(clamping: wholeNanoseconds / 100_000_000) }
}
