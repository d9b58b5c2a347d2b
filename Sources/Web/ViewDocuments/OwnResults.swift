package import ClusterHealth
package import StatusDocuments

/// What this node knows of targets from its own probes, which no view has.
package protocol OwnResults: Sendable {
    /// The recent latency of each target, from one copy of the results.
    func latencies() -> (TargetID) -> Duration?

    /// Why each target's latest probe has failed, from one copy of the results.
    func causes() -> (TargetID) -> PresentCause?
    /// Which of the target's checks have no effect, and why; nil if all are effective.
    func ignoredChecks(of target: Target) -> String?

    /// A sentence for each of a target's warnings, as its alert says it.
    func text(of warnings: TargetWarnings, _ target: Target, id: TargetID, at now: WallTime) -> String

    func explain(_ document: inout TargetDocument, _ target: Target, id: TargetID, isProbedHere: Bool)
}
