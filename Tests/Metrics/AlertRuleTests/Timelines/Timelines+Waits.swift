/// Timelines in which the cluster lets a page wait.
extension Timeline {
    static let ofWaits: [Timeline] = [
        Timeline(
            "pages-wait", "One target recovers while it waits, and one outlasts its wait. The cluster's own hold delays nothing.",
            World(voters: ["a", "b", "c"]).watching("r1", "r2")
        ) {
            $0.at(300) {
                $0.servers.set(.down, World.rack("r1"))
                $0.waits = ["r1-1": "recovering", "r1-2": "dependency", "r1-3": "hold"]
            }
            $0.at(400) { $0.servers.set(.up, ["r1-1"]) }
            $0.at(500) { $0.elect("b", term: 2) }
            $0.at(700) { $0.waits = ["r1-3": "recovering"] }
            $0.at(900) { $0.servers.labels["r1-3"] = ["quorum_depends_on": "r2-1"] }
            let (late, early): (Alert, Alert) = (Alert("QuorumServerDown", member: "r1-2"), Alert("QuorumServerDown", member: "r1-3"))
            $0.fires(late, early)
            $0.notifies(of: 300, early)
            $0.firing(at: 690, early)
            $0.firing(at: 760, late, early)
        },
        Timeline(
            "own-holds", "Two targets wait for a hold of their own, through a change of leader. No edit of the label restarts an alert.",
            World(voters: ["a", "b", "c"]).watching("r1", "r2")
        ) {
            $0.at(100) { $0.servers.labels = ["r1-1": ["quorum_alert_for": "400s"], "r1-2": ["quorum_alert_for": "400s"]] }
            $0.at(300) {
                $0.servers.set(.down, World.rack("r1"))
                $0.waits = ["r1-1": "flapping", "r1-2": "hold", "r1-3": "hold"]
            }
            $0.at(500) { $0.elect("b", term: 2) }
            $0.at(650) { $0.servers.set(.up, ["r1-1"]) }
            $0.at(700) { $0.waits = [:] }
            $0.at(900) { $0.servers.labels = ["r1-2": ["quorum_alert_for": "1h"], "r1-3": ["quorum_alert_for": "1h"]] }
            let late = Alert("QuorumServerDown", member: "r1-2")
            let early = Alert("QuorumServerDown", member: "r1-3")
            $0.fires(late, early)
            $0.notifies(of: 300, early)
            $0.firing(at: 690, early)
            $0.firing(at: 760, late, early)
        },
        Timeline("member-stopped", "A machine with an Alertmanager is shut down, and outlasts its hold.", World(voters: ["a", "b", "c"])) {
            $0.at(100) {
                $0.kill("c")
                $0.set(World.State(name: "down", up: 0, reason: "stopped"), "c")
                $0.waits = ["c": "stopped"]
                $0.change { $0.further["quorum_alertmanager_up"] = 0 }
            }
            $0.at(300) { $0.change({ $0.name == "a" }) { $0.answers = false } }
            $0.at(350) { $0.change({ $0.name == "a" }) { $0.answers = true } }
            $0.at(700) { $0.waits = [:] }
            $0.fires(Alert("QuorumNodeDown", member: "c"), Alert("QuorumAtRisk"), Alert("QuorumAlertmanagerFailing"))
            $0.firing(at: 690)
            $0.firing(at: 760, Alert("QuorumNodeDown", member: "c"))
        },
    ]
}
