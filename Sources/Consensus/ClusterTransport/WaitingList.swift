import Addresses
import EventLoops
import Glibc
package import NodeReplica
package import RaftCore
package import StatusDocuments
import SystemIO

/// Lists the nodes that this node is waiting for while it knows no leader, each with the reason.
package struct WaitingList {
    let own: Membership.Member
    /// The transport's statistics for each node that this node dials.
    let peers: [TransportStatistics.Peer]
    let loopbackByName: String?
    let listensOnlyOnIPv4: Bool
    /// Whether the cluster keeps this node's stored address on purpose, although the node has guessed another one, so that the difference
    /// is not a move. It equals `Node.keepsStoredAddress`, except that it is false if the stored host name no longer exists.
    package var keepsStoredAddress: Bool = false

    private static let untried = "not reached yet"
    static let bootstrapNote =
        "it bootstraps the cluster when all of its --cluster.initial-members have responded. "
        + "That member's status names those that it lacks. Check that this node is among them"
    private static let elsewhere =
        "it belongs to a cluster without this node: --cluster.initial-members is not the same everywhere, or --cluster.join is missing here"

    package init(own: Membership.Member, peers: [TransportStatistics.Peer], loopbackByName: String? = nil, listensOnlyOnIPv4: Bool = false)
    {
        self.own = own
        self.peers = peers
        self.loopbackByName = loopbackByName
        self.listensOnlyOnIPv4 = listensOnlyOnIPv4
    }

    /// The nodes to wait for before the cluster is bootstrapped: the initial members, and then the further nodes in `--cluster.join`.
    ///
    /// - Parameter others: the nodes in both options, without this node.
    package func bootstrapping(_ bootstrap: Bootstrap, others: [PeerEndpoint]) -> [WaitingDocument] {
        let further: [WaitingDocument] = others.filter { bootstrap.awaitedAddresses.contains($0.address) }.map { other in
            var waiting: WaitingDocument = document(other) { _ in WaitingList.untried }
            waiting.advice = waiting.advice ?? joinAdvice
            return waiting
        }
        return initialMembers(bootstrap, others: others.filter { $0.name != nil }) + further
    }

    private var joinAdvice: String {
        "\(own.name) has no store, and bootstraps a cluster only after all nodes in --cluster.join have responded without one. "
            + "If \(own.name) has been a member before, check its --storage.path, and that its disk is mounted. Start the other nodes. "
            + "If a machine is gone for good, remove it from --cluster.join."
    }

    /// The initial members that have not responded. Once all have responded, the member that performs the bootstrap.
    private func initialMembers(_ bootstrap: Bootstrap, others: [PeerEndpoint]) -> [WaitingDocument] {
        let missing = bootstrap.missing
        let absent = others.filter { other in
            missing.contains { $0 == other.name } || peer(at: other.address).map { $0.outboundOpen && !$0.inboundOpen } == true
        }
        guard absent.isEmpty else {
            return absent.map { other in
                var waiting: WaitingDocument = document(other) { $0.inboundOpen ? WaitingList.elsewhere : oneWay }
                if waiting.reason == WaitingList.elsewhere {
                    waiting.advice = "To add \(own.name) to that cluster, restart \(own.name) with --cluster.join=\(other.address)."
                }
                return waiting
            }
        }
        let lowest = others.min { ($0.name ?? "") < ($1.name ?? "") }
        guard let lowest, let name = lowest.name, name < own.name else { return [] }
        return [document(lowest) { _ in WaitingList.bootstrapNote }]
    }

    /// The nodes to wait for while this node asks to join. These are the nodes in `others` that it has reached, or all of `others` if it
    /// has reached none.
    ///
    /// - Parameter refusal: why the last request to join was refused, if it was.
    package func joining(through others: [PeerEndpoint], refusal: String?) -> [WaitingDocument] {
        let reached = others.filter { peer(at: $0.address)?.outboundOpen == true }
        return (reached.isEmpty ? others : reached).map { other in
            document(other) { peer in refusal.map { "not added yet: \($0)" } ?? (peer.inboundOpen ? "asked to add this node" : oneWay) }
        }
    }

    /// The voters with which this node has no working connection. Empty if the remaining voters are enough to elect a leader.
    ///
    /// - Parameters:
    ///   - emptied: the members whose name is now used by a node with a different store.
    ///   - unreached: the members that do not respond. Their connections may still be open, as with a frozen process.
    package func quorum(of membership: Membership, emptied: [NodeID] = [], unreached: [NodeID] = []) -> [WaitingDocument] {
        let voters = membership.members.filter { $0.role == .voter }
        let absent = voters.filter { voter in
            guard voter.id != own.id else { return false }
            return unreached.contains(voter.id) || !peers.contains { $0.endpoint.id == voter.id && $0.outboundOpen && $0.inboundOpen }
        }
        guard (voters.count - absent.count) * 2 <= voters.count else { return [] }
        return absent.sorted { $0.name < $1.name }.map { voter in
            var waiting: WaitingDocument = document(PeerEndpoint(id: voter.id, name: voter.name, address: voter.address)) { peer in
                if emptied.contains(voter.id) { return "it runs without its old store" }
                return peer.inboundOpen ? "connected, but it does not respond" : oneWay
            }
            if waiting.advice == nil, waiting.state == "unreachable" { waiting.advice = adviceAfterMove(in: membership) }
            return waiting
        }
    }

    private func adviceAfterMove(in membership: Membership) -> String? {
        guard let stored = membership.member(own.id)?.address, stored != own.address, !keepsStoredAddress else { return nil }
        return "\(own.name) has moved from \(stored) to \(own.address). If the others have moved too, the members cannot find each other: "
            + "give one of them its old address again. Without TLS, all members but one need their old addresses (docs/recovery.md). "
            + "If the others have not moved, start them."
    }

    /// A machine without a battery for its clock can boot with a date from before the certificates were issued.
    private func clockAdvice(about peer: TransportStatistics.Peer) -> String? {
        guard !peer.outboundOpen, peer.problem?.contains(notYetValidProblem) == true else { return nil }
        return "Set the clock of \(own.name), and the node connects by itself. If that clock is right, correct the clock of the machine "
            + "that issued the certificates, and issue them again."
    }

    /// Advice for the case that this node or the peer cannot be dialled because it listens on the wrong address. A common cause is that
    /// Debian and Ubuntu resolve a machine's own name to 127.0.1.1.
    private func listeningAdvice(about peer: TransportStatistics.Peer, _ name: String) -> String? {
        guard !(peer.outboundOpen && peer.inboundOpen), let there = HostAndPort(peer.endpoint.address), let here = HostAndPort(own.address),
            !there.isLoopback, there.host != here.host
        else { return nil }
        if let loopbackByName {
            return "\(own.name) listens only on \(loopbackByName), because the name in its --cluster.listen-address resolves to that "
                + "address here. No other machine can reach it. Give that option an IP address, such as 0.0.0.0:\(here.port)."
        }
        if listensOnlyOnIPv4, peer.hasOnlyIPv6, !peer.inboundOpen {
            return "\(own.name) listens only on IPv4, but other members have only IPv6 addresses. "
                + "Set --cluster.listen-address to \"[::]:\(here.port)\" on each node."
        }
        guard peer.oneWayProblem == connectionProblem(SystemError(ECONNREFUSED)) else { return nil }
        return "\(name) runs, but refuses connections at \(there). Check its firewall and its --cluster.listen-address. "
            + (peer.hasOnlyIPv6
                ? "For IPv6, that option must be \"[::]:\(there.port)\"."
                : "A name in that option may resolve to 127.0.1.1 on its own machine.")
    }

    private var oneWay: String { "reached, but it has not connected to this node at \(own.address)" }

    /// - Parameter whenReached: supplies the reason for waiting if the outbound connection to the endpoint is open.
    private func document(_ endpoint: PeerEndpoint, whenReached: (TransportStatistics.Peer) -> String) -> WaitingDocument {
        let known = peer(at: endpoint.address)
        let name = endpoint.name ?? known?.endpoint.name ?? endpoint.address
        let reason = known.map { $0.outboundOpen ? whenReached($0) : $0.problem ?? WaitingList.untried } ?? WaitingList.untried
        let back: String = known?.oneWayProblem == nil ? "" : " at \(endpoint.address), although it has connected to this node"
        let isPending: Bool = known?.problem == nil || known?.outboundOpen == true
        let state: String = known?.isNameTaken == true ? "name_taken" : isPending ? "pending" : "unreachable"
        var waiting: WaitingDocument = WaitingDocument(member: name, address: endpoint.address, reason: reason + back, state: state)
        waiting.advice = known.flatMap { clockAdvice(about: $0) ?? listeningAdvice(about: $0, name) }
        return waiting
    }

    private func peer(at address: String) -> TransportStatistics.Peer? { peers.first { $0.endpoint.address == address } }
}

extension TransportStatistics.Peer {
    /// If this node receives from the peer but cannot connect to it, the reason why the dial fails. Otherwise nil.
    package var oneWayProblem: String? { isHeard && !outboundOpen ? problem : nil }
}

extension WaitingDocument {
    /// The reason without the advice of a refusal, which the log already has.
    fileprivate var loggedReason: String { state == "unreachable" || state == "name_taken" ? reason.withoutAdvice : reason }
}

/// Decides when to log what this node is waiting for: once, and again when something has changed.
package struct WaitingLog {
    /// The lines that were logged within `memory`, oldest first.
    private var said: [(line: String, at: MonotonicInstant)] = []

    /// The minimum time between two log lines.
    static let pause = Duration.seconds(5)
    /// A logged line is not repeated within this time. All lines of this period are remembered, not only the last, because the reasons for
    /// waiting may alternate for days.
    static let memory = Duration.seconds(600)
    private static let maximumLines = 64

    package init() {}

    /// The next line for the log; nil when there is nothing new to say.
    package mutating func line(_ nodes: [WaitingDocument], at now: MonotonicInstant) -> String? {
        guard !nodes.isEmpty else { return nil }
        let advice: String = nodes.compactMap(\.advice).first.map { ". " + $0 } ?? ""
        let line = "waiting for " + nodes.map { "\($0.member) (\($0.loggedReason))" }.joined(separator: ", ") + advice
        return unlessKnown(line, at: now)
    }

    /// The next log line while a rolled-back store waits to heal, or nil if there is nothing new to say.
    package mutating func line(_ healing: HealingDocument, at now: MonotonicInstant) -> String? {
        healing.awaited.isEmpty ? nil : unlessKnown("\(healing.cause). \(healing.advice)", at: now)
    }

    private mutating func unlessKnown(_ line: String, at now: MonotonicInstant) -> String? {
        if let last = said.last, now - last.at < WaitingLog.pause { return nil }
        said.removeAll { now - $0.at >= WaitingLog.memory }
        guard !said.contains(where: { $0.line == line }) else { return nil }
        said = (said + [(line, now)]).suffix(WaitingLog.maximumLines)
        return line
    }

    /// Forgets the logged lines when the wait is over, so that the next wait is logged from its start.
    package mutating func ended() { said = [] }
}
