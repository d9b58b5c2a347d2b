import ClusterHealth
import Exposition
import Foundation
import RaftCore
import ScrapeRendering
import StatusDocuments
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode
@testable import MetricsServer
@testable import NodeReplica
@testable import TargetProbes
@testable import ViewDocuments

/// Scrapes, and the routes as a whole.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct WebRoutesTests {
    /// The pages of a running node, with some of its facts from elsewhere.
    private func routes(_ pages: LonePages, watcher: TargetWatcher? = nil, divergedAt: WallTime? = nil) -> [Route] {
        let facts = pages.facts
        let source = facts.replacing(watcher: watcher, divergedAt: divergedAt)
        let documents = Documents(
            own: testedNode, clusterName: "test", version: BuildInfo.version,
            freshness: ViewFreshness(startedAt: SystemClock.moment(), staleAfter: .seconds(30), startTimeout: .seconds(10)), explainer: nil
        )
        return WebRoutes(
            driver: pages.driver, facts: source, renderer: ScrapeRenderer(), documents: documents, telemetry: facts.telemetry,
            telemetryPath: "/numbers", leadershipCheckBudget: .seconds(10)
        ).routes
    }

    private func answer(_ routes: [Route], _ path: String, _ fields: [(String, String)] = []) async throws -> WebResponse {
        let route = try #require(routes.first { $0.path == path })
        return try await route.handler(
            WebRequest(method: route.method, target: RequestTarget(path), fields: HeaderFields(fields), body: [], remote: "test"))
    }

    private func lines(_ response: WebResponse, _ name: String) -> [String] {
        String(decoding: response.body, as: UTF8.self).split(separator: "\n").filter { $0.hasPrefix(name) }.map(String.init)
    }

    /// A supervisor asks them, and would restart a node that is merely busy.
    @Test func onlyTheChecksOfASupervisorAnswerABusyNode() async throws {
        try await withLonePages { pages in
            let routes = pages.routes + [pages.facts.reloader.route(isAllowed: true)]
            #expect(routes.filter { $0.admission == .uncounted }.map(\.path).sorted() == ["/-/healthy", "/-/ready"])
            let healthy = try await answer(routes, "/-/healthy")
            #expect(healthy.status == 200 && String(decoding: healthy.body, as: UTF8.self) == "healthy\n")
        }
    }

    @Test(arguments: ["/numbers", "/cluster/metrics"]) func aScrapeHasTheFormThatItsReaderAsksFor(path: String) async throws {
        try await withLonePages { pages in
            let routes = routes(pages)
            #expect(!routes.contains { $0.path == "/metrics" }, "the path was changed")
            let plain = try await answer(routes, path)
            #expect(plain.status == 200 && plain.headers.first { $0.name == "Content-Encoding" } == nil)
            let members = lines(plain, "quorum_member_")
            #expect(members.contains { $0.contains("member=\"a\"") }, "\(members)")
            #expect(lines(plain, "quorum_view_serving").isEmpty == (path == "/cluster/metrics"), "only the view")
            #expect(lines(plain, "# EOF").isEmpty)
            let open = try await answer(routes, path, [("Accept", "application/openmetrics-text;version=1.0.0")])
            #expect(lines(open, "# EOF") == ["# EOF"])
            let packed = try await answer(routes, path, [("Accept-Encoding", "gzip")])
            #expect(packed.headers.first { $0.name == "Content-Encoding" }?.value == "gzip")
            #expect(packed.body.starts(with: [0x1F, 0x8B]))
        }
    }

    @Test func eachProofIsTimed() async throws {
        try await withLonePages { pages in
            let before = pages.facts.telemetry.leadershipCheckDuration.count
            for path in ["/numbers", "/cluster/metrics", "/api/v1/view", "/api/v1/status"] { _ = try await answer(routes(pages), path) }
            #expect(pages.facts.telemetry.leadershipCheckDuration.count == before + 4)
            for path in ["/http_sd", "/api/v1/events", "/api/v1/targets", "/"] { _ = try await answer(routes(pages), path) }
            #expect(pages.facts.telemetry.leadershipCheckDuration.count == before + 4, "these need none")
        }
    }

    /// An alert tells of it for as long as the storage path is not emptied.
    @Test func aReplicaThatOnceDifferedIsInEachScrape() async throws {
        try await withLonePages { pages in
            let name = "quorum_replica_diverged_timestamp_seconds "
            #expect(lines(try await answer(routes(pages), "/numbers"), name).isEmpty)
            let after = try await answer(routes(pages, divergedAt: WallTime(milliseconds: 1_500)), "/numbers")
            #expect(lines(after, name) == [name + "1.5"])
        }
    }

    @Test func theViewHasTheEndsOfTheTargetsCertificates() async throws {
        // The thread does not run: its results are given.
        let watcher = TargetWatcher(ProbeLoop.Settings(observer: testedNode.id), logger: LogLines().logger) { loop throws(ProbeLoopError) in
            loop.results.withLock { results in
                results.measurements = ProbeMeasurements(certificateExpiries: [7, 8])
            }
        } report: { _ in
        }
        try await withLonePages { pages in
            let targets = ["s1", "s2"].map { #"{"name":"\#($0)","address":"https://\#($0).example","probe":"http","labels":{}}"# }
            let list = #"{"targets":[\#(targets.joined(separator: ","))]}"#
            #expect(try await pages.answer("/api/v1/targets", method: .post, body: list).status == 200)
            watcher.watch(WatchOrder(targetSet: pages.driver.snapshot.view.targetSet, turn: 0, proberCount: 1))
            let name = "quorum_member_certificate_expiry_timestamp_seconds{"
            for path in ["/numbers", "/cluster/metrics"] {
                let ends = lines(try await answer(routes(pages, watcher: watcher), path), name)
                #expect(ends == [#"\#(name)member="s1",role="target"} 7"#, #"\#(name)member="s2",role="target"} 8"#], "\(ends)")
            }
        }
    }

    @Test func theHeadlineOfAStartNamesTheVotersThatAreMissing() async throws {
        try await withLonePages(others: [AbsentVoter.member], once: 503) { pages in
            let answer = try await pages.answer("/api/v1/status")
            let status = try JSONDecoder().decode(StatusDocument.self, from: Data(answer.text.utf8))
            #expect(status.headline?.title == "a has started and waits for b (not reached yet).")
            #expect(status.waitingFor?.map { "\($0.member) \($0.address) \($0.reason)" } == ["b b:1 not reached yet"])
        }
    }

    @Test func theViewIsProvenUnlessTheReaderWantsTheCopy() async throws {
        try await withLonePages { pages in
            for (query, isConfirmed) in [("", nil), ("?proven=true", nil), ("?proven=false", false)] as [(String, Bool?)] {
                let answer = try await pages.answer("/api/v1/view" + query)
                let view = try JSONDecoder().decode(ViewDocument.self, from: Data(answer.text.utf8))
                #expect(answer.status == 200 && view.isConfirmed == isConfirmed, "\(query): \(answer.text)")
                #expect((view.ageSeconds == nil) == (isConfirmed == nil) && view.members.map(\.member) == ["a"])
            }
            let refused = try await pages.answer("/api/v1/view?proven=maybe")
            #expect(refused.status == 400 && refused.text.contains(#"proven is \"maybe\"; allowed are true and false"#), "\(refused.text)")
        }
    }

    @Test func aQuestionThatIsNotUnderstoodIsAMistakeOfTheReader() async throws {
        try await withLonePages { pages in
            let targets = try await pages.answer("/api/v1/targets")
            #expect(targets.status == 200)
            let refused = try await pages.answer("/api/v1/targets?state=dead")
            #expect(refused.status == 400 && refused.text.contains("bad_request"))
        }
    }
}
