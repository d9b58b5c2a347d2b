import ClusterHealth
import ProbeOptions
import ProbeRuntime

/// A kind of probe that a target's labels can change.
protocol CheckedKind: ProbeKind {
    var usableChecks: [Target.Check] { get }
    var verifiesCertificates: Bool { get }

    /// Returns a copy of this probe with the target's checks applied.
    func applying(_ checks: TargetChecks) -> Self
}
