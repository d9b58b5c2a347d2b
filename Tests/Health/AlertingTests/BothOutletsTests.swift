import Alerting
import ClusterHealth
import Exposition
import MetricCatalog
import RaftCore
import Testing

/// The cluster's posts against the series of `quorum_alert_due`, for the same view.
struct BothOutletsTests {
    private var world: OutageWorld = OutageWorld(
        Target("gateway"), Target("db", behind: "gateway", ["team": "db"]), Target("shop", ["severity": "info", "reason": "own"]))

    private func series(of view: ClusterHealthView, isProbed: Bool = true) -> [[Target.Label]] {
        var facts: ViewFacts = ViewFacts(
            ViewReading(view), term: Term(1), index: LogIndex(1), tracking: ViewFacts.LeaderTracking(leader: NodeID(1)))
        facts.decisions.delivers = true
        facts.isProbed = { _ in isProbed }
        guard case .gauge(let samples)? = Catalog.viewFamilies(facts).first(where: { $0.name == "quorum_alert_due" })?.points else {
            return []
        }
        return samples.map { $0.labels.pairs.map { Target.Label(name: $0.name, value: $0.value) } }
    }

    /// The summaries of the alerts about targets, after checking that both outlets have the same.
    private func summaries() -> [String] {
        func identity(_ labels: [Target.Label]) -> [String] {
            labels.filter { !$0.isSetting && $0.name != "sender" && !$0.value.isEmpty }.map { "\($0.name)=\($0.value)" }.sorted()
        }
        let due: [[Target.Label]] = series(of: world.view).sorted { ($0["alertname"], $0["member"]) < ($1["alertname"], $1["member"]) }
        let posted: [Alert] = world.rules.firing
        #expect(due.map(identity) == posted.map { identity($0.labels) })
        #expect(due.map { $0["quorum_summary"] } == posted.map { $0.annotations["summary"] })
        for alert in posted + posted.map(world.rules.resolved) {
            #expect(alert.annotations["description"].hasPrefix(alert.annotations["summary"] + ".\n"))
        }
        #expect(due.allSatisfy { $0["quorum_posted"] == "true" })
        return due.map { $0["quorum_summary"] }
    }

    @Test mutating func theSummaryFollowsThePresentCauseAndTheLabelKeepsTheFirst() {
        world.decide(TargetProblem(reason: "certificate"), ["shop"])
        world.wait(until: 40)
        #expect(summaries() == ["shop at shop:22 is down: its certificate is not valid"])
        world.see("shop", .fails(reason: "refused"))
        #expect(summaries() == ["shop at shop:22 is down: first certificate not valid, now connection refused"])
        #expect(world.pages == ["shop 30"] && series(of: world.view).map { $0["reason"] } == ["certificate"])
    }

    @Test mutating func noOutletShowsThePasswordOfAnAddress() {
        world.edit([Target(name: "site", address: "https://me:hunter2@site.example/")])
        world.decide(.refused, ["site"])
        world.wait(until: 40)
        let shown: [Target.Label] = world.rules.firing.flatMap { $0.labels + $0.annotations } + series(of: world.view).joined()
        #expect(shown.count { $0.name == "address" } == 2 && !shown.contains { $0.value.contains("hunter2") })
    }

    @Test mutating func aMembersSummaryHasItsPresentCause() {
        world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: .closed) }
        world.wait(until: 40)
        world.commit { $0.decisions[NodeID(1)] = HealthRound.Decision(state: .down, downReason: .silent) }
        #expect(series(of: world.view).map { $0["quorum_summary"] } == ["member m is down: heartbeats timed out"])
        #expect(world.rules.firing.map { $0.annotations["summary"] } == ["Member m of cluster c is down: heartbeats timed out"])
    }

    @Test(arguments: [true, false]) mutating func targetsThatOnlyWaitForTheirFirstProbeLackNoData(isProbed: Bool) {
        world.edit((0..<20).map { Target("new\($0)") })
        var rules: AlertRules = AlertRules(OutageWorld.sender)
        let probes: OwnProbes? = isProbed ? OwnProbes(recent: RecentProbes(), certificates: nil, thresholds: WarningThresholds()) : nil
        for second: Int64 in [1, 130] {
            world.wait(until: second)
            rules.evaluate(ViewReading(world.view)) { _, _ in probes }
        }
        let expected: [String] = isProbed ? ["QuorumServersUnwatched"] : []
        #expect(rules.firing.map { $0.labels["alertname"] } == expected)
        #expect(series(of: world.view, isProbed: isProbed).map { $0["alertname"] } == expected)
    }

    @Test mutating func targetsInMaintenanceDoNotCountAsHavingData() {
        world.edit((0..<10).map { Target("new\($0)") })
        #expect(series(of: world.view) == [])
        world.maintain("z0", until: 1_000)
        #expect(series(of: world.view).map { $0["alertname"] } == ["QuorumServersUnwatched"])
    }

    @Test mutating func aTargetThatWaitsLongIsPostedAtOnceWithoutTheFlagAndKeepsItsLabels() throws {
        world.decide(.silent, ["gateway", "db"])
        world.wait(until: 299)
        #expect(summaries() == ["gateway at gateway:22 is down: the probe timed out"])
        world.wait(until: 300)
        #expect(summaries().last == "db is down behind gateway, which is down too")
        let first: Alert = try #require(world.rules.firing.last)
        #expect(["alertname", "severity", "team"].map { first.labels[$0] } == ["QuorumServerWaiting", "warning", "db"] && first.isLasting)
        world.maintain("gateway", until: 1_000)
        #expect(summaries() == ["db is down behind gateway, which is in maintenance"])
        #expect(world.rules.firing.map(\.labels) == [first.labels])
    }

    @Test mutating func theWarningOfATargetThatWaitsHasThePresentSeverityOfItsOutage() {
        let name: String = "quorum_outage_severity"
        world.decide(.silent, ["gateway", "db"])
        world.wait(until: 300)
        for (severity, expected) in [("warning", ["warning"]), ("critical", []), ("page", ["page"]), ("", [])] {
            let labels: [Target.Label] = [Target.Label(name: name, value: "own"), Target.Label(name: "severity", value: severity)]
            var target: Target = Target("db", behind: "gateway")
            target.labels += labels.filter { !$0.value.isEmpty }
            world.edit([Target("gateway"), target])
            for outlet in [world.rules.firing.map(\.labels), series(of: world.view)] {
                #expect(outlet.map { $0["severity"] } == ["critical", "warning"])
                #expect(outlet.joined().filter { $0.name == name }.map(\.value) == expected)
            }
        }
    }

    @Test(arguments: [
        ("recovers", "db recovered after 5 min 10 s"), ("pages", "db is still down, and now pages"),
        ("maintenance", "db is in maintenance, but still down"), ("leaves", "db was renamed, or removed from the targets"),
    ])
    mutating func aNewLeaderContinuesTheWarningAndSaysWhyItEnds(event: String, resolution: String) throws {
        world.decide(.silent, ["gateway", "db"])
        world.wait(until: 310)
        let warning: Alert = try #require(world.rules.firing.last)
        var successor: AlertRules = AlertRules(OutageWorld.sender)
        successor.adopt(world.rules.firing)
        successor.evaluate(ViewReading(world.view))
        #expect(successor.firing.contains(warning))
        switch event {
        case "recovers": world.decide(nil, ["gateway", "db"])
        case "pages": world.decide(nil, ["gateway"])
        case "maintenance": world.maintain("db", until: 1_000)
        default: world.edit([Target("gateway")])
        }
        world.wait(until: 500)
        successor.evaluate(ViewReading(world.view))
        #expect(!successor.firing.contains { $0.labels == warning.labels })
        #expect(successor.resolved(warning).annotations["resolution"] == resolution)
    }

    @Test(arguments: [(["db"], [String]()), (["db", "web"], ["QuorumProbersMissing"])])
    mutating func missingProbersAreSilencedOnlyWithAllTheirTargets(names: [String], silenced: [String]) {
        world.edit(["db", "web"].map { Target($0, at: "site-" + $0, [Target.probersLabel: "gone"]) })
        world.commit {
            $0.targetSet = TargetSetRound()
            $0.targetSet?.requiredLevel = FeatureLevel.probers
        }
        let due: DueAlerts = DueAlerts(ViewReading(world.view), sender: OutageWorld.sender)
        #expect(due.alerts(in: SilenceScope(names, in: ViewReading(world.view))).map { $0.labels["alertname"] } == silenced)
    }

    @Test mutating func aSilenceNeedsOnlyTheAlertsOfItsOwnTargets() {
        world.decide(.silent, ["gateway", "db"])
        world.wait(until: 310)
        let reading = ViewReading(world.view)
        let scopes = ["gateway", "db"].map { SilenceScope([$0], in: reading) }
        let all = DueAlerts(reading, sender: OutageWorld.sender)
        let some = DueAlerts(reading, sender: OutageWorld.sender, targets: scopes[0].members)
        #expect(some.alerts(in: scopes[0]) == all.alerts(in: scopes[0]))
        #expect(some.alerts(in: scopes[0]).map { $0.annotations["waiting_targets"] } == ["1"])
        #expect([all, some].map { due in due.alerts(in: scopes[1]).contains { $0.name == .serverDown } } == [true, false])
    }

    @Test mutating func silencingTheParentLeavesTheWarning() {
        world.decide(.silent, ["gateway", "db"])
        world.wait(until: 310)
        let due: DueAlerts = DueAlerts(ViewReading(world.view), sender: OutageWorld.sender)
        let names: [[String]] = ["gateway", "db"].map { name in
            FiringAlerts(world.rules.firing, in: SilenceScope([name], in: ViewReading(world.view)), due: due, silences: []) { _ in nil }
                .chosen.map {
                    $0.labels["alertname"]
                }
        }
        #expect(names == [["QuorumServerDown"], ["QuorumServerWaiting"]])
    }
}
