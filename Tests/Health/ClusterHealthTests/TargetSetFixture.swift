import RaftCore

@testable import ClusterHealth

/// A target set in a cluster of voters a, b, c…, with the reports of its probers.
struct TargetSetFixture {
    var view = ClusterHealthView()
    var planner = TargetVerdictPlanner(leadingSince: MonotonicInstant(nanoseconds: 0))
    private(set) var now = MonotonicInstant(nanoseconds: 0)
    let voters: [NodeID]
    /// The members report this `FeatureLevel`; nil for no sample.
    var level: UInt32?

    init(voters: Int = 3, targets: Int) { self.init(voters: voters, list: TargetSetFixture.list(targets)) }

    init(voters count: Int, list: TargetList) {
        voters = (1...UInt64(count)).map { NodeID($0) }
        let members = voters.map { Membership.Member(id: $0, name: "m\($0.rawValue)", role: .voter, address: "", webURL: "") }
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        put(list, from: "a")
    }

    /// Targets t1, t2…, of which ten stand in each rack. All have one owner.
    static func list(_ count: Int, rack: String = "r") -> TargetList {
        TargetList((0..<count).map { target("t\($0 + 1)", rack: "\(rack)\($0 / 10)") })
    }

    static func target(_ name: String, rack: String = "r0", address: String? = nil) -> Target {
        Target(name: name, address: address ?? "\(name):80", labels: [owner, Target.Label(name: "rack", value: rack)])
    }

    static let owner = Target.Label(name: "owner", value: "shop")
    static let longestSilenceTenths = TimingClasses.Limits(TargetSetTiming.standard.ofPlainTarget, second: .seconds(1)).together

    /// An operator puts a list in force.
    mutating func put(_ list: TargetList, from node: String) {
        do {
            _ = try change(.apply(list, at: node))
        } catch {
            fatalError("the fixture's list is refused: \(error)")
        }
    }

    /// - Returns: whether anything changed.
    @discardableResult
    mutating func change(_ command: TargetSetCommand) throws(TargetSetRefusal) -> Bool {
        let time = ClusterTime(milliseconds: milliseconds)
        let change = try view.change(for: command, members: view.membership, at: time, wallTime: wall)
        guard let change else { return false }
        var part = TargetSetRound(change: change)
        if command.requiredLevel == FeatureLevel.probers { part.requiredLevel = FeatureLevel.probers }
        apply(part)
        return true
    }

    @discardableResult
    mutating func apply(_ part: TargetSetRound?) -> ClusterHealthView.ApplyOutcome {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: milliseconds), wallTime: wall, ruleVersion: VerdictRule.version,
            settings: VerdictSettings())
        round.targetSet = part
        for voter in voters { round.samples[voter] = level.map { HealthSample(measuredAt: wall, version: "", featureLevel: $0) } }
        if level != nil {
            round.outages = OutageRound(after: view, holds: PageHolds(), reports: planner.agedReports(at: now), at: round.clusterTime)
        }
        planner.targetSetChanged(at: now)
        return view.apply(round)
    }

    mutating func pass(seconds: Double) { now = now + .seconds(seconds) }

    /// Each prober says how it finds some targets; it reaches all others.
    mutating func report(_ prober: Int, isFit: Bool = true, _ exceptions: [TargetException] = []) {
        planner.received(
            TargetReport(observer: voters[prober], isFit: isFit, knownThrough: view.targetSet.lastID, exceptions: exceptions), at: now)
    }

    /// All probers find the same.
    mutating func reportAll(_ exceptions: [TargetException] = []) { for prober in voters.indices { report(prober, exceptions) } }

    mutating func plan() -> TargetSetRound? { planner.plan(view, time: ClusterTime(milliseconds: milliseconds), at: now) }

    /// Commits the verdicts that are due.
    ///
    /// - Returns: the names of the targets whose state has changed.
    @discardableResult
    mutating func decide() -> [String] {
        guard let part = plan() else { return [] }
        apply(part)
        return part.verdicts.map { name($0.target) }
    }

    func name(_ id: TargetID) -> String { view.targetSet.position(of: id).map { view.targetSet.targets[$0].name } ?? "gone" }

    /// The number of a target by its name.
    func id(_ name: String) -> TargetID {
        view.targetSet.rows[view.targetSet.targets.firstIndex { $0.name == name } ?? 0].id
    }

    func isUp(_ name: String) -> Bool? { view.targetSet.position(of: id(name)).flatMap { view.targetSet.rows[$0].isUp } }

    func lost(_ name: String, _ problem: TargetProblem = .refused, silence: UInt32 = 75) -> TargetException {
        TargetException(target: id(name), stage: .lost, problem: problem, silenceTenths: silence)
    }

    func failing(_ name: String) -> TargetException { TargetException(target: id(name), stage: .failing, silenceTenths: 50) }

    private var milliseconds: UInt64 { UInt64(now.nanoseconds / 1_000_000) + 1_000 }
    private var wall: WallTime { WallTime(milliseconds: Int64(milliseconds) + 1_700_000_000_000) }
}
