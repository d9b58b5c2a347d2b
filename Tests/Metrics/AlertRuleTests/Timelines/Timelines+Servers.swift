/// Timelines of targets, which hold nothing themselves.
extension Timeline {
    private static let watching = World(voters: ["a", "b", "c"]).watching("r1", "r2", "r3", "r4")

    private static func down(_ servers: [String]) -> [Alert] { servers.map { Alert("QuorumServerDown", member: $0) } }

    static let ofServers: [Timeline] = [
        Timeline("rack-down", "A rack dies and stays down while the leader changes twice: one alert for each server.", watching) {
            $0.worlds[0].nodeLabels = ["pod", "rack", "unusual"]
            $0.at(300) { $0.servers.set(.down, World.rack("r1")) }
            $0.at(500) { $0.loseLeader() }
            $0.at(520) { $0.elect("b", term: 2) }
            $0.at(700) { $0.elect("c", term: 3) }
            $0.at(1_000) { $0.servers.set(.up, World.rack("r1")) }
            for alert in down(World.rack("r1")) { $0.fires(alert) }
            $0.notifications.append((300, down(World.rack("r1"))))
            for seconds in [500, 515, 530, 700, 715, 960] { $0.moments.append((seconds, down(World.rack("r1")))) }
            $0.firing(at: 1_080)
        },
        Timeline("server-restarts", "A server restarts within twenty seconds, and the next scrapes of the leader fail.", watching) {
            $0.at(300) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(320) {
                $0.servers.set(.up, ["r1-1"])
                $0.change({ $0.name == "a" }) { $0.answers = false }
            }
            $0.at(375) { $0.change({ $0.name == "a" }) { $0.answers = true } }
        },
        Timeline(
            "server-maintenance", "A server is set aside before it is switched off, another one after its alert. The second one stays off.",
            watching
        ) {
            $0.at(300) {
                $0.servers.set(.maintenance(up: 1), ["r1-1"])
                $0.servers.set(.down, ["r2-1"])
            }
            $0.at(330) { $0.servers.set(.maintenance(up: 0), ["r1-1"]) }
            $0.at(600) { $0.servers.set(.maintenance(up: 0), ["r2-1"]) }
            $0.at(900) { $0.servers.set(.up, ["r1-1"]) }
            $0.at(900) { $0.servers.set(.down, ["r2-1"]) }
            // Before and after its maintenance.
            $0.starts[Alert("QuorumServerDown", member: "r2-1")] = 2
            $0.moments.append((590, down(["r2-1"])))
            $0.firing(at: 840)
            $0.moments.append((1_000, down(["r2-1"])))
        },
        Timeline(
            "maintenance-ends", "Three servers are down when their maintenance ends. Two are back soon, one of them flapping.", watching
        ) {
            $0.at(100) { $0.servers.set(.maintenance(up: 0), World.rack("r1")) }
            $0.at(100) { $0.servers.flapping = ["r1-2"] }
            $0.at(295) { $0.servers.set(.down, World.rack("r1")) }
            $0.at(295) { $0.servers.flapping = [] }
            $0.at(305) { $0.elect("b", term: 2) }
            $0.at(315) { $0.servers.set(.up, ["r1-1", "r1-2"]) }
            $0.fires(Alert("QuorumServerDown", member: "r1-3"))
            $0.firing(at: 320)
            $0.notifies(of: 295, Alert("QuorumServerDown", member: "r1-3"))
        },
        Timeline(
            "most-leave-maintenance", "One server is down for real. Most others are down for a moment after their maintenance.", watching
        ) {
            let aside: [String] = ["r1", "r2", "r3"].flatMap(World.rack)
            $0.at(100) { $0.servers.set(.maintenance(up: 0), aside) }
            $0.at(120) { $0.servers.set(.down, ["r4-1"]) }
            $0.at(295) { $0.servers.set(.down, aside) }
            $0.at(315) { $0.servers.set(.up, aside) }
            $0.fires(Alert("QuorumServerDown", member: "r4-1"))
        },
        Timeline("server-settings", "A server that is down and a slow one get other settings, twice.", watching) {
            $0.at(100) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(100) { $0.servers.warnings = ["r1-2": ["slow"]] }
            for (seconds, labels) in [(400, ["quorum_slow_above": "3s", "quorum_title": "Shop"]), (700, ["quorum_title": "Store"])] {
                $0.at(seconds) { $0.servers.labels = ["r1-1": labels, "r1-2": labels] }
            }
            $0.at(550) { $0.elect("b", term: 2) }
            let alerts: [Alert] = down(["r1-1"]) + [Alert("QuorumServerSlow", member: "r1-2")]
            for alert in alerts { $0.fires(alert) }
            $0.moments = [(420, alerts), (900, alerts)]
        },
        Timeline("server-moves", "All servers are down, and one gets another dead address.", World(voters: ["a", "b", "c"]).watching("r1"))
        {
            $0.worlds[0].keepsDetails = true
            $0.at(100) { $0.servers.set(.down, World.rack("r1")) }
            $0.at(395) { $0.servers.set(.unknown, ["r1-1"]) }
            $0.at(395) { $0.servers.addresses["r1-1"] = "elsewhere:22" }
            $0.at(405) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(600) { $0.elect("b", term: 2) }
            $0.at(900) { $0.servers.set(.up, World.rack("r1")) }
            let alerts: [Alert] = down(World.rack("r1")) + [Alert("QuorumMostServersDown")]
            for alert in alerts { $0.fires(alert) }
            $0.moments = [(430, alerts), (700, alerts), (1_000, [])]
        },
        Timeline("certificate-thresholds", "One target warns 30 days ahead, one never, and one is in maintenance.", watching) {
            $0.worlds[0].servers.certificates = ["r1-1": 20 * 86_400, "r1-2": 86_400, "r1-3": 86_400]
            $0.worlds[0].servers.certificatesWithin = ["r1-1": 30 * 86_400, "r1-2": .min]
            $0.worlds[0].servers.set(.maintenance(up: 1), ["r1-3"])
            $0.fires(Alert("QuorumServerCertificateEnds", member: "r1-1"))
            $0.firing(at: 180, Alert("QuorumServerCertificateEnds", member: "r1-1"))
        },
        Timeline("server-removed", "A server that is down is taken out of the list.", watching) {
            $0.at(300) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(600) { $0.servers.states["r1-1"] = nil }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"))
            $0.firing(at: 660)
        },
        Timeline(
            "server-down-without-a-quorum", "The quorum is lost while a server is down: that alert stays, and the other one comes in time.",
            watching
        ) {
            $0.at(300) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(500) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(900) {
                $0.revive("a", "b")
                $0.elect("b", term: 2)
            }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumNoLeader"))
            $0.notifications.append((500, down(["r1-1"]) + [Alert("QuorumNoLeader")]))
            $0.moments.append((1_080, down(["r1-1"])))
        },
        Timeline(
            "most-servers-down", "One server is down, then most of them vanish. Three of those do not come back with the others.", watching
        ) {
            $0.worlds[0].keepsDetails = true
            $0.at(200) { $0.servers.set(.down, ["r4-1"]) }
            $0.at(400) { $0.servers.set(.down, World.rack("r1") + World.rack("r2") + World.rack("r3")) }
            $0.at(700) { $0.servers.set(.up, World.rack("r1") + World.rack("r2")) }
            $0.fires(Alert("QuorumMostServersDown"))
            let lost = down(["r4-1"] + ["r1", "r2", "r3"].flatMap(World.rack))
            for alert in lost { $0.fires(alert) }
            $0.notifications.append((400, lost + [Alert("QuorumMostServersDown")]))
            $0.moments.append((740, down(["r4-1"] + World.rack("r3"))))
        },
        Timeline("all-servers-down", "All targets die, and most of them lack data for a while.", watching) {
            $0.worlds[0].keepsDetails = true
            $0.at(120) {
                $0.servers.incidents = $0.servers.states.mapValues { _ in 120 }
                $0.servers.set(.down, Array($0.servers.states.keys))
            }
            // Missing data about most of them resolves nothing.
            $0.at(600) { $0.servers.set(.unknown, Array($0.servers.states.keys.sorted().dropFirst())) }
            $0.at(700) { $0.servers.set(.down, Array($0.servers.states.keys)) }
            let all = down(Array(watching.servers.states.keys)) + [Alert("QuorumMostServersDown")]
            for alert in all { $0.fires(alert) }
            $0.notifications.append((120, all))
        },
        Timeline("no-data-after-most-down", "The verdicts stop right after most targets failed.", watching) {
            $0.at(300) { $0.servers.set(.down, ["r1", "r2", "r3"].flatMap(World.rack)) }
            $0.at(320) { $0.servers.isBlind = true }
            $0.fires(Alert("QuorumServersUnwatched"))
        },
        Timeline("all-servers-restart", "All servers are away for twenty seconds.", watching) {
            $0.at(300) { $0.servers.set(.down, Array($0.servers.states.keys)) }
            $0.at(320) { $0.servers.set(.up, Array($0.servers.states.keys)) }
        },
        Timeline("outage-and-blip", "One server is down. In the same incident, all others are away for twenty seconds.", watching) {
            $0.at(260) { $0.servers.incidents = $0.servers.states.mapValues { _ in 260 } }
            $0.at(260) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(295) { $0.servers.set(.down, Array($0.servers.states.keys)) }
            $0.at(315) { $0.servers.set(.up, $0.servers.states.keys.filter { $0 != "r1-1" }) }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"))
        },
        Timeline("servers-unwatched", "For ten minutes too few probers can judge. A server that was down before stays so.", watching) {
            $0.worlds[0].keepsDetails = true
            $0.at(200) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(400) { $0.servers.isBlind = true }
            $0.at(700) { $0.elect("b", term: 2) }
            $0.at(1_000) { $0.servers.isBlind = false }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumServersUnwatched"))
            $0.moments.append((960, down(["r1-1"]) + [Alert("QuorumServersUnwatched")]))
            $0.moments.append((1_080, down(["r1-1"])))
        },
        Timeline("server-flapping", "A server is down for every second minute, and at last for good.", watching) { timeline in
            timeline.at(200) { $0.servers.flapping = ["r1-1"] }
            for minute in stride(from: 4, through: 10, by: 2) {
                timeline.at(60 * minute) { $0.servers.set(.down, ["r1-1"]) }
                timeline.at(60 * minute + 60) { $0.servers.set(.up, ["r1-1"]) }
            }
            timeline.at(720) { $0.servers.set(.down, ["r1-1"]) }
            timeline.fires(Alert("QuorumServerFlapping", member: "r1-1"), Alert("QuorumServerDown", member: "r1-1"))
            timeline.firing(at: 700, Alert("QuorumServerFlapping", member: "r1-1"))
            timeline.firing(at: 1_100, Alert("QuorumServerDown", member: "r1-1"))
        },
        Timeline("server-certificates", "One certificate ends in two weeks, and another one has ended.", watching) {
            $0.worlds[0].servers.certificates = ["r1-1": 14 * 86_400 + 840, "r1-2": 100, "r1-3": 9_999_999]
            let expired = Alert("QuorumServerCertificateEnds", member: "r1-2")
            $0.fires(Alert("QuorumServerCertificateEnds", member: "r1-1"), expired)
            $0.firing(at: 840, expired)
        },
        Timeline("servers-not-probed", "A node may not ping. Another one lacks descriptors for two minutes.", watching) { timeline in
            for minute in 1...19 {
                timeline.at(60 * minute) { world in
                    world.change({ $0.name == "c" || ($0.name == "b" && minute <= 2) }) { $0.probesWithoutResult += 12 }
                }
            }
            timeline.fires(Alert("QuorumServersNotProbed", node: "c"))
            timeline.firing(at: 900)
            timeline.firing(at: 1_100, Alert("QuorumServersNotProbed", node: "c"))
        },
    ]
}
