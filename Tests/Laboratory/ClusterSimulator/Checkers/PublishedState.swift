import ClusterHealth
import NodeReplica
import RaftCore

/// The state that a node publishes is its present one, and `ready` is true: the node has applied everything that was committed when its
/// process started.
struct PublishedState {
    private var processes: [NodeID: Process] = [:]

    private struct Process {
        /// The last index that was committed anywhere when the process started.
        var committedAtStart: UInt64
        var isReady = false
    }

    mutating func started(_ id: NodeID, _ ledger: Ledger) { processes[id] = Process(committedAtStart: ledger.committedIndex) }

    /// A node has taken an input, and its readers have this state.
    ///
    /// - Parameter newestTerm: of all leaders.
    mutating func looked(
        _ state: ReplicaSnapshot, of id: NodeID, _ standing: Machine.Standing, _ node: SimulatedNode, newestTerm: Term
    ) throws(Violation) {
        let status = state.status
        // A vote changes the term, and readers hear of that with the next news.
        guard status.id == id, status.term <= standing.term, status.leader == standing.leader, state.appliedIndex == standing.applied else {
            throw Violation(
                "published-state",
                "\(id) publishes term \(status.term), leader \(words(status.leader)), applied \(state.appliedIndex); true "
                    + "are \(standing.term), \(words(standing.leader)), \(standing.applied)")
        }
        try checkRole(status, of: id, standing)
        guard processes[id]?.isReady != state.caughtUp else { return }
        processes[id]?.isReady = state.caughtUp
        // The leader of an old term does not know what others have committed since.
        guard state.caughtUp, standing.term >= newestTerm, let known = processes[id]?.committedAtStart else { return }
        guard standing.applied.rawValue < known else { return }
        throw Violation("published-state", "\(id) calls itself ready at \(standing.applied), \(known) were committed when it started")
    }

    private func checkRole(_ status: RaftStatus, of id: NodeID, _ standing: Machine.Standing) throws(Violation) {
        let own = status.membership?.member(id)
        let isTrue =
            switch status.role {
            case .leader: standing.isLeader && standing.leader == id
            case .learner: !standing.isLeader && own?.role == .learner
            case .follower: !standing.isLeader && own?.role != .learner
            // A voter whose removal is not committed yet may campaign as well.
            case .preCandidate, .candidate:
                !standing.isLeader && standing.leader == nil && (own?.role == .voter || standing.last > standing.commit)
            }
        guard isTrue else { throw Violation("published-state", "\(id) calls itself \(status.role), which it is not") }
        let tolerance = status.failureTolerance
        guard (tolerance != nil) == standing.isLeader else {
            throw Violation("published-state", "\(id) publishes a failure tolerance of \(String(describing: tolerance)) as \(status.role)")
        }
    }

    private func words(_ leader: NodeID?) -> String { leader.map { "\($0)" } ?? "none" }
}
