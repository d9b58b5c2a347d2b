import Alerting
import ClusterHealth
import RaftCore
import Testing

struct AnnotationTests {
    private var recorder = ClusterHealthView()
    private var rules = AlertRules(AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: ""))
    private var changes: [(isUp: Bool, at: Int, wall: Int)] = Array(repeating: (true, 0, 0), count: 8)

    /// Targets `t0` to `t2` are in one rack.
    private mutating func round(at seconds: Int, clockAhead: Int = 0, down: [Int]) throws {
        func time(_ seconds: Int) -> ClusterTime { ClusterTime(milliseconds: UInt64(seconds) * 1_000) }
        func wall(_ seconds: Int) -> WallTime { WallTime(milliseconds: Int64(86_400 + seconds) * 1_000) }
        for number in changes.indices where changes[number].isUp == down.contains(number) {
            changes[number] = (!down.contains(number), seconds, seconds + clockAhead)
        }
        let rows = changes.enumerated().map { number, change in
            TargetRow(
                id: TargetID(UInt32(number + 1)), isUp: change.isUp, problem: change.isUp ? nil : .refused, since: time(change.at),
                sinceWall: wall(change.wall), timesUp: 0, timesDown: 0, changeWeight: 0, changedAt: time(0), incident: wall(10))
        }
        let targets = changes.indices.map { Target(name: "t\($0)", address: "t:22", labels: [.init(name: "rack", value: "r\($0 / 3)")]) }
        let targetSet = TargetSet(
            rows: rows, targets: targets, lastID: TargetID(8), list: nil, files: NodeMap(), maintained: [], isBlind: false, events: [],
            revision: 0, chain: 0)
        recorder = ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: recorder.clusterTime, wallTime: recorder.wallTime, transitions: [],
            targetSet: try #require(targetSet), uptime: recorder.uptime)
        var round = HealthRound(
            clusterTime: time(seconds), wallTime: wall(seconds + clockAhead), ruleVersion: 0, settings: VerdictSettings())
        round.targetSet = TargetSetRound()
        _ = recorder.apply(round)
        rules.evaluate(ViewReading(recorder))
    }

    @Test(arguments: [0, 7_200, -7_200]) mutating func aCorrectionOfTheClockDoesNotChangeTheLengthOfAnOutage(by jump: Int) throws {
        for seconds in 0..<45 { try round(at: seconds, down: seconds < 10 ? [] : [0]) }
        let alert = try #require(rules.firing.first)
        for seconds in 45...55 { try round(at: seconds, clockAhead: jump, down: seconds < 55 ? [0] : []) }
        #expect(rules.resolved(alert).annotations["resolution"] == "t0 recovered after 45 s")
    }

    @Test mutating func aMassFailureNamesTheNewestTargetsFirst() throws {
        for seconds in 0...60 { try round(at: seconds, down: seconds < 10 ? [] : [0, 1, 2, 3, 4] + (seconds < 20 ? [] : [7])) }
        #expect(rules.firing[0].annotations["description"].hasSuffix("Some of them: t7, t0, t1, t2, t3."))
    }

    @Test mutating func anAlertSaysThatAllOfItsGroupAreDown() throws {
        for seconds in 0...40 { try round(at: seconds, down: seconds < 10 ? [] : [0, 1, 2, 3]) }
        #expect(rules.firing.map { $0.annotations["failed_group_all"] } == ["true", "true", "true", ""])
    }
}
