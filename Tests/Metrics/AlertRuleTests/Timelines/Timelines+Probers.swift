/// Trouble with the resolver, load and sites. Each cause is one alert.
extension Timeline {
    private static let probing = World(voters: ["a", "b", "c"]).watching("r1")
    private static let threeRacks: World = probing.watching("r2", "r3")

    static let ofProbers: [Timeline] = [
        Timeline("resolver-fails", "The resolver fails, and a new target has no address. That is only a finding.", probing) {
            failResolver(&$0, unknown: ["r1-1"])
            $0.at(600) { $0.elect("b", term: 2) }
        },
        Timeline("resolver-fails-for-all", "The resolver fails, and no target has an address.", probing) {
            failResolver(&$0, unknown: World.rack("r1"))
            $0.fires(Alert("QuorumServersUnwatched"))
        },
        Timeline("prober-overloaded", "One node is overloaded for good, another one for two minutes.", probing) { timeline in
            for minute in 1...19 {
                timeline.at(60 * minute) { world in
                    world.change({ $0.name == "c" || ($0.name == "b" && minute <= 2) }) { node in
                        node.probesWithoutResult += 12
                        node.further["quorum_target_probes_overloaded_total"] = node.probesWithoutResult
                    }
                }
            }
            timeline.fires(Alert("QuorumProberOverloaded", node: "c"))
        },
        Timeline("warnings", "Three targets and a prober have warnings, across a change of leader.", probing) {
            let targets = [("Unreliable", "r1-1"), ("Slow", "r1-2"), ("Partial", "r1-3")]
            let others: [Alert] = [Alert("QuorumProberImpaired", member: "c"), Alert("QuorumServerCertificateEnds", member: "r1-2")]
            let alerts = targets.map { Alert("QuorumServer\($0)", member: $1) } + others
            $0.at(100) { world in
                for (kind, name) in targets { world.servers.warnings[name] = [kind.lowercased()] }
                world.servers.warnings["r1-2"]?.append("certificate")
                world.servers.probers["c"] = "isolated"
            }
            $0.at(500) { $0.loseLeader() }
            $0.at(515) { $0.elect("b", term: 2) }
            $0.at(600) { $0.servers.probers["c"] = "overloaded" }
            $0.at(900) { ($0.servers.warnings, $0.servers.probers) = ([:], [:]) }
            for alert in alerts { $0.fires(alert) }
            $0.moments += [(360, alerts), (840, alerts), (1_020, [])]
        },
        Timeline("site-dies", "The only prober of most targets dies, while one of them is down. The label is edited before.", probing) {
            $0.worlds[0].keepsDetails = true
            let (down, missing) = (Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumProbersMissing"))
            $0.at(20) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(180) { world in for name in World.rack("r1") { world.servers.labels[name] = ["quorum_probers": "c"] } }
            $0.at(300) { world in
                world.kill("c")
                world.set(.down, "c")
                world.servers.set(.unknown, World.rack("r1"))
            }
            $0.at(500) { $0.loseLeader() }
            $0.at(515) { $0.elect("b", term: 2) }
            $0.at(800) { world in
                world.servers.labels = [:]
                world.servers.set(.up, World.rack("r1"))
            }
            let node: [Alert] = [Alert("QuorumNodeDown", member: "c")]
            for alert in node + [down, missing] { $0.fires(alert) }
            $0.moments += [(720, node + [down, missing]), (900, node)]
        },
        Timeline("site-hides-those-up", "A rack is down. The others lose their prober, which returns before their verdicts.", threeRacks) {
            let (down, others): ([String], [String]) = (World.rack("r1"), World.rack("r2") + World.rack("r3"))
            for name in others { $0.worlds[0].servers.labels[name] = ["quorum_probers": "c"] }
            $0.at(20) { $0.servers.set(.down, down) }
            $0.at(200) { world in
                world.servers.set(.unknown, others)
                world.servers.probers["c"] = "overloaded"
            }
            $0.at(500) { $0.servers.probers = [:] }
            $0.at(550) { $0.servers.set(.up, others) }
            for name in down { $0.fires(Alert("QuorumServerDown", member: name)) }
            $0.fires(Alert("QuorumProbersMissing"), Alert("QuorumProberImpaired", member: "c"))
        },
        Timeline("prober-in-maintenance", "The only prober of all targets is off for maintenance.", probing) {
            $0.at(60) { world in
                world.kill("c")
                world.set(.maintenance(up: 0), "c")
                for name in World.rack("r1") { world.servers.labels[name] = ["quorum_probers": "c"] }
                world.servers.isBlind = true
            }
        },
    ]

    private static func failResolver(_ timeline: inout Timeline, unknown: [String]) {
        timeline.worlds[0].servers.set(.unknown, unknown)
        timeline.worlds[0].change { $0.further["quorum_resolver_failing"] = 1 }
        for minute in 1...19 { timeline.at(60 * minute) { $0.change { $0.probesWithoutResult += 12 } } }
    }
}
