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
