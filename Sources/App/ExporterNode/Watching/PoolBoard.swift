import ClusterHealth
import ExporterConfiguration
import Findings
import PrometheusTargets
import Synchronization

/// Joins what the Prometheus servers give for the named pools, because each may have only some of them.
final class PoolBoard: Sendable {
    /// By server and pool. A server that fails keeps its last word.
    private let yields: Mutex<[String: [String: PoolYield]]> = Mutex([:])

    func post(_ found: TargetImport, of server: String, options: NodeConfiguration.Prometheus, roster: Roster, to findings: FindingBoard) {
        guard !found.pools.isEmpty else { return }
        // Another node may poll another server.
        let active: Set<String> = Set(zip(roster.targets, roster.rows).filter { !$0.1.isMissing }.map { $0.0.source })
        yields.withLock { yields in
            yields[server] = found.pools
            let all: [[String: PoolYield]] = options.servers.map { yields[$0] ?? [:] }
            let lines: [String] = options.pools.filter { !active.contains($0) }.compactMap { pool in
                PoolYield.complaint(about: pool, yields: all.map { $0[pool] })
            }
            findings.report(
                [Finding(.importIncomplete, of: options.servers.min() ?? server, lines: lines, names: [findings.member])], from: "pools")
        }
    }
}
