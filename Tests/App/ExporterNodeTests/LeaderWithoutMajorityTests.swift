import Foundation
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode
@testable import ViewDocuments

/// A leader whose followers are gone. It leads until its election timeout is over, and cannot prove it.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct LeaderWithoutMajorityTests {
    private func withLeader(_ body: (LonePages) async throws -> Void) async throws {
        try await withLonePages(others: [AbsentVoter.member], once: 503, electionTimeout: .seconds(600)) { pages in
            let voter = AbsentVoter(driver: pages.driver)
            await voter.connect()
            try await voter.elect()
            try await body(pages)
        }
    }

    /// The answer to a reader that does not wait for long.
    private func answer(_ pages: LonePages, _ path: String) async throws -> (status: Int, text: String, headers: [String: String]) {
        try await pages.answer(path, fields: [("X-Prometheus-Scrape-Timeout-Seconds", "0.7")])
    }

    /// It would only ask the same node again.
    @Test(arguments: ["/cluster/metrics", "/api/v1/view", "/api/v1/view?proven=true"])
    func whoAsksForTheViewIsNotSentToTheSameNode(path: String) async throws {
        try await withLeader { pages in
            let began = ContinuousClock.now
            let answer = try await answer(pages, path)
            #expect(began.duration(to: .now) < LonePages.leadershipCheckBudget, "it was told how long the reader waits")
            #expect(answer.status == 503 && answer.headers["Retry-After"] == "1" && answer.headers["X-Quorum-Leader"] == nil)
            let document = try JSONDecoder().decode(ErrorDocument.self, from: Data(answer.text.utf8))
            #expect(document.error == "no_round" && document.message == LeadershipCheckFailure.noRound.explanation, "\(answer.text)")
            #expect(pages.driver.snapshot.status.role == .leader)
        }
    }

    @Test func itsOtherPagesAnswerWithoutTheView() async throws {
        try await withLeader { pages in
            func failures() -> UInt64 { pages.facts.telemetry.leadershipCheckFailures.reduce(0) { $0 + $1.count } }
            let before = failures()
            let scrape = try await answer(pages, "/metrics")
            #expect(scrape.status == 200 && scrape.text.contains("\nquorum_view_serving 0\n"), "\(scrape.text.prefix(2_000))")
            #expect(!scrape.text.contains("\nquorum_member_up{"))
            let status = try JSONDecoder().decode(StatusDocument.self, from: Data(try await answer(pages, "/api/v1/status").text.utf8))
            #expect(status.role == "leader" && status.leader?.member == "a" && !status.isServing && !status.isReady)
            #expect(status.members.map(\.member) == ["a", "b"])
            #expect(failures() == before + 2, "each proof that failed is counted")
            #expect(try await answer(pages, "/api/v1/view?proven=false").status == 200)
            #expect(try await answer(pages, "/http_sd").text.contains("b.example:1"))
            #expect(try await answer(pages, "/-/ready").status == 503)
        }
    }
}
