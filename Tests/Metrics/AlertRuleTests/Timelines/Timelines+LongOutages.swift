/// Timelines in which a member and a target are down for a quarter of an hour. Each alerts once, whatever else happens.
extension Timeline {
    private static func longOutage(_ name: String, _ title: String, story: (inout Timeline) -> Void) -> Timeline {
        Timeline(name, title, World(voters: ["a", "b", "c"], others: ["d"]).watching("r1")) { timeline in
            let outages: [Alert] = [Alert("QuorumNodeDown", member: "d"), Alert("QuorumServerDown", member: "r1-1")]
            timeline.worlds[0].nodeLabels = ["pod"]
            for (seconds, state) in [(60, World.State.down), (1_000, .up)] {
                timeline.at(seconds) { world in
                    world.set(state, "d")
                    world.servers.set(state, ["r1-1"])
                }
            }
            for alert in outages { timeline.fires(alert) }
            timeline.moments = [(80, []), (160, outages), (990, outages), (1_000, [])]
            story(&timeline)
        }
    }

    static let ofLongOutages: [Timeline] = [
        longOutage("former-leader-returns", "The same node leads three times.") { timeline in
            for (term, leader) in [(2, "b"), (3, "a"), (4, "c"), (5, "a")] { timeline.at(term * 225) { $0.elect(leader, term: term) } }
        },
        longOutage("scrape-in-parts", "The decisions arrive after the rest of their scrape.") {
            $0.worlds[0].decisionDelay = 20
            $0.at(300) { $0.decisionDelay = 30 }
            $0.at(500) { $0.elect("b", term: 2) }
        },
        longOutage("ten-minutes-without-a-quorum", "The quorum is lost meanwhile.") {
            $0.at(200) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(800) {
                $0.revive("a", "b")
                $0.elect("c", term: 2)
            }
            $0.fires(Alert("QuorumNoLeader"))
        },
        longOutage("cluster-takes-over", "The cluster begins to post, so the rules start no further alert.") {
            $0.at(300) { $0.change { $0.further["quorum_alerts_delivering"] = 1 } }
            $0.at(400) { $0.servers.set(.down, ["r1-2"]) }
        },
    ]
}
