import ClusterHealth
import Diagnostics
import Findings
import Lifecycle
import Logging
import NodeReplica
import ProbeKinds
import RaftCore
import WatchList

/// Reads this node's own target files, and hands the list to the node whenever it has changed.
struct OwnListService: Service {
    let driver: NodeDriver
    let files: OwnListFiles
    let modules: ActiveModules
    let findings: FindingBoard
    let logger: Logger
    /// The time between two polls of the files. A change is accepted at the second poll that sees it.
    var interval: Duration = .seconds(1)
    /// How long a read may take before the disk is reported as not responding.
    var timeout: Duration = .seconds(5)

    /// The number of times that `run` checks whether the node has caught up, before it first polls the files. The checks take at most one
    /// `interval` in total. Only a node that has caught up offers its list, so without this wait the list would be delayed until the second
    /// poll.
    private static let firstLooks: Int = 50

    func run() async throws {
        for _ in 0..<Self.firstLooks where !driver.snapshot.caughtUp && !Task.isCancelled {
            do { try await Task.sleep(for: interval / Self.firstLooks) } catch { return }
        }
        let poller: FilePoller = FilePoller(name: "the target list", findings: findings, interval: interval, timeout: timeout)
        await poller.run((), read: read) { _, _ in
            // Take the result from `files`, so that a read which outlasted the poller's timeout is reported too.
            if case .success(let servers) = files.takeNewest() {
                findings.report(servers.findings(of: findings.member), from: "target list")
                logger.info("read a list of \(servers.list.targets.count) targets")
            }
            if let input = files.takeInput() { await driver.perform(input) }
        }
    }

    @Sendable private func read() {
        let before: ReplicaSnapshot = driver.snapshot
        files.poll(modules: modules.current, cluster: before.caughtUp ? (before.status.id, before.view.targetSet) : nil)
        do {
            try files.storeMatches()
        } catch {
            logger.warning("the names of the target files cannot be stored: \(error); a restart without their directory may remove targets")
        }
        let snapshot: ReplicaSnapshot = driver.snapshot
        guard snapshot.caughtUp else { return }
        do {
            try files.settle(in: snapshot)
        } catch {
            logger.warning("\(error); after a restart, the node may not know what was edited in its target files")
        }
    }
}

extension NodeDriver {
    /// The errors in this node's target files, including a refusal by the cluster. See `OwnListFiles.errors`.
    func errors(of files: OwnListFiles) -> [Remark]? {
        files.errors(refusal: node.ownListRefusal, members: snapshot.status.membership?.members.map(\.name) ?? [])
    }
}
