/// Timelines of members that are added, removed, set aside or late.
extension Timeline {
    static let ofMembers: [Timeline] = [
        Timeline("steady", "Nothing happens.", World(voters: ["a", "b", "c"], others: ["d"])),
        Timeline(
            "restart-and-a-failed-scrape", "A member restarts within ten seconds, and the next scrapes of the leader fail.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(310) {
                $0.set(.up, "d")
                $0.change({ $0.name == "a" }) { $0.answers = false }
            }
            $0.at(375) { $0.change({ $0.name == "a" }) { $0.answers = true } }
        },
        Timeline(
            "failed-scrapes", "Every seventh scrape of each node fails. A member that is down is one alert all the same.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.worlds[0].failsEvery = 7
            $0.at(300) { $0.set(.down, "d") }
            $0.at(1_000) { $0.set(.up, "d") }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
            $0.firing(at: 900, Alert("QuorumNodeDown", member: "d"))
        },
        Timeline(
            "member-removed", "One member is stopped and soon removed, another long after its alert.",
            World(voters: ["a", "b", "c"], others: ["d", "e"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(325) { $0.remove("d") }
            $0.at(500) { $0.set(.down, "e") }
            $0.at(800) { $0.remove("e") }
            $0.fires(Alert("QuorumNodeDown", member: "e"))
            $0.notifies(of: 500, Alert("QuorumNodeDown", member: "e"))
            $0.firing(at: 900)
        },
        Timeline(
            "member-removed-behind-a-cut-off-voter",
            "While only Prometheus cannot reach the leader, a member that is down is removed. A cut-off voter goes on naming it.",
            World(voters: ["a", "b", "c", "e", "f"], others: ["d"])
        ) {
            $0.at(300) {
                $0.cutOff("c")
                $0.set(.down, "c")
            }
            $0.at(400) { $0.set(.down, "d") }
            $0.at(600) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(620) { $0.remove("d") }
            $0.at(900) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.fires(Alert("QuorumNodeDown", member: "c"), Alert("QuorumNodeDown", member: "d"), Alert("QuorumNoView"))
            $0.firing(at: 590, Alert("QuorumNodeDown", member: "c"), Alert("QuorumNodeDown", member: "d"))
            $0.firing(at: 1_200, Alert("QuorumNodeDown", member: "c"))
        },
        Timeline(
            "laggard-returns", "A voter returns after minutes and for a while still names a member that was removed meanwhile.",
            World(voters: ["a", "b", "c", "e", "f"], others: ["d"])
        ) {
            $0.at(300) {
                $0.kill("c")
                $0.set(.down, "c")
            }
            $0.at(500) { $0.remove("d") }
            $0.at(700) { $0.change({ $0.name == "c" }) { $0.answers = true } }
            $0.at(900) {
                $0.revive("c")
                $0.set(.up, "c")
            }
            $0.fires(Alert("QuorumNodeDown", member: "c"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "maintenance", "A voter and a watched member are set aside and switched off; another is set aside before it has ever reported.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) {
                $0.set(.maintenance(up: 1), "c", "d")
                $0.members.append(World.Member(name: "e", role: "learner"))
                $0.set(.maintenance(up: nil), "e")
            }
            $0.at(330) {
                $0.kill("c")
                $0.set(.maintenance(up: 0), "c", "d")
            }
            $0.at(900) { $0.loseLeader() }
            $0.at(920) { $0.elect("b", term: 2) }
            $0.at(1_000) { $0.revive("c") }
            $0.at(1_130) { $0.set(.up, "c", "d") }
        },
        Timeline(
            "maintenance-ends-down", "A member is still off when its maintenance ends.", World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.maintenance(up: 0), "d") }
            $0.at(600) { $0.set(.down, "d") }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
            $0.firing(at: 600)
            $0.notifies(of: 600, Alert("QuorumNodeDown", member: "d"))
        },
        Timeline(
            "never-reported", "A member is added and takes ten minutes to report; another is suspect and degraded, which is not down.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) {
                $0.members.append(World.Member(name: "e", role: "learner"))
                $0.set(.unknown, "e")
            }
            $0.at(350) { $0.set(World.State(name: "suspect", up: 1), "d") }
            $0.at(450) { $0.set(World.State(name: "degraded", up: 1), "d") }
            $0.at(700) { $0.set(.up, "d") }
            $0.at(900) { $0.set(.up, "e") }
            $0.fires(Alert("QuorumMemberStatusUnknown", member: "e"))
            $0.firing(at: 840, Alert("QuorumMemberStatusUnknown", member: "e"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "without-a-cluster-label", "A configuration without the target label `cluster` works too.",
            World(voters: ["a", "b", "c"], others: ["d"], cluster: nil)
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(500) { $0.loseLeader() }
            $0.at(520) { $0.elect("b", term: 2) }
            $0.at(700) {
                $0.kill("a", "b")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumNodeDown", member: "d", cluster: nil), Alert("QuorumNoLeader", cluster: nil))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "d", cluster: nil))
            $0.notifies(of: 700, Alert("QuorumNodeDown", member: "d", cluster: nil), Alert("QuorumNoLeader", cluster: nil))
        },
        Timeline("log-lines-dropped", "A node loses log lines.", World(voters: ["a", "b", "c"])) {
            $0.at(400) { $0.change({ $0.name == "c" }) { $0.further["quorum_log_dropped_lines_total"] = 7 } }
            $0.fires(Alert("QuorumLogLinesDropped", node: "c"))
            $0.firing(at: 300)
        },
    ]
}
