import ClusterHealth
public import RaftCore

/// Tracks each requested leadership check until its caller gets a response. A ticket is the number by which the caller identifies
/// its request.
struct LeadershipCheckTable: Equatable, Sendable {
    /// The requests that wait for this node's campaign to end before they go to the Raft core.
    private var waiting: [UInt64] = []
    /// The requests that the Raft core is checking, sorted by ID.
    private var asked: [(id: LeadershipCheckID, ticket: UInt64)] = []
    /// The requests whose check has passed, and which wait for their read index to be applied.
    private var confirmed: [(ticket: UInt64, readIndex: LogIndex, term: Term)] = []
    private var failed: [(ticket: UInt64, reason: LeadershipCheckFailure)] = []

    /// Holds a request back until this node's campaign is over.
    ///
    /// - Returns: false if too many requests are already waiting.
    mutating func wait(_ ticket: UInt64) -> Bool {
        guard waiting.count < RaftNode.maximumLeadershipChecks else { return false }
        waiting.append(ticket)
        return true
    }

    mutating func takeWaiting() -> [UInt64] {
        defer { waiting = [] }
        return waiting
    }

    mutating func asked(_ id: LeadershipCheckID, ticket: UInt64) { asked.append((id, ticket)) }

    mutating func fail(_ ticket: UInt64, _ reason: LeadershipCheckFailure) { failed.append((ticket, reason)) }

    mutating func responded(_ result: LeadershipCheckResult) {
        guard let position = asked.firstIndex(where: { $0.id == result.id }) else { return }
        let ticket = asked.remove(at: position).ticket
        switch result.result {
        case .confirmed(let readIndex, let term): confirmed.append((ticket, readIndex, term))
        case .leadershipLost: failed.append((ticket, .leadershipLost))
        }
    }

    mutating func leadershipLost() {
        failed += (asked.map(\.ticket) + confirmed.map(\.ticket)).map { ($0, .leadershipLost) }
        asked = []
        confirmed = []
    }

    mutating func abandon(_ ticket: UInt64) {
        waiting.removeAll { $0 == ticket }
        asked.removeAll { $0.ticket == ticket }
        confirmed.removeAll { $0.ticket == ticket }
        failed.removeAll { $0.ticket == ticket }
    }

    /// Removes and returns the requests whose check has passed and whose read index has been applied.
    mutating func takeConfirmed(appliedThrough index: LogIndex) -> [(ticket: UInt64, term: Term)] {
        let due = confirmed.filter { $0.readIndex <= index }.map { (ticket: $0.ticket, term: $0.term) }
        confirmed.removeAll { $0.readIndex <= index }
        return due
    }

    mutating func takeFailed() -> [(ticket: UInt64, reason: LeadershipCheckFailure)] {
        defer { failed = [] }
        return failed
    }

    static func == (lhs: LeadershipCheckTable, rhs: LeadershipCheckTable) -> Bool {
        lhs.waiting == rhs.waiting && lhs.asked.elementsEqual(rhs.asked, by: ==) && lhs.confirmed.elementsEqual(rhs.confirmed, by: ==)
            && lhs.failed.elementsEqual(rhs.failed, by: ==)
    }
}

extension Replica {
    /// Starts a leadership check, or defers it while this node campaigns. A campaign is short, so the wait costs little. If the check
    /// failed at once instead, a scrape that arrives during a handover would get the view from no node.
    mutating func requestLeadershipCheck(ticket: UInt64) {
        guard raft.isCampaigning else { return startLeadershipCheck(ticket) }
        if !leadershipChecks.wait(ticket) { leadershipChecks.fail(ticket, .timeout) }
    }

    /// Starts the deferred leadership checks once this node's campaign is over.
    mutating func startWaitingLeadershipChecks() {
        guard !raft.isCampaigning else { return }
        for ticket in leadershipChecks.takeWaiting() { startLeadershipCheck(ticket) }
    }

    private mutating func startLeadershipCheck(_ ticket: UInt64) {
        do {
            leadershipChecks.asked(try raft.requestLeadershipCheck(now: now), ticket: ticket)
        } catch {
            switch error {
            case .notLeader: leadershipChecks.fail(ticket, .notLeader)
            case .tooManyWaiting: leadershipChecks.fail(ticket, .timeout)
            }
        }
    }

    /// Responds to the leadership checks that have finished. Passing the check is not enough to serve the view: the leader must also have
    /// applied a recent round of its own term. The check uses only heartbeats, which need no disk, so a leader that can no longer commit
    /// would pass it and serve an old view.
    mutating func respondToLeadershipChecks() {
        for (ticket, reason) in leadershipChecks.takeFailed() { effects.append(.respondToLeadershipCheck(ticket: ticket, .failed(reason))) }
        guard raft.isLeader, age.roundTerm == raft.currentTerm else { return }
        var picture: ReplicaSnapshot?
        for (ticket, term) in leadershipChecks.takeConfirmed(appliedThrough: appliedIndex) {
            if term != raft.currentTerm {
                effects.append(.respondToLeadershipCheck(ticket: ticket, .failed(.leadershipLost)))
            } else if age.isTooOldToServe(at: now) {
                effects.append(.respondToLeadershipCheck(ticket: ticket, .failed(.stale)))
            } else {
                let current = picture ?? snapshot()
                picture = current
                effects.append(.respondToLeadershipCheck(ticket: ticket, .confirmed(current)))
            }
        }
    }

    func snapshot() -> ReplicaSnapshot {
        var snapshot = ReplicaSnapshot(
            status: raft.status, appliedIndex: appliedIndex, appliedTerm: appliedTerm, view: view, lastContact: lastContact,
            peers: links.peerLinks, caughtUp: raft.hasCaughtUp(appliedThrough: appliedIndex),
            timeoutFactorThousandths: observer.timeoutFactorThousandths, counters: counters, snapshotTakenAt: snapshotTakenAt,
            lastRoundAt: age.lastRoundAt)
        snapshot.tolerance = tolerance
        snapshot.agreedTime = wallClock.agreed
        snapshot.observations = observer.contacts
        snapshot.waitingToHeal = observer.waitingToHeal
        snapshot.firstRoundOfTerm = age.firstRoundOfTerm
        if raft.isLeader { snapshot.serveLimit = age.serveLimit }
        if let planners, !view.targetSet.rows.isEmpty { snapshot.targetReports = planners.targetReports(at: now) }
        return snapshot
    }
}

extension Replica {
    /// The configuration in effect, or nil before the cluster's first entry has arrived.
    public var membership: Membership? { raft.membership }

    /// The reason to report for a leadership check that times out now.
    public var leadershipCheckFailureAtExpiry: LeadershipCheckFailure {
        raft.isLeader && age.roundTerm != raft.currentTerm ? .noRound : .timeout
    }

    /// The replica's current state, without a leadership check.
    public var currentSnapshot: ReplicaSnapshot { snapshot() }
}
