import ClusterHarness
import Foundation
import Glibc
import Testing

extension EndToEnd {
    /// Nodes that are taken in by a leader which cannot make it come about.
    @Suite struct JoiningInVain {
        /// Its election timeout is long, so that a leader that lost its followers leads for a while.
        @Test func aNodeWhoseAdditionIsUndoneIsTakenInByTheNextLeader() async throws {
            try await withCluster(of: 3, spares: 1, flags: ["--raft.election-timeout=4s", "--health.down-after=9s"]) { cluster in
                try await cluster.startAll()
                let (leader, newcomer) = (try await cluster.leader(), cluster.node("d"))
                let others = cluster.nodes(except: leader, newcomer)
                // A frozen one would find the change among what had arrived meanwhile.
                for other in others { other.kill() }
                try newcomer.start(["--cluster.join=\(leader.clusterAddress)"])
                // It holds the log, with the change that nobody but this leader has.
                _ = try await eventually("d in the log of the newcomer", within: .hangLimit) {
                    newcomer.log.contains("a, b, c, d") ? true : nil
                }
                leader.signal(SIGSTOP)
                for other in others { try other.start() }
                _ = try await eventually("another leader", within: .hangLimit) {
                    others.contains { $0.log.components(separatedBy: "this node leads the cluster").count > 1 } ? true : nil
                }
                leader.signal(SIGCONT)
                _ = try await eventually("the undone change", within: .hangLimit) {
                    leader.log.contains("log replaced the entries") ? true : nil
                }
                try await others[0].waitForVote(of: "d")
                #expect(newcomer.isRunning && !newcomer.log.contains("was removed"), "\(newcomer.lastLogLines)")
            }
        }

        @Test func aWebPortIsNamedWhereAMemberIsAdded() async throws {
            try await withCluster(of: 1) { cluster in
                try await cluster.startAll()
                let node = cluster.nodes[0]
                let answer = try await node.command(["members", "add", "b", "127.0.0.1:\(node.webPort)"])
                #expect(answer.status == 1 && answer.text.contains("HTTP is spoken there"), "\(answer.text)")
            }
        }
    }
}
