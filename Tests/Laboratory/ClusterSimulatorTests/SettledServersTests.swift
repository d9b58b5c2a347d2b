import RaftCore
import Testing

@testable import ClusterHealth
@testable import ClusterSimulator

/// Targets of a cluster in which nothing has happened for long enough: a state that the truth does not bear out is found.
@Suite struct SettledServersTests {
    /// A cluster that has found all its servers up.
    private func settled() throws -> Simulator {
        let seed = try #require(
            try (UInt64(1)...100).first { seed in
                let plan = RunPlan(seed: seed, eventBudget: 0)
                return try plan.voters == 3 && !plan.isFoundingTroubled && TargetPlan(plan).isOn && TargetPlan(plan).probers == .all
            })
        let simulator = try SettledClusterTests.settled(seed: seed)
        #expect(simulator.targets.shown.rows.count > 2)
        #expect(simulator.targets.shown.rows.allSatisfy { $0.isUp == true })
        return simulator
    }

    /// What all readers see, with another state of the first server.
    private func targetSet(of simulator: Simulator, firstIsUp isUp: Bool?, isBlind: Bool = false, timesUp: UInt32 = 1) throws -> TargetSet {
        let shown = simulator.targets.shown
        let rows = shown.rows.enumerated().map { position, row in
            TargetRow(
                id: row.id, isUp: position == 0 ? isUp : row.isUp, problem: position == 0 && isUp == false ? .silent : nil,
                since: row.since, sinceWall: row.sinceWall, timesUp: timesUp, timesDown: 0, changeWeight: 0, changedAt: row.since)
        }
        return try #require(
            TargetSet(
                rows: rows, targets: shown.targets, lastID: shown.lastID, list: shown.list, files: shown.files, maintained: [],
                isBlind: isBlind, events: [], revision: shown.revision + 1, chain: shown.chain))
    }

    @Test func aServerThatIsReachedAndNotShownUpIsFound() throws {
        var simulator = try settled()
        #expect(try objection { try simulator.checkSettledServers() } == nil)
        for isUp in [false, nil] {
            simulator.targets.shown = try targetSet(of: simulator, firstIsUp: isUp)
            #expect(try objection { try simulator.checkSettledServers() } == "settled-servers")
        }
        simulator.targets.shown = try targetSet(of: simulator, firstIsUp: true, isBlind: true)
        #expect(try objection { try simulator.checkSettledServers() } == "settled-servers")
    }

    @Test func aTargetsCounterThatFallsIsFound() throws {
        let simulator: Simulator = try settled()
        for (timesUp, expected) in [(UInt32(1), nil), (0, "transition-counters")] {
            var view: ClusterHealthView = try #require(simulator.checkers.stateMachineSafety.view(at: simulator.newestApplied))
            view.targetSet = try targetSet(of: simulator, firstIsUp: true, timesUp: timesUp)
            var checker: TransitionCounters = simulator.checkers.transitionCounters
            #expect(try objection { try checker.applied(simulator.newestApplied.next, view) } == expected)
        }
    }

    @Test func aProberThatProbesOtherServersThanItsViewHasIsFound() throws {
        var simulator = try settled()
        let slot = try #require(simulator.machines.firstIndex { $0.isRunning && simulator.targets.probers[$0.slot] != nil })
        let published = try #require(simulator.machines[slot].published)
        #expect(try objection { try simulator.checkOrder(slot, published) } == nil)
        simulator.targets.probers[slot]?.servers.removeLast()
        #expect(try objection { try simulator.checkOrder(slot, published) } == "watch-order")
    }

    @Test func aFileThatTheClusterDoesNotHearOfIsFound() throws {
        var simulator = try settled()
        simulator.phase = .calm(isSettled: false)
        simulator.targets.files = simulator.targets.files.map { _ in nil }
        #expect(try objection { _ = try simulator.servesTrial() } == nil)
        simulator.targets.files[0] = simulator.targets.writeList()
        #expect(try objection { _ = try simulator.servesTrial() } == nil, "there is time left")
        simulator.now = simulator.targets.filesDue.at
        #expect(try objection { _ = try simulator.servesTrial() } == "own-list")
    }

    @Test func unknownTargetsAreFoundOnlyWhileTwoProbersCanVote() throws {
        var calm: Simulator = try settled()
        calm.beginPhase(.calm(isSettled: true))
        func turnBlind(after change: (inout Simulator) throws -> Void) throws -> String? {
            var simulator: Simulator = calm
            try change(&simulator)
            return try objection { try simulator.checkBlindness() }
        }
        let all: [Int] = Array(calm.targets.servers.indices)
        #expect(try turnBlind { $0.machines[0].state = .frozen } == "undisturbed-server")
        calm.begin(ActiveTargetFault(kind: .deafProber, servers: all, prober: 2), for: Simulator.forGood)
        #expect(try turnBlind { _ in } == "undisturbed-server")
        #expect(try turnBlind { $0.machines[0].state = .frozen } == nil)
        #expect(try turnBlind { $0.machines[0].startedAt = $0.now } == nil, "it has yet to probe")
        for (lastWords, expected) in [(TargetProblem?.none, String?.none), (.refused, "undisturbed-server")] {
            let found: String? = try turnBlind { simulator in
                for server in all { simulator.targets.servers[server] = TargetWorld.Server(rack: 0, faults: 1, lastWords: lastWords) }
            }
            #expect(found == expected)
        }
    }

    @Test func aTargetThatGoesDownWithTheUplinksIsFound() throws {
        var simulator = try settled()
        simulator.phase = .calm(isSettled: false)
        let (row, name) = (simulator.targets.shown.rows[0], simulator.targets.shown.targets[0].name)
        func show(isUp: Bool) throws -> String? {
            try objection { try simulator.checkUndisturbed(row, named: name, wasKnown: true, isUp: isUp) }
        }
        #expect(try show(isUp: false) == nil, "no uplink is lost yet")
        simulator.targets.uplinkTrialEnds = simulator.now + RunPlan.second
        #expect(try show(isUp: true) == nil)
        #expect(try show(isUp: false) == "false-down")
    }

    @Test func aDeadTargetThatIsNotShownDownInTimeIsFound() throws {
        var simulator = try settled()
        simulator.phase = .calm(isSettled: true)
        let (shown, deadline) = (simulator.targets.shown, simulator.now + RunPlan.second)
        simulator.targets.trial = TargetTrial(
            victims: [TargetWorld.server(named: shown.targets[0].name)], since: simulator.now, deadline: deadline, targets: shown.targets,
            ids: shown.rows.map(\.id))
        #expect(try objection { _ = try simulator.servesTrial() } == nil, "there is time left")
        simulator.now = deadline
        #expect(try objection { _ = try simulator.servesTrial() } == "target-detection")
        simulator.targets.shown = try targetSet(of: simulator, firstIsUp: false)
        #expect(try objection { _ = try simulator.servesTrial() } == nil)
    }

    @Test func aStateThatChangesWithoutACauseIsFound() throws {
        var simulator = try settled()
        simulator.phase = .calm(isSettled: true)
        let (row, name) = (simulator.targets.shown.rows[0], simulator.targets.shown.targets[0].name)
        let server = TargetWorld.server(named: name)
        #expect(try objection { try simulator.checkUndisturbed(row, named: name, wasKnown: true, isUp: true) } == nil)
        #expect(try objection { try simulator.checkUndisturbed(row, named: name, wasKnown: true, isUp: false) } == "undisturbed-server")
        simulator.targets.servers[server].faults = 1
        #expect(try objection { try simulator.checkUndisturbed(row, named: name, wasKnown: true, isUp: true) } == "undisturbed-server")
    }
}
