/// Timelines of clusters that post to Alertmanager themselves.
extension Timeline {
    private static let delivering: World = {
        var world = World(voters: ["a", "b", "c"]).watching("r1", "r2")
        world.change { $0.further["quorum_alerts_delivering"] = 1 }
        return world
    }()

    private static let outage = World.rack("r1").map { Alert("QuorumServerDown", member: $0) } + [Alert("QuorumNodeDown", member: "c")]

    private static let warnings: [Alert] =
        ["Unreliable", "Slow", "Partial", "Fallback", "CertificateEnds", "Flapping"].map { Alert("QuorumServer" + $0, member: "r1-1") }

    static let ofDelivery: [Timeline] = [
        Timeline("delivered", "The cluster pages for an outage and a lost quorum, also while scrapes fail.", minutes: 10, delivering) {
            $0.at(60) { $0.loseRackAndNode() }
            $0.at(200) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(230) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.at(240) {
                $0.kill("a")
                $0.loseLeader()
            }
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
            for alert in outage { $0.fires(alert) }
            $0.moments += [(170, []), (230, outage), (330, outage), (420, [])]
        },
        Timeline("warnings-delivered", "The cluster posts warnings and its blindness, also while no leader is scraped.", delivering) {
            $0.at(0) { $0.change { $0.further["quorum_alert_warnings_enabled"] = 1 } }
            $0.at(60) { $0.warnOfEverything() }
            $0.at(300) { $0.servers.isBlind = true }
            $0.at(500) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(590) { $0.change({ $0.name == "a" }) { $0.answers = true } }
        },
        Timeline("warnings-undelivered", "The rules take warnings and blindness over, and hand only the warnings back.", delivering) {
            $0.at(0) { $0.change { $0.further["quorum_alert_warnings_enabled"] = 1 } }
            $0.at(60) { $0.warnOfEverything() }
            $0.at(120) { $0.servers.isBlind = true }
            $0.at(300) { $0.change { $0.further["quorum_alerts_delivering"] = 0 } }
            $0.at(600) { $0.change { $0.further["quorum_alerts_delivering"] = 1 } }
            let alerts: [Alert] = warnings + [Alert("QuorumServersUnwatched")]
            for alert in alerts { $0.fires(alert) }
            $0.moments = [(290, []), (500, alerts), (900, [Alert("QuorumServersUnwatched")])]
        },
        Timeline("warnings-not-enabled", "The cluster posts its blindness but no warnings.", delivering) {
            $0.at(60) { $0.warnOfEverything() }
            $0.at(500) { $0.servers.isBlind = true }
            for alert in warnings { $0.fires(alert) }
            $0.moments = [(490, warnings)]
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
        Timeline("leader-without-flag", "Only the followers have the flag.", delivering) {
            $0.worlds[0].change({ $0.name == "a" }) { $0.further["quorum_alerts_delivering"] = nil }
            $0.at(60) { $0.servers.set(.down, ["r1-1"]) }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"))
            $0.notifies(of: 60, Alert("QuorumServerDown", member: "r1-1"))
        },
    ]
}

extension World {
    fileprivate mutating func warnOfEverything() {
        (servers.warnings, servers.certificates) = (["r1-1": ["unreliable", "slow", "partial", "fallback"]], ["r1-1": 86_400])
        servers.flapping = ["r1-1"]
    }

    fileprivate mutating func loseRackAndNode() {
        servers.set(.down, World.rack("r1"))
        kill("c")
        set(.down, "c")
    }
}
