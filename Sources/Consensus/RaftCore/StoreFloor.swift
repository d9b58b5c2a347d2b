/// A promise of a member's store that cannot be taken back: it holds all entries through an index, and has known a term.
///
/// The entries were committed when the member acknowledged them, so no later leader can replace them. A store below its floor is an older
/// copy, or its disk has lost confirmed writes. Such a node could vote twice, so it must heal before it takes part.
public struct StoreFloor: Equatable, Sendable {
    public var index: LogIndex
    public var term: Term

    public init(index: LogIndex, term: Term) {
        self.index = index
        self.term = term
    }

    /// The stronger one of two promises of the same member.
    public func raised(by other: StoreFloor?) -> StoreFloor {
        guard let other else { return self }
        return StoreFloor(index: max(index, other.index), term: max(term, other.term))
    }
}

extension RaftNode {
    /// The floors of the voters, as far as they have acknowledged entries to this leader. Empty on any other node.
    public var floors: NodeMap<StoreFloor> {
        var floors = NodeMap<StoreFloor>()
        guard let state = role.leading else { return floors }
        for voter in voters {
            let match = voter == id ? durableIndex : state.progress[voter]?.trustedMatch ?? .zero
            if match > .zero { floors[voter] = StoreFloor(index: min(match, commitIndex), term: term) }
        }
        return floors
    }

    /// Neither votes nor campaigns from now on, until `release`.
    public mutating func holdBack() { isHeldBack = true }

    /// May vote and campaign again.
    public mutating func release(now: MonotonicInstant) {
        guard isHeldBack else { return }
        isHeldBack = false
        deadlineReached(now: now)
        if leader == nil { campaignInTurn(slot: RaftNode.firstCampaignSlot) }
    }
}
