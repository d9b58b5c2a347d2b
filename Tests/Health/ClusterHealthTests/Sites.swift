import ProbeScheduling
import RaftCore

@testable import ClusterHealth

/// Real probers m1, m2…, a leader's planner and the view, with targets that name their probers.
///
/// Targets come in groups. Those of group `p` are called p1, p2…
struct Sites {
    var leader: TargetSetFixture
    /// Groups, or single targets, that a prober gets no response from. Probers count from 1.
    var cuts: [(prober: Int, targets: String)] = []
    var dead: [String] = []
    var stopped: [Int] = []
    /// Probers that do not hear of an edit.
    var lagging: [Int] = []
    /// The groups of which any view has shown a target in a state.
    private(set) var everShown: [TargetState: Set<String>] = [:]
    private(set) var probers: [ProbedWorld]

    typealias Group = (name: String, count: Int, probers: String?)

    init(voters: Int = 3, _ groups: [Group]) {
        leader = TargetSetFixture(voters: voters, targets: 0)
        probers = (0..<voters).map { _ in ProbedWorld(count: 0) }
        edit(groups)
        run(seconds: 12)
        everShown = [:]
    }

    static func list(_ groups: [Group]) -> TargetList {
        TargetList(
            groups.flatMap { group in
                let labels: [Target.Label] = group.probers.map { [Target.Label(name: Target.probersLabel, value: $0)] } ?? []
                return (1...group.count).map { Target(name: "\(group.name)\($0)", address: "\(group.name)\($0):80", labels: labels) }
            })
    }

    mutating func edit(_ groups: [Group]) {
        leader.put(Sites.list(groups), from: "m1")
        tellProbers()
    }

    mutating func tellProbers() {
        let targetSet: TargetSet = leader.view.targetSet
        for number in probers.indices where !lagging.contains(number + 1) {
            let share: ProberShare = ProberShare(of: leader.voters[number], in: targetSet, members: leader.view.membership)
            let (now, wall, count) = (probers[number].now, probers[number].wall, probers.count)
            probers[number].prober.watch(
                share.targets(of: targetSet).map(\.0), share: share, knownThrough: targetSet.lastID, turn: number, of: count, at: now,
                wall: wall)
        }
    }

    /// The states of the targets of a group, or of a single one.
    func states(_ prefix: String) -> Set<TargetState> {
        let states: [TargetState] = TargetSetOverview(leader.view.targetSet, at: ClusterTime(milliseconds: 0)).states
        return Set(zip(leader.view.targetSet.targets, states).filter { $0.0.name.hasPrefix(prefix) }.map(\.1))
    }

    /// The groups that a prober has sent probes to.
    func probed(by prober: Int) -> Set<String> { Set(probers[prober - 1].begun.map { String(leader.name($0.target).prefix(1)) }) }

    mutating func run(seconds: Double) {
        for _ in 0..<Int(seconds * 2) {
            leader.pass(seconds: 0.5)
            for number in probers.indices { probe(from: number) }
            guard let round = leader.plan() else { continue }
            precondition(leader.apply(round).divergence == nil)
            let states: [TargetState] = TargetSetOverview(leader.view.targetSet, at: ClusterTime(milliseconds: 0)).states
            for (target, state) in zip(leader.view.targetSet.targets, states) {
                everShown[state, default: []].insert(String(target.name.prefix(1)))
            }
        }
    }

    private mutating func probe(from number: Int) {
        let silent: [String] = dead + cuts.filter { $0.prober == number + 1 }.map(\.targets)
        probers[number].answer = { [leader] target, _ in silent.contains(where: leader.name(target).hasPrefix) ? (.silent, 1_250) : (nil, 1)
        }
        probers[number].run(seconds: 0.5)
        var report: TargetReport = probers[number].report
        report.observer = leader.voters[number]
        if !stopped.contains(number + 1) { leader.planner.received(report, at: leader.now) }
    }
}
