/// Timelines in which the cluster lets a page wait.
extension Timeline {
    static let ofWaits: [Timeline] = [
        Timeline(
            "pages-wait", "Two targets wait through a change of leader, and one of them recovers. No edit of a setting restarts an alert.",
            World(voters: ["a", "b", "c"]).watching("r1", "r2")
        ) {
            $0.at(300) {
                $0.servers.set(.down, World.rack("r1"))
                $0.waits = ["r1-1": "recovering", "r1-2": "dependency"]
            }
            $0.at(500) { $0.elect("b", term: 2) }
            $0.at(650) { $0.servers.set(.up, ["r1-1"]) }
            $0.at(700) { $0.waits = [:] }
            $0.at(900) { $0.servers.labels = ["r1-2": ["quorum_title": "Shop"], "r1-3": ["quorum_slow_above": "1s"]] }
            let late = Alert("QuorumServerDown", member: "r1-2")
            let early = Alert("QuorumServerDown", member: "r1-3")
            $0.fires(late, early)
            $0.notifies(of: 300, early)
            $0.firing(at: 690, early)
            $0.firing(at: 760, late, early)
        },
        Timeline("member-stopped", "A machine is shut down, and outlasts its hold.", World(voters: ["a", "b", "c"])) {
            $0.at(100) {
                $0.kill("c")
                $0.set(World.State(name: "down", up: 0, reason: "stopped"), "c")
                $0.waits = ["c": "stopped"]
            }
            $0.at(300) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(350) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.at(700) { $0.waits = [:] }
            $0.fires(Alert("QuorumNodeDown", member: "c"))
            $0.firing(at: 690)
            $0.firing(at: 760, Alert("QuorumNodeDown", member: "c"))
        },
    ]
}
