import ClusterHealth
import Foundation
import NodeReplica
import RaftCore
import ScrapeRendering
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode
@testable import ViewDocuments

/// A node before its first cluster.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct NewNodeTests {
    /// The pages of a node that knows no members. Its other numbers come from one that runs.
    private func withPages(_ start: NodeSettings.Start, peers: [String], _ body: (LonePages) async throws -> Void) async throws {
        try await withLonePages { running in
            try await withNewNode(start, peers: peers) { driver in
                let documents = Documents(
                    own: testedNode, clusterName: "test", version: BuildInfo.version,
                    freshness: ViewFreshness(
                        startedAt: SystemClock.moment(), staleAfter: .seconds(30),
                        startTimeout: .seconds(10)), explainer: nil)
                let routes = WebRoutes(
                    driver: driver, facts: running.facts, renderer: ScrapeRenderer(), documents: documents,
                    telemetry: running.facts.telemetry, telemetryPath: "/metrics", leadershipCheckBudget: .seconds(10))
                try await body(
                    LonePages(
                        routes: routes.routes, driver: driver, facts: running.facts, isStopping: running.isStopping, documents: documents))
            }
        }
    }

    /// Prometheus keeps its targets when discovery fails, and drops them when the list is empty.
    @Test func thereIsNoListForPrometheusBeforeTheMembersAreKnown() async throws {
        try await withPages(.joining, peers: ["x:1"]) { pages in
            let answer = try await pages.answer("/http_sd")
            #expect(answer.status == 503 && answer.headers["Retry-After"] == "1")
            #expect(try JSONDecoder().decode(ErrorDocument.self, from: Data(answer.text.utf8)).error == "no_membership")
            #expect(try await pages.answer("/-/ready").status == 503)
            #expect(try await pages.answer("/-/healthy").status == 200)
        }
    }

    @Test(arguments: [
        (NodeSettings.Start.joining, "a waits for x and y (not reached yet)."),
        (.bootstrapping(initialNames: ["a", "x", "y"], mayJoin: false), "a waits for x and y (not reached yet)."),
        (.bootstrapping(initialNames: ["a", "y"], mayJoin: false), "a waits for y (not reached yet)."),
    ])
    func theStatusNamesTheNodesThatAreWaitedFor(start: NodeSettings.Start, title: String) async throws {
        try await withPages(start, peers: ["x:1", "y:2"]) { pages in
            let answer = try await pages.answer("/api/v1/status")
            let status = try JSONDecoder().decode(StatusDocument.self, from: Data(answer.text.utf8))
            #expect(status.headline?.title == title && status.headline?.level == "unknown")
            let waitedFor = status.waitingFor?.map { "\($0.member) \($0.address) \($0.reason)" }
            let all = ["x x:1 not reached yet", "y y:2 not reached yet"]
            #expect(waitedFor == all.filter { title.contains($0.prefix(1) + " ") }, "\(waitedFor ?? [])")
            #expect(status.members.isEmpty && status.cluster.id == nil && !status.isReady && !status.isServing)
        }
    }
}
