import ClusterHealth
import RaftCore
import StatusDocuments

/// What `members can-stop --json` prints.
struct StopVerdict: Encodable, Equatable {
    let member: String
    let canStop: Bool
    let reason: Reason
    let message: String
    /// A warning about the targets that would have no verdict after the stop, although the quorum holds.
    var warning: String?

    enum Reason: String, Encodable {
        case quorumHolds = "quorum_holds"
        case needed
        case tooFewVoters = "too_few_voters"
        case noQuorum = "no_quorum"
        case noSuchMember = "no_such_member"
        case noResponse = "no_response"
    }

    enum CodingKeys: String, CodingKey {
        case member, reason, message, warning
        case canStop = "can_stop"
    }

    init(_ member: String, _ reason: Reason, _ message: String) {
        self.member = member
        canStop = reason == .quorumHolds
        self.reason = reason
        self.message = message
    }
}

/// Decides for `members can-stop` whether the quorum survives without a member, from the faults that one node reports.
struct StopCheck {
    private let status: StatusDocument
    private let view: ViewDocument
    private let standing: ClusterStanding

    init(status: StatusDocument, view: ViewDocument) {
        self.status = status
        self.view = view
        standing = ClusterStanding(status, view)
    }

    func verdict(on member: String) -> StopVerdict {
        func refusal(_ reason: StopVerdict.Reason, _ cause: String) -> StopVerdict {
            StopVerdict(member, reason, "\(member) cannot stop safely: \(cause)")
        }
        let names: [String] = status.members.map(\.member)
        guard !names.isEmpty else { return refusal(.noQuorum, "\(own) belongs to no cluster yet") }
        guard names.contains(member) else {
            return StopVerdict(member, .noSuchMember, "no member is named \(member); the members are \(names.joined(separator: ", "))")
        }
        guard status.leader != nil else { return refusal(.noQuorum, "\(own) knows of no leader, so the quorum may be lost already") }
        let isStale: Bool = view.isStale != false
        if isStale, !isToldFaults {
            return refusal(Quorum.tolerance(of: voters.count) > 0 ? .needed : .noQuorum, "\(own) has no recent view")
        }

        let links: [VoterLink] = standing.brokenLinks.map(ids).filter { $0.count == 2 }.map { VoterLink($0[0], $0[1]) }
        let reach: QuorumReach = QuorumReach(voters: ids(voters), faults: VoterFaults(lagging: ids(lagging), brokenLinks: links))
        if reach.survives(losing: ids([member])) {
            var verdict: StopVerdict = StopVerdict(member, .quorumHolds, "\(member) can stop: the cluster keeps its quorum")
            verdict.warning = ProberTolerance(status, view).warning(stopping: member)
            return verdict
        }
        let faults: String =
            Words.faults(lagging: lagging, unreached: standing.unheard, brokenLinks: standing.brokenLinks)
            ?? "too few voters keep up"
        if isStale, !reach.survives(losing: []) { return refusal(.noQuorum, "the quorum is lost already, because \(faults)") }
        guard Quorum.tolerance(of: voters.count) > 0 else {
            return refusal(.tooFewVoters, "a cluster with fewer than three voters needs all of them for its quorum")
        }
        return refusal(.needed, "the quorum needs it, because \(faults)")
    }

    private var own: String { status.node.member }
    private var voters: [String] { standing.voters.map(\.name) }

    /// Whether the leader has named the lagging voters, which it does with its first heartbeat.
    private var isToldFaults: Bool { status.tolerance?.lagging != nil }

    private func ids(_ names: [String]) -> [NodeID] { names.compactMap(voters.firstIndex).map { NodeID(UInt64($0)) } }

    private var lagging: [String] { standing.voters.filter { !$0.counts }.map(\.name) }
}
