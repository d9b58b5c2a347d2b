import ProbeScheduling
import RaftCore

@testable import ClusterHealth

/// Real probers, a leader's planner and the view, in virtual time. Targets are numbered from 1.
struct ProbingCluster {
    var leader: TargetSetFixture
    var dead: Set<Int> = []
    /// Probers without an uplink.
    var cutOff: Set<Int> = []
    var stopped: Set<Int> = []
    /// How a target that is alive responds to a prober, and after how many milliseconds.
    var response: (_ target: Int, _ prober: Int) -> (TargetProblem?, after: Int64)
    /// How many rounds have had warnings.
    private(set) var warningRounds = 0
    /// Targets whose probes end without a result.
    var withoutResult: Set<Int> = []
    /// The probers that this applies to; nil for all.
    var lacking: Set<Int>?
    /// Whether the leader drops what 5d63a4d does not know of a report.
    var ignoresProvisional = false
    /// What any view has shown so far.
    private(set) var everDown: Set<Int> = []
    private(set) var wasBlind = false
    private(set) var probers: [ProbedWorld]
    private let failure: TargetProblem
    private let settings: ProberTiming

    /// - Parameters:
    ///   - phase: seconds into the probing interval at which the test begins.
    ///   - adjust: changes the target with a number.
    ///   - response: from the first probe on.
    init(
        voters: Int = 3, targets: Int, failure: TargetProblem = .silent, phase: Double = 0, moduleTimeout: Duration? = nil,
        adjust: (Int, inout Target) -> Void = { _, _ in },
        response: @escaping (_ target: Int, _ prober: Int) -> (TargetProblem?, after: Int64) = { _, _ in (nil, 1) }
    ) {
        var list = TargetSetFixture.list(targets).targets
        for position in list.indices { adjust(position + 1, &list[position]) }
        leader = TargetSetFixture(voters: voters, list: TargetList(list))
        let timings = list.map { TargetTiming(of: $0, moduleTimeout: moduleTimeout, defaults: .standard) }
        settings = ProberTiming(.standard, for: list) { _ in moduleTimeout }
        probers = (0..<voters).map { ProbedWorld(count: UInt32(targets), turn: $0, of: voters, timings: timings) }
        (self.failure, self.response) = (failure, response)
        run(seconds: 10 + phase)
    }

    func targets(_ state: TargetState) -> Set<Int> {
        let states = TargetSetOverview(leader.view.targetSet, at: ClusterTime(milliseconds: 0)).states
        return Set(states.indices.filter { states[$0] == state }.map { $0 + 1 })
    }

    mutating func start(_ number: Int) {
        stopped.remove(number)
        probers[number].prober = Prober(timing: .standard, startedAt: probers[number].now)
        probers[number].watch(count: UInt32(leader.view.targetSet.rows.count), turn: number, of: leader.voters.count)
    }

    /// Begins or ends the maintenance of the first target.
    mutating func setMaintenance(_ isOn: Bool) throws {
        try leader.change(.maintain(["t1"], isOn ? Membership.Maintenance(endMilliseconds: 1 << 40, reason: "") : nil))
        let maintained: [TargetID] = leader.view.targetSet.targetsInMaintenance(at: ClusterTime(milliseconds: 0))
        for number in probers.indices {
            probers[number].watch(count: UInt32(leader.view.targetSet.rows.count), maintained: maintained, turn: number, of: probers.count)
        }
    }

    mutating func changeLeader() { leader.planner = TargetVerdictPlanner(leadingSince: leader.now, lastView: leader.now) }

    /// With a round each second, as members of this version have it.
    mutating func runRounds(seconds: Int) {
        leader.level = FeatureLevel.own
        for _ in 0..<seconds {
            run(seconds: 1)
            leader.apply(nil)
            for number in probers.indices {
                let now = probers[number].now
                probers[number].prober.ask(ExtraProbes(of: leader.view, holds: PageHolds()), at: now)
            }
        }
    }

    mutating func run(seconds: Double) {
        for _ in 0..<Int(seconds * 4) {
            leader.pass(seconds: 0.25)
            for number in probers.indices { probe(from: number) }
            guard let round = leader.plan() else { continue }
            leader.apply(round)
            if round.warnings != nil { warningRounds += 1 }
            everDown.formUnion(targets(.down))
            wasBlind = wasBlind || leader.view.targetSet.isBlind
        }
    }

    private mutating func probe(from number: Int) {
        probers[number].answer = { [dead, cutOff, failure, response, timings = probers[number].timings] target, _ in
            guard cutOff.contains(number) || dead.contains(Int(target.rawValue)) else { return response(Int(target.rawValue), number) }
            let timeout = timings?[Int(target.rawValue) - 1].timeout ?? .zero
            return (failure, failure == .silent ? timeout.wholeNanoseconds / 1_000_000 : 1)
        }
        let refused = lacking?.contains(number) ?? true ? withoutResult : []
        probers[number].isPermitted = { target, _ in !refused.contains(Int(target.rawValue)) }
        probers[number].run(seconds: 0.25)
        var report = probers[number].report
        (report.observer, report.timing) = (leader.voters[number], settings)
        if ignoresProvisional { report.isProvisional = false }
        if !stopped.contains(number) { leader.planner.received(report, at: leader.now) }
    }
}
