/// Timelines in which samples come late, or stay visible after their series has ended.
extension Timeline {
    private static func federated(_ name: String, _ title: String, story: (inout Timeline) -> Void) -> Timeline {
        var world: World = World(voters: ["a", "b", "c"]).watching("r1", "r2")
        world.marksStaleness = false
        return Timeline(name, title, world, story: story)
    }

    static let ofOldSamples: [Timeline] = [
        Timeline("samples-late", "No sample arrives for 45 s, and later for two minutes.", World(voters: ["a", "b", "c"])) { timeline in
            for (seconds, stores) in [(300, false), (345, true), (600, false), (720, true)] {
                timeline.at(seconds) { $0.storesSamples = stores }
            }
        },
        federated("federated-quorum-lost", "Two nodes die: once with the leader, and once beside it.") { timeline in
            for start in [100, 700] {
                timeline.at(start) {
                    $0.kill("a", "b")
                    $0.loseLeader()
                }
                timeline.at(start + 240) {
                    $0.revive("a", "b")
                    $0.elect("c", term: 2 + start / 700)
                }
                timeline.fires(Alert("QuorumNoLeader"))
                timeline.notifies(of: start, Alert("QuorumNoLeader"))
                timeline.firing(at: start + 300)
            }
        },
        federated("federated-all-die", "All nodes die.") {
            $0.at(300) { $0.kill("a", "b", "c") }
            $0.fires(Alert("QuorumAllTargetsGone"))
            $0.notifies(of: 300, Alert("QuorumAllTargetsGone"))
        },
        federated("federated-alerts-end", "One target recovers, one gets maintenance and one is removed. A fourth only restarts.") {
            $0.worlds[0].keepsDetails = true
            $0.at(300) { $0.servers.set(.down, World.rack("r1")) }
            $0.at(400) { $0.servers.set(World.State(name: "down", up: 0, reason: "silent"), ["r1-1"]) }
            $0.at(600) {
                $0.servers.set(.up, ["r1-1"])
                $0.servers.set(.maintenance(up: 0), ["r1-2"])
                $0.servers.states["r1-3"] = nil
            }
            $0.at(710) { $0.servers.set(.down, ["r2-1"]) }
            $0.at(721) { ($0.servers.states["r2-1"], $0.storesSamples) = (.up, false) }
            $0.at(755) { $0.storesSamples = true }
            for name in World.rack("r1") { $0.fires(Alert("QuorumServerDown", member: name)) }
            $0.firing(at: 630)
        },
        federated("federated-owner-changes", "A dead target gets another owner, so it alerts once for each.") {
            $0.at(300) { $0.servers.set(.down, ["r1-1"]) }
            $0.at(500) { $0.servers.labels["r1-1"] = ["team": "db"] }
            $0.fires(Alert("QuorumServerDown", member: "r1-1"), Alert("QuorumServerDown", member: "r1-1"))
            $0.firing(at: 560, Alert("QuorumServerDown", member: "r1-1"))
        },
    ]
}
