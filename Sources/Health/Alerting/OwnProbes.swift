public import ClusterHealth
public import StatusDocuments

/// What the leader's own probes of a target have measured. The log holds no measurements, so the figures in alerts come from here.
public struct OwnProbes: Sendable {
    let recent: RecentProbes
    let certificateExpiry: WallTime?
    let thresholds: WarningThresholds
    /// Nil unless the latest probe has failed.
    let cause: PresentCause?

    /// Nil for a target of which no probe has ended.
    public typealias Lookup = @Sendable (TargetID, Target) -> OwnProbes?

    public init(recent: RecentProbes, certificateExpiry: WallTime?, thresholds: WarningThresholds, cause: PresentCause? = nil) {
        self.cause = cause
        self.recent = recent
        self.certificateExpiry = certificateExpiry
        self.thresholds = thresholds
    }
}
