import ClusterHealth
import NodeReplica
import RaftCore
import Testing
import WireFormat

@testable import ClusterSimulator

/// Checkers that hold what nodes say against the truth of the run: each objects to what was made for it, and to nothing that comes close.
@Suite struct TruthCheckerTests {
    /// Only a full history shows whether the newest changes are kept.
    @Test func aRehearsalFillsTheHistory() throws {
        let changes = try (1...10 as ClosedRange<UInt64>).map { seed in
            var random = RandomSource(seed: seed)
            return try ViewRehearsal.check(&random)
        }
        #expect(changes.count { $0 > ClusterHealthView.maximumTransitions } > 5, "\(changes)")
    }

    private let settings = VerdictSettings()

    private func instant(_ milliseconds: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: milliseconds * RunPlan.millisecond) }

    private func round(at time: UInt64) -> HealthRound {
        HealthRound(
            clusterTime: ClusterTime(milliseconds: time), wallTime: WallTime(milliseconds: 5), ruleVersion: 2, settings: settings)
    }

    @Test func aViewThatDiffersFromItsTwinIsFound() throws {
        func reach(_ change: (inout ClusterHealthView) -> Void = { _ in }) throws -> String? {
            let membership = Forged.membership([Forged.a, Forged.b, Forged.c])
            var oracle = ViewOracle()
            oracle.committed([
                LogEntry(index: LogIndex(1), term: Term(1), content: .membership(membership)),
                LogEntry(index: LogIndex(2), term: Term(1), content: .command(HealthRoundCoding.encode(round(at: 100)))),
            ])
            var view = ClusterHealthView()
            view.apply(membership)
            _ = view.apply(round(at: 100))
            change(&view)
            return try objection { try oracle.reached(LogIndex(2), view, by: Forged.a) }
        }
        #expect(try reach() == nil)
        #expect(try reach { view in _ = view.apply(round(at: 101)) } == "view-twin")
    }

    private func ready(_ isReady: Bool) throws -> ReplicaSnapshot {
        let replica = try Replica(
            id: Forged.a, configuration: try Forged.plan.replicaConfiguration(), recovered: RecoveredState(), seed: 1,
            at: Moment(monotonic: instant(0), wall: WallTime(milliseconds: 0)))
        var state = replica.currentSnapshot
        state.caughtUp = isReady
        return state
    }

    @Test func aLeaderThatIsSilentOrNotNamedIsFound() throws {
        var checker = NamedLeader()
        func step(_ input: ReplicaInput, names leader: NodeID?, at now: Int64) throws -> String? {
            var standing = Machine.Standing()
            standing.term = Term(2)
            standing.leader = leader
            return try objection {
                try checker.stepped(Forged.a, input, to: standing, local: instant(now), electionTimeout: .milliseconds(100))
            }
        }
        func heartbeat(_ term: UInt64) -> ReplicaInput {
            .received(Message(term: Term(term), body: .heartbeat(Heartbeat(commit: .zero, round: 1))), health: nil, from: Forged.b)
        }
        #expect(try step(heartbeat(2), names: Forged.b, at: 0) == nil)
        #expect(try step(heartbeat(1), names: nil, at: 0) == nil, "of an earlier term")
        #expect(try step(heartbeat(2), names: nil, at: 0) == "named-leader")
        #expect(try step(.deadline, names: Forged.b, at: 200) == nil)
        #expect(try step(.deadline, names: Forged.b, at: 201) == "named-leader")
        #expect(try step(.deadline, names: Forged.c, at: 10) == "named-leader")
    }

    @Test func aRefusalThatNobodyDecidedIsFound() throws {
        func answer(_ outcome: OperatorOutcome) throws -> String? { try objection { try RequestOracle.check(outcome, of: Forged.a) } }
        #expect(try answer(.unavailable(OperatorWords.noLeader)) == nil)
        #expect(try answer(.refused("b is no member")) == nil)
        #expect(try answer(.refused(OperatorWords.noLeader)) == "request")
    }

    @Test func aStateThatIsNotThePresentOneIsFound() throws {
        func look(_ change: (inout Machine.Standing, inout ReplicaSnapshot) -> Void = { _, _ in }) throws -> String? {
            var checker = PublishedState()
            var ledger = Ledger(bootstrapping: Forged.membership([Forged.a]))
            try ledger.commit(Forged.entry(1, 1), in: Term(1))
            checker.started(Forged.a, ledger)
            var state = try ready(false)
            var standing = Machine.Standing()
            change(&standing, &state)
            return try objection {
                try checker.looked(state, of: Forged.a, standing, try ForgedReplica(), newestTerm: Term(1))
            }
        }
        #expect(try look() == nil)
        #expect(try look { standing, _ in standing.leader = Forged.b } == "published-state")
        #expect(try look { _, state in state.status.role = .leader } == "published-state")
        #expect(try look { _, state in state.caughtUp = true } == nil, "of an old term")
        #expect(
            try look { standing, state in
                (standing.term, state.status.term, state.caughtUp) = (Term(1), Term(1), true)
            } == "published-state")
    }

    @Test func aFloorThatNoDiskHoldsIsFound() throws {
        var ledger = Ledger(bootstrapping: Forged.membership([Forged.a]))
        ledger.addDisk()
        try ledger.commit(Forged.entry(1, 1), in: Term(1))
        func propose(_ index: UInt64) throws -> String? {
            var round = round(at: 1)
            round.floors[Forged.a] = StoreFloor(index: LogIndex(index), term: Term(0))
            return try objection { try FloorTruth.proposed(round, by: Forged.a, commit: .zero, ledger) }
        }
        #expect(try propose(0) == nil)
        #expect(try propose(1) == "store-floor")
    }

    @Test func roundsThatComeTooSoonAreFound() throws {
        let configuration = try RoundPlanner.Configuration(interval: .milliseconds(1_000), minimumSpacing: .milliseconds(100))
        func propose(_ round: HealthRound, after wait: Int64, term: UInt64 = 1) throws -> String? {
            var pace = RoundPace(configuration)
            let view = Forged.view(1)
            try pace.proposed(self.round(at: 1), in: Term(1), by: Forged.a, view, local: instant(0), at: 0)
            return try objection { try pace.proposed(round, in: Term(term), by: Forged.a, view, local: instant(wait), at: 0) }
        }
        var urgent = round(at: 2)
        urgent.decisions[Forged.b] = HealthRound.Decision(state: .down, downReason: .silent)
        #expect(try propose(round(at: 2), after: 1_000) == nil)
        #expect(try propose(round(at: 2), after: 999) == "round-pace")
        #expect(try propose(urgent, after: 100) == nil)
        #expect(try propose(urgent, after: 99) == "round-pace")
        #expect(try propose(urgent, after: 99, term: 2) == nil)
    }

    @Test func aClusterThatIsFoundedWithAWipedMemberIsFound() throws {
        let initial = Forged.membership([Forged.a, Forged.b])
        func found(isReplaced: Bool) throws -> String? {
            try objection {
                try Founding.check(initial.members, against: initial, by: Forged.a, Ledger(bootstrapping: initial)) { _ in isReplaced }
            }
        }
        #expect(try found(isReplaced: false) == nil)
        #expect(try found(isReplaced: true) == "founding")
    }

    @Test func aConfigurationThatNoLeaderMayWriteIsFound() throws {
        let former = Forged.membership([Forged.a, Forged.b, Forged.c])
        func write(_ next: Membership, after before: Membership? = nil) throws -> String? {
            let guards = ChangeGuards(try Forged.plan.replicaConfiguration().raft)
            let before = before ?? former
            let leader = ChangeGuards.Leader(id: Forged.a, standing: Machine.Standing(), membership: before, local: instant(0))
            return try objection {
                try guards.written(next, at: LogIndex(2), by: leader, Ledger(bootstrapping: before), ProofRounds())
            }
        }
        #expect(try write(former) == nil)
        let pair = Forged.membership([Forged.a, Forged.b])
        #expect(try write(Forged.membership([Forged.a]), after: pair) == nil, "it hears itself")
        #expect(try write(Forged.membership([Forged.a])) == "change-guard", "two members go at once")
        #expect(try write(Forged.membership([Forged.a, Forged.b])) == "change-guard", "it has not heard the other one")
        #expect(try write(Forged.membership([])) == "change-guard")
        let twice =
            former.members + [
                Membership.Member(id: NodeID(9), name: "new", role: .learner, address: former.members[0].address, webURL: "")
            ]
        #expect(try write(Membership(clusterID: former.clusterID, members: twice)) == "change-guard")
    }

    @Test func aRefusalWithoutAReasonIsFound() throws {
        let guards = ChangeGuards(try Forged.plan.replicaConfiguration().raft)
        let leader = ChangeGuards.Leader(
            id: Forged.a, standing: Forged.leading(1, last: 1, commit: 1), membership: Forged.membership([Forged.a, Forged.b]),
            local: instant(0))
        func refuse(_ change: MembershipChange, _ reason: MembershipRefusal) throws -> String? {
            let node = try ForgedReplica([Forged.entry(1, 1)])
            return try objection { try guards.refused(change, reason, by: leader, node, ProofRounds()) }
        }
        #expect(try refuse(.remove(Forged.c), .noSuchMember) == nil)
        #expect(try refuse(.remove(Forged.b), .noSuchMember) == "refusal")
        #expect(try refuse(.promote(Forged.b), .notLearner) == nil)
        #expect(try refuse(.demote(Forged.b), .notVoter) == "refusal")
        #expect(try refuse(.remove(Forged.b), .changePending) == "refusal")
        #expect(try objection { try guards.refused(Forged.b, .noSuchVoter, by: leader, ProofRounds()) } == nil)
        #expect(try objection { try guards.refused(Forged.b, .alreadyTransferring, by: leader, ProofRounds()) } == "refusal")
    }

    /// A time without a view may continue under the next leader. The checker must not take it for a second one.
    @Test func aTimeWithoutAViewThatIsNotToldIsFound() throws {
        /// - Parameter goesOn: whether the round before told of such a time too.
        func propose(after gap: Int64, tells told: Int64?, hasTrueRates: Bool = true, goesOn: Bool = false) throws -> String? {
            let checker = UnwatchedTruth(threshold: .milliseconds(1_000), tolerance: 0, hasTrueRates: hasTrueRates)
            var round = round(at: 1)
            round.unwatched = told.flatMap { Unwatched(from: WallTime(milliseconds: 0), to: WallTime(milliseconds: $0)) }
            let former = Unwatched(from: WallTime(milliseconds: 0), to: WallTime(milliseconds: 7))
            let view = ClusterHealthView(
                membership: nil, rows: NodeMap(), clusterTime: nil, wallTime: WallTime(milliseconds: goesOn ? 7 : 8), transitions: [],
                unwatched: [former].compactMap { $0 })
            return try objection {
                try checker.proposed(round, by: Forged.a, since: 0, view, at: gap * RunPlan.millisecond)
            }
        }
        #expect(try propose(after: 500, tells: nil) == nil)
        #expect(try propose(after: 5_000, tells: 5_000) == nil)
        #expect(try propose(after: 5_000, tells: nil) == "unwatched")
        #expect(try propose(after: 5_000, tells: 1_000) == "unwatched")
        #expect(try propose(after: 500, tells: 500) == "unwatched")
        #expect(try propose(after: 500, tells: 500, goesOn: true) == nil)
        #expect(try propose(after: 500, tells: 500, hasTrueRates: false) == nil)
    }

    @Test func aMemberThatIsDownForAnotherReasonIsFound() throws {
        func end(_ reason: DownReason, after wait: Int64) throws -> String? {
            var detector = DetectorOracle(members: 1, settlingTime: 100, detectionBound: 100)
            detector.faultBegan(at: 0, 0)
            detector.measure(endOf: 0, 0, bound: 10, reason: .refused)
            return try objection {
                try detector.changed(0, "a", from: .up, to: .down, isRunning: false, reason: reason, at: wait)
            }
        }
        #expect(try end(.refused, after: 10) == nil)
        #expect(try end(.refused, after: 11) == "detection")
        #expect(try end(.silent, after: 10) == "down-reason")
    }

    @Test func aDrillWithoutItsOutcomeIsFound() throws {
        var simulator = try Forged.simulator()
        simulator.drill = .end
        #expect(try objection { try simulator.checkDrill() } == nil)
        simulator.drill = .inMaintenance(ticket: 3)
        #expect(try objection { try simulator.checkDrill() } == "drill")
        simulator.drilled = 3
        #expect(try objection { try simulator.checkDrill() } == nil)
        simulator.drill = .transfer(to: Forged.b, ticket: 3)
        #expect(try objection { try simulator.checkDrill() } == "drill")
    }

    @Test func aCopyThatNobodyHasMadeIsFound() throws {
        var simulator = try Forged.simulator()
        let line = NodeEffect.tell(.error, "two processes claim to be \"m1\"")
        #expect(try objection { try simulator.carryOut([line], on: 0) } == "twins")
        simulator.hasClones = true
        #expect(try objection { try simulator.carryOut([line], on: 0) } == nil)
    }
}
