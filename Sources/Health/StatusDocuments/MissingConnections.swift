/// The connections that running members cannot open, for example because of NAT or a firewall. Both directions matter, because a member
/// sends only on connections that it has dialled.
struct MissingConnections {
    private let status: StatusDocument
    /// The missing connections, as the names of the member that dials and the member that it cannot reach.
    private var pairs: [(from: String, to: String)] = []
    /// The learners that run, but have never responded to the leader. A learner dials the leader only once the leader has reached it.
    private var newcomers: [MemberStateDocument] = []

    /// How long a member's state must have lasted before its links are judged. When a member dies, the others notice one after another. For
    /// a moment some still report hearing it, which would look like a broken link to the rest.
    private static let settlingMilliseconds: Int64 = 3_000

    init(_ status: StatusDocument, _ view: ViewDocument) {
        self.status = status
        let own: String = status.node.member
        pairs = status.peers.filter { $0.dialError != nil }.map { (from: own, to: $0.member) }
        guard view.isStale != true else {
            let undialling: [PeerDocument] = status.peers.filter { $0.lacksInbound == true && ($0.contact == .responds || isUndialled) }
            pairs += undialling.map { (from: $0.member, to: own) }
            return
        }
        let voters: [String] = view.members.filter { $0.role == "voter" }.map(\.member)
        let broken: [BrokenLink] = BrokenLink.all(among: view.links)
        // Skip members in maintenance, because their `since` does not say how long they have been up or down.
        for member in view.members where member.state != "maintenance" && member.downReason != "stopped" {
            guard let since = member.since, let now = view.roundAt,
                now.milliseconds - since.milliseconds >= MissingConnections.settlingMilliseconds
            else { continue }
            // Skip a member that waits to heal. It is silent on purpose, which would look like a broken link.
            if status.peers.contains(where: { $0.id == member.id && $0.waitsToHeal == true }) { continue }
            let lost: [String] = broken.filter { $0.unheard == member.member }.map(\.observer)
            let isNew: Bool = member.role == "learner" && member.sample == nil && lost.contains { $0 == status.leader?.member }
            let isReached: Bool = status.leader?.member == own && status.peers.contains { $0.id == member.id && $0.lacksInbound == true }
            if isNew, !isReached {
                newcomers.append(member)
                continue
            }
            let isReturning: Bool = member.state == "down" && lost.count(where: voters.contains) <= voters.count / 2
            if !isReturning { pairs += lost.map { (from: member.member, to: $0) } }
        }
    }

    /// A warning that lists the missing connections. Nil if none is missing.
    var finding: FindingDocument? {
        let all: [String] = sentences + newcomers.flatMap(sentences(about:))
        guard let first = all.first else { return nil }
        return FindingDocument(
            level: "warning", title: first, detail: (all.dropFirst() + [Words.connectionAdvice]).joined(separator: " "),
            runbook: "link_broken")
    }

    /// Whether this node has dialled all other members, and none of them has ever dialled back. That suggests that this node's own address
    /// cannot be reached. If only some connections are missing, or if a peer has responded before, a hanging peer is the likelier cause.
    var isUndialled: Bool { status.peers.allSatisfy { $0.lacksInbound == true && $0.roundTripSeconds == nil } }

    var topics: [HeadlineTopic] { pairs.map { .brokenLink([$0.from, $0.to].sorted()) } }

    /// The members that `member` cannot dial.
    func unreached(from member: String) -> [String] {
        status.members.map(\.member).filter { other in pairs.contains { $0 == (member, other) } }
    }

    private func sentences(about newcomer: MemberStateDocument) -> [String] {
        [
            "The new member \(newcomer.member) at \(newcomer.address) runs, but has no connection with the leader.",
            "If that address is wrong, 'quorum-exporter status' on \(newcomer.member) says how to correct it.",
        ]
    }

    /// One sentence for each member that cannot be reached.
    private var sentences: [String] {
        status.members.compactMap { member in
            let dialers: [String] = status.members.map(\.member).filter { other in pairs.contains { $0 == (other, member.member) } }
            guard !dialers.isEmpty else { return nil }
            let error: String = status.peers.first { $0.id == member.id }?.dialError.map { " (\($0))" } ?? ""
            return "\(Words.list(dialers)) cannot reach \(member.member) at \(member.address)\(error)."
        }
    }
}
