public import ClusterHealth

/// A threshold of a warning, as a flag or a target's label gives it.
public enum WarningSetting: String, CaseIterable, Sendable {
    case unreliableFailures = "quorum_unreliable_failures"
    case slowAbove = "quorum_slow_above"
    case partialAfter = "quorum_partial_after"
    case certificateWithin = "quorum_certificate_within"
    case fallback = "quorum_fallback_warning"

    private static let failures: ClosedRange<Int> = 3...RecentProbes.maximumCount

    /// What a value may be, in words.
    public var allowed: String {
        switch self {
        case .unreliableFailures: "a whole number from \(Self.failures.lowerBound) to \(Self.failures.upperBound), or off"
        case .slowAbove, .partialAfter, .certificateWithin: "a duration such as 1.5s, 5m or 2w, up to 365d, or off"
        case .fallback: "on or off"
        }
    }

    public func accepts(_ text: String) -> Bool { applying(text, to: WarningThresholds()) != nil }

    /// The thresholds with this setting changed to `text`; nil for a value that is not allowed.
    public func applying(_ text: String, to thresholds: WarningThresholds) -> WarningThresholds? {
        let duration: Duration? = DurationText.parse(text).flatMap { $0 > .zero && $0 <= .seconds(365 * 86_400) ? $0 : nil }
        let count: Int? = Int(text).flatMap { Self.failures.contains($0) ? $0 : nil }
        // Programs that write YAML 1.1 turn `off` into `false`.
        let isOn: Bool = ["on", "true"].contains(text.lowercased())
        let isOff: Bool = ["off", "false"].contains(text.lowercased())
        guard isOff || (self == .fallback ? isOn : self == .unreliableFailures ? count != nil : duration != nil) else { return nil }
        var changed: WarningThresholds = thresholds
        switch self {
        case .unreliableFailures: changed.unreliableFailures = count
        case .slowAbove: changed.slowAbove = duration
        case .partialAfter: changed.partialAfter = duration
        case .certificateWithin:
            changed.certificateWithin = duration
            changed.followsLifetime = false
        case .fallback: changed.warnsOfFallback = isOn
        }
        return changed
    }
}

extension WarningThresholds {
    /// These thresholds, overridden by the valid warning settings among a target's labels.
    public func overridden(by labels: [Target.Label]) -> WarningThresholds {
        labels.reduce(self) { thresholds, label in
            guard label.isSetting else { return thresholds }
            return WarningSetting(rawValue: label.name)?.applying(label.value, to: thresholds) ?? thresholds
        }
    }
}
