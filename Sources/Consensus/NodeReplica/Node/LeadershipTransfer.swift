import ClusterHealth
import RaftCore
import WireFormat

/// Tracks a transfer of leadership, on the node that received the operator's command. This type decides which outcome the operator is told.
///
/// The former leader's reply says only whether it has stepped down. That reply is sent before the election, and can be lost. So the outcome
/// depends on which leader this node follows in a later term.
struct LeadershipTransfer: Equatable, Sendable {
    let ticket: UInt64
    /// The latest time to respond to the operator. If the transfer is still open then, the response says what is known so far.
    private(set) var deadline: MonotonicInstant
    /// What the former leader has replied, or why there is no reply. Nil while this node waits for it.
    var reply: OperatorOutcome?
    /// The voter that should take over, or nil if any other voter will do.
    private let target: NodeID?
    private let formerLeader: NodeID?
    private let formerTerm: Term
    /// The voters that already lagged before the transfer. The response does not wait for them to follow the new leader. Nil if this node
    /// has had no heartbeat from the leader yet.
    private let excused: [NodeID]?
    /// The requested voter, once it has won the election.
    private var winner: NodeID?

    /// How long to wait for the voters to follow the winner. The limit is needed because a voter may have failed during the election.
    private static let longestWaitForVoters: Duration = .seconds(5)

    init(ticket: UInt64, to target: NodeID?, from state: ReplicaSnapshot, deadline: MonotonicInstant) {
        self.ticket = ticket
        self.target = target
        self.deadline = deadline
        formerLeader = state.status.leader
        formerTerm = state.status.term
        excused = state.tolerance?.faults?.lagging
    }

    /// The outcome to tell the operator, or nil while it is still open. It is never nil once the `deadline` has passed.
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
        // A leader of any version refuses a transfer to itself, and `stays` is that refusal. It shows that the leader is alive and is not
        // handing over. So if the operator named the current leader as the target, this refusal counts as success.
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

    /// Whether every voter keeps up with the new leader, except those in `excused`. The response waits for this, because the new leader
    /// would refuse the operator's next command if that command relied on a lagging voter.
    private func votersFollow(in state: ReplicaSnapshot) -> Bool {
        guard let excused else { return true }
        return state.tolerance?.faults?.lagging.allSatisfy(excused.contains) ?? false
    }
}
