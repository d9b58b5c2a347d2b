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
        if admission.laterMembers.isEmpty { allowFounding() } else { timers.set(.laterMembersWaitedFor, at: now + Node.foundersPatience) }
    }

    mutating func allowFounding() {
        admission.isFoundingAllowed = true
        foundIfPossible()
    }

    /// Bootstraps the cluster once every initial member has responded.
    mutating func foundIfPossible() {
        guard admission.isFoundingAllowed, let founders = admission.bootstrap?.founders else { return }
        admission.bootstrap = nil
        hand(.bootstrap(Membership(clusterID: admission.newClusterID, members: founders)))
        // Other connected nodes have seen a hello without a cluster ID. Close their connections, so that they reconnect and learn the ID.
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

    /// Joins instead of bootstrapping if a later member refuses this node's name. A cluster that knows the name with another store sends
    /// this refusal instead of a hello.
    mutating func learnOfFounding(from rejection: Rejection, by peer: PeerEndpoint) {
        if admission.bootstrap != nil, rejection.reason == .nameTaken, admission.laterMembers.contains(peer.address) { joinInstead() }
    }

    private mutating func joinInstead() {
        admission.bootstrap = nil
        // A joining node says in its hello that it asks to join. So if a change that adds this node is overwritten, the leader does not
        // mistake the node for a removed member.
        admission.joining = Joining(own: admission.own)
        timers.set(.foundersWaitedFor, at: now + Node.foundersPatience)
    }

    /// Starts to join, unless this node has become a voter meanwhile. By now the leader has replicated the configuration to every member of
    /// the bootstrap.
    mutating func joinUnlessFounder() {
        guard replica.membership?.member(admission.own.id)?.role != .voter else { return }
        for hello in neighbours.answering { admission.joining?.greeted(by: hello) }
        beginJoining()
    }

    private static let foundersPatience = Duration.seconds(3)

    /// Ends the bootstrap because a configuration has arrived. Warns if initial members are missing from it, since the bootstrapping node
    /// used its own list, which may differ from this node's.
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
