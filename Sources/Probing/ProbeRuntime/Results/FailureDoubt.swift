/// Why a failure may concern only this prober, although the target serves its clients.
///
/// One probe cannot tell. So the probe's outcome counts for a target that has been up, and is no result for any other listed target. A
/// one-off probe has no history, and reports its outcome.
///
/// A target that has been up was usually probed in the same way. But its history follows its name, also across an edit of its address or
/// module. After such an edit, a failure that concerns only the probers takes the target down.
public enum FailureDoubt: Equatable, Sendable {
    /// This machine has no route to the target's IPv6 address.
    case noIPv6Route
    /// A pooler has no server for the probes. It keeps a pool for each database and user, and the other pools may work.
    case ownPool
}

extension ProbeResult {
    /// The result for a target that has never been up: an outcome with a `doubt` becomes no result.
    public var withoutDoubtfulOutcome: ProbeResult {
        guard let doubt else { return self }
        var result: ProbeResult = self
        result.outcome = .noResult(.doubtful(doubt, detail))
        result.scene = nil
        return result
    }
}
