import ClusterHealth
import NodeReplica
import RaftCore

/// The configurations that a leader may write, and the reasons for which it may refuse a change: judged by what is true of the cluster.
struct ChangeGuards {
    private let electionTimeout: Duration
    private let promotionLag: UInt64
    /// By leader, the latest opinion that each voter has sent it of each member.
    private var reports: [NodeID: [NodeID: [NodeID: Observation]]] = [:]

    init(_ configuration: RaftConfiguration) {
        electionTimeout = configuration.electionTimeout
        promotionLag = UInt64(configuration.limits.promotionLagEntries)
    }

    /// What is known of a leader at the moment of a change.
    struct Leader {
        var id: NodeID
        var standing: Machine.Standing
        /// The configuration that governed before.
        var membership: Membership
        var local: MonotonicInstant
        var isTransferring = false
        /// A write is under way.
        var isWriting = false
        /// Nodes whose disks are gone or went back. The leader may have noticed that, or not.
        var lost: [NodeID] = []
        /// The age of the oldest entry that each voter has not acknowledged. None for one that has acknowledged nothing of this term.
        var lags: NodeMap<Duration> = NodeMap()
    }

    mutating func delivered(_ report: ObserverReport, to leader: NodeID) {
        for (member, seen) in report.observations where seen != .noOpinion {
            reports[leader, default: [:]][report.observer, default: [:]][member] = seen
        }
    }

    // MARK: Taken

    /// A leader has written a configuration.
    func written(
        _ next: Membership, at index: LogIndex, by leader: Leader, _ ledger: Ledger, _ rounds: ProofRounds
    ) throws(Violation) {
        let former = leader.membership
        func fail(_ words: String) -> Violation { Violation("change-guard", "\(leader.id) writes at \(index) a configuration \(words)") }
        let addresses = next.members.map(\.address)
        guard Set(addresses).count == addresses.count else { throw fail("in which two members share an address: \(addresses)") }
        guard !next.voters.isEmpty, next.voters.count <= max(7, former.voters.count) else { throw fail("with voters \(next.voters)") }
        for member in next.members {
            guard let old = former.member(member.id) else {
                guard member.role == .learner else { throw fail("that takes in \(member.name) as a voter") }
                continue
            }
            guard old.name == member.name, old.extra == member.extra else { throw fail("that changes more of \(old.name) than it should") }
            guard member.role == .voter, old.role == .learner else { continue }
            guard leader.lags[member.id] ?? .zero < electionTimeout * 15 else { throw fail("that gives \(member.name) a vote, which lags") }
            let holds = ledger.disks[Identity.number(of: member.id)].lastIndex
            guard holds + promotionLag >= leader.standing.last.rawValue || ledger.configurations.lost.contains(member.id) else {
                throw fail("that gives \(member.name) a vote, which holds \(holds) entries of \(leader.standing.last)")
            }
        }
        let count = ChangeGuards.changes(from: former, to: next)
        guard count <= 1 else { throw fail("that differs from the one before in \(count) ways") }
        guard next.voters != former.voters else { return }
        let working: [NodeID] = next.voters.filter { leader.lags[$0] ?? .zero < electionTimeout * 15 }
        let heard = contacts(among: working, of: leader, rounds)
        guard heard >= Quorum.majority(of: next.voters.count) else {
            throw fail("in which \(heard) voters of \(next.voters.count) respond and keep up")
        }
    }

    /// How many changes lead from one configuration to another. A node that takes the place of another one is one change.
    private static func changes(from former: Membership, to next: Membership) -> Int {
        let kept = next.members.compactMap { member in former.member(member.id).map { (old: $0, new: member) } }
        let roles = kept.count { $0.old.role != $0.new.role }
        let places = kept.count { ($0.old.address, $0.old.webURL) != ($0.new.address, $0.new.webURL) }
        let maintenances = kept.count { $0.old.maintenance != $0.new.maintenance }
        return roles + places + maintenances + max(next.members.count, former.members.count) - kept.count
    }

    private func contacts(among voters: [NodeID], of leader: Leader, _ rounds: ProofRounds) -> Int {
        voters.count { $0 == leader.id || rounds.isHeard($0, by: leader.id, since: leader.local + electionTimeout * -1) }
    }

    // MARK: Refused

    /// A node refuses a change.
    func refused(
        _ change: MembershipChange, _ reason: MembershipRefusal, by leader: Leader, _ node: SimulatedNode, _ rounds: ProofRounds
    ) throws(Violation) {
        guard !isTrue(reason, of: change, leader, node, rounds) else { return }
        throw Violation("refusal", "\(leader.id) refuses \(change), because of \(reason), which is not so")
    }

    /// A node refuses to hand over leadership.
    func refused(_ target: NodeID?, _ reason: TransferRefusal, by leader: Leader, _ rounds: ProofRounds) throws(Violation) {
        let others = leader.membership.voters.filter { $0 != leader.id && !leader.lost.contains($0) }
        let candidates = target.map { node in others.filter { $0 == node } } ?? others
        let isTrue =
            switch reason {
            case .notLeader: !leader.standing.isLeader
            case .alreadyTransferring: leader.isTransferring
            case .noSuchVoter: contacts(among: candidates, of: leader, rounds) == 0
            }
        guard !isTrue else { return }
        throw Violation("refusal", "\(leader.id) does not hand over to \(candidates), because of \(reason), which is not so")
    }

    private func isTrue(
        _ reason: MembershipRefusal, of change: MembershipChange, _ leader: Leader, _ node: SimulatedNode, _ rounds: ProofRounds
    ) -> Bool {
        let members = leader.membership.members
        let (target, newcomer) = ChangeGuards.parts(of: change)
        let member = target.flatMap { id in members.first { $0.id == id } }
        let others = members.filter { $0.id != target }
        switch reason {
        case .notLeader: return !leader.standing.isLeader
        case .transferring: return leader.isTransferring
        case .changePending: return hasPendingChange(leader, node)
        case .noOwnTermCommit: return node.inspectedTerm(at: leader.standing.commit) != leader.standing.term
        case .noSuchMember: return member == nil
        case .alreadyMember: return newcomer.map { new in target.map { $0 == new.id } ?? members.contains { $0.id == new.id } } ?? false
        case .nameTaken: return newcomer.map { new in others.contains { $0.name == new.name } } ?? false
        case .addressTaken:
            if case .relocate(_, let address, _) = change { return others.contains { $0.address == address } }
            return newcomer.map { new in others.contains { $0.address == new.address } } ?? false
        case .notLearner: return member?.role == .voter
        case .notVoter: return member?.role == .learner
        case .behind:
            if let newcomer { return !surelyKeepsUp(newcomer.id, leader, rounds) }
            return target.map { isBehind($0, leader, node, rounds) } ?? false
        case .needlessReplacement:
            guard let member, member.role == .voter, leader.membership.voters.count <= 3 else { return false }
            return others.contains { $0.id == newcomer?.id } && contacts(among: [member.id], of: leader, rounds) == 1
        case .lastVoter: return leader.membership.voters == [target]
        case .tooManyVoters: return leader.membership.voters.count >= 7
        case .tooManyMembers: return members.count >= 1_024
        case .quorumAtRisk:
            var voters = leader.membership.voters.filter { $0 != target }
            if case .promote(let node) = change { voters.append(node) }
            let sure: [NodeID] = voters.filter { surelyKeepsUp($0, leader, rounds) }
            return sure.allSatisfy { one in sure.count { areLinked(one, $0, leader) } < Quorum.majority(of: voters.count) }
        case .overloaded: return leader.standing.last > leader.standing.commit || leader.isWriting
        case .notInMaintenance: return member?.maintenance == nil
        }
    }

    private func surelyKeepsUp(_ member: NodeID, _ leader: Leader, _ rounds: ProofRounds) -> Bool {
        guard let lag = leader.lags[member], lag < electionTimeout * 3 / 2, !leader.lost.contains(member) else { return false }
        return contacts(among: [member], of: leader, rounds) == 1
    }

    /// Whether the leader has no report against the link between two members that respond to it.
    private func areLinked(_ one: NodeID, _ other: NodeID, _ leader: Leader) -> Bool {
        if one == leader.id || other == leader.id { return true }
        return [(one, other), (other, one)].allSatisfy { reports[leader.id]?[$0.0]?[$0.1] ?? .reaching == .reaching }
    }

    private func hasPendingChange(_ leader: Leader, _ node: SimulatedNode) -> Bool {
        var index = leader.standing.commit.next
        while index <= leader.standing.last {
            if case .membership? = node.inspectedEntry(at: index)?.content { return true }
            index = index.next
        }
        return false
    }

    /// Whether the leader may find that a learner lacks entries or is silent.
    private func isBehind(_ learner: NodeID, _ leader: Leader, _ node: SimulatedNode, _ rounds: ProofRounds) -> Bool {
        guard surelyKeepsUp(learner, leader, rounds) else { return true }
        let match = node.inspectedMatch(of: learner)?.rawValue ?? 0
        return match + promotionLag < leader.standing.last.rawValue || node.inspectedWindow.chunks > 0
    }

    /// The member that a change is about, and the node that it brings in.
    private static func parts(of change: MembershipChange) -> (target: NodeID?, newcomer: Membership.Member?) {
        switch change {
        case .add(let newcomer): (nil, newcomer)
        case .replace(let node, let newcomer): (node, newcomer)
        case .promote(let node), .demote(let node), .remove(let node), .relocate(let node, _, _), .maintain(let node, _): (node, nil)
        }
    }
}
