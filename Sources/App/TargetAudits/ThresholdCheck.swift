package import ClusterHealth
import DocumentFiles
package import ExporterConfiguration
import ProbeKinds
import WatchList

/// Finds targets whose probes time out before they count as slow. A response time that the user accepts would then be an outage.
package struct ThresholdCheck: Sendable {
    let timing: TargetSetTiming
    let thresholds: WarningThresholds
    /// The node's default delays before an alert, such as `--alert.for`. `TargetAudit` compares the targets' own delays with them.
    private(set) var holds: PageHolds = PageHolds()

    private static let maximumLines: Int = 20

    package init(timing: TargetSetTiming = .standard, thresholds: WarningThresholds = WarningThresholds()) {
        self.timing = timing
        self.thresholds = thresholds
    }

    /// Returns at most `maximumLines` warnings. Targets with the same warning share one line, which names the first of them.
    func warnings(about targets: [Target], _ modules: ModuleSet) -> [String] {
        var causes: [(text: String, first: String, count: Int)] = []
        for target in targets {
            guard let text = cause(for: target, modules) else { continue }
            if let known = causes.firstIndex(where: { $0.text == text }) {
                causes[known].count += 1
            } else if causes.count < Self.maximumLines {
                causes.append((text, target.name, 1))
            }
        }
        return causes.map { $0.first.quoted + ($0.count > 1 ? " and \($0.count - 1) more" : "") + ": " + $0.text }
    }

    private func cause(for target: Target, _ modules: ModuleSet) -> String? {
        let label: String = WarningSetting.slowAbove.rawValue
        let hasLabel: Bool = target.labels.contains { $0.isSetting && $0.name == label && WarningSetting.slowAbove.accepts($0.value) }
        guard let usual = WarningThresholds().slowAbove, let slow = thresholds.overridden(by: target.labels).slowAbove,
            hasLabel || slow > usual, case .success(let module) = modules.module(for: target)
        else { return nil }
        let timeout: Duration = TargetTiming(of: target, moduleTimeout: module.timeout, defaults: timing).timeout
        // Some probes, such as plain TCP connections, time out even before the default of `--watch.slow-above`. The flag is not meant for
        // them, so warn about such a target only if its own label sets the threshold.
        guard slow >= timeout, hasLabel || timeout > usual else { return nil }
        let own: String = target.source.isEmpty ? "the label __watch_timeout__" : "the job's scrape_timeout"
        return "\(hasLabel ? label : "--watch.slow-above") is \(DurationText.format(slow)), but a probe fails after "
            + "\(DurationText.format(timeout)), so a slow response counts as down. "
            + "Raise \(module.timeout == timeout ? "the timeout of the module \(target.module.quoted)" : own)"
    }
}

extension ThresholdCheck {
    package init(_ configuration: NodeConfiguration) throws(HealthConfigurationError) {
        let watch: NodeConfiguration.Watch = configuration.watch
        self.init(timing: try TargetSetTiming(interval: watch.interval, timeout: watch.timeout), thresholds: watch.thresholds)
        holds = configuration.holds
    }
}
