import ClusterHealth
import WatchList

extension OptionTable {
    /// The options for the thresholds of the targets' warnings. A target can override each one with a label.
    static let warnings: [(setting: WarningSetting, option: ConfigurationOption<String>)] = [
        warning(.unreliableFailures, "watch.unreliable-failures", "NUMBER", "6", "Failures among 60 probes that make a target unreliable"),
        warning(.slowAbove, "watch.slow-above", "DURATION", "2s", "Median latency above which a target is slow"),
        warning(
            .partialAfter, "watch.partial-after", "DURATION", "5m", "How long a target may fail for a minority of probers before a warning"),
        warning(
            .certificateWithin, "watch.certificate-within", "DURATION", "14d",
            "Remaining validity at which a certificate gets a warning (by default at most a quarter of its lifetime)"),
        warning(
            .fallback, "watch.fallback-warning", "WORD", "on", "Whether to warn when one address of a target, or its gzip, fails: `on`"),
    ]

    private static func warning(
        _ setting: WarningSetting, _ key: String, _ placeholder: String, _ standard: String, _ help: String
    ) -> (WarningSetting, ConfigurationOption<String>) {
        let option: ConfigurationOption<String> = ConfigurationOption(
            key, placeholder, default: standard, help: "\(help), or `off`. The label `\(setting.rawValue)` overrides it.",
            parse: { (text: String) throws(ValueProblem) -> String in
                guard setting.accepts(text) else { throw ValueProblem(found: "is not valid", allowed: setting.allowed) }
                return text
            })
        return (setting, option)
    }
}

extension WarningThresholds {
    static func read(_ reader: inout SettingsReader) -> WarningThresholds {
        OptionTable.warnings.filter { reader.isGiven($0.option) }.reduce(WarningThresholds()) { thresholds, warning in
            reader.value(of: warning.option).flatMap { warning.setting.applying($0.value, to: thresholds) } ?? thresholds
        }
    }
}
