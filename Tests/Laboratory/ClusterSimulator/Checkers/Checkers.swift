import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// All checkers of a run. The simulator tells them what happened; each says by a `Violation` what must not have.
struct Checkers {
    var ledger: Ledger
    var electionSafety = ElectionSafety()
    var leaderAppendOnly = LeaderAppendOnly()
    var logMatching = LogMatching()
    var leaderCompleteness = LeaderCompleteness()
    var stateMachineSafety = StateMachineSafety()
    var singleVote = SingleVote()
    var durableBeforeSent = DurableBeforeSent()
    var commitDurability = CommitDurability()
    var ownTermCommit = OwnTermCommit()
    var monotonicity = Monotonicity()
    var acknowledgedStays = AcknowledgedStays()
    var configurationInFlight = ConfigurationInFlight()
    var ownTermBeforeChange = OwnTermBeforeChange()
    var transitionCounters = TransitionCounters()
    var recovery = Recovery()
    var snapshots = SnapshotSafety()
    var peerCorrectness = PeerCorrectness()
    var scrapes = ScrapeOracle()
    var history = ServedHistory()
    var requests = RequestOracle()
    var transfers: TransferOracle = TransferOracle()
    var liveness = Liveness()
    var rounds = ProofRounds()
    var honesty: ObserverHonesty
    var evidence: VerdictEvidence
    var pace = ClusterTimePace()
    var peerMatch = PeerMatch()
    var stickyVote: StickyVote
    var silence: AllowedSilence
    var targets = TargetCheckers()
    var stalledDisk: StalledDisk
    private let serveLimit: Duration
    var views = ViewOracle()
    var namedLeader: NamedLeader = NamedLeader()
    var published = PublishedState()
    var roundPace: RoundPace
    var guards: ChangeGuards
    var unwatched: UnwatchedTruth
    var uptime: UptimeTruth
    var holds: HoldTruth
    /// A replica whose view was changed by hand: what it holds and serves until it notices is not held against it.
    var planted: NodeID?
    var wall: WallTruth
    /// Processes that have not been told of the end of their write. After a pause, the disk may have finished it long ago.
    var awaitingWrite: Set<NodeID> = []
    var bounds: Bounds
    var detector: DetectorOracle

    init(bootstrapping: Membership, _ configuration: ReplicaConfiguration, members: Int, _ plan: RunPlan) {
        ledger = Ledger(bootstrapping: bootstrapping)
        bounds = Bounds(limits: configuration.raft.limits)
        honesty = ObserverHonesty(configuration.observer)
        targets.evidence.freshness = configuration.targetSet.second * 3
        targets.evidence.blindAfter = configuration.targetSet.interval * 3
        evidence = VerdictEvidence(freshness: configuration.rounds.reportFreshness)
        stickyVote = StickyVote(electionTimeout: configuration.raft.electionTimeout)
        stalledDisk = StalledDisk(configuration.raft)
        serveLimit = configuration.serveLimit
        silence = AllowedSilence(electionTimeout: configuration.raft.electionTimeout)
        roundPace = RoundPace(configuration.rounds)
        guards = ChangeGuards(configuration.raft)
        let hasTrueRates = !plan.faults.contains { [.drift, .suspend].contains($0.kind) }
        wall = WallTruth(hasTrueRates: hasTrueRates)
        unwatched = UnwatchedTruth(
            threshold: configuration.unwatchedAfter, tolerance: 4 * plan.timing.electionTimeout + 2 * plan.timing.healthInterval,
            hasTrueRates: hasTrueRates)
        let leaderChange = 2 * configuration.unwatchedAfter.wholeNanoseconds + 4 * plan.timing.electionTimeout
        uptime = UptimeTruth(
            hasTrueRates: hasTrueRates, tolerance: (leaderChange + 2 * plan.timing.healthInterval) / RunPlan.millisecond)
        holds = HoldTruth(usualMilliseconds: UInt64(configuration.holds.usualMilliseconds))
        detector = DetectorOracle(
            members: members, settlingTime: plan.settlingTime, detectionBound: plan.detectionBound,
            hearsayBound: plan.hearsayBound)
    }

    /// A store was opened after a transaction that was cut off: did it make it, as a whole? If neither is so, `recovery` says it.
    mutating func decide(_ undecided: [StorageWrite], _ identity: Identity, _ state: RecoveredState) {
        guard !undecided.isEmpty, recovery.difference(of: state, from: ledger.disks[identity.number]) != nil else { return }
        stored(undecided, by: identity)
    }

    /// A transaction is durable.
    mutating func stored(_ writes: [StorageWrite], by identity: Identity) {
        ledger.stored(writes, at: identity.number)
        for write in writes { logMatching.keep(write.entries) }
    }

    /// An older copy of a store was put back. Its later promises are broken, so its node counts as lost until it has healed.
    mutating func wentBack(_ id: NodeID, to disk: Ledger.TrueDisk, _ number: Int) {
        ledger.configurations.lose(id)
        ledger.putBack(disk, at: number)
        acknowledgedStays.forget(id)
    }

    /// Nobody waits for a scrape's answer any more.
    mutating func gaveUp(ticket: UInt64) {
        scrapes.gaveUp(ticket: ticket)
        history.gaveUp(ticket: ticket)
    }

    /// A replica has taken an input.
    ///
    /// - Returns: whether it has applied something nobody had applied before.
    mutating func stepped(
        _ identity: Identity, from before: Machine.Standing, lastTerm: Term, to after: Machine.Standing, _ replica: SimulatedNode,
        effects: Int, at now: Int64, local: MonotonicInstant
    ) throws(Violation) -> Bool {
        let id = identity.id
        try bounds.stepped(id, replica, effects: effects)
        guard before != after else { return false }
        try monotonicity.stepped(id, from: before, to: after, ledger.disks[identity.number])
        try leaderAppendOnly.stepped(id, from: before, lastTerm: lastTerm, to: after, replica)
        try stickyVote.stepped(id, from: before, to: after, local: local)
        try acknowledgedStays.stepped(id, to: after)
        try ownTermBeforeChange.appended(id, from: before.last, to: after, replica)
        try configurationInFlight.appended(id, from: before.last, to: after, replica, committed: ledger.committedIndex)
        if after.isLeader, after.last > before.last || !before.isLeader {
            try noteProposals(id, from: before.last, to: after, replica, now, local)
        }
        if after.commit > before.commit {
            try ownTermCommit.advanced(id, from: before, to: after, replica)
            try commitDurability.advanced(id, from: before.commit, to: after, replica, &ledger)
            views.committed(ledger.takeNews())
            try targets.lists.committed(ledger)
        }
        guard after.applied > before.applied, id != planted else { return false }
        let isNews = try stateMachineSafety.applied(id, after.applied, replica.inspectedView)
        if isNews, planted == nil { try views.reached(after.applied, replica.inspectedView, by: id) }
        return isNews
    }

    private mutating func noteProposals(
        _ id: NodeID, from before: LogIndex, to after: Machine.Standing, _ replica: SimulatedNode, _ now: Int64,
        _ local: MonotonicInstant
    ) throws(Violation) {
        var index = max(before.next, after.first)
        while index <= after.last {
            if let entry = replica.inspectedEntry(at: index) {
                scrapes.proposed(index, entry.term, local: local, at: now)
                if entry.term == after.term { try noteProposal(entry, by: id, from: before, to: after, replica, now, local) }
                ledger.configurations.appended(entry)
            }
            index = index.next
        }
    }

    private mutating func noteProposal(
        _ entry: LogEntry, by id: NodeID, from before: LogIndex, to after: Machine.Standing, _ replica: SimulatedNode, _ now: Int64,
        _ local: MonotonicInstant
    ) throws(Violation) {
        if case .membership(let membership) = entry.content, entry.index.rawValue > 1 {
            let former = ledger.configurations.governing(in: replica, through: entry.index.previous) ?? ledger.configurations.committed
            var standing = after
            standing.last = entry.index.previous
            var leader = ChangeGuards.Leader(id: id, standing: standing, membership: former, local: local)
            leader.lags = lags(of: id, standing, replica, local: local)
            leader.lags[id] = nil
            try requests.written(membership, after: former, by: id)
            try guards.written(membership, at: entry.index, by: leader, ledger, rounds)
        }
        guard let round = try round(in: entry, by: id) else { return }
        try wall.proposed(round, by: id, voters: replica.membership?.voters ?? [], isGuess: replica.isTimeGuessed, at: now)
        unwatched.wallError = wall.greatestError
        uptime.wallError = wall.greatestError
        let view = replica.inspectedView
        try evidence.proposed(round, in: entry, by: id, replica, local: local, honesty)
        try pace.proposed(round, by: id, known: view.clusterTime, at: now)
        try targets.proposed(round, in: entry, by: id, replica, local: local)
        guard planted == nil else { return }
        try uptime.proposed(round, in: entry.term, view, at: now)
        try holds.look(at: view)
        try FloorTruth.proposed(round, by: id, commit: after.commit, ledger)
        try roundPace.proposed(round, in: entry.term, by: id, view, local: local, at: now)
        let served = scrapes.limit(in: entry.term, usual: serveLimit, commits: 5)
        do throws(Violation) {
            try unwatched.proposed(
                round, by: id, since: roundProposed(before: entry, in: replica, isServed: false), served: served, view, at: now)
        } catch {
            // The round before may never have been served. Then the time without a view began earlier.
            try unwatched.proposed(
                round, by: id, since: roundProposed(before: entry, in: replica, isServed: true), served: served, view, at: now)
        }
    }

    /// When the last round before an entry was proposed. It may have been committed by the same input that brought the entry.
    ///
    /// - Parameter isServed: leaves out rounds that only a later leader has committed. They were never served as a view.
    private func roundProposed(before newest: LogEntry, in replica: SimulatedNode, isServed: Bool) -> Int64? {
        var last = newest.index.previous
        while last > .zero, let entry = replica.inspectedEntry(at: last) {
            let isCommitted = last.rawValue <= ledger.committedIndex
            let committedIn = isCommitted ? ledger.committed[Int(last.rawValue) - 1].committedIn : newest.term.rawValue
            if case .command = entry.content, !isServed || committedIn == entry.term.rawValue {
                return scrapes.proposedAt(last.rawValue, entry.term.rawValue)
            }
            last = last.previous
        }
        // The log begins later.
        guard last > .zero, last.rawValue <= ledger.committedIndex else { return nil }
        let former = ledger.committed[Int(last.rawValue) - 1].lastCommand
        return former == 0 ? nil : scrapes.proposedAt(former, ledger.committed[Int(former) - 1].entry.term)
    }

    private func round(in entry: LogEntry, by id: NodeID) throws(Violation) -> HealthRound? {
        guard case .command(let bytes) = entry.content else { return nil }
        do throws(WireFormatError) {
            return try HealthRoundCoding.decode(bytes)
        } catch {
            throw Violation("verdict-evidence", "\(id) proposed a round that cannot be read: \(error)")
        }
    }

    /// A write was handed to the disk: its entries stand in a log.
    mutating func handedOut(_ write: StorageWrite, _ identity: Identity) throws(Violation) {
        if let snapshot = write.snapshot {
            let position = snapshot.snapshot.position
            try snapshots.handedOut(
                snapshot, identity.id, ledger, ledger.disks[identity.number],
                canonical: identity.id == planted ? nil : stateMachineSafety.view(at: position.index))
            if snapshot.log == .replace {
                logMatching.replaced(identity, by: ledger.committed.prefix(Int(position.index.rawValue)).map(\.entry.term))
            }
        }
        try logMatching.written(write.entries, by: identity)
    }

    /// A process starts with what its disk holds.
    mutating func started(_ identity: Identity, at local: MonotonicInstant) {
        honesty.started(identity.id, at: local)
        targets.evidence.started(identity.id)
        stickyVote.started(identity.id)
        logMatching.started(identity, ledger.disks[identity.number].entries.map(\.term))
        bounds.started(identity.id)
        awaitingWrite.remove(identity.id)
        namedLeader.started(identity.id)
        silence.started(identity.id)
        published.started(identity.id, ledger)
        roundPace.started(identity.id)
    }
}
