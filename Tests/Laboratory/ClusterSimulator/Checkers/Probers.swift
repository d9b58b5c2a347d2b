import ClusterHealth
import RaftCore

/// The targets that the same voters probe, read again from their labels by the words of the documentation.
struct Probers {
    /// Ascending.
    let voters: [NodeID]
    /// One decides alone only when the cluster or the label has no other.
    let fewest: Int
    let isAll: Bool
    private(set) var rows: [TargetRow] = []

    /// Stays the same for all voters when the members change.
    var key: String { isAll ? "all" : "\(fewest) of \(voters)" }

    /// - Parameter members: gives the voters their names.
    init(of target: Target, among all: [NodeID], _ members: Membership?) {
        let names: [Substring]? = target.labels.first { $0.name == "quorum_probers" }?.value.split(separator: ",")
        voters = all.filter { id in names?.contains { $0 == members?.member(id)?.name ?? "" } ?? true }
        fewest = min(2, names?.count ?? all.count)
        isAll = voters == all && fewest == min(2, all.count)
    }

    /// Each target of a target set is in one.
    static func all(in targetSet: TargetSet, among voters: [NodeID], _ members: Membership?) -> [Probers] {
        var all: [Probers] = []
        for (row, target) in zip(targetSet.rows, targetSet.targets) {
            let own: Probers = Probers(of: target, among: voters, members)
            let known: Int? = all.firstIndex { $0.voters == own.voters && $0.fewest == own.fewest }
            if known == nil { all.append(own) }
            all[known ?? all.count - 1].rows.append(row)
        }
        return all
    }

    func has(_ target: TargetID) -> Bool { rows.contains { $0.id == target } }

    func own(_ reports: [TargetReport]) -> [TargetReport] { reports.filter { voters.contains($0.observer) } }
}
