import ExporterConfiguration
import OperatorCommands

/// What the demo runs: three members on loopback, and how each is started.
struct DemoPlan: Equatable, Sendable {
    /// The three members, in the order of their ports.
    let members: [Member]

    struct Member: Equatable, Sendable {
        let name: String
        let webPort: UInt16
        let clusterPort: UInt16

        /// The URL of the member's status page.
        var url: String { "http://127.0.0.1:\(webPort)/" }
    }

    /// The base port that matches the bundled `prometheus.yml`.
    static let standardBasePort = StatusCommand.defaultPort

    /// The distance from one member's web port to the next member's.
    static let step = 10

    /// The base ports for which all six ports exist and need no privileges.
    static let basePorts = 1_024...(65_535 - 2 * step - 1)

    /// Plans three members. `basePort` is the first member's web port, and must be in `basePorts`. Each further member's web port is ten
    /// higher, and each cluster port is one above its member's web port.
    init(basePort: Int = DemoPlan.standardBasePort) {
        precondition(DemoPlan.basePorts.contains(basePort), "base port \(basePort) is not in \(DemoPlan.basePorts)")
        members = ["a", "b", "c"].enumerated().map { index, name in
            let port = UInt16(basePort + index * DemoPlan.step)
            return Member(name: name, webPort: port, clusterPort: port + 1)
        }
    }

    /// All ports with what each is for.
    var ports: [(port: UInt16, use: String)] {
        members.flatMap { [($0.webPort, "web port of \($0.name)"), ($0.clusterPort, "cluster port of \($0.name)")] }
    }

    /// The flags of one member. The heartbeat interval and the election timeout are the defaults, so that the demo behaves like a real
    /// cluster. Rounds are more frequent, so that changes show sooner.
    func flags(for member: Member, dataFolder: String) -> [String] {
        let all = members.map { "\($0.name)=127.0.0.1:\($0.clusterPort)" }.joined(separator: ",")
        return [
            "--web.listen-address=127.0.0.1:\(member.webPort)", "--cluster.name=demo", "--cluster.member=\(member.name)",
            "--cluster.listen-address=127.0.0.1:\(member.clusterPort)", "--cluster.initial-members=\(all)",
            "--storage.path=\(dataFolder)", "--raft.heartbeat-interval=100ms", "--raft.election-timeout=1s", "--health.interval=500ms",
            "--health.down-after=3s", "--health.up-after=1s",
        ]
    }
}
