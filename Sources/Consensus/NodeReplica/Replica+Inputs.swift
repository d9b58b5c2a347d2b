import ClusterHealth
import RaftCore

extension Replica {
    mutating func received(_ message: Message, health: HealthAttachment?, from sender: NodeID) {
        contact(sender, roundTrip: nil)
        if case .heartbeatReply(let reply) = message.body, message.term == raft.currentTerm, raft.isLeader, isMember(sender) {
            let sentAt: MonotonicInstant? = heartbeats.responded(round: reply.round, by: sender, at: now, counters: &counters)
            if let clock = health?.clock { wallClock.heard(clock, from: sender, sentAt: sentAt, at: now) }
            if let health { note(health, of: sender) }
        }
        raft.receive(message, from: sender, now: now)
        if case .heartbeat = message.body, message.term == raft.currentTerm {
            age.heardLeader(in: message.term)
            told(health?.tolerance)
            if let clock = health?.clock { wallClock.told(clock, at: now, own: moment.wall) }
        }
        if let digest = health?.digest { take(digest, of: message, from: sender) }
        if let news = health?.history, message.term == raft.currentTerm, raft.isLeader ? isMember(sender) : raft.currentLeader == sender {
            history.received(news, from: sender, view, at: appliedIndex, now: now)
        }
    }

    private mutating func told(_ tolerance: FailureTolerance?) {
        if tolerance != toldTolerance {
            toldTolerance = tolerance
            isStale = true
        }
    }

    /// The failure tolerance as the leader sees it, whether the leader is this node or another. Nil without a leader, and if the leader's
    /// version does not report it.
    var tolerance: FailureTolerance? {
        guard let reach = raft.quorumReach else { return toldTolerance }
        return FailureTolerance(ofQuorum: reach.tolerance, ofTargets: planners?.tolerance, faults: reach.faults)
    }

    private mutating func note(_ health: HealthAttachment, of member: NodeID) {
        planners?.note(health, of: member, at: moment.monotonic)
        guard let report = health.report, report.observer == member else { return }
        for (other, seen) in report.observations where seen != .noOpinion {
            raft.reported(by: member, hears: seen == .reaching, member: other, now: now)
        }
    }

    /// Whether a node is a member. Contact times and health reports are kept only for members. Anybody can connect under any number of IDs,
    /// so records for non-members would grow without bound.
    private func isMember(_ node: NodeID) -> Bool { raft.membership?.member(node) != nil }

    mutating func contact(_ peer: NodeID, roundTrip: Duration?) {
        observer.contact(peer, at: now)
        if isMember(peer) { lastContact[peer] = moment.wall }
        guard let roundTrip else { return }
        links.measured(peer, roundTrip: roundTrip, at: now)
        raft.measured(roundTrip: quorumDistance)
    }

    /// The longest round trip that this node depends on: either to its leader, or to the farthest voter that it needs for a majority if one
    /// nearer voter fails.
    private var quorumDistance: Duration {
        let leader: NodeID? = raft.currentLeader
        let since: MonotonicInstant = now + configuration.raft.electionTimeout * -Replica.timeoutsWithoutRoundTrip
        let voters: [NodeID] = raft.membership?.voters ?? []
        let nearest: [Duration] = voters.compactMap { links.distance(of: $0, since: since) }.sorted()
        let toLeader: Duration? = leader.flatMap { links.distance(of: $0, since: since) }
        return max(nearest.prefix(Quorum.majority(of: voters.count)).last ?? .zero, toLeader ?? .zero)
    }

    /// `quorumDistance` ignores a voter that has responded to no ping for this many election timeouts.
    private static let timeoutsWithoutRoundTrip: Int = 4

    mutating func receiving(from peer: NodeID) {
        contact(peer, roundTrip: nil)
        raft.receiving(from: peer, now: now)
    }

    mutating func linkOpened(_ peer: NodeID, boot: BootID, direction: LinkDirection) {
        isStale = true
        take(links.opened(peer, boot: boot, direction: direction), of: peer)
        observer.connected(peer, at: now)
        if direction == .outbound { raft.peerConnected(peer, now: now) }
    }

    mutating func linkClosed(_ peer: NodeID, boot: BootID, direction: LinkDirection) {
        take(links.closed(peer, boot: boot, direction: direction), of: peer)
        if !isMember(peer), peer != raft.currentLeader { links.forget(peer) }
    }

    mutating func dialRefused(_ peer: NodeID) {
        observer.dialRefused(peer, at: now)
        take(links.refused(peer), of: peer)
    }

    mutating func take(_ news: LinkTable.News, of peer: NodeID) {
        isStale = true
        switch news {
        case .nothing: break
        case .disconnected: observer.disconnected(peer, at: now)
        case .processGone:
            observer.disconnected(peer, at: now)
            observer.dialRefused(peer, at: now)
            raft.processGone(peer, slot: campaignSlot, now: now)
        }
    }

    /// After a leader's crash, the voters campaign in order of rank. This is how long this node waits for each voter that comes before it,
    /// so that this voter's campaign has time to reach all nodes.
    ///
    /// The wait is four times the sum of a round trip and a write, at least 20 ms, and at most a quarter of the election timeout.
    private var campaignSlot: Duration {
        let measured = (links.slowestRoundTrip + counters.syncDuration.upperBound(ofQuantile: 0.99)) * 4
        return min(max(.milliseconds(20), measured), configuration.raft.electionTimeout / 4)
    }

    mutating func woke(after duration: Duration) {
        age.woke(after: duration, at: now)
        wallClock.woke(after: duration)
        // The round trips of the heartbeats in flight would leave out the suspension.
        heartbeats.reset()
    }

    mutating func measured(_ sample: HealthSample) {
        reports.measured(sample)
        stampAgain()
    }

    /// Rebuilds this node's sample from the last measurement. Call it when the Raft state or a flag that the sample reports has changed.
    mutating func stampAgain() {
        guard let sample = reports.stamp(raft, appliedIndex: appliedIndex) else { return }
        planners?.note(HealthAttachment(sample: sample), of: id, at: moment.monotonic)
    }

    mutating func bootstrap(_ membership: Membership) {
        do {
            try raft.bootstrap(membership, now: now)
        } catch {
            // A leader's entries arrived first, so this node has joined that leader's cluster and needs no bootstrap.
        }
    }

    /// Begins a graceful shutdown. The next heartbeat reply announces that the stop is deliberate, and a leader hands over.
    mutating func stop() {
        reports.announceStop()
        stampAgain()
        guard raft.isLeader else { return }
        do {
            try raft.transferLeadership(to: nil, now: now)
        } catch {
            effects.append(.transferRefused(error))
        }
    }
}
