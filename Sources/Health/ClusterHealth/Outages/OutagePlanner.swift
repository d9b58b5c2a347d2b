/// Runs on the leader, and plans each `OutageRound`.
///
/// After a pass over all open outages that has found nothing to note, it examines only those whose result can change with time or with a
/// response to an `Inquiry`. It does so until the `OutageInputs` or the outline of a report change.
public struct OutagePlanner: Equatable, Sendable {
    private var rest: Rest?

    private struct Rest: Equatable, Sendable {
        var inputs: OutageInputs
        let outlines: [TargetReport]
        /// The targets that every round must examine, ascending.
        let restless: [TargetID]
    }

    public init() {}

    /// The same result as `OutageRound(after:holds:reports:at:)`.
    ///
    /// - Parameter outlines: the `outline` of each of `reports`.
    public mutating func plan(
        after view: ClusterHealthView, holds: PageHolds, reports: [TargetReport], outlines: [TargetReport], at time: ClusterTime
    ) -> OutageRound {
        var round: OutageRound = OutageRound(holds: holds)
        let inputs: OutageInputs? = OutageInputs(view)
        // Without reports there is nothing to note, whatever the former ones said.
        if let inputs, let known = rest, known.inputs == inputs, reports.isEmpty || known.outlines == outlines {
            rest?.inputs = inputs
            round.examine(known.restless, after: view, reports: reports, at: time)
        } else {
            let restless: [TargetID] = round.examine(nil, after: view, reports: reports, at: time)
            rest = round.notes.isEmpty ? inputs.map { Rest(inputs: $0, outlines: outlines, restless: restless) } : nil
        }
        return round
    }
}
