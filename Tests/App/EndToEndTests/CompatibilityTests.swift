import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    @Suite struct Compatibility {
        /// The script knows only the program and the rules, so it also runs against an earlier release.
        @Test(.needs("python3", "prometheus-alertmanager")) func everythingThatWasReleasedIsStillThere() async throws {
            let directory = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: directory) }
            let script = try Checkout.testFile("released.txt").deletingLastPathComponent().appending(path: "check.py")
            let check = try NodeProcess(
                executable: "/usr/bin/env", arguments: ["python3", "-B", script.path, Binary.locate(), Checkout.root().path + "/rules"],
                logPath: directory + "/log")
            #expect(try await check.waitForEnd(within: .hangLimit * 10) == .exited(0), "\(check.log)")
        }
    }
}
