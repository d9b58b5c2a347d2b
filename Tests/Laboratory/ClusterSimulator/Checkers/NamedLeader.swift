import NodeReplica
import RaftCore

/// The leader that a node names is the one that speaks to it, and has done so lately. `quorum_raft_has_leader` rests on that.
struct NamedLeader {
    /// The leader that each process has heard last.
    private var heard: [NodeID: Heard] = [:]

    private struct Heard {
        var leader: NodeID
        var at: MonotonicInstant
    }

    mutating func started(_ id: NodeID) { heard[id] = nil }

    /// - Parameter isOnCopy: its store went back, so it may follow no leader yet.
    mutating func stepped(
        _ id: NodeID, _ input: ReplicaInput, to after: Machine.Standing, local: MonotonicInstant, electionTimeout: Duration,
        isOnCopy: Bool = false
    ) throws(Violation) {
        switch input {
        case .received(let message, _, let sender):
            guard message.term == after.term else { return }
            switch message.body {
            case .append, .heartbeat, .snapshotChunk: break
            default: return
            }
            heard[id] = Heard(leader: sender, at: local)
            guard after.leader != sender, after.leader != nil || !isOnCopy else { return }
            throw Violation("named-leader", "\(id) hears leader \(sender) of its term, and names \(words(after.leader))")
        case .receiving(let sender): if heard[id]?.leader == sender { heard[id]?.at = local }
        case .deadline:
            guard let leader = after.leader, leader != id else { return }
            guard let last = heard[id], last.leader == leader else {
                throw Violation("named-leader", "\(id) names \(leader), which has not led it")
            }
            guard local - last.at > electionTimeout * 2 else { return }
            throw Violation("named-leader", "\(id) names \(leader), silent for \(local - last.at)")
        default: return
        }
    }

    private func words(_ leader: NodeID?) -> String { leader.map { "\($0)" } ?? "none" }
}
