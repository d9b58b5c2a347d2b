/// How often one target is probed, and how long a probe may take.
public struct TargetTiming: Equatable, Sendable {
    public let interval: Duration
    /// The timeout for a TCP connection or a ping reply. It is at most `timeout`.
    public let connectTimeout: Duration
    /// The timeout for the whole probe.
    public let timeout: Duration
    /// `interval`, capped at five seconds. After a failure, the next probes are timed by this value instead of `interval`, so that a long
    /// interval does not delay the verdict.
    public let pace: Duration

    /// The time from the start of a failed probe to the start of the probe that confirms the failure.
    public var confirmation: Duration { pace / 2 }

    /// - Parameter moduleTimeout: the `timeout` in the module file. If the target has its own timeout too, the shorter one applies.
    public init(of target: Target, moduleTimeout: Duration? = nil, defaults: TargetSetTiming) {
        let usual: Duration = defaults.urlInterval.flatMap { target.isURL ? $0 : nil } ?? defaults.interval
        interval = target.intervalMilliseconds == 0 ? usual : .milliseconds(target.intervalMilliseconds)
        pace = min(interval, defaults.longestPace)
        let own: Duration? = target.timeoutMilliseconds == 0 ? nil : .milliseconds(target.timeoutMilliseconds)
        if target.module.isEmpty || target.module.hasPrefix(Target.builtInPrefix) {
            let response = own ?? defaults.timeout ?? max(defaults.second * 5, defaults.interval / 2)
            connectTimeout = own ?? min(defaults.connectTimeout, response)
            timeout = target.module.isEmpty && target.probe != .http ? connectTimeout : response
        } else {
            // The default of 9.5 s is what blackbox_exporter uses with Prometheus's default scrape timeout.
            timeout = [own, moduleTimeout].compactMap { $0 }.min() ?? defaults.second * 19 / 2
            connectTimeout = timeout
        }
    }
}

extension Target {
    private static let urlSchemes: [String] = ["http://", "https://", "ws://", "wss://"]

    /// Whether the target's address is a URL, so that `TargetSetTiming.urlInterval` applies. The module's definition is not consulted,
    /// because the leader must compute the same interval as each prober, and their module files may differ.
    var isURL: Bool {
        module.isEmpty ? probe == .http : Target.urlSchemes.contains { address.utf8.starts(with: $0.utf8) { $0 | 0x20 == $1 } }
    }
}

extension TargetSetTiming {
    var longestPace: Duration { second * 5 }
}
