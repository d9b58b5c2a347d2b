import Alerting
import ClusterHealth
import RaftCore
import Testing

/// A view that takes a round each second, and a leader that alerts about it. Ten healthy targets keep any outage from being a mass failure.
struct OutageWorld {
    private(set) var view = ClusterHealthView()
    private(set) var rules = AlertRules(Self.sender)
    /// The member of each alert that has begun, with its second; and the words of each resolve.
    private(set) var (pages, resolves): ([String], [String]) = ([], [])
    /// Nil for rounds as old stores have them.
    var holds: PageHolds? = PageHolds()
    /// False for rounds as old stores have them.
    var restsOnProbes = true
    /// False for rounds as old stores have them.
    var appliesOwnHolds: Bool = true
    /// False in the rounds that version 2.0 has stored.
    var masksPages = true
    /// False while a member runs version 2.1.
    var keepsMembers = true
    /// Whether the probers confirm each state as soon as a page asks for that.
    var answers = true
    private var now: Int64 = 0

    static let sender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "")

    init(_ targets: Target...) {
        let member = Membership.Member(id: NodeID(1), name: "m", role: .voter, address: "", webURL: "")
        view.apply(Membership(clusterID: ClusterID(high: 1, low: 1), members: [member]))
        edit(targets)
        decide(nil, view.targetSet.targets.map(\.name))
    }

    func outage(_ name: String) -> Outage.Details? {
        view.targetSet.targets.firstIndex { $0.name == name }.flatMap(view.outage(ofTargetAt:))
    }

    func id(_ name: String) -> TargetID { zip(view.targetSet.rows, view.targetSet.targets).first { $1.name == name }?.0.id ?? TargetID(0) }

    mutating func edit(_ targets: [Target]) {
        let change = view.change(to: targets + (0..<10).map { Target("z\($0)") }, at: ClusterTime(milliseconds: UInt64(now) * 1_000))
        commit { $0.targetSet = TargetSetRound(change: change) }
    }

    mutating func decide(_ problem: TargetProblem?, _ names: [String]) {
        let verdicts = names.map(id).sorted().map { TargetVerdict(target: $0, problem: problem, probers: 1) }
        commit { $0.targetSet = TargetSetRound(fit: 1, verdicts: verdicts) }
    }

    mutating func see(_ name: String, _ observation: OutageRound.Observation) {
        commit { [id = id(name)] in $0.outages?.notes = [.init(id, observation)] }
    }

    mutating func maintain(_ name: String, until second: UInt64) {
        var change = TargetSetChange()
        change.maintained = [.init(target: id(name), maintenance: .init(endMilliseconds: second * 1_000, reason: ""))]
        commit { $0.targetSet = TargetSetRound(change: change) }
    }

    mutating func wait(until second: Int64) {
        while now < second {
            now += 1
            commit { _ in }
        }
    }

    mutating func commit(_ fill: (inout HealthRound) -> Void) {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(now) * 1_000), wallTime: WallTime(milliseconds: now * 1_000), ruleVersion: 0,
            settings: VerdictSettings())
        round.outages = holds.map { OutageRound(holds: $0) }
        round.outages?.restsOnProbes = restsOnProbes
        round.outages?.appliesOwnHolds = appliesOwnHolds
        round.outages?.masksPages = masksPages
        round.outages?.keepsMembers = keepsMembers
        if answers {
            let asking = OpenOutages(undecided: view).targets.filter(\.details.awaitsProbes)
            round.outages?.responded = asking.map { view.targetSet.rows[$0.position].id }
        }
        fill(&round)
        _ = view.apply(round)
        if let history = view.uptime {
            #expect(UptimeHistory(encoded: history.encoded, departed: history.encodedDeparted, details: history.encodedDetails) == history)
            #expect(holds == nil || UptimeHistory(archive: history.archive) == history)
        }
        let former = rules.firing
        rules.evaluate(ViewReading(view))
        let begun = rules.firing.filter { new in new["alertname"] != "QuorumServerWaiting" && !former.contains { $0.labels == new.labels } }
        pages += begun.map { "\($0["member"]) \(now)" }
        resolves += former.filter { $0["alertname"] != "QuorumServerWaiting" }.filter { old in
            !rules.firing.contains { $0.labels == old.labels }
        }.map {
            rules.resolved($0).annotations["resolution"]
        }
    }
}

extension Target {
    init(_ name: String, at host: String? = nil, behind parent: String? = nil, _ labels: KeyValuePairs<String, String> = [:]) {
        let all = (parent.map { [Label(name: Dependencies.label, value: $0)] } ?? []) + labels.map { Label(name: $0, value: $1) }
        self.init(name: name, address: "\(host ?? name):22", labels: all)
    }
}
