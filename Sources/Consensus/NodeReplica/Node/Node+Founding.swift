import RaftCore
import WireFormat

// The first start of an initial member: it founds the cluster with the others, or finds it founded.

extension Node {
    /// The reason why this node waits, before it belongs to a cluster.
    public enum Waiting: Equatable, Sendable {
        /// Initial members have not answered yet, or the one that founds the cluster has not done so.
        case founding(Bootstrap)
        /// No cluster has taken this node in.
        ///
        /// `refusal`: the last answer, if it was a refusal.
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

    /// Founds the cluster once every initial member has answered.
    mutating func foundIfPossible() {
        guard admission.isFoundingAllowed, let founders = admission.bootstrap?.founders else { return }
        admission.bootstrap = nil
        hand(.bootstrap(Membership(clusterID: admission.newClusterID, members: founders)))
        // Others have greeted a node without a cluster. They greet again, and learn to which one it belongs.
        for connection in neighbours.connections(besides: founders) {
            emit(.close(connection, saying: nil))
            closed(connection)
        }
    }

    /// The hello of another node may show that the cluster can be founded, or that the others have founded it.
    mutating func learnOfFounding(from hello: Hello) {
        guard admission.bootstrap != nil else { return }
        let wasRefused = admission.bootstrap?.refusal != nil
        admission.bootstrap?.take(hello)
        // Two nodes that are each about to found a cluster alone must not wait for each other.
        let isFounded: Bool = hello.clusterID != nil || (hello.bootstrapped && !admission.foundsAlone)
        if admission.mayJoin, isFounded { return joinInstead() }
        if let refusal = admission.bootstrap?.refusal {
            if !wasRefused { emit(.tell(.error, refusal)) }
        } else {
            foundIfPossible()
        }
    }

    /// A cluster that knows this node's name with another store sends a refusal in the place of its hello.
    mutating func learnOfFounding(from rejection: Rejection, by peer: PeerEndpoint) {
        if admission.bootstrap != nil, rejection.reason == .nameTaken, admission.laterMembers.contains(peer.address) { joinInstead() }
    }

    private mutating func joinInstead() {
        admission.bootstrap = nil
        // From now on, a configuration that comes to nothing does not make this node one that has belonged.
        admission.joining = Joining(own: admission.own)
        timers.set(.foundersWaitedFor, at: now + Node.foundersPatience)
    }

    /// By now, the leader has told each founder that it belongs.
    mutating func joinUnlessFounder() {
        guard replica.membership?.member(admission.own.id)?.role != .voter else { return }
        for hello in neighbours.answering { admission.joining?.greeted(by: hello) }
        beginJoining()
    }

    private static let foundersPatience = Duration.seconds(3)

    /// A configuration has arrived. The node that founds the cluster goes by its own list, which may be another than this node's.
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
