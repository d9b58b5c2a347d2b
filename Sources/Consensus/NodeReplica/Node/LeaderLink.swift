import RaftCore
import WireFormat

/// Watches a large frame that is arriving from the leader, and decides whether the leader's link is too slow. The view may stall until the
/// frame has arrived.
///
/// If the rest of the frame will take long, the follower tests its other links by sending filler bytes (padding) to the other voters. If
/// the padding travels clearly faster than the frame, to enough voters for a majority without the leader, then the leader's link is to
/// blame, and the follower abandons the leader. If all links are slow, the follower keeps waiting, because a new leader would be just as
/// slow.
struct LeaderLink: Equatable, Sendable {
    let connection: ConnectionID
    let term: Term
    private var state: State
    private var racesLeft: Int = 3

    /// In each state, `received` is how many bytes of the frame had arrived when the state began.
    private enum State: Equatable, Sendable {
        case measuring(since: MonotonicInstant, received: Int)
        /// Padding is in flight to the other voters. Their links count as clearly faster if the padding is delivered before more than
        /// `goal` bytes of the leader's frame have arrived.
        case racing(since: MonotonicInstant, received: Int, goal: Int)
        case decided
    }

    enum Step: Equatable {
        case pad(bytes: Int)
        case abandon
    }

    /// Two durations, in election timeouts. The frame's rate is measured for `measuringTime`. If the rest of the frame will arrive within
    /// `tolerableWait`, the follower waits, because that is better than an election.
    private static let measuringTime: Int = 2
    private static let tolerableWait: Int = 5
    /// The padding is at most the frame's length divided by `paddingDivisor`, and at most `mostPaddingBytes`.
    private static let paddingDivisor: Int = 4
    private static let mostPaddingBytes: Int = 1 << 20

    init(_ part: PartialFrame, on connection: ConnectionID, term: Term, at now: MonotonicInstant) {
        self.connection = connection
        self.term = term
        state = .measuring(since: now, received: part.received)
    }

    /// Handles the frame's progress, and returns the next step, if any.
    ///
    /// - Parameters:
    ///   - followers: how many nodes share the leader's uplink.
    ///   - isDelivered: whether all that this node sent up to the given time has reached enough voters for a majority without the leader.
    mutating func received(
        _ part: PartialFrame, followers: Int, electionTimeout: Duration, at now: MonotonicInstant, isDelivered: (MonotonicInstant) -> Bool
    ) -> Step? {
        func isFarOff(since: MonotonicInstant, received: Int) -> Bool {
            (now - since) * (part.length - part.received) > electionTimeout * LeaderLink.tolerableWait * (part.received - received)
        }
        // To count as clearly faster, the padding must travel at twice the rate of the leader's whole uplink. All followers share that
        // uplink, so its rate is taken to be the frame's rate times `followers`.
        let clearly: Int = 2 * followers
        switch state {
        case .measuring(let since, let received):
            guard now - since >= electionTimeout * LeaderLink.measuringTime, part.received > received else { return nil }
            guard isFarOff(since: since, received: received) else { return nil }
            let padding: Int = min(
                clearly * (part.received - received), part.length / LeaderLink.paddingDivisor, LeaderLink.mostPaddingBytes)
            state = .racing(since: now, received: part.received, goal: part.received + padding / clearly)
            racesLeft -= 1
            return .pad(bytes: padding)
        case .racing(let since, let received, let goal):
            guard isDelivered(since) else { return nil }
            let isLeaving: Bool = part.received <= goal && isFarOff(since: since, received: received)
            // If the padding was not faster, measure again, because a lost packet may have delayed it. Give up after the third race.
            state = isLeaving || racesLeft == 0 ? .decided : .measuring(since: since, received: received)
            return isLeaving ? .abandon : nil
        case .decided: return nil
        }
    }
}

extension Node {
    mutating func watchLeadersLink(_ part: PartialFrame, from sender: NodeID, on connection: ConnectionID) {
        let status: RaftStatus = published.status
        if let link = leaderLink, link.connection == connection, link.term < status.term, status.leader != nil {
            // Another leader has been elected, so close the connection. The rest of the former leader's frame is useless, and would delay
            // all later messages from that node.
            leaderLink = nil
            emit(.close(connection, saying: nil))
            return closed(connection)
        }
        guard sender == status.leader, let membership = status.membership, membership.voters.contains(own.id) else { return }
        let others: [NodeID] = membership.voters.filter { $0 != own.id && $0 != sender }
        let needed: Int = Quorum.majority(of: membership.voters.count) - 1
        guard others.count >= max(1, needed) else { return }
        if leaderLink?.connection != connection { leaderLink = LeaderLink(part, on: connection, term: status.term, at: now) }
        let links: LinkTable = replica.links
        let instant: MonotonicInstant = now
        let timeout: Duration = replica.configuration.raft.electionTimeout
        let step: LeaderLink.Step? = leaderLink?.received(
            part, followers: membership.members.count - 1, electionTimeout: timeout, at: instant
        ) {
            sentAt in others.count { links.deliveredThrough($0) ?? sentAt > sentAt } >= needed
        }
        switch step {
        case .pad(let bytes): for other in others { emit(.send(.padding(bytes), to: other)) }
        case .abandon:
            let leader: String = name(of: sender) ?? "the leader"
            emit(
                .tell(
                    .warning, "the link to \(leader) is much slower than those between the other voters, so this node seeks another leader")
            )
            hand(.leaderAbandoned)
        case nil: break
        }
    }
}
