/// Timelines of a quorum that is lost, or restarted node by node.
extension Timeline {
    static let ofQuorums: [Timeline] = [
        Timeline(
            "quorum-lost-and-back", "Two of three die, the quorum is lost for ten minutes, then all is well: one alert.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(900) {
                $0.revive("a", "b")
                $0.elect("b", term: 4)
            }
            $0.fires(Alert("QuorumNoLeader"))
            $0.notifies(of: 300, Alert("QuorumNoLeader"))
            $0.firing(at: 840, Alert("QuorumNoLeader"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "unwatched", "Two of three nodes are off for a while, and the next leader records that time. So does a cluster of one.",
            World(voters: ["a", "b", "c"]), World(voters: ["z"], cluster: "single")
        ) {
            $0.at(300) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(320) {
                $0.revive("a", "b")
                $0.elect("b", term: 2)
                $0.unwatched = 19
            }
            $0.at(320, world: 1) { $0.unwatched = 19 }
            $0.at(700) { $0.elect("c", term: 3) }
            $0.fires(Alert("QuorumUnwatched"))
            $0.firing(at: 300)
            $0.firing(at: 500, Alert("QuorumUnwatched"))
            $0.firing(at: 1_200, Alert("QuorumUnwatched"))
        },
        Timeline(
            "quorum-lost-for-good", "A member is down when the quorum is lost. Both alerts stay, and no other comes.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(500) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumNodeDown", member: "d"), Alert("QuorumNoLeader"))
            $0.notifies(of: 500, Alert("QuorumNodeDown", member: "d"), Alert("QuorumNoLeader"))
            $0.firing(at: 1_200, Alert("QuorumNodeDown", member: "d"), Alert("QuorumNoLeader"))
        },
        Timeline(
            "quorum-lost-with-a-member-down", "A member stays down across a lost quorum: one alert for it.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(500) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(900) {
                $0.revive("a", "b")
                $0.elect("c", term: 3)
            }
            $0.fires(Alert("QuorumNodeDown", member: "d"), Alert("QuorumNoLeader"))
            $0.firing(at: 1_020, Alert("QuorumNodeDown", member: "d"))
        },
        Timeline(
            "quorum-lost-step-by-step", "A member dies, and ten seconds later a second one: only the lost quorum is an alert.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) { $0.kill("c") }
            $0.at(301) { $0.set(.down, "c") }
            $0.at(310) {
                $0.kill("b")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumNoLeader"))
            $0.notifies(of: 310, Alert("QuorumNoLeader"))
        },
        Timeline(
            "quorum-lost-then-all", "The quorum is lost, and minutes later the survivor dies, too. The first alert does not end.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(600) { $0.kill("c") }
            $0.fires(Alert("QuorumNoLeader"), Alert("QuorumAllTargetsGone"))
            $0.notifies(of: 600, Alert("QuorumNoLeader"), Alert("QuorumAllTargetsGone"))
            $0.firing(at: 1_200, Alert("QuorumNoLeader"), Alert("QuorumAllTargetsGone"))
        },
        Timeline(
            "quorum-lost-with-failed-scrapes", "While the quorum is lost, every fourth scrape of the survivor fails: still one alert.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) {
                $0.failsEvery = 4
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumNoLeader"))
            $0.firing(at: 1_200, Alert("QuorumNoLeader"))
        },
        Timeline(
            "quorum-lost-and-the-survivor-restarts", "The survivor restarts, and has applied less than before: still one alert.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.at(600) { $0.change({ $0.name == "c" }) { $0.applied = 100 } }
            $0.fires(Alert("QuorumNoLeader"))
            $0.firing(at: 1_200, Alert("QuorumNoLeader"))
        },
        Timeline(
            "disks-hang", "The leader proves itself by heartbeats, but nothing is committed, because the followers' disks hang.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) {
                $0.isCommitting = false
                $0.change { $0.servesView = false }
            }
            $0.at(900) { $0.elect("b", term: 2) }
            $0.fires(Alert("QuorumViewStale"))
            $0.notifies(of: 300, Alert("QuorumViewStale"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "all-restarted-at-once",
            "All nodes restart within seconds, and a scrape of each meets a node without a leader. No alert fires.",
            World(voters: ["a"]), World(voters: ["x", "y", "z"], cluster: "other", id: "2e")
        ) { timeline in
            for world in [0, 1] {
                timeline.at(300, world: world) {
                    $0.loseLeader()
                    $0.change { $0.applied = 100 }
                }
                timeline.at(308, world: world) { $0.elect(world == 0 ? "a" : "y", term: 2) }
            }
        },
        Timeline(
            "rolling-restart-of-three", "Each of three nodes is restarted within half a minute, a minute apart, the leader last.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) { restart(&$0, ["b", "c", "a"], first: 295) },
        Timeline(
            "rolling-restart-of-five", "Each of five nodes is restarted within half a minute, a minute apart, the leader among them.",
            World(voters: ["a", "b", "c", "e", "f"], others: ["d"])
        ) { restart(&$0, ["a", "b", "c", "e", "f"], first: 595) },
        Timeline("two-of-five", "Of five voters one dies, then a second: one alert each.", World(voters: ["a", "b", "c", "e", "f"])) {
            $0.at(300) { $0.kill("e") }
            $0.at(301) { $0.set(.down, "e") }
            $0.at(600) { $0.kill("f") }
            $0.at(601) { $0.set(.down, "f") }
            $0.at(900) {
                $0.revive("f")
                $0.set(.up, "f")
            }
            $0.fires(Alert("QuorumNodeDown", member: "e"), Alert("QuorumNodeDown", member: "f"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "e"))
            $0.notifies(of: 600, Alert("QuorumNodeDown", member: "e"), Alert("QuorumNodeDown", member: "f"))
            $0.firing(at: 1_020, Alert("QuorumNodeDown", member: "e"))
        },
        Timeline(
            "one-node", "A cluster of one never has a spare. A member that it watches goes and comes back.",
            World(voters: ["a"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(600) { $0.set(.up, "d") }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "d"))
            $0.firing(at: 720)
        },
        Timeline("two-nodes", "A cluster of two loses one and with it the quorum.", World(voters: ["a", "b"])) {
            $0.at(300) {
                $0.kill("b")
                $0.loseLeader()
            }
            $0.at(900) {
                $0.revive("b")
                $0.elect("a", term: 2)
            }
            $0.fires(Alert("QuorumNoLeader"))
            $0.notifies(of: 300, Alert("QuorumNoLeader"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "founded-again", "All disks are wiped on purpose, and a new cluster with lower terms is founded under the same name.",
            World(voters: ["a", "b", "c"], term: 200)
        ) {
            $0.at(300) { $0.kill("a", "b", "c") }
            $0.at(325) {
                $0.revive("a", "b", "c")
                $0.id = "2e"
                $0.indexAhead = -325
                $0.elect("b", term: 1)
            }
        },
    ]

    /// Half a minute down each, a minute apart; a leader hands over first.
    private static func restart(_ timeline: inout Timeline, _ order: [String], first: Int) {
        var term = 1
        for (at, name) in order.enumerated() {
            let start = first + 60 * at
            let next = order[(at + 1) % order.count]
            term += 1
            let newTerm = term
            timeline.at(start) { world in
                let led = world.nodes.contains { $0.name == name && $0.isLeader }
                world.kill(name)
                if led { world.elect(next, term: newTerm) }
                world.set(.down, name)
            }
            timeline.at(start + 30) {
                $0.revive(name)
                $0.set(.up, name)
            }
        }
    }
}
