import ClusterHealth
import NodeReplica
import RaftCore

/// The node of a process, held by reference: it is a large value, and every input asks it several things.
///
/// Not final: tests of the checkers put one in its place that says of itself what no correct one would.
class SimulatedNode {
    private var node: Node

    init(_ node: Node) { self.node = node }

    /// Reads in place: the getter of a stored value that large would copy it first.
    private func read<Answer>(_ question: (inout Node) -> Answer) -> Answer { question(&node) }

    func start(at moment: Moment) -> [ReplicaEffect] { node.beginStart(at: moment) }

    func begin(_ input: NodeInput, at moment: Moment) { node.begin(input, at: moment) }

    var nextStep: ReplicaInput? { read { $0.nextStep } }

    func step() -> [ReplicaEffect] { node.step() }

    func takeEffects() -> [NodeEffect] { node.takeEffects() }

    func damageView() { node.inspect { $0.damageView() } }

    // MARK: Questions about its replica

    var membership: Membership? { ask { $0.membership } }

    var inspection: RaftNode.Inspection { ask { $0.inspection } }

    var inspectedView: ClusterHealthView { ask { $0.inspectedView } }

    var isTimeGuessed: Bool { ask { $0.inspectedTime?.isGuess ?? true } }

    var inspectedAppliedIndex: LogIndex { ask { $0.inspectedAppliedIndex } }

    var inspectedWindow: RaftNode.Window { ask { $0.inspectedWindow } }

    func inspectedMatch(of peer: NodeID) -> LogIndex? { ask { $0.inspectedMatch(of: peer) } }

    func inspectedTerm(at index: LogIndex) -> Term? { ask { $0.inspectedTerm(at: index) } }

    func inspectedEntry(at index: LogIndex) -> LogEntry? { ask { $0.inspectedEntry(at: index) } }

    private func ask<Answer>(_ question: (inout Replica) -> Answer) -> Answer { node.inspect(question) }
}
