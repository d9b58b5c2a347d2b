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
            answerRequestsOnStepDown(reason)
        case .membershipChanged(let membership): membershipChanged(membership)
        case .departed: mayDropPeers = true
        case .leaderChanged: (mayDropPeers, toldTolerance) = (true, nil)
        case .removed: effects.append(.removed)
        case .storageStalled: stampAgain()
        case .forked(let theirs, let own):
            let cause: String = "Stores went back unnoticed, so the cluster has two histories"
            effects.append(.diverged("the leader's entry \(theirs) contradicts the committed entry \(own). \(cause)"))
        case .becameFollower, .startedPreVote, .startedElection, .preVoteRefused, .logTruncated, .malformedMessage, .logCompacted,
            .snapshotSendingStarted, .snapshotReceived, .snapshotRefused, .snapshotTooLarge, .storeWentBack, .belowFloor, .entriesLost,
            .healed, .cannotHeal:
            break
        }
    }

    private mutating func startLeading() {
        planner = RoundPlanner(configuration: configuration.rounds, settings: configuration.verdict, leadingSince: now)
        rosterPlanner = RosterPlanner(timing: configuration.roster, leadingSince: now, lastView: lastView?.at)
        sourcePlanner = SourcePlanner(leadingSince: now)
        maintenancePlanner = MaintenancePlanner()
        (roundInFlight, pace) = (nil, CommitPace())
        digests.forgetOthers()
        stampAgain()
        if let targetReport { observed(targetReport) }
    }

    private mutating func stopLeading() {
        planner = nil
        rosterPlanner = nil
        sourcePlanner = nil
        maintenancePlanner = nil
        roundInFlight = nil
        heartbeats.reset()
        proofs.leadershipLost()
    }

    mutating func membershipChanged(_ membership: Membership) {
        let others = membership.members.filter { $0.id != id }
        observer.watch(members: others.map(\.id), voters: membership.voters, at: now)
        links.keep(others.map(\.id))
        lastContact.keep { peer, _ in membership.member(peer) != nil }
        planner?.keep(membership)
        connectPeers()
    }

    /// Asks no longer for the connections that are not needed; once what was to be said on them has been handed over.
    mutating func dropPeers() {
        guard mayDropPeers else { return }
        mayDropPeers = false
        if let membership = raft.membership { counters.keepHeartbeats(of: membership) }
        if peers.contains(where: { raft.membership?.member($0.id) == nil }) { connectPeers() }
    }

    /// The peers to hold connections with: the other members, those that a change leaves out which may come to nothing, and those that must
    /// still hear of their removal. A leader that a change removes is answered until another one leads: without the answers it could never
    /// commit the change (thesis §4.2.2).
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

    /// Whether a round may be proposed: with none in flight and everything applied that is in the log, since decisions are drawn from
    /// the view before.
    var mayPlan: Bool {
        raft.isLeader && roundInFlight == nil && appliedIndex == raft.lastLogIndex && appliedTerm == raft.currentTerm
    }

    /// Proposes a round when one is due.
    mutating func planRound() {
        let instant = now
        guard mayPlan, planner?.isSpaced(at: instant) ?? false else { return }
        planner?.note(observer.report(observer: id), at: instant)
        let time = clock.time(at: instant, wall: moment.wall)
        // First of all, so that no view has a target down that a plan should have covered.
        let roster = planMaintenance(at: time).map { PlannedRoster(part: $0) } ?? (mayPlan ? planRoster(at: time) : nil)
        guard mayPlan else { return }
        guard var round = planner?.plan(view: view, clusterTime: time, at: instant, wall: moment.wall, isPressed: roster != nil) else {
            return
        }
        planner?.proposed(round, at: instant)
        round.roster = roster?.part
        // A round with a list may fill an entry by itself.
        let reports: [TargetReport] = roster?.encoded == nil ? rosterPlanner?.agedReports(at: instant) ?? [] : []
        round.planOutages(after: view, holds: configuration.holds, reports: reports)
        round.unwatched = timeWithoutView()
        round.floors = view.floors
        for (voter, floor) in raft.floors { round.floors[voter] = floor.raised(by: round.floors[voter]) }
        if view.uptime == nil, view.clusterTime == nil { round.uptime = UptimeHistory() }
        countElection(in: &round)
        let command = HealthRoundCoding.encode(round, roster: roster?.encoded)
        do {
            let index = try raft.propose(command, now: instant)
            clock.proposed(round.clusterTime, at: instant)
            (roundInFlight, ownRound) = ((index, instant), LogPosition(index: index, term: raft.currentTerm))
            if let wish = roster?.wish {
                wishes.removeFirst()
                requests.proposed(wish.ticket, at: LogPosition(index: index, term: raft.currentTerm), ended: wish.ending?.summary)
            }
        } catch {
            // Counted by the core with its reason; the next deadline tries again.
            if let roster { rosterNotProposed(error, roster.wish) }
        }
    }

    /// A leader's first round counts its election. The bootstrap is no change of leader, however many terms it has taken.
    private func countElection(in round: inout HealthRound) {
        (round.handovers, round.unplannedElections) = (view.handovers, view.unplannedElections)
        guard lastRound?.term != raft.currentTerm else { return }
        if raft.electionCause == .handover {
            round.handovers += 1
        } else if view.clusterTime != nil {
            round.unplannedElections += 1
        }
    }

    /// The time without a view that ends now; nil when it is no longer than a change of leader takes.
    ///
    /// A process that has seen a few rounds knows their age by its monotonic clock, and by the sleep that the kernel reports. After a start
    /// only the wall clocks tell, that of the last round's leader and this node's own.
    private func timeWithoutView() -> Unwatched? {
        guard let lastRound = view.wallTime else { return nil }
        let known: LastView? = lastView?.isReliable == true ? lastView : nil
        let elapsed: Duration? = known.map { now - $0.at + slept(since: $0.at) }
        let age = elapsed.map { $0.wholeNanoseconds / 1_000_000 } ?? moment.wall.milliseconds &- lastRound.milliseconds
        let usual = max(configuration.unwatchedAfter, pace.formerServeLimit(usual: configuration.serveLimit))
        guard age > usual.wholeNanoseconds / 1_000_000 else { return nil }
        // A leader that died right after its first round may have told of a part already. Its clock may have been ahead.
        let began = max(moment.wall.milliseconds &- age, view.unwatched.last.map { min($0.to, lastRound).milliseconds } ?? .min)
        guard began < moment.wall.milliseconds else { return nil }
        return Unwatched(from: WallTime(milliseconds: began), to: moment.wall)
    }

    /// The machine has slept. Sleeps without a view between them add up.
    mutating func woke(after duration: Duration) { sleep = (now, duration + (lastView.map { slept(since: $0.at) } ?? .zero)) }

    private func slept(since instant: MonotonicInstant) -> Duration { sleep.flatMap { $0.endedAt > instant ? $0.length : nil } ?? .zero }
}
