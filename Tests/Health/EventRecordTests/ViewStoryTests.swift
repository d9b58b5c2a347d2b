import ClusterHealth
import RaftCore
import Testing

@testable import EventRecord

struct ViewStoryTests {
    /// The view after each entry. The target db is up after the last of the first four.
    private var views: [ClusterHealthView] = [ClusterHealthView()]
    private var id: TargetID { views[views.count - 1].targetSet.lastID }

    init() {
        members(1)
        round(at: 1) { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .up) }
        list("db", "one:80", at: 2)
        verdict(nil, at: 3)
    }

    private mutating func members(_ count: UInt64) {
        let all = (1...count).map { Membership.Member(id: NodeID($0), name: "m\($0)", role: .voter, address: "m\($0):1", webURL: "") }
        views.append(views[views.count - 1])
        views[views.count - 1].apply(Membership(clusterID: ClusterID(high: 1, low: 2), members: all))
    }

    private mutating func round(at second: Int64, _ fill: (inout HealthRound) -> Void = { _ in }) {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(second) * 1_000), wallTime: WallTime(milliseconds: second * 1_000),
            ruleVersion: 0,
            settings: VerdictSettings())
        fill(&round)
        views.append(views[views.count - 1])
        _ = views[views.count - 1].apply(round)
    }

    private mutating func verdict(_ problem: TargetProblem?, at second: Int64) {
        round(at: second) { [id] in
            $0.targetSet = TargetSetRound(fit: 1, verdicts: [TargetVerdict(target: id, problem: problem, probers: 1)])
        }
    }

    private mutating func list(_ name: String, _ address: String, at second: Int64) {
        var change = TargetSetChange()
        (change.removed, change.added) = ([id], [Target(name: name, address: address, labels: [])])
        round(at: second) { $0.targetSet = TargetSetRound(change: change) }
    }

    private func lines(of indices: [Int]? = nil, toldThrough: UInt64? = nil, isReplay: Bool = false) -> [String] {
        var story = ViewStory(node: "a", toldThrough: toldThrough.map { LogIndex($0) })
        let events = (indices ?? Array(4..<views.count)).flatMap { story.events(at: LogIndex(UInt64($0)), views[$0], isReplay: isReplay) }
        return events.map { "\($0.at / 1_000) \($0.subjects.joined()) \($0.summary)\($0.detail)" }
    }

    @Test mutating func `an outage has one start and the history's length, through a move, a rename and a lost quorum`() throws {
        verdict(.refused, at: 10)
        list("db", "two:80", at: 20)
        verdict(.silent, at: 22)
        list("sql", "two:80", at: 30)
        verdict(.silent, at: 32)
        round(at: 92) { $0.unwatched = Unwatched(from: WallTime(milliseconds: 32_000), to: WallTime(milliseconds: 92_000)) }
        verdict(nil, at: 100)
        let outage = try #require(views.last?.uptime?.targets.outages(of: UInt64(id.rawValue)).first)
        let expected: [String] = [
            "10 db down: connection refused", "20 db changed by a list: address", "30 db renamed by a list, to sql",
            "30 sql added by a list, with the history of db", "92  monitoring resumed, after 1 min without a working leader",
            "100 sql up, after \(outage.downMilliseconds / 1_000) s (plus 1 min without a working leader)",
        ]
        #expect(lines() == expected)
    }

    @Test mutating func `a name that only gets its mask is one event`() throws {
        let url = "http://a/9aa3d95b3bc440fa88ea12eaa4456161"
        let masked = try #require(MaskedName(url)).text()
        list(url, "one:80", at: 10)
        list(masked, "one:80", at: 20)
        #expect(lines().filter { $0.hasPrefix("20 ") } == ["20 \(masked) renamed by a list, to mask a secret"])
    }

    @Test(arguments: [("http://a/", "xxxxx"), ("http://wiki/", "0bb3d95b3bc440fa88ea12eaa4456161")])
    mutating func `a reason loses a target's key, and keeps another link`(link: String, shown: String) {
        let key = "9aa3d95b3bc440fa88ea12eaa4456161"
        list("rpc", "http://a/\(key)", at: 10)
        let maintenance = Membership.Maintenance(endMilliseconds: 99_000, reason: link + (shown == "xxxxx" ? key : shown))
        var change = TargetSetChange()
        change.maintained = [TargetSetChange.Maintained(target: id, maintenance: maintenance)]
        round(at: 20) { $0.targetSet = TargetSetRound(change: change) }
        #expect(lines().last == "20 rpc in maintenance: \"\(link)\(shown)\"")
    }

    @Test mutating func `a failure in maintenance is told once, and has no length`() {
        var change = TargetSetChange()
        change.maintained = [
            TargetSetChange.Maintained(target: id, maintenance: Membership.Maintenance(endMilliseconds: 99_000, reason: ""))
        ]
        round(at: 5) { $0.targetSet = TargetSetRound(change: change) }
        verdict(.refused, at: 10)
        list("db", "two:80", at: 20)
        verdict(.refused, at: 22)
        list("db", "three:80", at: 30)
        verdict(nil, at: 32)
        let verdicts = lines().filter { $0.split(separator: " ")[2] == "down:" || $0.hasSuffix("up") }
        #expect(verdicts == ["10 db down: connection refused, during maintenance", "32 db up"])
    }

    @Test mutating func `a member's outage has a length, and a new member the time of the next round`() {
        round(at: 10) { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: .refused) }
        members(2)
        round(at: 17) { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .up) }
        #expect(lines() == ["10 m1 down: connection refused", "17 m2 added as a voter", "17 m1 up, after 7 s"])
    }

    @Test mutating func `a restarted node tells only what it has missed, and a snapshot is only a gap`() {
        verdict(.refused, at: 10)
        verdict(nil, at: 15)
        verdict(.refused, at: 20)
        #expect(lines(of: Array(0...7), toldThrough: 5, isReplay: true) == ["15 db up, after 5 s", "20 db down: connection refused"])
        #expect(lines(of: Array(0...7), isReplay: true).isEmpty)
        #expect(lines(of: [4, 7]) == ["20  node a has no record of the decisions during its absence, up to here"])
    }
}
