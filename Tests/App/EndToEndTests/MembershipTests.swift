import ClusterHarness
import Foundation
import Glibc
import ScrapeHistory
import StatusDocuments
import Testing

extension EndToEnd {
    /// The cluster changes while it runs, as an operator changes it.
    @Suite struct Membership {
        @Test func aFourthNodeJoinsAndBecomesAVoterWhileEverythingGoesOn() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let newcomer = cluster.node("d")
                let started = ContinuousClock.now
                try newcomer.start()
                try await watch.first("d up", askedAfter: started, within: .hangLimit) { $0.shows("d", up: true) }
                try await cluster.node("a").waitForVote(of: "d")
                await [newcomer].expectInLog("added to cluster")
                #expect(try await newcomer.request("/-/ready").status == 200)
                expectNone(HistoryChecks.neverDown(["a", "b", "c", "d"], in: watch.observations))

                // Three of four voters are a majority only if the newcomer votes.
                let killed = ContinuousClock.now
                let leader = try await cluster.leader()
                leader.kill()
                try await watch.first("another leader", askedAfter: killed, within: .hangLimit) {
                    $0.view != nil && $0.node != leader.name
                }

                // Its store says now where it belongs, and the flag is ignored.
                newcomer.signal(SIGINT)
                #expect(try await newcomer.current?.waitForEnd(within: .hangLimit) == .exited(0))
                await newcomer.expectLine("info", "d is now a voter")
                try leader.start()
                try newcomer.start()
                let restarted = ContinuousClock.now
                try await watch.first("all up", askedAfter: restarted, within: .hangLimit) { $0.showsUp(["a", "b", "c", "d"]) }
                _ = try await eventually("the cluster in its log", within: .hangLimit) {
                    newcomer.log.contains("returns to the cluster of a, b, c, d") ? true : nil
                }
            }
        }

        @Test func aClusterThatShrankToOneStartsAgainWithItsOldFlags() async throws {
            var settings = try HarnessCluster.Settings(count: 2)
            settings.flags = ["--health.interval=100ms", "--raft.snapshot-entries=100"]
            let cluster = try HarnessCluster(settings)
            defer { cluster.tearDown() }
            try await cluster.startAll()
            let (one, other) = (cluster.nodes[0], cluster.nodes[1])
            try await expect(0, "\(other.name) is removed", at: one, ["members", "remove", other.name])
            #expect(try await other.current?.waitForEnd(within: .hangLimit) == .exited(3))
            one.kill()
            try one.start()
            try await cluster.settled()
            // Its log no longer tells that it had another member.
            try await eventually("a log that was cut", within: .seconds(40), every: .milliseconds(200)) {
                let numbers = try Samples(parsing: try await one.request("/metrics").body)
                return numbers.value("quorum_raft_first_log_index") ?? 0 > 1 ? () : nil
            }
            one.kill()
            try one.start()
            try await cluster.settled()
        }

        @Test func theLeaderIsRemovedAtAFollowersSocket() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let others = cluster.nodes(except: leader)
                let told = ContinuousClock.now
                watch.willRemove(leader.name)
                let result = try await others[0].command(["members", "remove", leader.name])
                #expect(result.status == 0, "\(result.text)")
                #expect(result.text.contains("\(leader.name) is removed (committed at index "), "\(result.text)")
                let next = try await watch.first("a view without it", askedAfter: told, within: .hangLimit) {
                    $0.view.map { $0.members[leader.name] == nil } ?? false
                }
                #expect(others.map(\.name).contains(next.node) || next.node == leader.name)
                let ending = try #require(leader.current)
                #expect(try await ending.waitForEnd(within: .hangLimit) == .exited(3))
                #expect(leader.log.contains("was removed from the cluster and stops"))
                await others[0].expectLine("info", "the members of the cluster are now \(others[0].name), \(others[1].name)")
                try await cluster.settled()
                expectNone(HistoryChecks.neverDown(others.map(\.name), in: watch.observations))
                let list = try await others[1].command(["members", "list"])
                #expect(
                    others.allSatisfy { list.text.contains("\n\($0.name) ") } && !list.text.contains("\n\(leader.name) "), "\(list.text)")
            }
        }

        @Test func aDeadMemberIsReplacedAndWhenItComesBackItDisturbsNobody() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader, cluster.node("d"))[0]
                victim.kill()
                let started = ContinuousClock.now
                try cluster.node("d").start()
                try await watch.first("d up", askedAfter: started, within: .hangLimit) { $0.shows("d", up: true) }
                try await leader.waitForVote(of: "d")
                watch.willRemove(victim.name)
                let removal = try await leader.command(["members", "remove", victim.name])
                #expect(removal.status == 0, "\(removal.text)")
                let removed = ContinuousClock.now
                let without = try await watch.first("a view without it", askedAfter: removed, within: .hangLimit) { $0.view != nil }
                #expect(without.view?.members[victim.name] == nil)

                // It was away when it was removed, and does not know.
                let back = try victim.start()
                #expect(try await back.waitForEnd(within: .hangLimit) == .exited(3))
                #expect(victim.log.contains("was removed from the cluster and stops"), "\(victim.lastLogLines)")
                let last = try #require(watch.observations.last { $0.view != nil })
                #expect(last.node == leader.name, "the leader has changed")
                #expect(last.view?.term == without.view?.term)
                expectNone(HistoryChecks.neverDown([leader.name, "d"], in: watch.observations))
            }
        }

        @Test func aMemberThatWasRemovedWhileItWasAwayIsToldByTheNextLeader() async throws {
            try await withCluster(of: 3) { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                let (next, away) = (cluster.nodes(except: leader)[0], cluster.nodes(except: leader)[1])
                away.kill()
                try await expect(0, "\(away.name) is removed", at: leader, ["members", "remove", away.name], within: .hangLimit)
                try await expect(0, "\(next.name) leads", at: leader, ["transfer-leadership", "--to", next.name], within: .hangLimit)
                #expect(try await away.start().waitForEnd(within: .hangLimit) == .exited(3))
            }
        }

        @Test func aWipedDiskIsRefusedWithTheStepsThatRepairIt() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                let former = try await identity(of: victim)
                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                try victim.start()
                _ = try await eventually("the refusal", within: .hangLimit) {
                    victim.log.contains("members remove \(victim.name)") && victim.log.contains("--cluster.join") ? true : nil
                }
                let refusers = try await eventually("who refuses it", within: .hangLimit) {
                    let names = victim.log.split(separator: "\n").compactMap { $0.firstMatch(of: /"refused by (\w):/)?.output.1 }
                    return names.isEmpty ? nil : names
                }
                #expect(!refusers.contains(victim.name[...]), "\(victim.lastLogLines)")
                let identities = "with the ID \(try await identity(of: victim)) instead of \(former)."
                await [victim].expectInLog(identities)
                victim.kill()
                try await repair(victim, cluster, watch)
            }
        }

        @Test func aDamagedStoreIsRefusedAndRepairedWithoutLosingAnything() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                let before = try #require(watch.observations.last { $0.view != nil }?.view)
                victim.kill()
                try damage(victim.storagePath + "/quorum.sqlite")
                let refused = try victim.start()
                #expect(try await refused.waitForEnd(within: .hangLimit) != .exited(0))
                #expect(victim.log.contains("quorum.sqlite: damaged, not used and not changed"), "\(victim.lastLogLines)")
                try await repair(victim, cluster, watch)
                let after = try #require(watch.observations.last { $0.view != nil }?.view)
                #expect(after.index > before.index)
                for (transition, count) in before.transitions where !transition.hasPrefix(victim.name) {
                    #expect(after.transitions[transition, default: 0] >= count, "\(transition)")
                }
            }
        }

        @Test func aNodeThatWasAwayFollowsALeaderThatHasANamesakeInItsStore() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let (leader, fourth) = (try await cluster.leader(), cluster.node("d"))
                let (away, renewed) = (cluster.nodes(except: leader, fourth)[0], cluster.nodes(except: leader, fourth)[1])
                try fourth.start()
                try await leader.waitForVote(of: "d")
                away.kill()
                watch.willRemove(renewed.name)
                try await expect(0, "\(renewed.name) is removed", at: leader, ["members", "remove", renewed.name])
                _ = try await renewed.current?.waitForEnd(within: .hangLimit)
                try FileManager.default.removeItem(atPath: renewed.storagePath)
                try renewed.start(["--cluster.join=\(leader.clusterAddress)"], without: ["--cluster.initial-members"])
                try await leader.waitForVote(of: renewed.name)
                try await expect(0, "\(renewed.name) leads", at: leader, ["transfer-leadership", "--to", renewed.name])

                // In its store the leader's name belongs to another incarnation.
                try away.start()
                let started = ContinuousClock.now
                try await watch.first("\(away.name) up", askedAfter: started, within: .hangLimit) { $0.shows(away.name, up: true) }
                _ = try await eventually("\(away.name) ready", within: .hangLimit) {
                    try await away.request("/-/ready").status == 200 ? true : nil
                }
            }
        }

        @Test func commandsAtAFollowerAreDoneByTheLeaderOrRefusedInOneLine() async throws {
            // A transfer has one election timeout, also when a busy machine is slow to write.
            try await withCluster(of: 3, flags: ["--raft.election-timeout=3s", "--health.down-after=7s"]) { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                let (one, other) = (cluster.nodes(except: leader)[0], cluster.nodes(except: leader)[1])
                // Both followers keep up.
                try await expect(0, "can stop", at: one, ["members", "can-stop", leader.name], within: .hangLimit)
                try await expect(0, "\(other.name) leads", at: one, ["transfer-leadership", "--to", other.name])
                #expect(try await cluster.leader().name == other.name)
                let handedOver = try await one.command(["transfer-leadership"])
                #expect(handedOver.text == "\(try await cluster.leader().name) leads\n")
                #expect(!handedOver.text.hasPrefix(other.name))
                try await expect(0, "\(other.name) leads", at: one, ["transfer-leadership", "--to", other.name])
                try await expect(1, "is a voter already", at: one, ["members", "promote", leader.name])
                try await expect(1, "no member is named nobody", at: one, ["members", "remove", "nobody"])
                try await expect(0, "\(leader.name) is a learner", at: one, ["members", "demote", leader.name])
                try await expect(1, "is a learner already", at: one, ["members", "demote", leader.name])
                try await waitForRole("learner", of: leader.name, at: one)
                try await expect(0, "\(leader.name) is a voter", at: one, ["members", "promote", leader.name])
                try await expect(2, "Missing expected argument", at: one, ["members", "promote"])
                try await expect(0, "All 3 members are up.", at: one, ["status"], within: .hangLimit)
                try await expect(0, "Seen from \(one.name) of cluster test", at: one, ["status"])
                try await expect(0, "ADDRESS", at: one, ["members"])
                #expect(try await one.request("/api/v1/members", method: "DELETE").status == 404, "the web takes no commands")
                #expect(try await one.request("/api/v1/leadership", method: "POST").status == 404)

                // Without a quorum. While one of the dead still counts as reached, a leader would take a change and not know its outcome.
                for node in cluster.nodes(except: one) { node.kill() }
                try await expect(1, "It knows of no leader.", at: one, ["status"], within: .hangLimit)
                try await expect(1, "nothing was changed", at: one, ["members", "remove", other.name])
                one.kill()
                try await expect(1, "no node listens there", at: one, ["members", "list"])
                // The socket file of the killed process is replaced.
                for node in cluster.nodes { try node.start() }
                try await cluster.settled()
                try await expect(0, "ADDRESS", at: one, ["members", "list"])
            }
        }

        @Test func aChangeWhoseLeaderIsLostMayStillHappen() async throws {
            try await withCluster(of: 3) { cluster in
                // Both commands must arrive before the follower gives its leader up, also when a busy machine is slow to start them.
                for node in cluster.nodes { try node.start(["--raft.election-timeout=6s", "--health.down-after=20s"]) }
                try await cluster.settled()
                let frozen = try await cluster.leader()
                frozen.signal(SIGSTOP)
                let (asked, command) = (cluster.nodes(except: frozen)[0], ["members", "demote", cluster.nodes(except: frozen)[1].name])
                async let hasty: Void = expect(1, "change may still happen", at: asked, command + ["--timeout=1"])
                try await expect(1, "change may still happen", at: asked, command + ["--timeout=60"])
                try await hasty
            }
        }

        @Test func aTransferWhoseLeaderIsLostIsNotDoneByAnother() async throws {
            try await withCluster(of: 4) { cluster in
                // The command must arrive before the follower gives its leader up, also when a busy machine is slow to start it.
                for node in cluster.nodes { try node.start(["--raft.election-timeout=6s", "--health.down-after=20s"]) }
                try await cluster.settled()
                let leader = try await cluster.leader()
                let (asked, learner) = (cluster.nodes(except: leader)[0], cluster.nodes(except: leader)[1])
                // Without a vote it cannot lead.
                try await expect(0, "is a learner", at: asked, ["members", "demote", learner.name], within: .hangLimit)
                // It may still campaign until it knows that its demotion is committed.
                await [learner].expectInLog("\(learner.name) is made a learner")
                leader.signal(SIGSTOP)
                try await expect(1, "change may still happen", at: asked, ["transfer-leadership", "--to", learner.name])
            }
        }

        @Test func aNodeThatWaitsIsAddedAndReplacesAWipedOneByItsAddress() async throws {
            try await withWatchedTrio(spares: 1) { cluster, watch in
                let (leader, fourth) = (try await cluster.leader(), cluster.node("d"))
                let (asked, victim) = (cluster.nodes(except: leader, fourth)[0], cluster.nodes(except: leader, fourth)[1])
                try await expect(1, "connection refused", at: asked, ["members", "add", "d", fourth.clusterAddress])
                // It waits for a cluster that is not there.
                try fourth.start(["--cluster.join=127.0.0.1:1"])
                _ = try await eventually("d listening", within: .hangLimit) {
                    try? await fourth.request("/-/healthy").status == 200 ? true : nil
                }
                try await expect(0, "d is a learner", at: asked, ["members", "add", "d", fourth.clusterAddress])
                try await leader.waitForVote(of: "d")
                try await expect(1, "is where d is dialled", at: asked, ["members", "add", "e", fourth.clusterAddress])

                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                try victim.start(["--cluster.join=\(leader.clusterAddress)"], without: ["--cluster.initial-members"])
                // Unlike d, it cannot join by itself when a refused command has dialled it.
                let replace = ["members", "replace", victim.name, victim.clusterAddress]
                try await expect(1, "calls itself \(victim.name)", at: asked, replace + ["--with=e"], within: .hangLimit)
                watch.willRemove(victim.name)
                try await expect(0, "\(victim.name) is removed", at: asked, replace, within: .hangLimit)
                try await leader.waitForVote(of: victim.name)
                try await cluster.settled()
                expectNone(HistoryChecks.neverDown([leader.name, asked.name, "d"], in: watch.observations))
            }
        }

        // MARK: Steps

        /// The steps in `docs/operating.md` for a member that lost its store.
        private func repair(_ victim: HarnessNode, _ cluster: HarnessCluster, _ watch: Watch) async throws {
            let leader = try await cluster.leader()
            let others = cluster.nodes(except: victim)
            watch.willRemove(victim.name)
            try await expect(0, "\(victim.name) is removed", at: leader, ["members", "remove", victim.name])
            if FileManager.default.fileExists(atPath: victim.storagePath) { try FileManager.default.removeItem(atPath: victim.storagePath) }
            let join = others.map(\.clusterAddress).joined(separator: ",")
            let started = ContinuousClock.now
            try victim.start(["--cluster.join=\(join)"], without: ["--cluster.initial-members"])
            try await watch.first("\(victim.name) up", askedAfter: started, within: .hangLimit) { $0.shows(victim.name, up: true) }
            try await leader.waitForVote(of: victim.name)
            expectNone(HistoryChecks.neverDown(others.map(\.name), in: watch.observations))
        }

        private func identity(of node: HarnessNode) async throws -> String {
            try await eventually("the identity of \(node.name)", within: .hangLimit) {
                guard let answer = try? await node.request("/api/v1/status") else { return nil }
                return try JSONDecoder().decode(StatusDocument.self, from: Data(answer.body)).node.id
            }
        }

        private func waitForRole(_ role: String, of member: String, at node: HarnessNode) async throws {
            _ = try await eventually("\(member) a \(role)", within: .hangLimit) {
                let lines = try await node.command(["members", "list"]).text.split(separator: "\n")
                return lines.contains { line in
                    let words = line.split(separator: " ")
                    return words.first == member[...] && words.dropFirst().first.map { $0 == role || $0 == role + "," } == true
                } ? true : nil
            }
        }

        private func expect(
            _ status: Int32, _ text: String, at node: HarnessNode, _ command: [String], within limit: Duration = .zero,
            sourceLocation: SourceLocation = #_sourceLocation
        ) async throws {
            let deadline = ContinuousClock.now + limit
            var result = try await node.command(command)
            while ContinuousClock.now < deadline, result.status != status || !result.text.contains(text) {
                result = try await node.command(command)
            }
            #expect(result.status == status, "\(command): \(result.text)", sourceLocation: sourceLocation)
            #expect(result.text.contains(text), "\(command): \(result.text)", sourceLocation: sourceLocation)
        }

        /// Changes a page's worth of bytes in the middle of a file.
        private func damage(_ file: String) throws {
            var bytes = try Data(contentsOf: URL(filePath: file))
            for offset in 0..<4_096 where bytes.count / 2 + offset < bytes.count { bytes[bytes.count / 2 + offset] ^= 0x40 }
            try bytes.write(to: URL(filePath: file))
        }
    }
}
