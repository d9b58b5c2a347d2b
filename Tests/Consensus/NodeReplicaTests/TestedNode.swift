import ClusterHealth
import RaftCore
import WireFormat

@testable import NodeReplica

/// One node whose events a test makes up. Its disk is fast, and its clock is the test's.
struct TestedNode {
    private(set) var node: Node
    private(set) var now = MonotonicInstant(nanoseconds: 1_000_000_000)
    /// All effects so far.
    private(set) var effects: [NodeEffect] = []
    private var deadline = MonotonicInstant.never
    private var lastConnection: UInt64 = 0

    static let own = Membership.Member(id: NodeID(7), name: "a", role: .voter, address: "a:1", webURL: "")
    static let clusterID = ClusterID(high: 1, low: 1)

    /// - Parameters:
    ///   - memberships: the log at the start, all of term 1.
    ///   - provesNames: whether certificates prove the names of all nodes.
    ///   - rounds: follow the memberships in the log.
    init(
        _ start: NodeSettings.Start = .member, stored memberships: [Membership] = [], firstPeers: [PeerEndpoint] = [],
        provesNames: Bool = false, rounds: [HealthRound] = []
    ) throws {
        let contents: [LogEntry.Content] = memberships.map { .membership($0) } + rounds.map { .command(HealthRoundCoding.encode($0)) }
        let entries = contents.enumerated().map { LogEntry(index: LogIndex(UInt64($0.offset) + 1), term: Term(1), content: $0.element) }
        let state = RecoveredState(hardState: HardState(term: entries.isEmpty ? .zero : Term(1)), entries: entries)
        let moment = Moment(monotonic: now, wall: WallTime(milliseconds: 1_700_000_000_000))
        let replica = try Replica(
            id: TestedNode.own.id,
            configuration: ReplicaConfiguration(
                raft: try RaftConfiguration(heartbeatInterval: .milliseconds(100), electionTimeout: .seconds(1)), observer: .standard,
                rounds: .standard, verdict: VerdictSettings()),
            recovered: state, seed: 1, at: moment)
        let settings: NodeSettings = NodeSettings(
            own: TestedNode.own, hello: Guests.hello("a", incarnation: 7, clusterID: memberships.isEmpty ? nil : TestedNode.clusterID),
            start: start, firstPeers: firstPeers, newClusterID: TestedNode.clusterID, provesNames: provesNames)
        node = Node(settings: settings, replica: replica)
        carryOut(node.start(at: moment))
    }

    /// Hands in an event, and confirms the writes that follow.
    ///
    /// - Returns: the effects.
    @discardableResult
    mutating func take(_ input: NodeInput) -> [NodeEffect] {
        let first = effects.count
        carryOut(node.handle(input, at: moment))
        return Array(effects[first...])
    }

    /// Lets time pass, with all deadlines in it.
    @discardableResult
    mutating func pass(_ duration: Duration) -> [NodeEffect] {
        let (first, end) = (effects.count, now + duration)
        while deadline <= end {
            now = max(now, deadline)
            deadline = .never
            take(.deadline)
        }
        now = end
        return Array(effects[first...])
    }

    /// A node connects to this one, and this one to it.
    mutating func meet(_ hello: Hello) -> ConnectionID {
        take(.network(.greeted(nextConnection(), Guests.outbound(hello))))
        let inbound = nextConnection()
        take(.network(.greeted(inbound, Guests.inbound(hello))))
        return inbound
    }

    /// The addresses that it dials now.
    var dials: [String] {
        effects.compactMap { if case .connect(let endpoints) = $0 { endpoints.map(\.address) } else { nil } }.last ?? []
    }

    /// The hellos that it told further connections.
    var hellos: [Hello] { effects.compactMap { if case .greetWith(let hello) = $0 { hello } else { nil } } }

    private mutating func nextConnection() -> ConnectionID {
        lastConnection += 1
        return ConnectionID(lastConnection)
    }

    private var moment: Moment {
        Moment(monotonic: now, wall: WallTime(milliseconds: 1_700_000_000_000 + now.nanoseconds / 1_000_000))
    }

    private mutating func carryOut(_ new: [NodeEffect]) {
        effects += new
        for effect in new {
            switch effect {
            case .setDeadline(let instant): deadline = instant
            case .write(let batch): take(.written(batch.number, duration: .zero))
            case .run(let job): take(.finished(job.run()))
            default: break
            }
        }
    }
}

extension [NodeEffect] {
    /// The frames that were sent to a node.
    func frames(to node: NodeID) -> [Frame] {
        compactMap { effect in
            if case .send(let frame, node) = effect { frame } else { nil }
        }
    }

    /// The answers to requests to join that were sent to a node.
    func joinReplies(to node: NodeID) -> [JoinReply] {
        frames(to: node).compactMap { if case .joinReply(let reply) = $0 { reply } else { nil } }
    }
}

extension HealthAttachment {
    /// What a follower whose clock agrees attaches to its reply to this heartbeat.
    var onlyClock: HealthAttachment {
        var reply = HealthAttachment()
        reply.clock = clock
        return reply
    }
}
