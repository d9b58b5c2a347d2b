import Foundation
import TestSupport
import Testing

@testable import SetupFiles

@Suite struct AlertmanagerRoutesTests {
    private static let page: [String] = ["alertname=QuorumServerDown", "severity=critical"]

    /// The receiver that Alertmanager's own code finds for each set of labels.
    private func receivers(in configuration: String, of alerts: [[String]]) throws -> [String] {
        try withTemporaryFolder { folder in
            try configuration.write(to: folder.appending(path: "routes.yml"), atomically: true, encoding: .utf8)
            return try alerts.map { labels in
                let (process, pipe): (Process, Pipe) = (Process(), Pipe())
                process.executableURL = URL(filePath: try #require(Programs.path(of: "amtool")))
                process.arguments = ["config", "routes", "test", "--config.file=\(folder.path)/routes.yml"] + labels
                (process.standardOutput, process.standardError) = (pipe, FileHandle.nullDevice)
                try process.run()
                let output: String = String(decoding: try pipe.fileHandleForReading.readToEnd() ?? Data(), as: UTF8.self)
                process.waitUntilExit()
                return output.trimmingCharacters(in: .newlines)
            }
        }
    }

    @Test(.needs("amtool")) func anOwnerGetsThePagesOfItsTargetsOnBothRoutes() throws {
        let own: Receiver = try Receiver(integration: "opsgenie", settings: #"{api_key: "key"}"#, flag: "own")
        let routes: AlertmanagerRoutes = try AlertmanagerRoutes(
            pages: [try Receiver("pagerduty:key")],
            owners: [
                try OwnerRoute(name: "no", matchers: ["team = db", #"env!="test""#], receivers: [own]),
                try OwnerRoute(name: "007", matchers: [#"rack=~r\d+"#], receivers: []),
                try OwnerRoute(name: "no", matchers: [#"note="a, receiver: ü's""#], receivers: [own]),
            ])
        let alerts: [[String]] = [
            ["team=db"], ["team=db", "reason=certificate"], ["team=db", "env=test"], ["rack=r7"], [#"note="a, receiver: ü's""#],
        ].map { Self.page + $0 }
        #expect(try receivers(in: routes.whole, of: alerts) == ["no", "no", "pager", "007", "no"])
        let merged: String = routes.toMerge.replacing("\nroute:\n", with: "\nroute:\n  receiver: quorum-nobody\n")
        #expect(try receivers(in: merged, of: Array(alerts.suffix(3))) == ["quorum-pager", "quorum-007", "quorum-no"])
    }

    @Test(.needs("amtool")) func aTargetThatWaitsReachesItsOwnersWarningsOrElseItsPages() throws {
        let pager: [Receiver] = [try Receiver("pagerduty:key")]
        let routes: AlertmanagerRoutes = try AlertmanagerRoutes(
            pages: pager,
            owners: [
                try OwnerRoute(name: "db", matchers: ["team=db"], receivers: pager),
                try OwnerRoute(name: "rack", matchers: ["rack=r7"], receivers: pager, warnings: [try Receiver("https://chat.example/")]),
            ])
        let alerts: [[String]] = [
            ["severity=warning", "team=db", "rack=r7"], ["severity=warning", "rack=r7"], ["severity=warning"],
            ["severity=info", "team=db"],
            ["severity=info", "rack=r7"],
        ].map { ["alertname=QuorumServerWaiting"] + $0 }
        #expect(try receivers(in: routes.whole, of: alerts) == ["db", "rack-warnings", "tickets", "tickets", "rack-warnings"])
        #expect(try receivers(in: routes.whole, of: [Self.page + ["rack=r7"]]) == ["rack"])
    }

    @Test(.needs("amtool"), arguments: [true, false]) func aTargetThatWaitsIsNoLouderThanItsOutage(wantsWarnings: Bool) throws {
        let pager = [try Receiver("pagerduty:key")]
        let routes = try AlertmanagerRoutes(
            pages: pager, warnings: wantsWarnings ? nil : [],
            owners: [
                try OwnerRoute(name: "db", matchers: ["team=db"], receivers: pager),
                try OwnerRoute(name: "web", matchers: ["team=web"], receivers: pager, warnings: [try Receiver("https://chat.example/")]),
                try OwnerRoute(name: "mute", matchers: ["team=mute"], receivers: pager, warnings: []),
            ])
        for kind in [["alertname=QuorumServerDown"], ["alertname=QuorumServerWaiting", "quorum_outage_severity=warning"]] {
            let alerts = ["db", "web", "mute", "other"].map { kind + ["severity=warning", "team=" + $0] }
            #expect(try receivers(in: routes.whole, of: alerts) == ["tickets", "web-warnings", "mute-warnings", "tickets"])
        }
        let paging = ["alertname=QuorumServerWaiting", "severity=warning", "quorum_outage_severity=page", "team=db"]
        #expect(try receivers(in: routes.whole, of: [paging]) == ["db"])
    }

    @Test(.needs("amtool"), arguments: ["severity=critical", "alertname=QuorumServerDown"])
    func anOwnerWhoAsksOnlyForPagesHearsOfATargetThatWaits(matcher: String) throws {
        let pager = [try Receiver("pagerduty:key")]
        let owner = try OwnerRoute(name: "db", matchers: ["team=db", matcher], receivers: pager)
        let alerts = ["team=db", "team=web"].map { ["alertname=QuorumServerWaiting", "severity=warning", $0] }
        #expect(try receivers(in: AlertmanagerRoutes(pages: pager, owners: [owner]).whole, of: alerts) == ["db", "tickets"])
        #expect(owner.notes.isEmpty)
    }

    @Test(arguments: ["address=db:22", "reason=refused", "severity=page"])
    func anOwnerIsToldOfAMatcherThatMissesATargetThatWaits(matcher: String) throws {
        #expect(try OwnerRoute(name: "db", matchers: [matcher], receivers: []).notes.map { $0.contains("QuorumServerWaiting") } == [true])
    }

    @Test(.needs("amtool")) func whoWantsNoWarningsStillHearsOfATargetThatWaits() throws {
        let pager: [Receiver] = [try Receiver("pagerduty:key")]
        let routes: AlertmanagerRoutes = try AlertmanagerRoutes(
            pages: pager, warnings: [], owners: [try OwnerRoute(name: "db", matchers: ["team=db"], receivers: pager, warnings: [])])
        let alerts: [[String]] = ["Waiting", "Slow"].flatMap { name in
            ["team=db", "team=web"].map { ["alertname=QuorumServer" + name, "severity=warning", $0] }
        }
        #expect(try receivers(in: routes.whole, of: alerts) == ["db", "pager", "db-warnings", "tickets"])
    }

    @Test(arguments: ["team", "team=", "=db", "a=b,c=d", #"team="db"#, "team=d\nb", "team==db", "1=2"])
    func aBadMatcherIsRefused(text: String) {
        #expect(throws: SetupError.self) { try OwnerRoute(name: "db", matchers: [text], receivers: []) }
    }

    @Test func twoReceiversCannotShareAName() throws {
        let one: OwnerRoute = try OwnerRoute(name: "db", matchers: ["a=b"], receivers: [try Receiver("pagerduty:key")])
        for name in ["db", "pager", "heartbeat"] {
            let other: OwnerRoute = try OwnerRoute(name: name, matchers: ["c=d"], receivers: [])
            #expect(throws: SetupError.self) { try AlertmanagerRoutes(pages: [], owners: [one, other]) }
        }
    }

    @Test func anOwnersReceiverCountsForTheHeartbeatAndForTheVersion() throws {
        let receivers: [Receiver] = [try Receiver("https://hooks.example/"), try Receiver("teams+https://flow.example/")]
        let routes: AlertmanagerRoutes = try AlertmanagerRoutes(
            pages: [try Receiver("pagerduty:key")], owners: [try OwnerRoute(name: "db", matchers: ["team=db"], receivers: receivers)],
            heartbeat: try ReceiverURL("https://switch.example/", flag: "heartbeat"))
        #expect(routes.requirement.version == "0.28")
        #expect(routes.whole.contains(#"discord_configs: [{webhook_url: "https://switch.example/""#))
    }

    @Test(arguments: [Receiver.Format.slack, .webhook, .discord, .ntfy, .teams])
    func theTextOfAReceiverKeepsItsFormat(format: Receiver.Format) throws {
        for url in ["https://hooks.slack.com/a", "https://ntfy.sh/a", "http://chat.example/a"] {
            let receiver: Receiver = try Receiver(url, format: format)
            #expect(try Receiver(try #require(receiver.text)) == receiver)
        }
    }
}
