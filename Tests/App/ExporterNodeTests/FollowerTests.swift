import ClusterHealth
import Foundation
import Logging
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode

/// A node whose leader comes and goes.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct FollowerTests {
    /// Runs a body with a node that has started, and the other voter of its cluster.
    ///
    /// - Parameter webURL: the other one's, as the cluster has it.
    private func withFollower(
        lines: LogLines = LogLines(), webURL: String = AbsentVoter.member.webURL, _ body: (LonePages, AbsentVoter) async throws -> Void
    ) async throws {
        let voter = AbsentVoter.member
        let member = Membership.Member(id: voter.id, name: voter.name, role: voter.role, address: voter.address, webURL: webURL)
        try await withLonePages(others: [member], once: 503, lines: lines) { pages in
            let voter = AbsentVoter(driver: pages.driver)
            await voter.connect()
            try await body(pages, voter)
        }
    }

    @Test(arguments: ["/cluster/metrics", "/api/v1/view"]) func whoAsksAFollowerForTheViewIsToldTheLeader(path: String) async throws {
        try await withFollower { pages, voter in
            let answer = try await voter.whileLeading { try await pages.answer(path) }
            #expect(answer.status == 503 && answer.headers["Retry-After"] == "1")
            #expect(answer.headers["X-Quorum-Leader"] == AbsentVoter.member.webURL)
            let document = try JSONDecoder().decode(ErrorDocument.self, from: Data(answer.text.utf8))
            #expect(document.error == "not_leader" && document.leader?.member == "b" && document.leader?.id == "8", "\(answer.text)")
        }
    }

    /// Another program may have joined as a member, and say anything.
    @Test(arguments: ["", "b.example:1", "javascript:alert(1)", "http://", "http://b.example:1\r\nX: y"])
    func nobodyIsSentToALeaderWithoutAWebAddress(webURL: String) async throws {
        try await withFollower(webURL: webURL) { pages, voter in
            let answer = try await voter.whileLeading { try await pages.answer("/cluster/metrics") }
            #expect(answer.status == 503 && answer.headers["Retry-After"] == "1" && answer.headers["X-Quorum-Leader"] == nil)
            #expect(try JSONDecoder().decode(ErrorDocument.self, from: Data(answer.text.utf8)).leader?.member == "b")
        }
    }

    /// The failures tell of a cluster without a view. At a follower, the view is merely somewhere else.
    @Test func aProofThatAFollowerCannotGiveIsNoFailure() async throws {
        try await withFollower { pages, voter in
            let telemetry = pages.facts.telemetry
            func failures() -> UInt64 { telemetry.leadershipCheckFailures.reduce(0) { $0 + $1.count } }
            let (before, after) = try await voter.whileLeading {
                let before = failures()
                for path in ["/metrics", "/cluster/metrics", "/api/v1/status"] { _ = try await pages.answer(path) }
                return (before, failures())
            }
            #expect(before == after)
            try await eventually("the loss of the leader") { pages.driver.snapshot.status.leader == nil }
            _ = try await pages.answer("/cluster/metrics")
            #expect(failures() > after)
        }
    }

    @Test func theStatusOfAFollowerNamesItsLeaderAndNobodyItWaitsFor() async throws {
        try await withFollower { pages, voter in
            func status() async throws -> StatusDocument {
                try JSONDecoder().decode(StatusDocument.self, from: Data(try await pages.answer("/api/v1/status").text.utf8))
            }
            let following = try await voter.whileLeading { try await status() }
            #expect(following.role == "follower" && following.leader?.member == "b" && following.term == 5)
            #expect(following.waitingFor == nil && !following.isServing)
            try await eventually("the loss of the leader") { pages.driver.snapshot.status.leader == nil }
            let alone = try await status()
            #expect(alone.leader == nil && alone.waitingFor?.map(\.member) == ["b"] && !alone.isServing)
        }
    }

    @Test func theLogTellsOfEachLeaderAndOfItsLossOnce() async throws {
        let lines = LogLines()
        try await withFollower(lines: lines) { pages, voter in
            _ = try await voter.whileLeading {}
            func said() -> [String] { lines.all.filter { $0.contains("leader b") || $0.contains("b leads") } }
            let (found, lost) = ("info b leads the cluster", "info lost the leader b")
            try await eventually("a line about the loss") { said().last == lost }
            // A busy machine may have lost it several times.
            let all = said()
            #expect(all == all.indices.map { $0 % 2 == 0 ? found : lost })
        }
    }

    @Test func aWaitIsToldAgainOnceThereWasALeaderInBetween() async throws {
        let lines = LogLines()
        try await withFollower { pages, voter in
            let service = WaitingService(driver: pages.driver, logger: lines.logger, interval: .milliseconds(10))
            let task = Task { try await service.run() }
            try await eventually("a line") { !lines.all.isEmpty }
            let line = "notice waiting for b (not reached yet)"
            #expect(lines.all == [line])
            // The service has to look while there is a leader.
            for _ in 0..<20 where lines.all.count == 1 {
                for _ in 0..<20 {
                    await voter.lead()
                    try await Task.sleep(for: .milliseconds(10))
                }
                try await Task.sleep(for: .milliseconds(500))
            }
            // A busy machine may have lost the leader more often.
            #expect(lines.all.count > 1 && lines.all.allSatisfy { $0 == line }, "\(lines.all)")
            task.cancel()
            try await task.value
        }
    }

    /// The leader then knows that the silence of this node is no failure.
    @Test func aFollowerStopsOnceItsLeaderKnows() async throws {
        try await withFollower { pages, voter in
            await pages.driver.perform(.sample(HealthSample(measuredAt: SystemClock.wall(), version: "1", degradedReasons: [])))
            let hasStopped = Mutex(false)
            let stop = Task {
                await pages.driver.stop(within: .seconds(3_600))
                hasStopped.withLock { $0 = true }
            }
            // Only the response to a heartbeat can tell the leader.
            try await Task.sleep(for: .milliseconds(300))
            #expect(!hasStopped.withLock { $0 }, "it stopped before its leader knew")
            try await eventually("the stop") {
                await voter.lead()
                return hasStopped.withLock { $0 }
            }
            await stop.value
        }
    }
}
