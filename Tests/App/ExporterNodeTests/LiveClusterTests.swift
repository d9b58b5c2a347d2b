import ExporterConfiguration
import Foundation
import NodeReplica
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode

/// Nodes with all their parts, and what an operator asks of them.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct LiveClusterTests {
    private func status(
        of node: LiveNode, until isExpected: @escaping (StatusDocument) -> Bool
    ) async throws -> StatusDocument {
        try await node.ask("/api/v1/status") { try $0.status == 200 && isExpected($0.document()) }.document()
    }

    /// Gives a command until it is taken. A cluster that has just changed may refuse it for a moment.
    private func command(_ text: String, at node: LiveNode, method: String = "POST", body: String = "") async throws -> OutcomeDocument {
        try await node.ask("/api/v1/" + text, method: method, body: body) { $0.status == 200 }.document()
    }

    @Test func eachChangeOfTheMembersIsDoneAndNamedAtAnyNode() async throws {
        try await withLiveNodes("a", "b", "c") { nodes in
            let (a, b, c) = (nodes[0], nodes[1], nodes[2])
            try await a.start()
            try await b.start(["--cluster.join=\(a.members)"])
            let learner = try await status(of: b) { $0.isReady && $0.leader?.member == "a" }
            #expect(learner.node.role == "learner" && learner.node.address == b.members && learner.role == "learner")

            let promoted = try await command("members/promote?member=b", at: b)
            #expect(promoted.message == "b is a voter" && promoted.index ?? 0 > 0)
            #expect(try await status(of: b) { $0.node.role == "voter" }.members.map(\.role) == ["voter", "voter"])
            #expect(try await command("members/demote?member=b", at: a).message == "b is a learner")

            let list = #"{"targets":[{"name":"s1","address":"127.0.0.1:1","probe":"tcp","labels":{}}]}"#
            #expect(try await command("targets", at: b, body: list).message == "1 target is active")
            let watched = try await status(of: a) { $0.targets?.list != nil }.targets
            #expect(watched?.list?.source == "b" && watched?.list?.isByHand == true, "the node that was asked")

            // It waits for a cluster that is not there.
            try await c.start(["--cluster.join=127.0.0.1:1"])
            _ = try await c.ask("/-/healthy") { $0.status == 200 }
            let replaced = try await command("members/replace?member=b&address=\(c.members)&with=c", at: a)
            let next = "To give it a vote when it has caught up: members promote c"
            #expect(replaced.message == "b is removed, c at \(c.members) is a learner. \(next)")
            await #expect(throws: (any Error).self, "a removed node ends") { try await b.waitForEnd() }
            #expect(try await status(of: c) { $0.isReady }.members.map(\.member) == ["a", "c"])
            let again = try await a.ask("/api/v1/members/replace?member=c&address=\(c.members)", method: "POST")
            #expect(again.status == 409 && again.text.contains("is a member already, and has its store"), "\(again.text)")
            #expect(try await command("members?member=c", at: a, method: "DELETE").message == "c is removed")
        }
    }

    @Test func leadershipIsHandedOverAndAViewIsOldOnceItHasLastedForDownAfter() async throws {
        try await withLiveNodes("a", "b") { nodes in
            let initial = "--cluster.initial-members=" + nodes.map { "\($0.name)=\($0.members)" }.joined(separator: ",")
            for node in nodes { try await node.start([initial]) }
            for node in nodes {
                let status = try await status(of: node) { $0.isReady && $0.leader?.member != nil }
                #expect(status.members.map(\.member) == ["a", "b"] && status.members.allSatisfy { $0.role == "voter" })
            }
            #expect(try await command("leadership?to=b", at: nodes[0]).message == "b leads")
            #expect(try await command("leadership?to=a", at: nodes[0]).message == "a leads")
            _ = try await status(of: nodes[0]) { $0.leader?.member == "a" }
            #expect(try await command("leadership", at: nodes[0]).message == "b leads")

            // Alone, it gets no more rounds.
            try await nodes[1].stop()
            var ages: [Double] = []
            while ages.last ?? 0 <= 2 {
                let view: ViewDocument = try await nodes[0].ask("/api/v1/view?proven=false").document()
                let age = try #require(view.ageSeconds)
                #expect(view.isStale == (age > 2), "after \(age) s")
                ages.append(age)
                try await Task.sleep(for: .milliseconds(50))
            }
            let answer = try await nodes[0].ask("/api/v1/members/promote?member=b", method: "POST") { $0.status == 503 }
            #expect(answer.text.contains("nothing was changed"), "\(answer.text)")
        }
    }

    /// The other initial members are gone, and the cluster lives at the address to join.
    @Test func aNewDiskFindsTheClusterByItsAddressToJoinAlthoughItsListIsOld() async throws {
        try await withLiveNodes("a", "d") { nodes in
            try await nodes[0].start()
            let cluster = try await status(of: nodes[0]) { $0.isReady }.cluster
            try await nodes[1].start([
                "--cluster.initial-members=d=\(nodes[1].members),gone=127.0.0.1:1", "--cluster.join=\(nodes[0].members)",
            ])
            #expect(try await status(of: nodes[1]) { $0.isReady }.cluster == cluster)
        }
    }

    @Test(arguments: [false, true])
    func aNodeReturnsToItsClusterWhateverItsFlagsSayAndIsToldHowToGetAVote(afterAnOutage: Bool) async throws {
        try await withLiveNodes("a", "b") { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.start()
            try await b.start(["--cluster.join=\(a.members)"])
            // A slow start is an outage, which ends only after the node is ready.
            let before = try await status(of: b) { $0.isReady && $0.node.role == "learner" && $0.node.page == nil }
            try await b.stop()
            if afterAnOutage { _ = try await status(of: a) { $0.members.last?.page != nil } }
            try await b.start(["--cluster.initial-members=b=\(b.members),c=127.0.0.1:1"])
            let after = try await status(of: b) { $0.isReady && $0.leader?.member == "a" && $0.node.page == nil }
            #expect(after.cluster == before.cluster && after.node == before.node)
            let log = try await b.log
            #expect(log.contains("returns to the cluster of a, b"), "\(log)")
            #expect(log.contains("has no vote. To give it one: quorum-exporter members promote b"), "\(log)")
        }
    }

    @Test func aStartWhoseWebPortIsTakenFoundsNoCluster() async throws {
        try await withLiveNodes("a", "d", "other") { nodes in
            try await nodes[0].start()
            let cluster = try await status(of: nodes[0]) { $0.isReady }.cluster
            // Another node takes the address, after the check at startup has found it free.
            try await nodes[1].start(beforeListening: {
                try await nodes[2].start(["--web.listen-address=\(nodes[1].web)"])
                try await nodes[2].ask("/-/ready") { $0.status == 200 }
            })
            await #expect(throws: (any Error).self) { try await nodes[1].waitForEnd() }
            #expect(try await nodes[1].log.contains("cannot listen on \(nodes[1].web): the address is in use"))
            try await nodes[2].stop()
            try await nodes[1].start(["--cluster.join=\(nodes[0].members)"])
            #expect(try await status(of: nodes[1]) { $0.isReady }.cluster == cluster, "it is free to join another")
        }
    }

    /// Files of `--web.config.file`, and whether anyone who reaches the port may read it.
    @Test(
        arguments: [
            (nil, "0.0.0.0:0", true), (nil, "127.0.0.1:0", false), ("{}", "0.0.0.0:0", true), ("{}", "127.0.0.1:0", false),
            ("basic_auth_users: {a: $2y$04$abcdefghijklmnopqrstuu0HtfOlPbTiymk5tcV.3TsFPDd3SYZqu}", "0.0.0.0:0", false),
        ] as [(String?, String, Bool)])
    func aWebPortWithoutAPasswordIsNamedInTheLog(file: String?, address: String, isOpen: Bool) async throws {
        try await withLiveNodes("a") { nodes in
            let path = nodes[0].folder + ".yml"
            if let file { try Data(file.utf8).write(to: URL(filePath: path)) }
            try await nodes[0].start(["--web.listen-address=\(address)"] + (file == nil ? [] : ["--web.config.file=\(path)"]))
            _ = try await nodes[0].ask("/-/healthy") { $0.status == 200 }
            let log = try await nodes[0].log
            #expect(log.contains("the web port has no password: anyone who reaches it can read it") == isOpen, "\(log)")
            try await nodes[0].stop()
            #expect(try await nodes[0].log.contains("stopping"))
        }
    }

    /// By default, a server is probed every five seconds.
    @Test func serversAreProbedAsOftenAsTheOptionSays() async throws {
        try await withLiveNodes("a") { nodes in
            let path = nodes[0].folder + ".json"
            try Data(#"[{"targets": ["127.0.0.1:1"]}]"#.utf8).write(to: URL(filePath: path))
            try await nodes[0].start(["--watch.file=\(path)", "--watch.interval=200ms"])
            func waitForProbes(_ count: Int) async throws {
                _ = try await nodes[0].ask("/metrics") { answer in
                    let line = answer.text.split(separator: "\n").first { $0.hasPrefix("quorum_target_probes_total{result=\"refused\"}") }
                    return line?.split(separator: " ").last.flatMap { Double($0) } ?? 0 >= Double(count)
                }
            }
            // At the default interval, these would take longer than `ask` waits.
            try await waitForProbes(35)
        }
    }
}
