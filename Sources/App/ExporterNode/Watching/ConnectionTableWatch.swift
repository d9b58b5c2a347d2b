import DocumentFiles
import Findings
import Lifecycle
import ProbeRuntime
import StatusDocuments
import TargetProbes

/// Keeps the probes from filling Linux's connection tracking (conntrack) table. A connection that closes normally stays in that table for
/// two minutes. While such connections would take more than half of the table, this service makes the probes close with a TCP reset.
struct ConnectionTableWatch: Service {
    let watcher: TargetWatcher
    let findings: FindingBoard

    /// The file with the size limit of the conntrack table. It appears when the kernel loads the conntrack module, which can happen after
    /// the node has started.
    private static let limitPath: String = "/proc/sys/net/netfilter/nf_conntrack_max"
    /// For how long Linux tracks a connection after an orderly close.
    private static let trackedSeconds: Double = 120

    func run() async throws {
        let poller = FilePoller(name: Self.limitPath, findings: findings, interval: .seconds(2))
        await poller.run((), read: Self.readLimit) { reading, _ in
            // If reading the limit has timed out, leave the setting for resets as it is.
            guard let reading else { return }
            let shortage: Finding? = reading.flatMap(finding(limit:))
            watcher.settings.probes.resets.isOn = shortage != nil
            findings.report([shortage], from: "connection table")
        }
    }

    /// Reads the maximum number of entries in the conntrack table.
    ///
    /// - Returns: nil if the limit cannot be read, or if it is 0, which means that the table has no limit.
    private static func readLimit() -> Int? {
        guard case .success(let bytes) = Result(catching: { try ListFile.bytes(limitPath) }) else { return nil }
        return Int(String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }).flatMap { $0 > 0 ? $0 : nil }
    }

    private func finding(limit: Int) -> Finding? {
        let entries = Int(((watcher.connectionsPerSecond ?? 0) * Self.trackedSeconds).rounded())
        guard entries > limit / 2 else { return nil }
        // Advise at least four times the present need. A probe that times out opens two connections, so half of such a table stays free
        // even if all probes time out.
        var advised: Int = 65_536
        while advised < 4 * entries { advised *= 2 }
        let cause = "The probes open \(Words.number(entries)) connections in two minutes, and nf_conntrack_max is \(Words.number(limit))"
        return Finding(.connectionTableSmall, of: findings.member, names: [String(advised)], cause: cause)
    }
}
