public import RaftCore

/// The former members whose removal this node has applied.
///
/// Call `applied(_:)` with every applied configuration. If one were skipped, a member that was only in that configuration would be missed.
/// After a start, the list is rebuilt from the configurations that are still in the store, so a removal whose entries have been compacted
/// is forgotten.
public struct RemovedMembers: Equatable, Sendable {
    /// The incarnations of the former members, newest last. Only committed changes count.
    public private(set) var incarnations: [NodeID] = []
    private var membership: Membership?

    /// The maximum number of removed members that are remembered.
    public static let maximum = 64

    init() {}

    /// Rebuilds the list at a start, from the stored entries that the snapshot covers and then from the snapshot's configuration.
    init(recovered: RecoveredState, applied: Membership?) {
        let end = recovered.snapshot?.position.index ?? .zero
        for entry in recovered.entries.prefix(while: { $0.index <= end }) {
            if case .membership(let former) = entry.content { self.applied(former) }
        }
        if let applied { self.applied(applied) }
    }

    /// Records the members that a newly applied configuration has removed.
    mutating func applied(_ next: Membership) {
        let gone = (membership?.members ?? []).map(\.id).filter { next.member($0) == nil }
        membership = next
        incarnations = (incarnations.filter { !gone.contains($0) && next.member($0) == nil } + gone).suffix(RemovedMembers.maximum)
    }
}
