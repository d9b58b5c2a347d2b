import ClusterHealth
import RaftCore
import StatusDocuments
import WireFormat

extension SavedState {
    /// Table rows that describe this copy of the cluster's data, so that an operator can choose between backups and stores.
    var summary: [[String]] {
        let maintained = view.targetSet.maintained.count {
            $0.maintenance?.holds(at: view.clusterTime ?? ClusterTime(milliseconds: 0)) == true
        }
        return [
            ["cluster", clusterName.printable], ["identity", view.membership.map { "\($0.clusterID)" } ?? "none"],
            ["copy of", memberName.printable], ["data", age], ["log index", "\(position.index)"],
            ["targets", "\(Words.number(view.targetSet.targets.count)), \(Words.number(maintained)) in maintenance"],
        ]
    }

    /// The ID of the node that this copy came from.
    var memberID: NodeID? { view.membership?.members.first { $0.name == memberName }?.id }

    var age: String {
        guard let time = view.wallTime?.milliseconds else { return "from before the first round" }
        let seconds = (Double(SystemCalls.wallMilliseconds()) - Double(time)) / 1_000
        return "\(Words.span(seconds: abs(seconds))) \(seconds > -1 ? "old" : "ahead of this clock"), from \(Timestamp(milliseconds: time))"
    }
}
