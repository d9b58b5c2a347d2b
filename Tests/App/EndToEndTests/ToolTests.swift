import ClusterHarness
import Foundation
import Testing

extension EndToEnd {
    @Suite struct Tools {
        @Test func aToolIsKilledAtItsLimitWithItsChildren() async throws {
            let seconds: String = "200.\(getpid())"
            await #expect(throws: HarnessError.self) {
                try await Tool.run("/bin/sh", ["-c", "sleep \(seconds) & wait"], within: .milliseconds(300))
            }
            try await eventually("the exit of the child", within: .hangLimit) {
                let commands: [Data] = try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap {
                    try? FileHandle(forReadingAtPath: "/proc/\($0)/cmdline")?.readToEnd()
                }
                return commands.contains(Data("sleep\0\(seconds)\0".utf8)) ? nil : ()
            }
        }
    }
}
