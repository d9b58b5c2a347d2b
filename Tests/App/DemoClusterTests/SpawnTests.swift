import CommandFixtures
import Foundation
import Glibc
import Testing

@testable import DemoCluster

@Suite struct SpawnTests {
    @Test func `a process starts with signals that work, whatever its starter does with its own`() async throws {
        let scratch = try Scratch()
        await #expect(processExitsWith: .exitCode(7)) { [folder = scratch.path as String] in
            for number in [SIGPIPE, SIGINT, SIGTERM, SIGHUP] { signal(number, SIG_IGN) }
            var blocked = sigset_t()
            unsafe sigfillset(&blocked)
            unsafe pthread_sigmask(SIG_BLOCK, &blocked, nil)
            var table = try ProcessTable(environment: [])
            try table.start(name: "node", executable: "/bin/cat", arguments: ["/proc/self/status"], logPath: folder + "/status")
            try #require(eventually { !table.reap().isEmpty })
            exit(7)
        }
        func signals(_ name: String) throws -> UInt64 {
            let line = try #require(scratch.text("status").split(separator: "\n").first { $0.hasPrefix(name + ":") })
            return try #require(UInt64(line.dropFirst(name.count + 1).trimmingCharacters(in: .whitespaces), radix: 16))
        }
        let ours = [SIGPIPE, SIGINT, SIGTERM, SIGHUP].reduce(into: UInt64(0)) { $0 |= 1 << UInt64($1 - 1) }
        #expect(try signals("SigBlk") == 0 && signals("SigIgn") & ours == 0, "\(scratch.text("status"))")
    }
}
