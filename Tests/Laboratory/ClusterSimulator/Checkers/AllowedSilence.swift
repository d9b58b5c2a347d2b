import NodeReplica
import RaftCore

/// For how long a process may put up with the silence of its leader or its majority: an election timeout, and three of them after it has
/// seen signs of a slow link.
struct AllowedSilence {
    private let electionTimeout: Duration
    private var processes: NodeMap<Signs> = NodeMap()

    private struct Signs {
        /// The peers whose last round trip took more than an eighth of the election timeout.
        var far: [NodeID] = []
        var lastSeen: MonotonicInstant?
    }

    init(electionTimeout: Duration) { self.electionTimeout = electionTimeout }

    mutating func started(_ id: NodeID) { processes[id] = Signs() }

    mutating func handedIn(_ input: ReplicaInput, to id: NodeID, at local: MonotonicInstant) {
        switch input {
        case .contact(let peer, let roundTrip?):
            guard var signs = processes[id], !signs.far.isEmpty || roundTrip * 8 > electionTimeout else { return }
            signs.far.removeAll { $0 == peer }
            if roundTrip * 8 > electionTimeout { signs.far.append(peer) }
            signs.lastSeen = local
            processes[id] = signs
        case .receiving: processes[id]?.lastSeen = local
        case .received(let message, _, _) where message.body == .heartbeatReply(HeartbeatReply(round: 0)): processes[id]?.lastSeen = local
        default: return
        }
    }

    func of(_ id: NodeID, at local: MonotonicInstant) -> Duration {
        guard let signs = processes[id], let seen = signs.lastSeen else { return electionTimeout }
        // A wait that began under these signs has ended after twice the longest limit.
        return !signs.far.isEmpty || local < seen + electionTimeout * 6 ? electionTimeout * 3 : electionTimeout
    }
}
