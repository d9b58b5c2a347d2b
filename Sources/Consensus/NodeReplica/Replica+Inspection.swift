package import ClusterHealth
package import RaftCore

// Read-only access to a replica's internals, for the simulator and the tests.

extension Replica {
    /// A summary of the Raft core's state.
    package var inspection: RaftNode.Inspection { raft.inspection }

    /// The view, with all entries through the applied index.
    package var inspectedView: ClusterHealthView { view }

    package var inspectedTime: AgreedTime? { wallClock.agreed }

    /// The last entry applied to the view.
    package var inspectedAppliedIndex: LogIndex { appliedIndex }

    /// The term of an entry in memory; nil where there is none.
    package func inspectedTerm(at index: LogIndex) -> Term? { raft.inspectedTerm(at: index) }

    /// The appends and snapshot chunks that are in flight to the peers.
    package var inspectedWindow: RaftNode.Window { raft.inspectedWindow }

    /// The index through which a peer's log is known to match this leader's. Nil on other nodes, and for an unknown peer.
    package func inspectedMatch(of peer: NodeID) -> LogIndex? { raft.inspectedMatch(of: peer) }

    /// An entry in memory; nil where there is none.
    package func inspectedEntry(at index: LogIndex) -> LogEntry? { raft.inspectedEntry(at: index) }
}
