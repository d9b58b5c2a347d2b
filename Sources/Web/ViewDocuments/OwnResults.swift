package import ClusterHealth
package import StatusDocuments

/// Details about targets that come from this node's own probes, and are not in the replicated view.
package protocol OwnResults: Sendable {
    /// Returns a function that looks up a target's recent latency. All its calls read the same snapshot of the probe results.
    func latencies() -> (TargetID) -> Duration?

    /// Returns a function that looks up why a target's latest probe failed. All its calls read the same snapshot of the probe results.
    func causes() -> (TargetID) -> PresentCause?
    /// Which of the target's checks have no effect, and why; nil if all are effective.
    func ignoredChecks(of target: Target) -> String?

    /// A sentence for each of a target's warnings, as its alert says it.
    func text(of warnings: TargetWarnings, _ target: Target, id: TargetID, at now: WallTime) -> String

    func explain(_ document: inout TargetDocument, _ target: Target, id: TargetID, isProbedHere: Bool)
}
