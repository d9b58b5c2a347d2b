/// Timelines of Prometheus's own sight: targets that are gone, and clusters that it might mix up.
extension Timeline {
    static let ofTargets: [Timeline] = [
        Timeline(
            "all-targets-fail", "No node can be scraped for ten minutes: one alert. A member that was down before stays so.",
            World(voters: ["a", "b", "c"], others: ["d"])
        ) {
            $0.at(200) { $0.set(.down, "d") }
            $0.at(400) { $0.change { $0.answers = false } }
            $0.at(1_000) { $0.change { $0.answers = true } }
            $0.fires(Alert("QuorumNodeDown", member: "d"), Alert("QuorumAllTargetsGone"))
            $0.notifies(of: 400, Alert("QuorumNodeDown", member: "d"), Alert("QuorumAllTargetsGone"))
            $0.firing(at: 1_100, Alert("QuorumNodeDown", member: "d"))
        },
        Timeline("all-nodes-die", "All nodes die at once: one alert.", World(voters: ["a", "b", "c"])) {
            $0.at(300) {
                $0.kill("a", "b", "c")
                $0.loseLeader()
            }
            $0.fires(Alert("QuorumAllTargetsGone"))
            $0.notifies(of: 300, Alert("QuorumAllTargetsGone"))
        },
        Timeline(
            "all-targets-removed", "Discovery loses the only cluster: within the hour it is named, afterwards there is no name left.",
            minutes: 80, World(voters: ["a", "b", "c"])
        ) {
            $0.at(600) { $0.change { $0.isTarget = false } }
            $0.fires(Alert("QuorumAllTargetsGone"), Alert("QuorumAllTargetsGone", cluster: nil, job: nil))
            $0.firing(at: 1_200, Alert("QuorumAllTargetsGone"))
            $0.firing(at: 4_620, Alert("QuorumAllTargetsGone", cluster: nil, job: nil))
        },
        Timeline(
            "one-cluster-removed", "Discovery loses one of two clusters. The alert ends after an hour, because that may have been meant.",
            minutes: 80, World(voters: ["a", "b", "c"]), World(voters: ["x"], cluster: "other", job: "health", id: "2e")
        ) {
            $0.at(600) { $0.change { $0.isTarget = false } }
            $0.fires(Alert("QuorumAllTargetsGone"))
            $0.firing(at: 1_200, Alert("QuorumAllTargetsGone"))
            $0.firing(at: 4_620)
        },
        Timeline(
            "one-cluster-fails", "All targets of a job with any name fail, while another cluster answers.",
            World(voters: ["a", "b", "c"], job: "health"), World(voters: ["x"], cluster: "other", job: "health", id: "2e")
        ) {
            $0.at(300) { $0.change { $0.answers = false } }
            $0.at(1_000) { $0.change { $0.answers = true } }
            $0.fires(Alert("QuorumAllTargetsGone", job: "health"))
            $0.notifies(of: 300, Alert("QuorumAllTargetsGone", job: "health"))
            $0.firing(at: 960, Alert("QuorumAllTargetsGone", job: "health"))
            $0.firing(at: 1_080)
        },
        Timeline(
            "never-scraped", "The targets of a new job have never answered, while another cluster does.",
            World(voters: ["a", "b", "c"], job: "quorum-new"), World(voters: ["x"], cluster: "other", id: "2e")
        ) {
            $0.worlds[0].change { $0.answers = false }
            $0.fires(Alert("QuorumAllTargetsGone", job: "quorum-new"))
            $0.firing(at: 600, Alert("QuorumAllTargetsGone", job: "quorum-new"))
        },
        Timeline("nothing-to-scrape", "Prometheus runs without any target of this exporter.") {
            $0.fires(Alert("QuorumAllTargetsGone", cluster: nil, job: nil))
            $0.firing(at: 60)
            $0.firing(at: 600, Alert("QuorumAllTargetsGone", cluster: nil, job: nil))
        },
        Timeline(
            "node-not-scraped", "One follower's endpoint does not answer for ten minutes; the member is well.",
            World(voters: ["a", "b", "c"])
        ) {
            $0.at(300) { $0.change({ $0.name == "c" }) { $0.answers = false } }
            $0.at(900) { $0.change({ $0.name == "c" }) { $0.answers = true } }
            $0.fires(Alert("QuorumNodeNotScraped", member: "c"))
            $0.firing(at: 540)
            $0.firing(at: 840, Alert("QuorumNodeNotScraped", member: "c"))
            $0.firing(at: 1_020)
        },
        Timeline(
            "machines-replaced", "The old machines stay targets: d has taken the place of c, and a new machine is called b.",
            World(voters: ["a", "b", "c", "d", "new"])
        ) {
            $0.worlds[0].remove("new")
            $0.worlds[0].change({ $0.name == "new" }) { $0.replaces = "b" }
            $0.at(300) {
                $0.kill("c")
                $0.remove("c")
                $0.change({ $0.name == "b" }) { $0.answers = false }
            }
        },
        Timeline(
            "new-voter-not-scraped", "A new voter is missing from the targets. Minutes later it leads, and Prometheus sees no member.",
            World(voters: ["a", "b", "c", "d"])
        ) {
            $0.worlds[0].change({ $0.name == "d" }) { $0.isTarget = false }
            $0.at(700) { $0.elect("d", term: 2) }
            $0.fires(Alert("QuorumNodeNotScraped", member: "d"), Alert("QuorumNoView"))
            $0.firing(at: 240)
            $0.firing(at: 600, Alert("QuorumNodeNotScraped", member: "d"))
            $0.firing(at: 1_000, Alert("QuorumNoView"))
        },
        Timeline(
            "two-clusters-in-one-job", "Two clusters in one job, of very different terms; a member of the lower one is down.",
            World(voters: ["a", "b", "c"], term: 50), World(voters: ["x", "y", "z"], others: ["d"], cluster: "other", id: "2e", term: 3)
        ) {
            $0.at(300, world: 1) { $0.set(.down, "d") }
            $0.at(600, world: 1) { $0.loseLeader() }
            $0.at(620, world: 1) { $0.elect("y", term: 4) }
            $0.fires(Alert("QuorumNodeDown", member: "d", cluster: "other"))
            $0.notifies(of: 300, Alert("QuorumNodeDown", member: "d", cluster: "other"))
        },
        Timeline(
            "mixed-clusters", "Two clusters are scraped under the same labels.",
            World(voters: ["a", "b", "c"], term: 50), World(voters: ["x", "y", "z"], id: "2e", term: 3)
        ) {
            $0.worlds[0].indexAhead = 10_000
            $0.fires(Alert("QuorumMixedClusters"))
            $0.firing(at: 600, Alert("QuorumMixedClusters"))
        },
    ]

    static var all: [Timeline] {
        ofLeaders + ofQuorums + ofMembers + ofTargets + ofServers + ofProbers + ofDelivery + ofMissingData + ofOldSamples + ofWaits
            + ofLongOutages
    }
}
