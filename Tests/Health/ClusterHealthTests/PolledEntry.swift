import PrometheusTargets
import RaftCore

@testable import ClusterHealth

/// A target of a blackbox job. Of several with one address, the one with the fewest `minutes` ranks first.
struct PolledEntry {
    let address: String
    let team: String
    let job: String
    let minutes: Int
}

extension PlanningLeader {
    /// A node polls a server, and two seconds pass.
    mutating func poll(entries: [PolledEntry], at server: Character, severity: String = "", module: String = "icmp") throws {
        let targets = entries.map { entry in
            """
            {"labels":{"team":"\(entry.team)","severity":"\(severity)"},"scrapePool":"\(entry.job)",\
            "scrapeInterval":"\(entry.minutes)m","scrapeUrl":"http://box/probe?module=\(module)&target=\(entry.address)"}
            """
        }
        let response = Array(#"{"status":"success","data":{"activeTargets":[\#(targets.joined(separator: ","))]}}"#.utf8)
        var settings = ImportSettings(server: "http://\(server.lowercased()):9090")
        settings.relabelling = settings.relabelling.reading(status: 404, body: [])
        // A real cluster's rounds keep the view's time current.
        _ = view.apply(HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings()))
        settings.remember(view)
        let result = TargetImport(response: response, settings: settings).result
        let poll = SourcePoll(source: settings.server, interval: .seconds(2), result: result)
        try take(.poll(SourceReport(poll, by: NodeID(1), targetSet: view.targetSet, members: view.membership)))
        reach(Double(wall.milliseconds) / 1_000 + 2)
    }
}
