import ClusterTransport
import Lifecycle
import Logging
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

extension NodeDriver {
    var emptiedMembers: [NodeID] { node.membersWithoutTheirStore }

    /// Returns the peers' documents with their known problems filled in: a lost store, a missing inbound connection, or a dial error.
    func diagnose(_ peers: [PeerDocument]) -> [PeerDocument] {
        let emptied: [String] = node.membersWithoutTheirStore.map(\.description)
        let links: [TransportStatistics.Peer] = transport?.statisticsOnEventLoop().peers ?? []
        return peers.map { known in
            var peer: PeerDocument = known
            // A peer can have two links, because a member that has moved is dialled at both its old and its new address.
            let own: [TransportStatistics.Peer] = links.filter { $0.endpoint.id?.description == known.id }
            if emptied.contains(peer.id) { peer.hasLostStore = true }
            if let open = own.first(where: \.outboundOpen) {
                peer.lacksInbound = open.inboundOpen ? nil : true
            } else {
                peer.dialError = own.first?.oneWayProblem
            }
            return peer
        }
    }

    /// Returns the running members whose stored address no longer works. If this node restarted, it could not dial them.
    func membersWithStaleAddress() -> [Membership.Member] {
        node.membersWithAnotherAddress.filter { node.missesStoredAddress(of: $0.id) || transport?.isNameDenied(in: $0.address) == true }
    }

    /// The nodes that this one waits for, each with a reason; none once there is a leader.
    func waitedFor() -> [WaitingDocument] {
        let status = snapshot.status
        guard status.leader == nil, let transport else { return [] }
        let links: TransportStatistics = transport.statisticsOnEventLoop()
        var waiting = WaitingList(
            own: node.own, peers: links.peers, loopbackByName: links.loopbackByName, listensOnlyOnIPv4: links.listensOnlyOnIPv4)
        if node.keepsStoredAddress, let stored = status.membership?.member(status.id) {
            waiting.keepsStoredAddress = !transport.isNameDenied(in: stored.address)
        }
        if let membership = status.membership {
            let unreached: [NodeID] = membership.voters.filter { !snapshot.reaches($0) }
            return waiting.quorum(of: membership, emptied: node.membersWithoutTheirStore, unreached: unreached)
        }
        switch node.waiting {
        case .bootstrapping(let bootstrap): return waiting.bootstrapping(bootstrap, others: node.firstPeers)
        case .joining(let refusal): return waiting.joining(through: node.firstPeers, refusal: refusal)
        case nil: return []
        }
    }
}

/// Checks once per interval whether this node is waiting for other nodes, and logs that.
struct WaitingService: Service {
    let driver: NodeDriver
    let logger: Logger
    var interval: Duration = .seconds(1)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var log = WaitingLog()
            var looksWhileHealing: Int = 0
            await repeatUntilCancelled(pause: interval, pausesFirst: true) {
                if driver.snapshot.status.leader != nil { log.ended() }
                let healing: HealingDocument? = HealingDocument(driver.snapshot)
                // Warn about missing voters only after more than three checks in a row. Healing a rolled-back store always involves an
                // election, during which the voters seem to be missing for a moment.
                looksWhileHealing = healing?.awaited.isEmpty == false ? looksWhileHealing + 1 : 0
                if let healing, looksWhileHealing > 3, let line = log.line(healing, at: SystemClock.moment().monotonic) {
                    logger.warning("\(line)")
                }
                let waitedFor = await driver.waitedFor()
                if let line = log.line(waitedFor, at: SystemClock.moment().monotonic) { logger.notice("\(line)") }
            }
        }
    }
}
