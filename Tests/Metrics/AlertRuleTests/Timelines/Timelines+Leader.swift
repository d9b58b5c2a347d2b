/// Timelines of a leader that changes, falls silent or does not know that it is deposed.
extension Timeline {
    static let ofLeaders: [Timeline] = [
        Timeline(
            "leader-change", "The leader changes twice, once with 20 s without any. No alert fires.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.loseLeader() }
            $0.at(320) { $0.elect("b", term: 2) }
            $0.at(700) { $0.elect("c", term: 3) }
        },
        Timeline("leader-killed", "The leader is killed and comes back: one alert.", World(voters: ["a", "b", "c"], others: ["d"])) {
            $0.at(300) {
                $0.kill("a")
                $0.loseLeader()
            }
            $0.at(302) { $0.elect("b", term: 2) }
            $0.at(303) { $0.set(.down, "a") }
            $0.at(900) {
                $0.revive("a")
                $0.set(.up, "a")
            }
            $0.fires(Alert("QuorumNodeDown", member: "a"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "a"))
            $0.firing(at: 840, Alert("QuorumNodeDown", member: "a"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "member-down-through-leader-changes", "A member stays down while the leader changes twice: one alert.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(500) { $0.loseLeader() }
            $0.at(520) { $0.elect("b", term: 2) }
            $0.at(700) { $0.elect("c", term: 3) }
            $0.at(1_000) { $0.set(.up, "d") }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "d"))
            for seconds in [500, 515, 530, 700, 715, 960] { $0.firing(at: seconds, Alert("QuorumNodeDown", member: "d")) }
            $0.firing(at: 1_080)
        },
        Timeline(
            "member-died-with-the-leader", "A member dies together with the leader: one alert each.",
            World(voters: ["a", "b", "c", "e", "f"], others: ["d"])
        ) {
            $0.at(300) {
                $0.kill("a")
                $0.loseLeader()
            }
            $0.at(302) { $0.elect("b", term: 2) }
            $0.at(304) { $0.set(.down, "a", "d") }
            $0.fires(Alert("QuorumNodeDown", member: "a"), Alert("QuorumNodeDown", member: "d"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "a"), Alert("QuorumNodeDown", member: "d"))
        },
        Timeline(
            "deposed-leader-still-answers",
            "A leader that was cut off goes on serving its last view, in which d is down. The alert about d ends when that view does.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(300) { $0.set(.down, "d") }
            $0.at(600) { $0.change({ $0.name == "a" }) { $0.follows = false } }
            $0.at(603) { $0.elect("b", term: 2) }
            $0.at(604) {
                $0.set(.up, "d")
                $0.set(.down, "a")
            }
            $0.at(720) { $0.cutOff("a") }
            $0.fires(Alert("QuorumNodeDown", member: "d"), Alert("QuorumNodeDown", member: "a"))
            $0.firing(at: 570, Alert("QuorumNodeDown", member: "d"))
            $0.notifies(of: 600, Alert("QuorumNodeDown", member: "a"), Alert("QuorumNodeDown", member: "d"))
            $0.firing(at: 960, Alert("QuorumNodeDown", member: "a"))
        },
        Timeline(
            "leader-not-scraped", "Only Prometheus cannot reach the leader: there is a leader, but no view to be seen.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(900) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.fires(Alert("QuorumNoView"))
            $0.firing(at: 840, Alert("QuorumNoView"))
            $0.firing(at: 1_020)
        },
        Timeline("leader-flapping", "The leader changes every minute for ten minutes.", World(voters: ["a", "b", "c"])) { timeline in
            for minute in 1...10 {
                timeline.at(240 + 60 * minute) {
                    $0.elect(["a", "b", "c"][minute % 3], term: 1 + minute)
                    $0.unplannedElections = minute
                }
            }
            timeline.fires(Alert("QuorumLeaderFlapping"))
            timeline.firing(at: 300)
            timeline.firing(at: 900, Alert("QuorumLeaderFlapping"))
        },
        Timeline("split-votes", "Two failovers are no flapping, however many terms they take. Four are.", World(voters: ["a", "b", "c"])) {
            timeline in
            for (number, time) in [(1, 240), (2, 270), (3, 600), (4, 630)] {
                timeline.at(time) {
                    $0.elect(["a", "b", "c"][number % 3], term: 1 + 3 * number)
                    $0.unplannedElections = number
                }
            }
            timeline.fires(Alert("QuorumLeaderFlapping"))
            timeline.firing(at: 600)
            timeline.firing(at: 900, Alert("QuorumLeaderFlapping"))
        },
        Timeline("two-leaders", "Two nodes of one cluster call themselves leader for ten minutes.", World(voters: ["a", "b", "c"])) {
            $0.at(300) {
                $0.change({ $0.name == "a" }) {
                    $0.follows = false
                    $0.servesView = false
                }
            }
            $0.at(302) { $0.elect("b", term: 2) }
            $0.at(900) { $0.cutOff("a") }
            $0.fires(Alert("QuorumTwoLeaders"))
            $0.firing(at: 840, Alert("QuorumTwoLeaders"))
            $0.firing(at: 1_020)
        },
        Timeline("old-leader", "The leader exports no decisions.", World(voters: ["a"])) {
            $0.at(300) { $0.lacks = ["quorum_alert_due", "quorum_view_cluster_time_seconds"] }
            $0.fires(Alert("QuorumLeaderTooOld"))
        },
        Timeline(
            "clocks-off", "The leader's clock is ten minutes ahead, then ten behind. Only the member that really dies is an alert.",
            World(voters: ["a", "b", "c"], others: ["d", "e"])
        ) {
            $0.at(300) {
                $0.clockAhead = 600
                $0.elect("b", term: 2)
            }
            $0.at(500) {
                // Not 600, because a wall time of 0 means that there is none.
                $0.clockAhead = -590
                $0.elect("c", term: 3)
            }
            $0.at(600) { $0.set(.down, "d", "e") }
            $0.at(625) { $0.set(.up, "e") }
            $0.fires(Alert("QuorumNodeDown", member: "d"))
            $0.notifies(of: 600, Alert("QuorumNodeDown", member: "d"))
        },
    ]
}
