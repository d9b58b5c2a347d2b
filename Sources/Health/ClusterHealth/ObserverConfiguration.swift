import RaftCore

/// The timeouts of an `Observer`. The initialiser validates them.
public struct ObserverConfiguration: Equatable, Sendable {
    /// How long a member may be silent before it is lost. `AwakeClock` measures this time, and lengthens it if the observer's own timers
    /// have been late.
    public let downAfter: Duration
    /// How often the observer is ticked. If two ticks are further apart, `AwakeClock` counts only one interval of that time, and treats a
    /// long delay as missed deadlines.
    public let tickInterval: Duration
    /// If a member's connection breaks and a redial is refused, the member counts as lost this long after the break.
    public let refusalDelay: Duration
    /// `downAfter` in nanoseconds, precomputed because every input needs it.
    let downAfterNanoseconds: Int64

    /// The defaults: 3 s, 100 ms and 1 s.
    public static let standard = ObserverConfiguration()

    /// The upper limit for `downAfter` and `refusalDelay`.
    public static let maximumDelay = Duration.seconds(3_600)

    /// - Parameters:
    ///   - downAfter: from twice the tick interval to an hour.
    ///   - tickInterval: from 1 ms to 10 s.
    ///   - refusalDelay: from zero to an hour.
    /// - Throws: `HealthConfigurationError.outOfRange` for the first value outside its range.
    public init(
        downAfter: Duration, tickInterval: Duration = .milliseconds(100), refusalDelay: Duration = .seconds(1)
    ) throws(HealthConfigurationError) {
        let longest = ObserverConfiguration.maximumDelay
        try HealthConfigurationError.check(tickInterval, "tick interval", from: .milliseconds(1), to: .seconds(10))
        try HealthConfigurationError.check(downAfter, "down-after", from: tickInterval * 2, to: longest)
        try HealthConfigurationError.check(refusalDelay, "refusal delay", from: .zero, to: longest)
        self.downAfter = downAfter
        self.tickInterval = tickInterval
        self.refusalDelay = refusalDelay
        downAfterNanoseconds = downAfter.wholeNanoseconds
    }

    private init() {
        downAfter = .seconds(3)
        tickInterval = .milliseconds(100)
        refusalDelay = .seconds(1)
        downAfterNanoseconds = downAfter.wholeNanoseconds
    }
}

/// A duration that a configuration of this module does not allow.
public enum HealthConfigurationError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The setting's name, its value, and the allowed range.
    case outOfRange(setting: String, found: Duration, minimum: Duration, maximum: Duration)

    public var description: String {
        switch self {
        case .outOfRange(let setting, let found, let minimum, let maximum):
            return "\(setting) of \(found) is not allowed: from \(minimum) to \(maximum)"
        }
    }

    static func check(
        _ found: Duration, _ setting: String, from minimum: Duration, to maximum: Duration
    ) throws(HealthConfigurationError) {
        guard found >= minimum, found <= maximum else {
            throw .outOfRange(setting: setting, found: found, minimum: minimum, maximum: maximum)
        }
    }
}
