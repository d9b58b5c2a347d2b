import ClusterHarness
import Foundation
import Glibc
import Testing

extension EndToEnd {
    /// What a first start leaves behind, and how one configuration serves all machines.
    @Suite(.serialized) struct FirstStart {
        @Test func aStartThatFindsItsPortTakenBindsTheFolderToNothing() async throws {
            try await withCluster(of: 1, spares: 1) { cluster in
                let (node, other) = (cluster.nodes[0], cluster.nodes[1])
                try await cluster.startAll()
                let flags = ["serve", "--web.listen-address=127.0.0.1:\(node.webPort)", "--storage.path=\(other.storagePath)"]
                let refused = try other.startByShell("exec \"$@\"", flags)
                #expect(try await refused.waitForEnd(within: .hangLimit) == .exited(1))
                #expect(FileManager.default.fileExists(atPath: other.storagePath + "/quorum.sqlite"))
                // Under another name, and in another cluster.
                try other.start()
                _ = try await eventually("both up", within: .hangLimit) {
                    try await cluster.serving()?.showsUp([node.name, other.name]) == true ? true : nil
                }
            }
        }

        @Test func nodesWithoutFlagsForMembersDoNotListenForThem() async throws {
            try await withCluster(of: 2) { cluster in
                // A node of the demo ends with its input, which is empty here: a killed demo leaves none behind.
                let orphan = ["demo-node", "--web.listen-address=127.0.0.1:0", "--storage.path=\(cluster.folder)/orphan"]
                _ = try await cluster.nodes[0].startByShell("exec \"$@\"", orphan).waitForEnd(within: .hangLimit)
                // Both would listen on the same port.
                let processes = try cluster.nodes.map { node in
                    try node.startByShell(
                        "exec \"$@\"",
                        [
                            "serve", "--cluster.member=\(node.name)", "--web.listen-address=127.0.0.1:\(node.webPort)",
                            "--storage.path=\(node.storagePath)",
                        ])
                }
                defer { for process in processes { process.killAndWait() } }
                for node in cluster.nodes { try await cluster.expectView(of: node) }
                let adding = try await cluster.nodes[0].command(["members", "add", "c", "127.0.0.1:1"])
                #expect(adding.status == 1)
                #expect(adding.text.contains("--cluster.listen-address"), "\(adding.text)")
            }
        }

        @Test func theSameListsServeFoundersNewMachinesAndNewDisks() async throws {
            try await withCluster(of: 3, spares: 1) { cluster in
                let bootstrapMembers = cluster.nodes.prefix(3)
                let lists = [
                    "--cluster.initial-members=" + bootstrapMembers.map { "\($0.name)=\($0.clusterAddress)" }.joined(separator: ","),
                    "--cluster.join=" + bootstrapMembers.map(\.clusterAddress).joined(separator: ","),
                ]
                for node in bootstrapMembers { try node.start(lists) }
                try await cluster.settled()
                try cluster.node("d").start(lists)
                try await waitUntilUp(["a", "b", "c", "d"], cluster)

                let victim = cluster.nodes(except: try await cluster.leader(), cluster.node("d"))[0]
                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                // Until the newcomer has become a voter, no other change is taken.
                try await eventually("\(victim.name) removed", within: .hangLimit, every: .milliseconds(200)) {
                    try await cluster.node("d").command(["members", "remove", victim.name]).status == 0 ? () : nil
                }
                try victim.start(lists)
                try await waitUntilUp(["a", "b", "c", "d"], cluster)
                await [victim].expectInLog("added to cluster")
            }
        }

        private func waitUntilUp(_ members: [String], _ cluster: HarnessCluster) async throws {
            do {
                _ = try await eventually("\(members) up", within: .hangLimit) {
                    try await cluster.serving()?.showsUp(members) == true ? true : nil
                }
            } catch {
                throw HarnessError("\(error); \(cluster.logs)")
            }
        }
    }
}
