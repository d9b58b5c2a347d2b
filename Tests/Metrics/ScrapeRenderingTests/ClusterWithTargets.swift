import ClusterHealth
import MetricCatalog
import RaftCore

/// A cluster that watches targets, with whatever a test lets happen to it.
struct ClusterWithTargets {
    var facts: ViewFacts
    private var rows: [TargetRow]
    private var targets: [Target]
    private var maintained: [TargetSetChange.Maintained] = []
    private var isBlind = false
    private var members = ["a"]
    private var titlePrefix = ""
    private var revision: UInt64 = 1
    private var milliseconds: UInt64 = 1_000_000

    init(targets count: Int) {
        rows = (0..<count).map { ClusterWithTargets.row(TargetID(UInt32($0 + 1)), isUp: true, at: 1_000) }
        targets = (0..<count).map { number in
            Target(name: "t\(number)", address: "t\(number):1", labels: [Target.Label(name: "rack", value: "r\(number / 40)")])
        }
        facts = ViewFacts(
            ViewReading(ClusterHealthView()), term: Term(1), index: .zero, tracking: ViewFacts.LeaderTracking(leader: NodeID(1)))
        show()
    }

    var node: NodeFacts {
        let status = RaftStatus(
            id: NodeID(1), term: Term(1), role: .leader, leader: NodeID(1), commitIndex: facts.index, lastLogIndex: facts.index,
            firstLogIndex: LogIndex(1), snapshotIndex: .zero, membership: facts.view.membership, failureTolerance: 0,
            counters: RaftStatus.Counters(), proposalsPending: 0, progress: NodeMap())
        return NodeFacts(
            version: "1", swiftVersion: "6", member: "a", isReady: true, clusterName: "default", status: status, appliedIndex: facts.index,
            membership: facts.view.membership, roundTime: facts.view.wallTime, servesView: true)
    }

    /// A health round in which nothing happens to targets.
    mutating func advance(seconds: UInt64 = 1) {
        milliseconds += seconds * 1_000
        show()
    }

    /// A target goes down, or up again.
    mutating func turn(_ position: Int, changeWeight: UInt32 = 1_000) {
        let isUp = !(rows[position].isUp ?? false)
        rows[position] = ClusterWithTargets.row(rows[position].id, isUp: isUp, at: milliseconds, changeWeight: changeWeight)
        commit()
    }

    mutating func maintain(_ position: Int, seconds: UInt64) {
        let maintenance = Membership.Maintenance(endMilliseconds: milliseconds + seconds * 1_000, reason: "new disk")
        maintained.append(TargetSetChange.Maintained(target: rows[position].id, maintenance: maintenance))
        commit()
    }

    mutating func move(_ position: Int, toRack rack: String) {
        let target = targets[position]
        targets[position] = Target(name: target.name, address: target.address, labels: [Target.Label(name: "rack", value: rack)])
        commit()
    }

    /// Each target gets another title. The target set stays as it is.
    mutating func retitle() {
        titlePrefix += "Server "
        show()
    }

    mutating func blind(_ isBlind: Bool) {
        self.isBlind = isBlind
        commit()
    }

    /// The first targets leave the list.
    mutating func remove(_ count: Int) {
        rows.removeFirst(count)
        targets.removeFirst(count)
        commit()
    }

    /// A member joins. The target set stays as it is.
    mutating func join(_ name: String) {
        members.append(name)
        show()
    }

    /// A prober reports that it has lost a target. Nothing is committed.
    mutating func lose(_ position: Int, silenceTenths: UInt32 = 0) {
        let exception = TargetException(target: rows[position].id, stage: .lost, silenceTenths: silenceTenths)
        facts.targetReports = [TargetReport(observer: NodeID(1), isFit: true, knownThrough: rows[position].id, exceptions: [exception])]
    }

    /// A target's certificate becomes known. Nothing is committed.
    mutating func certify(_ position: Int) {
        facts.targetCertificates.append(
            ViewFacts.TargetCertificate(target: rows[position].id, expiry: WallTime(milliseconds: 1_774_000_000_000)))
    }

    private mutating func commit() {
        revision += 1
        advance()
    }

    private mutating func show() {
        let mark = TargetSetChange.ListMark(
            digest: ListDigest(checksum: 1), source: "a", isByHand: true, wallTime: WallTime(milliseconds: 1_000))
        let targetSet = TargetSet(
            rows: rows, targets: targets, lastID: TargetID(1_000_000), list: mark, files: NodeMap(), maintained: maintained,
            isBlind: isBlind, events: [], revision: revision, chain: 0)
        let membership = Membership(
            clusterID: ClusterID(high: 1, low: 2),
            members: members.enumerated().map { number, name in
                Membership.Member(
                    id: NodeID(UInt64(number + 1)), name: name, role: .voter, address: "\(name):10311", webURL: "http://\(name):10310")
            })
        let view = ClusterHealthView(
            membership: membership, rows: NodeMap(), clusterTime: ClusterTime(milliseconds: milliseconds),
            wallTime: WallTime(milliseconds: Int64(milliseconds)), transitions: [], targetSet: targetSet ?? TargetSet())
        let titles = targets.map { titlePrefix + $0.name }
        facts.reading = ViewReading(view, titles: titles, after: facts.reading)
        facts.index = LogIndex(facts.index.rawValue + 1)
    }

    private static func row(_ id: TargetID, isUp: Bool, at milliseconds: UInt64, changeWeight: UInt32 = 0) -> TargetRow {
        TargetRow(
            id: id, isUp: isUp, problem: isUp ? nil : .refused, since: ClusterTime(milliseconds: milliseconds),
            sinceWall: WallTime(milliseconds: Int64(milliseconds)), timesUp: 1, timesDown: isUp ? 0 : 1, changeWeight: changeWeight,
            changedAt: ClusterTime(milliseconds: milliseconds))
    }
}
