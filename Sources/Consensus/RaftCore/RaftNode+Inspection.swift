// Read-only access to a node's internals, for the simulator and the tests.

extension RaftNode {
    /// A summary of the node's state that is cheap enough to take after every input.
    package struct Inspection: Equatable, Sendable {
        package var hardState: HardState
        package var isLeader: Bool
        package var leader: NodeID?
        package var commitIndex: LogIndex
        package var handedOutIndex: LogIndex
        package var firstLogIndex: LogIndex
        package var lastLogIndex: LogIndex
        /// The index through which the node believes its log to be durable.
        package var durableIndex: LogIndex
        package var uncommittedBytes: Int
        package var writesInFlight: Int
        package var leadershipChecksWaiting: Int
        package var electionsStarted: UInt64
        package var isTransferring: Bool
    }

    package var inspection: Inspection {
        Inspection(
            hardState: hardState, isLeader: role.isLeader, leader: leader, commitIndex: commitIndex, handedOutIndex: handedOutIndex,
            firstLogIndex: log.firstIndex, lastLogIndex: log.lastIndex, durableIndex: durableIndex,
            uncommittedBytes: role.leading?.uncommittedBytes ?? 0, writesInFlight: writesInFlight.count,
            leadershipChecksWaiting: role.leading?.leadershipChecks.count ?? 0, electionsStarted: counters.electionsStarted,
            isTransferring: isTransferring)
    }

    /// What a leader has in flight. Each number is the maximum over all peers.
    package struct Window: Equatable, Sendable {
        package var messages = 0
        /// The size of the entries in flight, without the newest append. The limit is checked before each append is sent, so the newest
        /// append may take the total above the limit.
        package var bytesBeforeNewest = 0
        /// The number of snapshot chunks in flight.
        package var chunks = 0
    }

    package var inspectedWindow: Window {
        var window = Window()
        guard let state = role.leading else { return window }
        for (_, progress) in state.progress {
            switch progress.mode {
            case .probe: break
            case .replicate(let inflight):
                window.messages = max(window.messages, inflight.count)
                window.bytesBeforeNewest = max(window.bytesBeforeNewest, inflight.dropLast().reduce(0) { $0 + $1.bytes })
            case .snapshot(let transfer): window.chunks = max(window.chunks, transfer.chunksInFlight)
            }
        }
        return window
    }

    /// The index through which a peer's log is known to match this leader's. Nil on other nodes, and for an unknown peer.
    package func inspectedMatch(of peer: NodeID) -> LogIndex? { role.leading?.progress[peer]?.match }

    /// The term of an entry in memory; nil where there is none.
    package func inspectedTerm(at index: LogIndex) -> Term? { log.term(at: index) }

    /// An entry in memory; nil where there is none.
    package func inspectedEntry(at index: LogIndex) -> LogEntry? { log.entry(at: index) }
}
