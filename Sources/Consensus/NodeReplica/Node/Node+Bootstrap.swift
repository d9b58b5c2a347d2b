import RaftCore
import WireFormat

// The first start of an initial member. It bootstraps the cluster with the others, or discovers that they already have.

extension Node {
    /// The reason why this node waits, before it belongs to a cluster.
    public enum Waiting: Equatable, Sendable {
        /// Some nodes have not responded yet, or the first initial member has not bootstrapped the cluster yet.
        case bootstrapping(Bootstrap)
        /// No cluster has added this node yet. `refusal` is the reason in the last response, if that was a refusal.
        case joining(refusal: String?)
    }

    /// The reason why this node waits; nil for a member.
    public var waiting: Waiting? {
        if replica.membership != nil { return nil }
        if let bootstrap = admission.bootstrap { return .bootstrapping(bootstrap) }
        return admission.joining.map { .joining(refusal: $0.latestRefusal) }
    }

    mutating func portsOpened() {
        admission.mayBootstrap = true
        bootstrapIfPossible()
    }

    /// Bootstraps the cluster once this node's ports are open and `Bootstrap` allows it.
    mutating func bootstrapIfPossible() {
        guard admission.mayBootstrap, let bootstrapMembers = admission.bootstrap?.bootstrapMembers else { return }
        admission.bootstrap = nil
        hand(.bootstrap(Membership(clusterID: admission.newClusterID, members: bootstrapMembers)))
        // Connected nodes that are not initial members have only seen a hello without a cluster ID. Close their connections, so that they
        // reconnect and learn the ID.
        for connection in neighbours.connections(besides: bootstrapMembers) {
            emit(.close(connection, saying: nil))
            closed(connection)
        }
    }

    /// Checks whether a peer's hello shows that the cluster can now be bootstrapped, or that other nodes have already done so.
    mutating func learnOfBootstrap(from greeting: Greeting) {
        guard admission.bootstrap != nil else { return }
        let hello: Hello = greeting.hello
        let wasRefused = admission.bootstrap?.refusal != nil
        admission.bootstrap?.take(hello)
        // A peer that is about to bootstrap a cluster alone also sets `bootstrapped`. Ignore that if this node is about to do the same, or
        // each of the two would wait to join the other.
        let isBootstrapped: Bool = hello.clusterID != nil || (hello.bootstrapped && !admission.bootstrapsAlone)
        if admission.mayJoin, isBootstrapped { return joinInstead() }
        if let address = greeting.dialled?.address { admission.bootstrap?.foundNoCluster(at: address) }
        if let refusal = admission.bootstrap?.refusal {
            if !wasRefused { emit(.tell(.error, refusal)) }
        } else {
            bootstrapIfPossible()
        }
    }

    /// Checks whether the refusal by a node in `Admission.laterMembers` shows that a cluster exists. A node that refuses sends no hello.
    mutating func learnOfBootstrap(from rejection: Rejection, by peer: PeerEndpoint) {
        guard admission.bootstrap != nil, admission.laterMembers.contains(peer.address) else { return }
        // A cluster exists, in which this node's name belongs to another store.
        if rejection.reason == .nameTaken { return joinInstead() }
        // A list that all machines share may name this node by another address than the advertised one. The node then refuses itself.
        let ownRefusal: Refusal? = neighbours.refusal(of: Greeting(hello: neighbours.hello, host: ""))
        guard rejection == ownRefusal?.rejection else { return }
        admission.bootstrap?.foundNoCluster(at: peer.address)
        bootstrapIfPossible()
    }

    private mutating func joinInstead() {
        admission.bootstrap = nil
        // Setting `joining` also makes this node's hello say that it asks to join. Without that, the leader would mistake the node for a
        // removed member if the change that adds it were overwritten.
        admission.joining = Joining(own: admission.own)
        timers.set(.bootstrapTimedOut, at: now + Node.bootstrapTimeout)
    }

    /// Starts to join, unless this node has become a voter meanwhile. If the bootstrap had included this node, the leader would have sent
    /// it the configuration by now.
    mutating func joinUnlessBootstrapMember() {
        guard replica.membership?.member(admission.own.id)?.role != .voter else { return }
        for hello in neighbours.responding { admission.joining?.greeted(by: hello) }
        beginJoining()
    }

    private static let bootstrapTimeout = Duration.seconds(3)

    /// Ends the bootstrap because a configuration has arrived. Warns if the configuration lacks some of this node's initial members. That
    /// happens if the node that bootstrapped had a different `--cluster.initial-members`.
    mutating func endBootstrap(in membership: Membership) {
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
