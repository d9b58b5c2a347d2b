import ClusterHealth
import RaftCore
import WireFormat

extension Replica {
    mutating func note(_ fact: RaftFact) {
        isStale = true
        effects.append(.log(fact))
        switch fact {
        case .becameLeader: startLeading()
        case .steppedDown(_, let reason):
            stopLeading()
            respondToRequestsOnStepDown(reason)
        case .membershipChanged(let membership): membershipChanged(membership)
        case .departed: mayDropPeers = true
        case .leaderChanged:
            mayDropPeers = true
            toldTolerance = nil
        case .removed: effects.append(.removed)
        case .storageStalled: stampAgain()
        case .forked(let theirs, let own):
            let cause: String = "Stores went back unnoticed, so the cluster has two histories"
            effects.append(.diverged("the leader's entry \(theirs) contradicts the committed entry \(own). \(cause)"))
        case .becameFollower, .startedPreVote, .startedElection, .preVoteRefused, .logTruncated, .malformedMessage, .logCompacted,
            .snapshotSendingStarted, .snapshotReceived, .snapshotRefused, .snapshotTooLarge, .storeWentBack, .belowFloor, .entriesLost,
            .healed, .healsBesideLeader, .cannotHeal:
            break
        }
    }

    private mutating func startLeading() {
        planners = LeaderPlanners(configuration, leadingSince: now, lastView: age.lastViewAt)
        age.startedLeading()
        wallClock.startedLeading()
        digests.forgetOthers()
        stampAgain()
        if let report = reports.targetReport { observed(report) }
    }

    private mutating func stopLeading() {
        planners = nil
        age.stoppedLeading()
        heartbeats.reset()
        leadershipChecks.leadershipLost()
    }

    mutating func membershipChanged(_ membership: Membership) {
        let others = membership.members.filter { $0.id != id }
        observer.watch(members: others.map(\.id), voters: membership.voters, at: now)
        links.keep(others.map(\.id))
        lastContact.keep { peer, _ in membership.member(peer) != nil }
        planners?.keep(membership)
        connectPeers()
    }

    /// Drops the connections to peers that are no longer needed. Call it after the last messages to those peers have been sent.
    mutating func dropPeers() {
        guard mayDropPeers else { return }
        mayDropPeers = false
        if let membership = raft.membership { counters.keepHeartbeats(of: membership) }
        if peers.contains(where: { raft.membership?.member($0.id) == nil }) { connectPeers() }
    }

    /// Updates `peers`, the nodes to keep connections to. These are the other members, the nodes whose removal is not committed yet, and
    /// removed nodes that still have to be told of their removal. A leader that is being removed stays in `peers` until another node leads,
    /// because that leader needs this node's replies to commit its own removal (thesis §4.2.2).
    private mutating func connectPeers() {
        guard let membership = raft.membership else { return }
        let departing = raft.departing
        let inDoubt = raft.membersInDoubt
        let outgoing = peers.filter { peer in
            (departing.contains(peer.id) || peer.id == raft.currentLeader) && !inDoubt.contains { $0.id == peer.id }
        }
        peers = (membership.members + inDoubt).filter { $0.id != id } + outgoing.filter { membership.member($0.id) == nil }
        effects.append(.connect(peers))
    }

    /// Whether this leader may propose a round. No round may be in flight and the whole log must be applied, because a round is derived
    /// from the current view. And the leader must have heard the clocks that date the round.
    var mayPlan: Bool {
        raft.isLeader && !age.hasRoundInFlight && appliedIndex == raft.lastLogIndex && appliedTerm == raft.currentTerm
            && wallClock.hasHeardMajority(of: voters, leader: id)
    }

    /// Proposes a round when one is due.
    mutating func planRound() {
        let instant = now
        guard mayPlan, planners?.isSpaced(at: instant) ?? false else { return }
        planners?.note(HealthAttachment(report: observer.report(observer: id)), of: id, at: instant)
        wallClock.decide(voters: voters, leader: id, own: moment.wall, lastRound: view.wallTime, at: instant)
        let agreed: Moment = agreedMoment
        let time = clock.time(at: instant, wall: agreed.wall)
        // Handle planned maintenance before verdicts. Otherwise a view could show a target as down after its maintenance should have begun.
        let targetSet = planMaintenance(at: time).map { PlannedTargetSet(part: $0) } ?? (mayPlan ? planTargetSet(at: time) : nil)
        guard mayPlan else { return }
        guard var round = planners?.planRound(view, with: targetSet, holds: configuration.holds, time: time, at: agreed) else { return }
        round.unwatched = age.timeWithoutView(after: view, at: agreed)
        round.followWallTime(after: view, isGapMeasured: age.vouchesForGap(after: view, at: agreed.wall))
        round.floors = view.floors
        for (voter, floor) in raft.floors { round.floors[voter] = floor.raised(by: round.floors[voter]) }
        countElection(in: &round)
        let command = HealthRoundCoding.encode(round, targetSet: targetSet?.encoded)
        do {
            let index = try raft.propose(command, now: instant)
            clock.proposed(round.clusterTime, at: instant)
            age.proposed(index, at: instant)
            ownRound = LogPosition(index: index, term: raft.currentTerm)
            if let queued = targetSet?.queued {
                targetSetQueue.removeFirst()
                requests.proposed(queued.ticket, at: LogPosition(index: index, term: raft.currentTerm), ended: queued.ending?.summary)
            }
        } catch {
            // The Raft core has already counted the refusal. The round is planned again at the next deadline.
            if let targetSet { targetSetNotProposed(error, targetSet.queued) }
        }
    }

    /// Copies the election counters into the round. In this leader's first round, it also counts the election that this leader won, as a
    /// handover or as unplanned. The cluster's very first election is not counted as unplanned, however many terms it has taken.
    private func countElection(in round: inout HealthRound) {
        round.handovers = view.handovers
        round.unplannedElections = view.unplannedElections
        guard age.roundTerm != raft.currentTerm else { return }
        if raft.electionCause == .handover {
            round.handovers += 1
        } else if view.clusterTime != nil {
            round.unplannedElections += 1
        }
    }
}
