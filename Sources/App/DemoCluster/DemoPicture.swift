import OperatorCommands
import StatusDocuments

/// What the demo knows about its three nodes at one moment.
struct DemoPicture: Equatable {
    /// The nodes, in the order of `DemoPlan.members`.
    var nodes: [Node]
    /// The leader's view, or nil if no node passed a leadership check.
    var view: ViewDocument?
    /// The targets as the leader reports them, or nil without a leader or without targets.
    var servers: DemoServersPicture?

    /// One node: its process, and what it says of itself.
    struct Node: Equatable {
        let member: DemoPlan.Member
        let process: ProcessTable.State
        /// The node's status, or nil if the node does not respond.
        let status: StatusDocument?
    }

    /// The state of the named member in the leader's view.
    func state(of name: String) -> MemberStateDocument? { view?.members.first { $0.member == name } }

    /// The name of the member that passed the leadership check.
    var leader: String? { view?.leader?.member }

    /// The leader's own headline; without a leader, that of the first node that responds.
    var headline: HeadlineDocument? {
        let statuses = nodes.compactMap(\.status)
        return (statuses.first { $0.node.member == leader } ?? statuses.first)?.headline
    }

    /// Whether all three nodes follow the leader in its term, and are up in its view.
    var isAgreed: Bool {
        guard let view, let leader, view.members.count == nodes.count else { return false }
        return nodes.allSatisfy { $0.status?.leader?.member == leader && $0.status?.term == view.term }
            && view.members.allSatisfy { $0.state == "up" }
    }

    /// Whether all three nodes run and agree. `--chaos` injects a fault only then.
    var isWell: Bool {
        isAgreed
            && nodes.allSatisfy {
                if case .running = $0.process { true } else { false }
            }
    }
}

/// Polls the three nodes to make a `DemoPicture`.
enum DemoPoll {
    /// The timeout for the nodes' responses.
    static let budgetSeconds = 0.8

    static func picture(_ plan: DemoPlan, _ table: ProcessTable, withServers: Bool, isCancelled: () -> Bool) -> DemoPicture {
        let count = plan.members.count
        let requests = ["/api/v1/status", "/api/v1/view"].flatMap { path in
            plan.members.map { HTTPRequest(endpoint: .loopback(port: $0.webPort), path: path) }
        }
        let outcomes = HTTPFetch.all(requests, within: budgetSeconds, isCancelled: isCancelled)
        let nodes = zip(plan.members, outcomes[..<count]).map { member, outcome in
            DemoPicture.Node(
                member: member, process: table[member.name]?.state ?? .ended(.unknown),
                status: DocumentReader.document(StatusDocument.self, outcome))
        }
        // Two nodes may have passed a leadership check one after the other. Use the later view.
        let views = outcomes[count...].compactMap { DocumentReader.document(ViewDocument.self, $0) }
        var picture = DemoPicture(nodes: nodes, view: views.max { ($0.term, $0.index) < ($1.term, $1.index) })
        if withServers, let leader = plan.members.first(where: { $0.name == picture.leader }) {
            picture.servers = servers(leader, isCancelled)
        }
        return picture
    }

    private static func servers(_ leader: DemoPlan.Member, _ isCancelled: () -> Bool) -> DemoServersPicture? {
        let request = HTTPRequest(endpoint: .loopback(port: leader.webPort), path: "/metrics")
        let outcomes = HTTPFetch.all([request], within: budgetSeconds, isCancelled: isCancelled)
        guard case .responded(200, let body)? = outcomes.first else { return nil }
        return DemoServersPicture(metrics: body)
    }
}
