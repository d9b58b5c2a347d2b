/// Calculates which voters a cluster can lose and keep its quorum. This calculation is behind the failure tolerance, the safety check of a
/// membership change, and the command `members can-stop`.
///
///     let reach = QuorumReach(voters: [a, b, c], faults: VoterFaults(brokenLinks: [VoterLink(b, c)]))
///     reach.survives(losing: [b])    // true
///     reach.survives(losing: [a])    // false, so `tolerance` is 0
public struct QuorumReach: Equatable, Sendable {
    public let voters: [NodeID]
    public let faults: VoterFaults

    public init(voters: [NodeID], faults: VoterFaults) {
        self.voters = voters
        self.faults = faults
    }

    /// How many voters may fail without the loss of the quorum, whichever voters they are. The value is 0 if the quorum is already lost.
    public var tolerance: Int {
        var count: Int = 0
        while survives(losing: [], andAny: count + 1) { count += 1 }
        return count
    }

    /// Whether the cluster keeps its quorum without the voters in `lost`. It does if some remaining voter can reach a majority, counting
    /// itself. Lagging voters do not count.
    ///
    /// - Parameter further: how many more voters fail, assuming the worst combination.
    public func survives(losing lost: [NodeID], andAny further: Int = 0) -> Bool {
        let remaining: [NodeID] = voters.filter { !lost.contains($0) && !faults.lagging.contains($0) }
        let majority: Int = Quorum.majority(of: voters.count)
        guard remaining.count - further >= majority else { return false }
        guard !faults.brokenLinks.isEmpty else { return true }
        guard further == 0 else { return remaining.allSatisfy { survives(losing: lost + [$0], andAny: further - 1) } }
        return remaining.contains { candidate in
            remaining.count { !faults.brokenLinks.contains(VoterLink(candidate, $0)) } >= majority
        }
    }
}

/// The faults of voters and of their links that lower the failure tolerance.
public struct VoterFaults: Equatable, Sendable {
    /// The voters that do not keep up: they do not respond to the leader, or do not store its entries in time.
    public var lagging: [NodeID]
    /// The pairs of voters that cannot reach each other, although both respond to the leader.
    public var brokenLinks: [VoterLink]

    public init(lagging: [NodeID] = [], brokenLinks: [VoterLink] = []) {
        self.lagging = lagging
        self.brokenLinks = brokenLinks
    }
}

/// The link between two voters. It has no direction, because a vote needs messages to pass both ways.
public struct VoterLink: Equatable, Sendable {
    public let lower: NodeID
    public let higher: NodeID

    public init(_ one: NodeID, _ other: NodeID) {
        lower = min(one, other)
        higher = max(one, other)
    }
}
