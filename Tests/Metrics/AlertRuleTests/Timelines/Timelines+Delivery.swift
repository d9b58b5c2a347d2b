/// Timelines of clusters that post to Alertmanager themselves.
extension Timeline {
    private static let delivering: World = {
        var world = World(voters: ["a", "b", "c"]).watching("r1")
        world.change { $0.further.merge(["quorum_alerts_delivering": 1, "quorum_alert_settings_differ": 0]) { $1 } }
        return world
    }()

    private static let outage =
        World.rack("r1").map { Alert("QuorumServerDown", member: $0) } + [
            Alert("QuorumMostServersDown"), Alert("QuorumNodeDown", member: "c"),
        ]

    private static let warnings: [Alert] =
        ["Unreliable", "Slow", "Partial", "Fallback", "CertificateEnds", "Flapping"].map { Alert("QuorumServer" + $0, member: "r1-1") } + [
            Alert("QuorumProberImpaired", member: "c")
        ]

    static let ofDelivery: [Timeline] = [
        Timeline("delivered", "The cluster pages for an outage and a lost quorum, also while scrapes fail.", minutes: 10, delivering) {
            $0.at(60) { $0.loseRackAndNode() }
            $0.at(200) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(230) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.at(240) {
                $0.kill("a")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumAtRisk"))
        },
        Timeline("delivery-fails", "The rules take over while the leader cannot deliver, and end nothing early.", minutes: 10, delivering) {
            $0.at(60) { $0.loseRackAndNode() }
            $0.at(180) { $0.change({ $0.name == "a" }) { $0.further["quorum_alerts_delivering"] = 0 } }
            $0.at(260) { $0.change { $0.further["quorum_alerts_delivering"] = 1 } }
            $0.at(340) {
                $0.servers.set(.up, World.rack("r1"))
                $0.revive("c")
                $0.set(.up, "c")
            }
            for alert in outage + [Alert("QuorumAtRisk")] { $0.fires(alert) }
            $0.moments += [(170, []), (230, outage), (330, outage + [Alert("QuorumAtRisk")]), (420, [])]
        },
        Timeline("warnings-delivered", "The cluster posts warnings and its blindness, also while no leader is scraped.", delivering) {
            $0.at(0) { $0.change { $0.further["quorum_alert_warnings_enabled"] = 1 } }
            $0.at(60) { $0.warnOfEverything() }
            $0.at(300) { $0.servers.isBlind = true }
            $0.at(500) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(590) { $0.change({ $0.name == "a" }) { $0.answers = true } }
        },
        Timeline("warnings-undelivered", "The rules take warnings and blindness over, and end none early.", delivering) {
            $0.at(0) { $0.change { $0.further["quorum_alert_warnings_enabled"] = 1 } }
            $0.at(60) { $0.warnOfEverything() }
            $0.at(120) { $0.servers.isBlind = true }
            $0.at(300) { $0.change { $0.further["quorum_alerts_delivering"] = 0 } }
            $0.at(600) { $0.change { $0.further["quorum_alerts_delivering"] = 1 } }
            let alerts: [Alert] = warnings + [Alert("QuorumServersUnwatched")]
            for alert in alerts { $0.fires(alert) }
            $0.moments = [(290, []), (500, alerts), (900, alerts)]
        },
        Timeline("warnings-not-enabled", "The cluster posts its blindness but no warnings. Then version 0.2.0 leads.", delivering) {
            $0.at(0) { $0.change({ $0.name != "b" }) { $0.further["quorum_alert_warnings_enabled"] = 0 } }
            $0.at(60) { $0.warnOfEverything() }
            $0.at(120) { $0.servers.isBlind = true }
            $0.at(500) { $0.elect("b", term: 2) }
            let alerts: [Alert] = warnings + [Alert("QuorumServersUnwatched")]
            for alert in alerts { $0.fires(alert) }
            $0.moments = [(490, warnings), (700, alerts)]
        },
        Timeline("set-up-delivered", "The cluster warns of its machines, but not of an Alertmanager that only b misses.", delivering) {
            $0.at(0) { $0.change { $0.further["quorum_alert_warnings_enabled"] = 1 } }
            $0.at(60) { $0.change { $0.further.merge(["quorum_target_list_held": 1, "quorum_alertmanager_up": 0]) { $1 } } }
            $0.at(60) { $0.change { $0.further["quorum_tls_certificate_expiry_timestamp_seconds"] = 86_400 } }
            $0.at(480) { $0.change({ $0.name != "b" }) { $0.further["quorum_alertmanager_up"] = 1 } }
            $0.fires(Alert("QuorumAlertmanagerFailing"))
            $0.moments = [(470, [])]
        },
        Timeline("findings-delivered", "The cluster posts all findings, until a member is downgraded.", delivering) {
            $0.at(0) { $0.change { $0.further.merge(["quorum_alert_warnings_enabled": 1, "quorum_alert_findings_enabled": 1]) { $1 } } }
            $0.at(60) {
                $0.change({ $0.name == "b" }) { $0.further.merge(["quorum_target_list_refused": 1, "quorum_alertmanager_up": 0]) { $1 } }
            }
            $0.at(480) { $0.change { $0.further["quorum_alert_findings_enabled"] = 0 } }
            $0.fires(Alert("QuorumAlertmanagerFailing"), Alert("QuorumWatchListRefused", node: "b"))
            $0.moments = [(470, [])]
        },
        Timeline("finding", "A cluster that posts only outages has a finding without an alert of its own.", minutes: 5, delivering) {
            $0.at(60) { $0.change { $0.further["quorum_finding_due"] = 1 } }
            $0.fires(Alert("QuorumFinding"))
            $0.moments = [(50, [])]
        },
        Timeline("survivor-cannot-deliver", "The quorum is lost, and the survivor reaches no Alertmanager.", minutes: 10, delivering) {
            $0.at(120) {
                $0.kill("a", "b")
                $0.loseLeader()
                $0.change { $0.further["quorum_alerts_delivering"] = 0 }
            }
            $0.fires(Alert("QuorumNoLeader"))
            $0.notifies(of: 120, Alert("QuorumNoLeader"))
        },
        Timeline("unconfirmed", "Alertmanager takes posts and cannot be read, so the rules only warn.", minutes: 10, delivering) {
            $0.at(60) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(60) { $0.change { $0.further.merge(["quorum_alertmanager_up": 1, "quorum_alertmanager_confirmed": 0]) { $1 } } }
            $0.fires(Alert("QuorumAlertsUnconfirmed"))
        },
        Timeline("leader-without-flag", "Only the followers have the flag, and one of them reaches no Alertmanager.", delivering) {
            $0.worlds[0].change({ $0.name == "a" }) { node in
                node.further["quorum_alerts_delivering"] = nil
                node.further["quorum_alert_settings_differ"] = nil
            }
            $0.at(60) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(60) { $0.change({ $0.name == "b" }) { $0.further["quorum_alertmanager_up"] = 0 } }
            $0.at(60) { $0.change({ $0.name == "b" }) { $0.further["quorum_alertmanager_confirmed"] = 0 } }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumAlertSettingsDiffer"), Alert("QuorumAlertmanagerFailing"))
            $0.notifies(of: 60, Alert("QuorumServerDown", member: "r1-1"))
        },
    ]
}

extension World {
    fileprivate mutating func warnOfEverything() {
        (servers.warnings, servers.certificates) = (["r1-1": ["unreliable", "slow", "partial", "fallback"]], ["r1-1": 86_400])
        (servers.flapping, servers.probers) = (["r1-1"], ["c": "isolated"])
    }

    fileprivate mutating func loseRackAndNode() {
        servers.set(.down, World.rack("r1"))
        kill("c")
        set(.down, "c")
    }
}
