/// Why a failure may concern only this prober, although the target serves its clients.
///
/// One probe cannot tell. But a target that has been up was probed in the same way, so its failure counts. For any other listed target,
/// the failure is no result. A one-off probe has no history, and reports the failure.
public enum FailureDoubt: Equatable, Sendable {
    /// This machine has no route to the target's IPv6 address.
    case noIPv6Route
    /// A pooler has no server for the probes. It keeps a pool for each database and user, and the other pools may work.
    case ownPool
}

extension ProbeResult {
    /// The result for a target that has never been up: a failure with a `doubt` becomes no result.
    public var withoutDoubtfulFailure: ProbeResult {
        guard let doubt else { return self }
        var result: ProbeResult = self
        result.outcome = .noResult(.doubtful(doubt, detail))
        result.scene = nil
        return result
    }
}
