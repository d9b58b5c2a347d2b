import Alerting
import Findings
import StatusDocuments
import Testing

struct FindingRuleTests {
    @Test func onlyTheseAlertsStayPrometheussOwn() throws {
        let ofScraping = [
            "AllTargetsGone", "NoTargets", "NodeNotScraped", "NoView", "ViewStale", "TwoLeaders", "MixedClusters", "Watchdog",
        ]
        let ofRates = ["LeaderFlapping", "LogLinesDropped", "ProberOverloaded", "ServersNotProbed"]
        let posted = Alert.Name.allCases.map(\.rawValue) + WarningRow.all.map(\.alert) + FindingKind.allCases.compactMap(\.row.alert)
        let left = try RulesFile.ours().alerts.map(\.name).filter { !posted.contains($0) }
        #expect(left.sorted() == (ofScraping + ofRates + ["AtRisk", "Unwatched"]).map { "Quorum" + $0 }.sorted())
    }

    @Test func aKindHasTheHoldOfItsRuleAndTheRuleYields() throws {
        let alerts = try RulesFile.ours().alerts
        for (name, kind, _) in FindingKind.ownAlerts {
            let rule = try #require(alerts.first { $0.name == name })
            let hold = rule.fields["for"]?.firstMatch(of: #/(\d+)([mh])/#).map { (UInt64($0.1) ?? 0) * ($0.2 == "h" ? 3_600 : 60) } ?? 0
            // Version 0.4.0 posts that one after five minutes.
            #expect(kind.row.holdSeconds == (kind == .certificateExpiring ? 300 : hold), "\(name)")
            #expect(rule.expression.contains(":delivering"), "\(name)")
        }
    }
}
