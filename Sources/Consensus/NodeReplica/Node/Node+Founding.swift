import RaftCore
import WireFormat

// The first start of an initial member. It bootstraps ("founds") the cluster with the others, or discovers that they already have.

extension Node {
    /// The reason why this node waits, before it belongs to a cluster.
    public enum Waiting: Equatable, Sendable {
        /// Some initial members have not responded yet, or the first of them has not bootstrapped the cluster yet.
        case founding(Bootstrap)
        /// No cluster has added this node yet. `refusal` is the reason in the last response, if that was a refusal.
        case joining(refusal: String?)
    }

    /// The reason why this node waits; nil for a member.
    public var waiting: Waiting? {
        if replica.membership != nil { return nil }
        if let bootstrap = admission.bootstrap { return .founding(bootstrap) }
        return admission.joining.map { .joining(refusal: $0.latestRefusal) }
    }

    mutating func portsOpened() {
        if admission.laterMembers.isEmpty { allowFounding() } else { timers.set(.laterMembersWaitedFor, at: now + Node.foundersTimeout) }
    }

    mutating func allowFounding() {
        admission.isFoundingAllowed = true
        foundIfPossible()
    }

    /// Bootstraps the cluster once that is allowed and every initial member has responded, if this node's name sorts first.
    mutating func foundIfPossible() {
        guard admission.isFoundingAllowed, let founders = admission.bootstrap?.founders else { return }
        admission.bootstrap = nil
        hand(.bootstrap(Membership(clusterID: admission.newClusterID, members: founders)))
        // Connected nodes that are not initial members have only seen a hello without a cluster ID. Close their connections, so that they
        // reconnect and learn the ID.
        for connection in neighbours.connections(besides: founders) {
            emit(.close(connection, saying: nil))
            closed(connection)
        }
    }

    /// Checks whether a peer's hello shows that the cluster can now be bootstrapped, or that other nodes have already done so.
    mutating func learnOfFounding(from hello: Hello) {
        guard admission.bootstrap != nil else { return }
        let wasRefused = admission.bootstrap?.refusal != nil
        admission.bootstrap?.take(hello)
        // A peer that is about to bootstrap a cluster alone also sets `bootstrapped`. Ignore that if this node is about to do the same, or
        // each of the two would wait to join the other.
        let isFounded: Bool = hello.clusterID != nil || (hello.bootstrapped && !admission.foundsAlone)
        if admission.mayJoin, isFounded { return joinInstead() }
        if let refusal = admission.bootstrap?.refusal {
            if !wasRefused { emit(.tell(.error, refusal)) }
        } else {
            foundIfPossible()
        }
    }

    /// Joins instead of bootstrapping if a node in `Admission.laterMembers` refuses this node with `nameTaken`. That refusal shows that a
    /// cluster already exists, in which this node's name belongs to another store. Such a cluster sends no hello.
    mutating func learnOfFounding(from rejection: Rejection, by peer: PeerEndpoint) {
        if admission.bootstrap != nil, rejection.reason == .nameTaken, admission.laterMembers.contains(peer.address) { joinInstead() }
    }

    private mutating func joinInstead() {
        admission.bootstrap = nil
        // Setting `joining` also makes this node's hello say that it asks to join. Without that, the leader would mistake the node for a
        // removed member if the change that adds it were overwritten.
        admission.joining = Joining(own: admission.own)
        timers.set(.foundersWaitedFor, at: now + Node.foundersTimeout)
    }

    /// Starts to join, unless this node has become a voter meanwhile. If the bootstrap had included this node, the leader would have sent
    /// it the configuration by now.
    mutating func joinUnlessFounder() {
        guard replica.membership?.member(admission.own.id)?.role != .voter else { return }
        for hello in neighbours.answering { admission.joining?.greeted(by: hello) }
        beginJoining()
    }

    private static let foundersTimeout = Duration.seconds(3)

    /// Ends the bootstrap because a configuration has arrived. Warns if the configuration lacks some of this node's initial members. That
    /// happens if the node that bootstrapped had a different `--cluster.initial-members`.
    mutating func endFounding(in membership: Membership) {
        guard admission.bootstrap != nil else { return }
        admission.bootstrap = nil
        let listed = [admission.own.name] + neighbours.firstPeers.compactMap(\.name)
        let missing = listed.filter { name in !membership.members.contains { $0.name == name } }.sorted()
        guard !missing.isEmpty else { return }
        emit(
            .tell(
                .warning,
                "the cluster was bootstrapped without \(missing.joined(separator: ", ")): --cluster.initial-members is not the same on all "
                    + "nodes. To add a node that is missing, start it with --cluster.join"))
    }
}
