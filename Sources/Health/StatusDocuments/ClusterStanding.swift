/// Decides each member's `MemberStanding`. It combines the cluster's verdict, this node's connection to the member, whether this node hears
/// the member, and the member's replication progress.
///
///     let standing = ClusterStanding(status, view)
///     standing["c"]?.remedy    // .start
///     standing.tolerance       // 0
///
/// The inputs are only API documents, so a CLI command gets the same result as the node that it queries.
public struct ClusterStanding: Sendable {
    /// The standing of each member, sorted by name.
    public private(set) var members: [MemberStanding] = []
    /// The pairs of voters that run, and cannot reach each other.
    public let brokenLinks: [[String]]
    private let status: StatusDocument
    private let view: ViewDocument

    /// The smallest number of voters that can survive a failure.
    private static let tolerantVoters: Int = 3

    /// - Parameter view: the view from the node that gave `status`, with or without a leadership check.
    public init(_ status: StatusDocument, _ view: ViewDocument) {
        self.status = status
        self.view = view
        brokenLinks = status.tolerance?.brokenLinks ?? Self.brokenLinks(in: view)
        let connections: MissingConnections = MissingConnections(status, view)
        members = status.members.map { standing(of: $0, undialled: connections.unreached(from: $0.member)) }
    }

    public subscript(name: String) -> MemberStanding? { members.first { $0.name == name } }

    public var voters: [MemberStanding] { members.filter(\.isVoter) }

    /// The members that do not respond to this node.
    public var unreached: [MemberStanding] { members.filter { !$0.responds } }

    /// The names of the `unreached` members from which this node also receives nothing. A member that has moved can still send to this
    /// node, although this node cannot dial it yet.
    public var unheard: [String] {
        unreached.filter { member in !status.peers.contains { $0.id == member.id && $0.dialError != nil } }.map(\.name)
    }

    /// The explanation for a member whose store was rolled back, and that waits to heal while the cluster has a leader.
    public var healingText: String {
        let awaited: [String] = unreached.filter(\.isVoter).map(\.name)
        guard awaited.isEmpty else {
            return "It runs, but its store went back, and cannot heal without \(Words.list(awaited)). "
                + "Its own status and log say what to do."
        }
        // The member follows no leader while it waits, so it never learns that an awaited voter was removed or replaced.
        return "It runs, but its store went back, and has not healed, although no voter is missing. "
            + "Check that it can connect to each voter. "
            + "If it can, and this lasts for a minute, give it a new store: see \"A lost disk\" in docs/recovery.md."
    }

    /// How many more voters must respond before this node reaches a majority.
    public var shortfall: Int { max(0, majority - voters.count(where: \.responds)) }

    /// How many voters may fail without the loss of the quorum. This is the leader's figure, or a lower one if this node has noticed a
    /// failed voter before the leader has.
    public var tolerance: Int {
        min(max(0, voters.count(where: \.counts) - majority), status.tolerance?.quorum ?? status.failureTolerance ?? .max)
    }

    /// The view for the status page. Each member without a current verdict gets its `contact` filled in.
    public var viewWithContacts: ViewDocument {
        var result: ViewDocument = view
        for (position, row) in view.members.enumerated() {
            // The member may be missing from the status, because the view keeps a member until its removal is committed.
            let member: MemberStanding? = members.first { $0.id == row.id }
            if currentVerdict(on: row.id) == nil { result.members[position].contact = (member?.contact ?? .disconnected).rawValue }
        }
        return result
    }

    var majority: Int { voters.count / 2 + 1 }

    /// Whether a member is up but far behind in the log, judged by the applied index that it last reported.
    ///
    /// The leader's word that a voter keeps up counts for more, because a node reports its first index before it has replayed its own log.
    func isBehind(_ member: MemberStateDocument) -> Bool {
        let keepsUp: Bool = member.role == "voter" && status.tolerance?.lagging?.contains(member.member) == false
        let lag: LogLag = .estimated(applied: member.sample?.raft?.appliedIndex ?? view.index, of: view.index)
        return member.state == "up" && !keepsUp && lag.isBehind
    }

    /// Derives the broken links from the view, for the time until a new leader has reported them.
    private static func brokenLinks(in view: ViewDocument) -> [[String]] {
        let voters: [String] = view.members.filter { $0.role == "voter" }.map(\.member)
        let lost: [[String]] = BrokenLink.all(among: view.links).map(\.ends)
        return voters.flatMap { one in voters.map { [one, $0] } }.filter { lost.contains($0) }
    }

    private func standing(of member: MemberDocument, undialled: [String]) -> MemberStanding {
        let peer: PeerDocument? = status.peers.first { $0.id == member.id }
        let contact: MemberStanding.Contact = peer?.contact ?? .responds
        let verdict: MemberStateDocument? = currentVerdict(on: member.id)
        let isVoter: Bool = member.role == "voter"
        return MemberStanding(
            name: member.member, id: member.id, isVoter: isVoter, contact: contact,
            counts: isVoter && counts(member.member, contact, verdict), verdict: verdict,
            remedy: peer?.hasLostStore == true ? .rejoin : remedy(for: member, contact, verdict, undialled: undialled))
    }

    private func currentVerdict(on id: String) -> MemberStateDocument? { view.isStale == true ? nil : view.members.first { $0.id == id } }

    private func counts(_ voter: String, _ contact: MemberStanding.Contact, _ verdict: MemberStateDocument?) -> Bool {
        guard status.leader != nil else { return contact == .responds && !isHealing(voter) }
        // If this node is a voter, it stops counting another voter as soon as that voter does not respond. The leader still counts an
        // exited voter for one more election timeout, and a script may ask within that time whether it can stop the next voter.
        // If this node is a learner, it waits for the verdict instead. It cannot tell whether the voter has exited or only the link to the
        // voter is broken, because the leader reports broken links only between voters.
        let own: String = status.node.member
        let canTell: Bool = status.members.contains { $0.member == own && $0.role == "voter" } || verdict?.isAway == true
        if contact != .responds, canTell, !brokenLinks.contains([own, voter].sorted()) { return false }
        if let lagging = status.tolerance?.lagging { return !lagging.contains(voter) }
        return verdict.map { $0.isUp != nil && !$0.isAway && !isBehind($0) } ?? false
    }

    private func remedy(for member: MemberDocument, _ contact: MemberStanding.Contact, _ verdict: MemberStateDocument?, undialled: [String])
        -> MemberStanding.Remedy?
    {
        if contact == .responds, isHealing(member.member) { return .heal }
        guard let verdict else { return contact == .responds ? nil : .start }
        if verdict.isUp == false { return !undialled.isEmpty ? .connect(undialled) : verdict.isAway ? .start : .wait }
        let lacksVoters: Bool = status.members.count { $0.role == "voter" } < Self.tolerantVoters
        let hasCaughtUp: Bool = verdict.state == "up" && !isBehind(verdict)
        return member.role == "learner" && lacksVoters && hasCaughtUp && status.leader != nil ? .promote : nil
    }

    private func isHealing(_ member: String) -> Bool {
        status.healing?.members.contains(member) == true || status.peers.contains { $0.member == member && $0.waitsToHeal == true }
    }
}
