/// The minimum that a member's store must contain: all entries through `index`, and a term of at least `term`.
///
/// The member has acknowledged those entries and they are committed, so no later leader can replace them. A store below its floor was
/// rolled back (it "went back"): it is an old copy, or its disk has lost confirmed writes. A node with such a store could vote twice in one
/// term, so it must heal before it votes again (`RaftNode+Healing.swift`).
public struct StoreFloor: Equatable, Sendable {
    public var index: LogIndex
    public var term: Term

    public init(index: LogIndex, term: Term) {
        self.index = index
        self.term = term
    }

    /// Combines two floors of the same member, taking the greater index and the greater term.
    public func raised(by other: StoreFloor?) -> StoreFloor {
        guard let other else { return self }
        return StoreFloor(index: max(index, other.index), term: max(term, other.term))
    }
}

extension RaftNode {
    /// The floor of each voter that has acknowledged entries to this leader. Empty on any other node.
    public var floors: NodeMap<StoreFloor> {
        var floors = NodeMap<StoreFloor>()
        guard let state = role.leading else { return floors }
        for voter in voters {
            let match = voter == id ? durableIndex : state.progress[voter]?.trustedMatch ?? .zero
            if match > .zero { floors[voter] = StoreFloor(index: min(match, commitIndex), term: term) }
        }
        return floors
    }

    /// Stops this node from voting and campaigning until `release` is called.
    public mutating func holdBack() { isHeldBack = true }

    /// Lets this node vote and campaign again after `holdBack`.
    public mutating func release(now: MonotonicInstant) {
        guard isHeldBack else { return }
        isHeldBack = false
        deadlineReached(now: now)
        if leader == nil { campaignInTurn(slot: RaftNode.firstCampaignSlot) }
    }
}
