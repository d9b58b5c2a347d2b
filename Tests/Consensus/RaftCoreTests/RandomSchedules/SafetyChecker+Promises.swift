@testable import RaftCore

/// What the nodes have really told each other.
///
/// A bug breaks one of Raft's properties only after several more accidents. These checks fail at its first false promise or belief.
struct Promises {
    /// The terms of the entries that the leader of each term has had.
    var leaderLogs: [Term: [Term]] = [:]
    /// The greatest index that each node has acknowledged in a term.
    var acknowledged: [SafetyChecker.Ballot: LogIndex] = [:]
    /// Where each candidate's stored log ended.
    var candidacies: [SafetyChecker.Ballot: LogPosition] = [:]
    /// How many reads had been requested when a node last followed a heartbeat of a term.
    var confirmations: [SafetyChecker.Ballot: Int] = [:]
    var reads = 0
}

extension SafetyChecker {
    /// A message may leave with this on its sender's disk.
    mutating func notePromise(_ outbound: OutboundMessage, by id: NodeID, disk: Cluster.Disk) {
        guard promises != nil else { return }
        let term = outbound.message.term
        let ballot = Ballot(voter: id, term: term)
        switch outbound.message.body {
        case .preVoteRequest: if disk.hardState.term.next < term { fail("\(id) asks for term \(term) with \(disk.hardState) on disk") }
        case .voteRequest(let request):
            promises?.candidacies[ballot] = disk.end
            if LogPosition(index: request.lastLogIndex, term: request.lastLogTerm) != disk.end { fail("\(id) campaigns with another log") }
        case .voteReply(let reply) where reply.granted:
            let theirs = promises?.candidacies[Ballot(voter: outbound.to, term: term)] ?? .origin
            if (theirs.term, theirs.index) < (disk.end.term, disk.end.index) { fail("\(id) has \(disk.end), and votes for \(theirs)") }
        case .appendReply(.accepted(let match)) where match > .zero:
            let known = promises?.acknowledged[ballot] ?? .zero
            promises?.acknowledged[ballot] = max(known, match)
            if !matchesLeader(disk.entries, of: term, through: match) { fail("\(id) acknowledges \(match), and its disk has another log") }
            if disk.hardState.term < term { fail("\(id) acknowledges in term \(term) with \(disk.hardState) on disk") }
        case .heartbeatReply(let reply) where reply.round > 0:
            let reads = promises?.reads
            promises?.confirmations[ballot] = reads
        default: break
        }
    }

    /// A node has taken an input. What it believes about its own disk and those of others must be true.
    mutating func noteBeliefs(of node: RaftNode, log: [LogEntry], disk: Cluster.Disk, isUnhealed: Bool) {
        guard promises != nil else { return }
        let id = node.id
        guard node.lastLogIndex.rawValue == log.count, node.log.lastTerm == log.last?.term ?? .zero else {
            return fail("\(id) has another log than it writes")
        }
        if node.durableIndex > .zero, !disk.entries.holds(log[Int(node.durableIndex.rawValue) - 1]) {
            fail("\(id) takes entry \(node.durableIndex) for durable")
        }
        if !isUnhealed, let match = promises?.acknowledged[Ballot(voter: id, term: node.term)],
            !matchesLeader(log, of: node.term, through: match)
        {
            fail("\(id) has dropped entry \(match), which it has acknowledged in this term")
        }
        let governing = log.last { $0.membership != nil }
        if node.memberships.currentIndex != governing?.index { fail("\(id) goes by another configuration than its log's last") }
        guard let state = node.role.leading else { return }
        for (peer, progress) in state.progress where progress.match > promises?.acknowledged[Ballot(voter: peer, term: node.term)] ?? .zero
        {
            fail("\(id) counts on entry \(progress.match) at \(peer), which has not acknowledged it in term \(node.term)")
        }
        if state.uncommittedBytes != log.dropFirst(Int(node.commitIndex.rawValue)).reduce(0, { $0 + $1.size }) {
            fail("\(id) miscounts its uncommitted bytes")
        }
        let window = node.inspectedWindow
        let limits = node.configuration.limits
        if window.messages > limits.inflightMessages || window.bytesBeforeNewest >= limits.inflightBytes { fail("\(id) sends too much") }
    }

    /// A node has appended to its log.
    mutating func noteLog(_ log: [LogEntry], of id: NodeID) {
        guard let term = log.last?.term, leaders[term] ?? id == id, log.count > promises?.leaderLogs[term]?.count ?? 0 else { return }
        promises?.leaderLogs[term] = log.map(\.term)
    }

    /// What a node says of itself has the grounds that it needs.
    mutating func noteGrounds(of fact: RaftFact, at host: Cluster.Host) {
        guard promises != nil else { return }
        switch fact {
        case .becameLeader(let term):
            let isElected = hasMajority(at: host) { voter in
                voter == host.id ? host.disk.hardState.holdsVote(for: voter, in: term) : votes[Ballot(voter: voter, term: term)] == host.id
            }
            if !isElected { fail("\(host.id) leads term \(term) without the votes of a majority") }
        case .removed:
            let removal = host.shadow.last { $0.membership != nil }
            let isRemoved = removal.map { committed.holds($0) && $0.membership?.member(host.id) == nil } ?? false
            if !isRemoved { fail("\(host.id) leaves without a committed removal") }
        case .belowFloor: if host.floor == nil { fail("\(host.id) takes a whole store for an older copy") }
        case .entriesLost: fail("\(host.id) says that committed entries are lost")
        case .forked(let theirs, let own): fail("\(host.id) has committed \(own), and its leader has \(theirs)")
        case .malformedMessage(let sender, let reason): fail("\(host.id) ignores a message of \(sender): \(reason)")
        default: break
        }
    }

    /// A majority has followed the leader since the read was requested.
    mutating func noteConfirmation(ofRead read: Int, _ answer: LeadershipCheckResult, at host: Cluster.Host) {
        guard let promises, case .confirmed(_, let term) = answer.result else { return }
        let isConfirmed = hasMajority(at: host) { $0 == host.id || promises.confirmations[Ballot(voter: $0, term: term)] ?? 0 >= read }
        if !isConfirmed { fail("\(host.id) proves term \(term), which no majority has confirmed since the request") }
    }

    private func hasMajority(at host: Cluster.Host, _ counts: (NodeID) -> Bool) -> Bool {
        let voters = host.shadow.governing?.members.filter { $0.role == .voter } ?? []
        return voters.count { counts($0.id) } * 2 > voters.count
    }

    private func matchesLeader(_ log: [LogEntry], of term: Term, through index: LogIndex) -> Bool {
        let offset = Int(index.rawValue) - 1
        guard let leaders = promises?.leaderLogs[term], offset < leaders.count, offset < log.count else { return false }
        return log[offset].term == leaders[offset]
    }
}

extension HardState {
    /// Whether a node that restarts with this state cannot vote for anybody else in a term.
    func holdsVote(for candidate: NodeID, in term: Term) -> Bool {
        self.term > term || (self.term == term && (votedFor == candidate || votedFor == HardState.forgottenVote))
    }
}
