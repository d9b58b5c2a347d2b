import ClusterTransport
import Logging
import NodeReplica
import RaftCore
import ServiceLifecycle
import StatusDocuments

extension NodeDriver {
    /// The members in whose place a node with another store answers.
    func membersWithoutTheirStore() -> [NodeID] { node.membersWithoutTheirStore }

    /// The nodes that this one waits for, each with a reason; none once there is a leader.
    func waitedFor() -> [WaitingDocument] {
        let status = snapshot.status
        guard status.leader == nil, let transport else { return [] }
        let waiting = WaitingList(own: node.own, peers: transport.statisticsOnEventLoop().peers)
        if let membership = status.membership { return waiting.quorum(of: membership, emptied: node.membersWithoutTheirStore) }
        switch node.waiting {
        case .founding(let bootstrap): return waiting.founding(bootstrap, others: node.firstPeers)
        case .joining(let refusal): return waiting.joining(through: node.firstPeers, refusal: refusal)
        case nil: return []
        }
    }
}

/// Looks once an interval whether the log should say that this node waits.
struct WaitingService: Service {
    let driver: NodeDriver
    let logger: Logger
    var interval: Duration = .seconds(1)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var log = WaitingLog()
            while !Task.isCancelled {
                do {
                    try await Task.sleep(for: interval)
                } catch {
                    return
                }
                if driver.snapshot.status.leader != nil { log.ended() }
                let waitedFor = await driver.waitedFor()
                if let line = log.line(waitedFor, at: SystemClock.moment().monotonic) { logger.notice("\(line)") }
            }
        }
    }
}
