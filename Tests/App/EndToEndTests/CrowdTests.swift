import ClusterHarness
import Foundation
import Testing

extension EndToEnd {
    /// A node's ports among clients that hold connections and want nothing.
    @Suite(.serialized) struct Crowds {
        @Test func atItsDescriptorLimitANodeAnswersAndDoesNotSpin() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let limited = ["-c", "ulimit -n 64 && exec \"$0\" \"$@\"", try Binary.locate(), "serve"]
                let process = try NodeProcess(executable: "/bin/sh", arguments: limited + node.arguments, logPath: node.logPath)
                defer { process.killAndWait() }
                try await eventually("the node's first answer", within: .hangLimit) {
                    (try? await node.request("/-/healthy"))?.status == 200 ? () : nil
                }
                let crowd = Crowd(of: 200, at: .port(node.webPort))
                defer { crowd.disperse() }
                try await Task.sleep(for: .seconds(1))
                let before = try processorSeconds(process)
                try await Task.sleep(for: .seconds(2))
                #expect(try processorSeconds(process) - before < 0.5, "\(process.log)")
                for _ in 0..<10 { #expect(try await node.request("/metrics", timeout: .seconds(5)).status == 200) }
            }
        }

        @Test func silentClientsOfTheAdminSocketDoNotKeepTheOperatorOut() async throws {
            try await withCluster(of: 1) { cluster in
                try await cluster.startAll()
                let node = cluster.nodes[0]
                let crowd = Crowd(of: 300, at: .socket(node.storagePath + "/admin.sock"))
                defer { crowd.disperse() }
                try await eventually("a silent client that gave way", within: .hangLimit) { crowd.timesCutOff > 0 ? () : nil }
                let list = try await node.command(["members", "list"])
                #expect(list.status == 0, "\(list.text)")
            }
        }

        /// The processor time of a process, from its 14th and 15th field in `/proc`; the name before them may hold anything.
        private func processorSeconds(_ process: NodeProcess) throws -> Double {
            let text = try String(contentsOfFile: "/proc/\(process.pid)/stat", encoding: .utf8)
            let fields = text[(text.lastIndex(of: ")") ?? text.startIndex)...].split(separator: " ")
            let user = try #require(Double(fields[12]))
            let system = try #require(Double(fields[13]))
            return (user + system) / 100
        }
    }
}
