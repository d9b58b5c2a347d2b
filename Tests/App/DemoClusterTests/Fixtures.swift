import CommandFixtures
import Glibc
import StatusDocuments

@testable import DemoCluster
@testable import OperatorCommands

/// A base port whose six ports are free, below the range the system picks from.
func freeBasePort() -> Int {
    let start = 12_000 + Int(getpid() % 500) * 30
    return stride(from: start, to: 32_000, by: 30).first { base in DemoPlan(basePort: base).ports.allSatisfy { SystemCalls.isFree($0.port) }
    }
        ?? start
}

/// Three nodes that agree on b, changed by `change`.
func picture(_ change: (inout DemoPicture) -> Void = { _ in }) -> DemoPicture {
    let nodes = DemoPlan().members.enumerated().map { index, member in
        DemoPicture.Node(
            member: member, process: .running(Int32(100 + index)),
            status: status(member.name, role: member.name == "b" ? "leader" : "follower"))
    }
    var picture = DemoPicture(nodes: nodes, view: view(leader: "b", [member("a"), member("b"), member("c")]))
    change(&picture)
    return picture
}
