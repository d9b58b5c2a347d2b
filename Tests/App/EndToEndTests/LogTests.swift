import ClusterHarness
import Foundation
import Glibc
import Testing

extension EndToEnd {
    /// A node serves its view whatever becomes of its log.
    @Suite struct Log {
        @Test(.enabled(if: Privileges.mayMount, "needs root that may mount"))
        func aFullDiskCostsLinesAndNothingElse() async throws {
            try await withCluster(of: 1, spares: 1) { cluster in
                let node = cluster.nodes[0]
                let disk = try cluster.giveSmallDisk(cluster.nodes[1], kibibytes: 64)
                let log = disk.path + "/log"
                #expect(FileManager.default.createFile(atPath: log, contents: nil))
                try disk.fill()
                let process = try node.startByShell("exec \"$@\" 2>>'\(log)'")
                defer { process.killAndWait() }
                try await expectService(of: node, dropsLines: true)
                try disk.makeRoom()
                try await expectOrderlyEnd(process)
                let lines = try String(contentsOfFile: log, encoding: .utf8).split(separator: "\n")
                #expect(lines.first?.contains("missing here: No space left on device") == true, "\(lines)")
                #expect(lines.contains { $0.contains("stopping") }, "\(lines)")
            }
        }

        @Test func aReaderThatIsGoneCostsLinesAndNothingElse() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let process = try node.startByShell("exec 2> >(exec true); wait $!; exec \"$@\"")
                defer { process.killAndWait() }
                try await expectService(of: node, dropsLines: true)
                try await expectOrderlyEnd(process)
            }
        }

        @Test func aReaderThatDoesNotReadHoldsNothingUp() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let pipe = cluster.folder + "/pipe"
                try #require(unsafe mkfifo(pipe, 0o600) == 0)
                let reader = unsafe open(pipe, O_RDWR | O_NONBLOCK | O_CLOEXEC)
                defer { close(reader) }
                let filler = [UInt8](repeating: 0x0A, count: 4_096)
                while unsafe write(reader, filler, filler.count) > 0 {}
                #expect(errno == EAGAIN)
                let process = try node.startByShell("exec \"$@\" 2>'\(pipe)'")
                defer { process.killAndWait() }
                try await expectService(of: node, dropsLines: false)
                let text = try await eventually("the lines that waited", within: .hangLimit) {
                    let text = readAll(reader)
                    return text.contains("msg=") ? text : nil
                }
                #expect(text.split(separator: "\n").first?.hasPrefix("ts=") == true, "\(text)")
                while unsafe write(reader, filler, filler.count) > 0 {}
                try await expectOrderlyEnd(process)
            }
        }

        @Test func aClosedStandardErrorIsNotGivenToTheStoreOrASocket() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let process = try node.startByShell("exec \"$@\" <&- >&- 2>&-")
                defer { process.killAndWait() }
                try await expectService(of: node, dropsLines: true)
                for number in 0...2 {
                    let file = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(process.pid)/fd/\(number)")
                    #expect(file == "/dev/null")
                }
                try await expectOrderlyEnd(process)
            }
        }

        /// The node serves a view in which it is up, and says whether lines were lost.
        private func expectService(of node: HarnessNode, dropsLines: Bool) async throws {
            let samples = try await eventually("a view", within: .hangLimit) {
                let response = try? await node.request("/metrics")
                let samples = try response.map { try Samples(parsing: $0.body) }
                return samples?.value("quorum_member_up", ["member": node.name]) == 1 ? samples : nil
            }
            let dropped = try #require(samples.value("quorum_log_dropped_lines_total"))
            #expect((dropped > 0) == dropsLines, "\(dropped) lines dropped")
        }

        private func expectOrderlyEnd(_ process: NodeProcess) async throws {
            process.signal(SIGTERM)
            #expect(try await process.waitForEnd(within: .hangLimit) == .exited(0))
        }

        private func readAll(_ descriptor: CInt) -> String {
            var text: [UInt8] = []
            var buffer = [UInt8](repeating: 0, count: 1 << 16)
            while true {
                let count = unsafe buffer.withUnsafeMutableBytes { unsafe read(descriptor, $0.baseAddress, $0.count) }
                guard count > 0 else { return String(decoding: text, as: UTF8.self) }
                text += buffer[..<count]
            }
        }
    }
}

extension HarnessNode {
    /// Starts the node by a shell that first arranges what only a shell can: descriptors, working folder, mounts.
    ///
    /// - Parameter script: ends in `exec "$@"`, which becomes the node.
    func startByShell(_ script: String, _ arguments: [String]? = nil) throws -> NodeProcess {
        let words = [try Binary.locate()] + (arguments ?? ["serve"] + self.arguments)
        return try NodeProcess(executable: "/bin/bash", arguments: ["-c", script, "bash"] + words, logPath: logPath)
    }
}
