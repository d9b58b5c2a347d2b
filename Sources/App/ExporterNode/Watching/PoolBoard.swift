import ClusterHealth
import ExporterConfiguration
import Findings
import PrometheusTargets
import Synchronization
import WatchList

/// Combines the Prometheus servers' results for the configured scrape pools, because each server may have only some of the pools.
final class PoolBoard: Sendable {
    /// The latest results, by server and pool. A server whose poll fails keeps its last result.
    private let yields: Mutex<[String: [String: PoolYield]]> = Mutex([:])

    func post(
        _ found: TargetImport, of server: String, options: NodeConfiguration.Prometheus, targetSet: TargetSet, to findings: FindingBoard
    ) {
        guard !found.pools.isEmpty else { return }
        // Do not complain about a pool with active targets, because another node may import them from another server.
        let active: Set<String> = Set(zip(targetSet.targets, targetSet.rows).filter { !$0.1.isMissing }.map { $0.0.source })
        yields.withLock { yields in
            yields[server] = found.pools
            let all: [[String: PoolYield]] = options.servers.map { yields[$0] ?? [:] }
            let lines: [String] = options.pools.filter { !active.contains($0) }.compactMap { pool in
                PoolYield.complaint(about: pool, yields: all.map { $0[pool] })
            }
            findings.report(
                [Finding(.importIncomplete, of: (options.servers.min() ?? server).published, lines: lines, names: [findings.member])],
                from: "pools")
        }
    }
}
