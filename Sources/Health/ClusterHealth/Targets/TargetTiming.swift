/// How often one target is probed, and how long a probe may take.
public struct TargetTiming: Equatable, Sendable {
    public let interval: Duration
    /// For a connection or an echo. At most `timeout`.
    public let connectTimeout: Duration
    /// For the whole probe.
    public let timeout: Duration

    /// That of blackbox_exporter under Prometheus's default scrape timeout.
    public static let defaultModuleTimeout = Duration.milliseconds(9_500)
    private static let defaultResponseTimeout = Duration.seconds(5)

    /// The interval, but at most five seconds. What follows a failure goes by this, so that it is as quick at any interval.
    public var pace: Duration { min(interval, .seconds(5)) }
    /// From the beginning of a probe that fails to the beginning of the one that decides.
    public var confirmation: Duration { pace / 2 }

    /// - Parameter moduleTimeout: the `timeout` that the module file gives. Of it and the target's own, the shorter one counts.
    public init(of target: Target, moduleTimeout: Duration? = nil, defaults: RosterTiming) {
        interval = target.intervalMilliseconds == 0 ? defaults.interval : .milliseconds(target.intervalMilliseconds)
        let own: Duration? = target.timeoutMilliseconds == 0 ? nil : .milliseconds(target.timeoutMilliseconds)
        if target.module.isEmpty || target.module.hasPrefix(Target.builtInPrefix) {
            let response = own ?? defaults.timeout ?? max(TargetTiming.defaultResponseTimeout, defaults.interval / 2)
            connectTimeout = own ?? min(defaults.connectPatience, response)
            timeout = target.module.isEmpty && target.probe != .http ? connectTimeout : response
        } else {
            timeout = [own, moduleTimeout].compactMap { $0 }.min() ?? TargetTiming.defaultModuleTimeout
            connectTimeout = timeout
        }
    }
}
