/// How often one target is probed, and how long a probe may take.
public struct TargetTiming: Equatable, Sendable {
    public let interval: Duration
    /// For a connection or an echo. At most `timeout`.
    public let connectTimeout: Duration
    /// For the whole probe.
    public let timeout: Duration
    /// The interval, but at most five seconds. What follows a failure goes by this, so that it is as quick at any interval.
    public let pace: Duration

    /// From the beginning of a probe that fails to the beginning of the one that decides.
    public var confirmation: Duration { pace / 2 }

    /// - Parameter moduleTimeout: the `timeout` that the module file gives. Of it and the target's own, the shorter one counts.
    public init(of target: Target, moduleTimeout: Duration? = nil, defaults: RosterTiming) {
        let usual: Duration = defaults.urlInterval.flatMap { target.isURL ? $0 : nil } ?? defaults.interval
        interval = target.intervalMilliseconds == 0 ? usual : .milliseconds(target.intervalMilliseconds)
        pace = min(interval, defaults.longestPace)
        let own: Duration? = target.timeoutMilliseconds == 0 ? nil : .milliseconds(target.timeoutMilliseconds)
        if target.module.isEmpty || target.module.hasPrefix(Target.builtInPrefix) {
            let response = own ?? defaults.timeout ?? max(defaults.second * 5, defaults.interval / 2)
            connectTimeout = own ?? min(defaults.connectPatience, response)
            timeout = target.module.isEmpty && target.probe != .http ? connectTimeout : response
        } else {
            // The default is that of blackbox_exporter under Prometheus's default scrape timeout.
            timeout = [own, moduleTimeout].compactMap { $0 }.min() ?? defaults.second * 19 / 2
            connectTimeout = timeout
        }
    }
}

extension Target {
    private static let urlSchemes: [String] = ["http://", "https://", "ws://", "wss://"]

    /// Decided without the module file, because the leader must know each prober's interval, and may have another file.
    var isURL: Bool {
        module.isEmpty ? probe == .http : Target.urlSchemes.contains { address.utf8.starts(with: $0.utf8) { $0 | 0x20 == $1 } }
    }
}

extension RosterTiming {
    var longestPace: Duration { second * 5 }
}
