import RaftCore
import WireFormat

/// A large frame that is arriving from the leader. No view exists until it is there, so a follower asks whether it is worth the wait.
///
/// When the rest will take long, the follower sends padding to the other voters. If a majority without the leader gets that clearly faster,
/// the leader's link is to blame, and the follower abandons it. On links that are all narrow, a successor would be just as slow.
struct LeaderLink: Equatable, Sendable {
    let connection: ConnectionID
    let term: Term
    private let first: PartialFrame
    private let since: MonotonicInstant
    private(set) var state: State = .measuring

    enum State: Equatable, Sendable {
        case measuring
        /// The padding is clearly faster if it has arrived by the deadline.
        case comparing(sentAt: MonotonicInstant, deadline: MonotonicInstant)
        case staying
        case abandoned
    }

    enum Step: Equatable {
        case pad(bytes: Int)
        case abandon
    }

    /// In election timeouts: how long the rate is measured, and the longest wait that is better than an election.
    private static let (measuringTime, tolerableWait): (Int, Int) = (2, 5)
    /// The padding has at most this share of the frame's bytes, and at most so many.
    private static let (paddingDivisor, mostPaddingBytes): (Int, Int) = (4, 1 << 20)

    init(_ part: PartialFrame, on connection: ConnectionID, term: Term, at now: MonotonicInstant) {
        (first, self.connection, self.term, since) = (part, connection, term, now)
    }

    /// - Parameters:
    ///   - followers: how many share the leader's uplink.
    ///   - isDelivered: whether a majority without the leader has all that was sent until an instant.
    mutating func received(
        _ part: PartialFrame, followers: Int, electionTimeout: Duration, at now: MonotonicInstant, isDelivered: (MonotonicInstant) -> Bool
    ) -> Step? {
        switch state {
        case .measuring:
            let (elapsed, bytes): (Duration, Int) = (now - since, part.received - first.received)
            guard elapsed >= electionTimeout * LeaderLink.measuringTime, bytes > 0 else { return nil }
            guard elapsed * (part.length - part.received) / bytes > electionTimeout * LeaderLink.tolerableWait else { return nil }
            // Twice what the leader's whole uplink has carried.
            let clearlyMore: Int = 2 * followers * bytes
            let padding: Int = min(clearlyMore, part.length / LeaderLink.paddingDivisor, LeaderLink.mostPaddingBytes)
            state = .comparing(sentAt: now, deadline: now + elapsed * padding / clearlyMore)
            return .pad(bytes: padding)
        case .comparing(let sentAt, let deadline):
            if isDelivered(sentAt) {
                state = .abandoned
                return .abandon
            }
            if now >= deadline { state = .staying }
            return nil
        case .staying, .abandoned: return nil
        }
    }
}

extension Node {
    mutating func watchLeadersLink(_ part: PartialFrame, from sender: NodeID, on connection: ConnectionID) {
        let status: RaftStatus = published.status
        if let link = leaderLink, link.connection == connection, link.term < status.term, status.leader != nil {
            // The rest of the frame is useless now, and holds back all that the former leader has to say.
            leaderLink = nil
            emit(.close(connection, saying: nil))
            return closed(connection)
        }
        guard sender == status.leader, let membership = status.membership, membership.voters.contains(own.id) else { return }
        let others: [NodeID] = membership.voters.filter { $0 != own.id && $0 != sender }
        let needed: Int = Quorum.majority(of: membership.voters.count) - 1
        guard others.count >= max(1, needed) else { return }
        if leaderLink?.connection != connection { leaderLink = LeaderLink(part, on: connection, term: status.term, at: now) }
        let (links, instant, timeout): (LinkTable, MonotonicInstant, Duration) = (
            replica.links, now, replica.configuration.raft.electionTimeout
        )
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
