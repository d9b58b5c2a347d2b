import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

/// Two targets with one title, and a history that begins on 20 August and ends on 10 December at noon.
struct AutumnHistory {
    private(set) var view = ClusterHealthView()

    init() throws {
        try add("old", at: "08-20T00:00")
        try judge(1, .refused, at: "08-21T00:00")
        try judge(1, nil, at: "08-21T01:00")
        // An outage across the start of November, one that begins with its end, and a target that is added in its middle.
        try judge(1, .refused, at: "10-31T23:00")
        try judge(1, nil, at: "11-01T00:30")
        try add("new", at: "11-21T00:00")
        try judge(1, .refused, at: "11-30T10:00")
        try judge(1, nil, at: "11-30T10:10")
        try judge(1, .refused, at: "12-01T00:00")
        try judge(1, nil, at: "12-01T02:00")
        try apply(TargetSetRound(), at: "12-10T12:00")
    }

    private mutating func add(_ name: String, at time: String) throws {
        let labels = [("quorum_public", "true"), ("quorum_title", "Shop"), ("team", "shop")].map(Target.Label.init)
        var change = TargetSetChange()
        change.added = [Target(name: name, address: name + ":80", labels: labels)]
        try apply(TargetSetRound(change: change), at: time)
        try judge(view.targetSet.lastID.rawValue, nil, at: time)
    }

    /// As a leader does.
    mutating func take(_ command: TargetSetCommand, at time: String) throws {
        let wall = try Self.wall(time)
        let change = try view.targetSet.change(
            for: command, members: nil, at: ClusterTime(milliseconds: UInt64(wall.milliseconds)), wallTime: wall)
        try apply(TargetSetRound(change: change), at: time)
        var planner = MaintenancePlanner()
        guard let now = view.clusterTime, case .targetSet(let due) = planner.plan(view, time: now, wall: wall) else { return }
        try apply(TargetSetRound(change: due), at: time)
    }

    static func wall(_ time: String) throws -> WallTime { WallTime(milliseconds: try #require(Timestamp("2026-\(time):00Z")).milliseconds) }

    mutating func judge(_ target: UInt32, _ problem: TargetProblem?, at time: String) throws {
        try apply(TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: TargetID(target), problem: problem, probers: 7)]), at: time)
    }

    mutating func apply(_ part: TargetSetRound, at time: String) throws {
        let wall = try Self.wall(time).milliseconds
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(wall)), wallTime: WallTime(milliseconds: wall), ruleVersion: 0,
            settings: VerdictSettings())
        round.targetSet = part
        _ = view.apply(round)
    }
}
