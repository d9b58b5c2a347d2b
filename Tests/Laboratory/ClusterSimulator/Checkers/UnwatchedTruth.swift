import ClusterHealth
import RaftCore

/// A round tells of a time without a view when there was one, and of no other.
///
/// Monotonic clocks that stand still or drift make any answer right, so it looks only at runs without them.
struct UnwatchedTruth {
    /// How many milliseconds a round's wall time has been off, at most. `WallTruth` checks that.
    var wallError: Int64 = 0
    /// Nil in a run whose monotonic clocks are wrong.
    private let threshold: Int64?
    /// How much later than a round was proposed a node may have heard of it.
    private let tolerance: Int64

    /// - Parameter threshold: gaps up to here are a change of leader.
    init(threshold: Duration, tolerance: Int64, hasTrueRates: Bool) {
        self.threshold = hasTrueRates ? threshold.wholeNanoseconds : nil
        self.tolerance = tolerance
    }

    /// - Parameters:
    ///   - since: when the round before it was proposed, in true time.
    ///   - served: up to which age the leader could serve the view before it.
    ///   - view: with that round applied.
    func proposed(_ round: HealthRound, by id: NodeID, since: Int64?, served: Duration = .zero, _ view: ClusterHealthView, at now: Int64)
        throws(Violation)
    {
        guard let threshold, let since else { return }
        let gap = now - since
        let tolerance = self.tolerance + 2 * wallError * RunPlan.millisecond
        func fail(_ words: String) -> Violation {
            Violation("unwatched", "a round of \(id), \(gap / RunPlan.millisecond) ms after the one before, tells \(words)")
        }
        guard let told = round.unwatched else {
            guard gap > max(threshold * 2, served.wholeNanoseconds) + tolerance else { return }
            throw fail("of no time without a view")
        }
        let length = Int64(told.milliseconds) * RunPlan.millisecond
        // The leader before has told of a time without a view, and has ended before it had a view itself. So that time goes on.
        let goesOn = view.unwatched.last.map { $0.to == view.wallTime } ?? false
        guard gap + tolerance > threshold || goesOn else { throw fail("of \(told.milliseconds) ms without a view") }
        guard length < gap + threshold + tolerance, length * 2 + tolerance > gap else {
            throw fail("of \(told.milliseconds) ms without a view")
        }
    }
}
