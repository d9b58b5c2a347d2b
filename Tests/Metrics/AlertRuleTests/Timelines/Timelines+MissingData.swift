/// Timelines in which the data behind an alert goes missing, or comes from another leader.
extension Timeline {
    private static let cluster = World(voters: ["a", "b", "c"], others: ["d", "e"]).watching("r1")

    private static let ofTroubledTargets = [
        Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumServerFlapping", member: "r1-2"),
        Alert("QuorumServerCertificateEnds", member: "r1-1"), Alert("QuorumServerCertificateEnds", member: "r1-3"),
    ]

    /// Each kind of missing data lasts longer than any window of the rules that could bridge it. Every alert starts once.
    private static func gaps(_ name: String, _ alerts: [Alert], trouble: @escaping @Sendable (inout World) -> Void) -> Timeline {
        Timeline(name, "Alerts outlast a lost quorum, failed scrapes, lost discovery and a new leader.", minutes: 45, cluster) { timeline in
            timeline.worlds[0].nodeLabels = ["pod", "rack", "unusual"]
            for minute in 1...45 { timeline.at(60 * minute, trouble) }
            timeline.at(1_200) { $0.loseLeader() }
            timeline.at(1_440) { $0.change { $0.answers = false } }
            timeline.at(1_800) { $0.change { $0.isTarget = false } }
            timeline.at(2_430) { world in
                world.change { ($0.answers, $0.isTarget) = (true, true) }
                world.elect("b", term: 2)
            }
            let gone = Alert("QuorumAllTargetsGone")
            for alert in alerts + [Alert("QuorumNoLeader"), gone] { timeline.fires(alert) }
            timeline.moments = [(1_140, alerts), (2_400, alerts + [gone]), (2_700, alerts)]
        }
    }

    private static func troubleTargets(_ world: inout World) {
        world.servers.set(.down, ["r1-1"])
        world.servers.flapping = ["r1-2"]
        world.servers.certificates = ["r1-1": 86_400, "r1-3": 86_400]
    }

    /// The timeline of this name, in which no node can be scraped for two minutes while its alert fires.
    private static func unscraped(_ name: String) -> [Timeline] {
        (ofLeaders + ofQuorums + ofTargets).filter { $0.name == name }.map { original in
            Timeline(name + "-unscraped", original.title) { timeline in
                (timeline.worlds, timeline.steps, timeline.starts) = (original.worlds, original.steps, original.starts)
                for world in original.worlds.indices {
                    timeline.at(600, world: world) { $0.failsEvery = 1 }
                    timeline.at(725, world: world) { $0.failsEvery = 0 }
                }
                timeline.fires(Alert("QuorumAllTargetsGone"))
            }
        }
    }

    private static let ofGaps: [Timeline] = [
        gaps("view-alerts-held", ofTroubledTargets + [Alert("QuorumNodeDown", member: "d"), Alert("QuorumUnwatched")]) { world in
            troubleTargets(&world)
            world.set(.down, "d")
            world.unwatched = 19
        },
        gaps("mass-failure-held", World.rack("r1").map { Alert("QuorumServerDown", member: $0) } + [Alert("QuorumMostServersDown")]) {
            $0.keepsDetails = true
            $0.servers.set(.down, World.rack("r1"))
        },
        Timeline("target-states-lost", "The verdicts stop until the next leader. Then all is repaired.", cluster) {
            $0.worlds[0].keepsDetails = true
            $0.at(0) { troubleTargets(&$0) }
            $0.at(300) { $0.servers.isBlind = true }
            $0.at(720) {
                $0.servers.isBlind = false
                $0.elect("b", term: 2)
            }
            $0.at(1_000) {
                $0.servers.set(.up, ["r1-1"])
                $0.servers.flapping = []
                $0.servers.certificates = ["r1-1": 9_999_999]
            }
            for alert in ofTroubledTargets + [Alert("QuorumServersUnwatched")] { $0.fires(alert) }
            $0.moments = [(960, ofTroubledTargets), (1_080, [])]
        },
        Timeline("no-results", "New targets wait for their first verdict. Later, no probe has a result.", cluster) { timeline in
            timeline.at(0) { $0.servers.set(.unknown, World.rack("r1")) }
            for minute in 6...12 { timeline.at(60 * minute) { $0.change { $0.probesWithoutResult += 36 } } }
            timeline.at(780) { $0.servers.set(.up, World.rack("r1")) }
            timeline.fires(Alert("QuorumServersUnwatched"))
            timeline.moments = [(300, []), (660, [Alert("QuorumServersUnwatched")]), (900, [])]
        },
        Timeline("new-leaders-clock-is-behind", "A new leader's clock is behind.", cluster) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(600) {
                $0.clockAhead = -300
                $0.elect("b", term: 2)
            }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
        },
    ]

    static let ofMissingData =
        ofGaps + ["two-leaders", "mixed-clusters", "disks-hang", "leader-not-scraped", "leader-flapping"].flatMap(unscraped)
}
