import DocumentFiles
import Findings
import Lifecycle
import Logging
import ProbeRuntime
import TargetProbes

/// Tells the probes how many local ports the machine has, and logs for which servers they send TCP resets to save ports.
struct LocalPortWatch: Service {
    let watcher: TargetWatcher
    let findings: FindingBoard
    let logger: Logger

    /// The file with the first and the last local port. It applies to IPv6 too.
    private static let rangePath: String = "/proc/sys/net/ipv4/ip_local_port_range"
    /// The size of Linux's default range.
    private static let usualCount: Int = 28_232

    func run() async throws {
        let ports: LocalPorts = watcher.settings.probes.ports
        let poller = FilePoller(name: Self.rangePath, findings: findings, interval: .seconds(2))
        await poller.run(Set<String>(), read: Self.readCount) { count, logged in
            if let count { ports.setCount(count) }
            let crowded: Set<String> = ports.crowdedServers
            for server in crowded.subtracting(logged).sorted() {
                logger.notice("the probes of \(server) may now end with TCP resets, because they could use up the local ports")
            }
            for server in logged.subtracting(crowded).sorted() {
                logger.notice("the probes of \(server) no longer need TCP resets to save local ports")
            }
            logged = crowded
        }
    }

    private static func readCount() -> Int {
        guard case .success(let bytes) = Result(catching: { try ListFile.bytes(rangePath) }) else { return usualCount }
        let range: [UInt16] = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace).compactMap { UInt16($0) }
        return range.count == 2 ? Int(range[1]) - Int(range[0]) + 1 : usualCount
    }
}
