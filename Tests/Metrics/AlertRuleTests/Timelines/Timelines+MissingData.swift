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
            let causes = [Alert("QuorumNoLeader"), Alert("QuorumAllTargetsGone"), Alert("QuorumNoTargets")]
            for alert in alerts + causes { timeline.fires(alert) }
            timeline.moments = [(1_140, alerts), (2_400, alerts + causes), (2_700, alerts)]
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
        gaps(
            "view-alerts-held",
            ofTroubledTargets + [
                Alert("QuorumNodeDown", member: "d"), Alert("QuorumMemberStatusUnknown", member: "e"), Alert("QuorumNoSpare"),
                Alert("QuorumMemberBehind", member: "c"), Alert("QuorumMemberFlapping", member: "c"), Alert("QuorumUnwatched"),
                Alert("QuorumMemberDegraded", member: "b"),
            ]
        ) { world in
            troubleTargets(&world)
            world.set(.down, "d")
            world.set(.unknown, "e")
            world.set(World.State(name: "degraded", up: 1), "b", "c")
            world.further = ["quorum_member_raft_lag_seconds": ["c": 300], "quorum_member_flapping": ["c": 1]]
            (world.unreliable, world.unwatched) = (1, 19)
        },
        gaps(
            "node-alerts-held",
            [
                "QuorumNodeNotReady", "QuorumReplicaDiverged", "QuorumCertificateEnds", "QuorumWebCertificateEnds", "QuorumReloadFailed",
                "QuorumLogLinesDropped", "QuorumPlaceUnfit", "QuorumServersNotProbed", "QuorumWatchListRefused",
            ].map { Alert($0, node: "c") } + World.rack("r1").map { Alert("QuorumServerDown", member: $0) }
                + [Alert("QuorumMostServersDown"), Alert("QuorumAtRisk"), Alert("QuorumTargetSourceStale")]
        ) { world in
            world.change { $0.isSourceStale = true }
            world.servers.set(.down, World.rack("r1"))
            world.set(.maintenance(up: 0), "a")
            world.change { $0.further["quorum_place_fit"] = 1 }
            world.change({ $0.name == "c" }) { node in
                node.probesWithoutResult += 12
                node.further = [
                    "quorum_node_ready": 0, "quorum_replica_diverged_timestamp_seconds": 1, "quorum_config_last_reload_successful": 0,
                    "quorum_tls_certificate_expiry_timestamp_seconds": 86_400, "quorum_web_certificate_expiry_timestamp_seconds": 90_000,
                    "quorum_log_dropped_lines_total": node.probesWithoutResult, "quorum_place_fit": 0, "quorum_target_list_refused": 1,
                ]
            }
        },
        Timeline("target-states-lost", "The verdicts stop, and the next leader has seen no certificate. Then all is repaired.", cluster) {
            $0.at(0) { troubleTargets(&$0) }
            $0.at(300) { $0.servers.isBlind = true }
            $0.at(720) {
                ($0.servers.isBlind, $0.servers.hasSeenCertificates) = (false, false)
                $0.elect("b", term: 2)
            }
            $0.at(1_000) {
                $0.servers.set(.up, ["r1-1"])
                ($0.servers.flapping, $0.servers.certificates, $0.servers.hasSeenCertificates) = ([], ["r1-1": 9_999_999], true)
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
        Timeline("older-leader", "Leaders of an older version and of this one take turns.", cluster) { timeline in
            timeline.at(0) { troubleTargets(&$0) }
            for (turn, leader) in ["a", "b", "c"].enumerated() {
                timeline.at(turn == 0 ? 0 : 600 + 150 * turn) {
                    $0.servers.hasOlderLeader = leader != "b"
                    $0.elect(leader, term: turn + 1)
                }
            }
            for alert in ofTroubledTargets { timeline.fires(alert) }
            timeline.moments = [(700, ofTroubledTargets), (1_200, ofTroubledTargets)]
        },
        Timeline("new-leader-measures-anew", "A new leader's clock is behind, and it has yet to measure a follower's lag.", cluster) {
            $0.at(300) { $0.set(.down, "d") }
            for (seconds, lag) in [(300, 90), (600, 0), (670, 70)] {
                $0.at(seconds) { $0.further["quorum_member_raft_lag_seconds"] = ["c": lag] }
            }
            $0.at(600) {
                $0.clockAhead = -300
                $0.elect("b", term: 2)
            }
            $0.fires(Alert("QuorumNodeDown", member: "d"), Alert("QuorumMemberBehind", member: "c"))
        },
    ]

    static let ofMissingData =
        ofGaps + ["two-leaders", "mixed-clusters", "disks-hang", "leader-not-scraped", "leader-flapping"].flatMap(unscraped)
}
