import ClusterHarness
import Foundation
import Glibc

/// What nodes need while nothing happens and nobody scrapes them.
struct Idle {
    private(set) var residentMebibytes = Series()
    private(set) var openFiles = Series()
    /// Processor seconds a second.
    private(set) var cpuLoad = Series()

    private static let warmUp = Duration.seconds(10)
    private static let measured = Duration.seconds(10)

    /// Leaves the cluster alone for 20 s; the processor time is that of the second half.
    mutating func measure(_ cluster: HarnessCluster) async throws {
        try await Task.sleep(for: Idle.warmUp)
        let processes = cluster.nodes.compactMap(\.current)
        let before = processes.map(\.processorSeconds)
        let began = ContinuousClock.now
        try await Task.sleep(for: Idle.measured)
        let seconds = began.duration(to: .now) / .seconds(1)
        for (process, before) in zip(processes, before) {
            let after = process.processorSeconds
            cpuLoad.record(after.flatMap { after in before.map { (after - $0) / seconds } })
            residentMebibytes.record(process.residentBytes.map { Double($0) / 1_048_576 })
            openFiles.record(Idle.openFiles(of: process.pid).map { Double($0) })
        }
    }

    private static func openFiles(of pid: pid_t) -> Int? {
        (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/fd"))?.count
    }
}
