@testable import RaftCore

/// One seeded run: everything that can go wrong does, in an order and at rates that the seed draws. Then all faults end.
///
/// A move delivers a message or confirms a write. The clock moves mainly when neither is possible, so that few moves go to heartbeats.
struct Chaos {
    var cluster: Cluster
    var counts = Counts()
    let plan: Plan
    private var random: RandomSource
    /// Messages on these links wait.
    var held: [Cluster.Link] = []
    /// The writes of these nodes wait.
    var stalled: [NodeID] = []
    /// A few old messages of each kind, to be replayed terms later.
    var attic: [[Cluster.Envelope]] = Array(repeating: [], count: 12)
    /// An older copy of each node's disk.
    var backups: [NodeID: Cluster.Disk] = [:]
    var hasChangedVoters = false
    private var lastCommittedTerm = Term.zero

    init(seed: UInt64, isTraced: Bool = false) {
        random = RandomSource(seed: seed)
        plan = Plan(&random)
        cluster = Cluster(
            voters: plan.voters, learners: plan.learners, outside: plan.outsiders, configuration: plan.configuration, seed: random.next())
        cluster.checker.promises = Promises()
        cluster.hasLateFloors = happens(500)
        cluster.isTraced = isTraced
        cluster.trace("\(plan)")
    }

    mutating func run() {
        for _ in 0..<plan.moves where cluster.checker.violations.isEmpty {
            disturb()
            command()
            move()
            react()
        }
        if cluster.checker.violations.isEmpty { recover() }
        counts[.inputs] = cluster.inputs
        counts[.commits] = cluster.checker.committed.count
        counts[.changesOfMembers] = cluster.checker.committed.dropFirst().count { $0.membership != nil }
    }

    /// Ends every fault. Only now is progress due, because an interrupted promotion can need every voter.
    private mutating func recover() {
        cluster.trace("all faults end")
        cluster.cut = []
        for host in cluster.hosts where host.node == nil { cluster.restart(host.id.rawValue) }
        // What was lost must be noticed also where no connection broke.
        if happens(500) {
            for one in everyone {
                for other in everyone where one != other { cluster.peerConnected(other, at: one) }
            }
        }
        // Each store may wait out a leader of its own, and then needs an election.
        let unhealed = cluster.hosts.count { $0.isUnhealed }
        if !cluster.run(for: electionTimeout * (8 + 8 * min(unhealed, 2)), until: \.isLevel), !needsRecovery {
            cluster.checker.fail("the cluster does not become level")
        }
        for host in cluster.hosts {
            counts[.healings] += host.facts.count { $0 == .healed }
            counts[.healingsBesideLeader] += host.facts.count { $0 == .healsBesideLeader }
        }
        counts[.exits] = cluster.hosts.count { $0.obstacle != nil }
    }

    // MARK: Moves

    private mutating func move() {
        if cluster.messages.count > 200 { cluster.messages.removeFirst(50) }
        let places = cluster.messages.indices.filter { !held.contains(cluster.messages[$0].link) }
        let writers = cluster.hosts.indices.filter { !cluster.hosts[$0].writes.isEmpty && !stalled.contains(cluster.hosts[$0].id) }
        guard places.count + writers.count > 0, !happens(plan.haste) else { return tick() }
        let choice = number(below: places.count + writers.count)
        guard choice < places.count else { return cluster.confirm(UInt64(writers[choice - places.count] + 1), 1 + number(below: 2)) }
        let link = cluster.messages[places[choice]].link
        deliver(at: happens(plan.reorder) ? places[choice] : cluster.messages.firstIndex { $0.link == link } ?? 0)
    }

    private mutating func deliver(at place: Int) {
        let shelf = cluster.messages[place].message.body.shelf
        if attic[shelf].count < 6 {
            attic[shelf].append(cluster.messages[place])
        } else if happens(200) {
            attic[shelf][number(below: 6)] = cluster.messages[place]
        }
        if happens(plan.drop) {
            cluster.messages.remove(at: place)
            return counts[.drops] += 1
        }
        let keeps = happens(plan.duplicate)
        if keeps { counts[.duplicates] += 1 }
        cluster.deliver(at: place, keeping: keeps)
    }

    /// Time goes to the next deadline. Sometimes it goes to a later one, and the other nodes notice theirs late.
    private mutating func tick() {
        let deadlines = cluster.hosts.indices.map { cluster.hosts[$0].node?.nextDeadline ?? .never }
        let position = happens(150) ? number(below: deadlines.count) : deadlines.indices.min { deadlines[$0] < deadlines[$1] } ?? 0
        guard deadlines[position] != .never else { return }
        cluster.advance(to: deadlines[position])
        cluster.fireDeadline(UInt64(position + 1))
    }

    /// Counts what the nodes have done, and strikes just after it.
    private mutating func react() {
        for position in cluster.hosts.indices {
            counts[.reads] += exchange(&cluster.hosts[position].leadershipChecks, with: []).count { $0.result != .leadershipLost }
            for fact in exchange(&cluster.hosts[position].facts, with: []) {
                switch fact {
                case .becameLeader:
                    counts[.elections] += 1
                    ambush(UInt64(position + 1))
                case .membershipChanged where cluster.hosts[position].node?.isLeader == true: ambush(UInt64(position + 1))
                case .logTruncated: counts[.truncations] += 1
                case .logCompacted: counts[.compactions] += 1
                case .snapshotReceived: counts[.installedSnapshots] += 1
                case .healed: counts[.healings] += 1
                case .healsBesideLeader: counts[.healingsBesideLeader] += 1
                default: break
                }
            }
        }
        guard let term = cluster.checker.committed.last?.term, term != lastCommittedTerm else { return }
        lastCommittedTerm = term
        // A deposed leader that does not know it yet must prove nothing.
        if happens(plan.ambush) { for number in everyone { _ = cluster.requestLeadershipCheck(number) } }
    }

    // MARK: Draws

    var everyone: ClosedRange<UInt64> { 1...UInt64(cluster.hosts.count) }

    mutating func anyone() -> UInt64 { UInt64(1 + number(below: cluster.hosts.count)) }

    /// Mostly a node that believes that it leads.
    mutating func anyLeader() -> UInt64 {
        let leaders = cluster.hosts.indices.filter { cluster.hosts[$0].node?.isLeader == true }
        return leaders.isEmpty || happens(100) ? anyone() : UInt64(leaders[number(below: leaders.count)] + 1)
    }

    mutating func number(below bound: Int) -> Int { Int(random.number(below: UInt64(bound))) }

    mutating func happens(_ perMille: Int) -> Bool { perMille > 0 && number(below: 1_000) < perMille }
}

extension Message.Body {
    /// Where `Chaos.attic` keeps it.
    fileprivate var shelf: Int {
        switch self {
        case .preVoteRequest: 0
        case .preVoteReply: 1
        case .voteRequest: 2
        case .voteReply: 3
        case .append: 4
        case .appendReply(.accepted): 5
        case .appendReply(.rejected): 6
        case .heartbeat: 7
        case .heartbeatReply: 8
        case .timeoutNow: 9
        case .snapshotChunk: 10
        case .snapshotReply: 11
        }
    }
}
