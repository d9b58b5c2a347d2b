public import ClusterHealth
public import StatusDocuments

/// What the leader's own probes of a target have measured. The Raft log holds no measurements, so the figures in alerts come from here.
public struct OwnProbes: Sendable {
    let recent: RecentProbes
    let certificates: ShownCertificates?
    let thresholds: WarningThresholds
    /// Why the latest probe failed, or nil if it did not fail.
    let cause: PresentCause?
    /// The text for the warning `fallback`, such as `fails at 10.0.2.4 (status 503); 1 of 2 addresses works`.
    let fallback: String?

    /// Looks up the leader's own probes of a target. It returns nil if no probe of the target has finished yet.
    public typealias Lookup = @Sendable (TargetID, Target) -> OwnProbes?

    public init(
        recent: RecentProbes, certificates: ShownCertificates?, thresholds: WarningThresholds, cause: PresentCause? = nil,
        fallback: String? = nil
    ) {
        self.fallback = fallback
        self.cause = cause
        self.recent = recent
        self.certificates = certificates
        self.thresholds = thresholds
    }

    var certificateExpiry: WallTime? { certificates.map { WallTime(milliseconds: $0.earliest.expiry * 1_000) } }
}
