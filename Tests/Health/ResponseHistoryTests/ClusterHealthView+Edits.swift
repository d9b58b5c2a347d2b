import ClusterHealth
import RaftCore

extension ClusterHealthView {
    /// Makes a list the active one, as a leader does.
    mutating func list(_ targets: [Target]) {
        let time = ClusterTime(milliseconds: 1)
        let wall = WallTime(milliseconds: 1)
        guard let change = try? change(for: .apply(TargetList(targets), at: "a"), members: nil, at: time, wallTime: wall) else { return }
        var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound(change: change)
        _ = apply(round)
    }
}
