import ClusterHealth
import MetricCatalog
import RaftCore

/// Three members that watch many targets.
struct Watching {
    private var rows: [TargetRow]
    private let targets: [Target]
    private var round: UInt64 = 0
    private var revision: UInt64 = 1
    private(set) var view: ViewFacts

    private static let start: Int64 = 1_772_360_000_000

    init(_ count: Int) {
        // Every tenth has a history of its own, which compresses less well.
        rows = (0..<count).map { Watching.row($0, isUp: true, changes: $0 % 10 == 0 ? UInt32($0 * 7_919 % 100_003) : 1) }
        targets = (0..<count).map { number in
            let name = "server-\(number).rack-\(number / 40).example:5432"
            let labels = [Target.Label(name: "job", value: "database"), Target.Label(name: "rack", value: "r\(number / 40)")]
            return Target(name: name, address: name, labels: labels)
        }
        view = ViewFacts(
            view: ClusterHealthView(), term: Term(1), index: .zero, tracking: ViewFacts.LeaderTracking(leader: NodeID(1)))
        advance(changing: 0)
    }

    /// The leader's own metrics, with a latency between 0.2 and 20 ms for each target.
    var node: NodeFacts {
        let status = RaftStatus(
            id: NodeID(1), term: Term(1), role: .leader, leader: NodeID(1), commitIndex: view.index, lastLogIndex: view.index,
            firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: view.view.membership, failureTolerance: 1,
            counters: RaftStatus.Counters(), proposalsPending: 0, progress: NodeMap())
        var facts = NodeFacts(
            version: "1", swiftVersion: "6", member: "a", isReady: true, clusterName: "default", status: status, appliedIndex: view.index,
            membership: view.view.membership, roundTime: view.view.wallTime, servesView: true)
        facts.targetLatencies = targets.map {
            TargetLatency(target: TargetLatency.Name($0.name), duration: .microseconds(Int.random(in: 200...20_000)))
        }
        return facts
    }

    /// A round later, in which the first targets went up or down.
    mutating func advance(changing changed: Int) {
        round += 1
        if changed > 0 { revision += 1 }
        for number in 0..<changed { rows[number] = Watching.row(number, isUp: !(rows[number].isUp ?? false), changes: UInt32(round)) }
        let mark = TargetSetChange.ListMark(
            digest: ListDigest(checksum: 1), source: "a", isByHand: false, wallTime: WallTime(milliseconds: Watching.start))
        let targetSet = TargetSet(
            rows: rows, targets: targets, lastID: TargetID(UInt32(rows.count)), list: mark, files: NodeMap(), maintained: [],
            isBlind: false, events: [], revision: revision, chain: 0)
        let members = ["a", "b", "c"].enumerated().map { number, name in
            Membership.Member(
                id: NodeID(UInt64(number + 1)), name: name, role: .voter, address: "\(name):10311", webURL: "http://\(name):10310")
        }
        view.view = ClusterHealthView(
            membership: Membership(clusterID: ClusterID(high: 1, low: 2), members: members), rows: NodeMap(),
            clusterTime: ClusterTime(milliseconds: UInt64(Watching.start) + round * 1_000),
            wallTime: WallTime(milliseconds: Watching.start + Int64(round) * 1_000), transitions: [], targetSet: targetSet ?? TargetSet())
        view.index = LogIndex(round)
    }

    private static func row(_ number: Int, isUp: Bool, changes: UInt32) -> TargetRow {
        TargetRow(
            id: TargetID(UInt32(number + 1)), isUp: isUp, problem: isUp ? nil : .silent,
            since: ClusterTime(milliseconds: UInt64(start)), sinceWall: WallTime(milliseconds: start + Int64(changes) * 1_000),
            timesUp: changes, timesDown: changes / 2, changeWeight: 0, changedAt: ClusterTime(milliseconds: 0))
    }
}
