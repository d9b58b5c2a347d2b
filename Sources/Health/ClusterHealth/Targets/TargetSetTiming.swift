import RaftCore

/// The default intervals and timeouts for probing and judging targets.
public struct TargetSetTiming: Equatable, Sendable {
    /// The time between two probes of a target by one prober.
    public private(set) var interval: Duration
    /// The interval for targets that are URLs, or nil to use `interval`. No timeout is derived from it.
    public var urlInterval: Duration?
    /// How long the built-in probes wait for a response; nil for the default.
    public private(set) var timeout: Duration?
    /// The duration that counts as one second in all fixed waits. Only the simulator shortens it, so that its clusters run faster.
    public private(set) var second = Duration.seconds(1)

    /// The allowed intervals, from 0.2 s to an hour.
    public static let range = Duration.milliseconds(200)...Duration.seconds(3_600)

    /// - Throws: `HealthConfigurationError.outOfRange`
    public init(interval: Duration, timeout: Duration? = nil, second: Duration = .seconds(1)) throws(HealthConfigurationError) {
        try HealthConfigurationError.check(
            interval, "watch interval", from: TargetSetTiming.range.lowerBound, to: TargetSetTiming.range.upperBound)
        self.interval = interval
        self.timeout = timeout
        self.second = second
    }

    private init() { interval = .seconds(5) }

    /// The default timing, with an interval of five seconds.
    public static let standard = TargetSetTiming()

    func with(interval: Duration, urlInterval: Duration?, timeout: Duration?) -> TargetSetTiming {
        var other = self
        other.interval = interval
        other.urlInterval = urlInterval
        other.timeout = timeout
        return other
    }

    /// The timing of a TCP target that sets no interval or timeout of its own.
    public var ofPlainTarget: TargetTiming { TargetTiming(of: Target(name: "", address: ""), defaults: self) }
    /// How long a prober waits for a TCP connection or a ping reply.
    public var connectTimeout: Duration { interval / 4 }
    /// The maximum age at which a prober's report still counts. A prober reports at least once a second.
    public var reportFreshness: Duration { second * 3 }
    /// If too few probers are able to vote for this long, their targets become unknown.
    public var blindAfter: Duration { interval * 3 }
    /// How long a prober may need to probe every target once and report it.
    var warmUp: Duration { interval * 2 + second }
    /// The longest wait for a missing prober that used to reach the targets, before the failures that isolated probers report count (see
    /// `ProberPanel`). It is long enough for the missing prober to reboot.
    var restartGrace: Duration { second * 120 + warmUp }
}

extension Duration {
    /// The duration in whole tenths of a second, which is the unit of reports. A negative duration gives 0.
    var tenths: UInt32 { UInt32(clamping: wholeNanoseconds / 100_000_000) }
}
