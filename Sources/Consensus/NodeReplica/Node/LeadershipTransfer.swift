import ClusterHealth
import RaftCore
import WireFormat

/// An operator's transfer of leadership, on the node that was asked. It alone decides what the operator is told.
///
/// The former leader's reply says only whether it has stepped down, which is before the election, and the reply can be lost. So the result
/// is the leader that this node follows in a later term.
struct LeadershipTransfer: Equatable, Sendable {
    let ticket: UInt64
    /// When to decide with what is known.
    private(set) var deadline: MonotonicInstant
    /// What the former leader has replied, or why there is no reply. Nil while this node waits for it.
    var reply: OperatorOutcome?
    /// Nil for any other voter.
    private let target: NodeID?
    private let formerLeader: NodeID?
    private let formerTerm: Term
    /// The voters that did not keep up before. Nil under a leader before 0.5.0, which does not say so.
    private let excused: [NodeID]?
    /// The wanted voter, once it has won.
    private var winner: NodeID?

    /// A voter may have failed during the election, and would never follow the winner.
    private static let longestWaitForVoters: Duration = .seconds(5)

    init(ticket: UInt64, to target: NodeID?, from state: ReplicaSnapshot, deadline: MonotonicInstant) {
        self.ticket = ticket
        self.target = target
        self.deadline = deadline
        formerLeader = state.status.leader
        formerTerm = state.status.term
        excused = state.tolerance?.faults?.lagging
    }

    /// - Returns: nil while the operator must wait, which is never after the `deadline`.
    mutating func outcome(in state: ReplicaSnapshot, at now: MonotonicInstant) -> OperatorOutcome? {
        let elected: NodeID? = state.status.term > formerTerm ? state.status.leader : nil
        let words: OperatorWords = OperatorWords(membership: state.status.membership)
        if winner == nil, let elected, isWanted(elected) {
            winner = elected
            deadline = min(deadline, now + Self.longestWaitForVoters)
        }
        let isLate: Bool = now >= deadline
        if let winner {
            guard winner == elected else { return .unknown("\(words.name(of: winner)) took over, but leads no more. \(Self.advice)") }
            return isLate || votersFollow(in: state) ? .done(nil) : nil
        }
        // Every version refuses in these words to hand over to itself. So they show that the leader responds, and is not handing over.
        let stays: OperatorOutcome = words.outcome(.transferRefused(.noSuchVoter), of: .transferLeadership(formerLeader))
        switch reply {
        case nil:
            return isLate ? .unknown(OperatorWords.timeIsUp) : nil
        case .refused where target == formerLeader && reply == stays:
            return .done(nil)
        case .refused, .unavailable:
            return reply
        case .unknown:
            return isLate || elected != nil ? reply : nil
        case .done, .ended:
            guard let elected else {
                return isLate ? .unknown("the leader has stepped down, and this node knows of no new one yet. \(Self.advice)") : nil
            }
            let loser: String = target.map(words.name(of:)) ?? "the chosen voter"
            return .refused("\(loser) did not take over, and \(words.name(of: elected)) was elected instead")
        }
    }

    private static let advice: String = "Run 'quorum-exporter status' before you try again"

    private func isWanted(_ node: NodeID) -> Bool { target.map { $0 == node } ?? (node != formerLeader) }

    /// A new leader refuses a command that needs a voter which has none of its entries yet.
    private func votersFollow(in state: ReplicaSnapshot) -> Bool {
        guard let excused else { return true }
        return state.tolerance?.faults?.lagging.allSatisfy(excused.contains) ?? false
    }
}
