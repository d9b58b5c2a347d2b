import ClusterHarness
import Foundation
import ScrapeHistory
import TestTraits
import Testing

/// Real processes, judged by what scrapes of all of them say. They mostly wait, so that three tests share a machine of two processors.
@Suite(.ownThreads(atOnce: min(5, 1 + ProcessInfo.processInfo.activeProcessorCount))) struct EndToEnd {}

/// Runs a body with a cluster that is not started yet, and ends all of it afterwards.
func withCluster(
    of count: Int, spares: Int = 0, flags: [String] = [], _ body: (HarnessCluster) async throws -> Void
) async throws {
    var settings = try HarnessCluster.Settings(count: count)
    settings.flags += flags
    settings.spares = spares
    let cluster = try HarnessCluster(settings)
    defer { cluster.tearDown() }
    try await body(cluster)
}

/// Runs a body with three nodes that agree and are old enough to judge each other, while every one of them is scraped ten times a second;
/// then checks what must hold over all that they said.
/// - Parameter spares: further nodes, which are watched and not started.
func withWatchedTrio(spares: Int = 0, _ body: (HarnessCluster, Watch) async throws -> Void) async throws {
    try await withCluster(of: 3, spares: spares) { cluster in
        try await cluster.startAll()
        let watch = cluster.watch()
        do {
            // A node has no opinion of the others until `down-after`, three seconds, after its start.
            await pause(for: .milliseconds(3_200))
            try await body(cluster, watch)
        } catch {
            await watch.stop()
            expectNone(HistoryChecks.all(watch.observations, removals: watch.removals))
            throw HarnessError("\(error)\n\(cluster.logs)")
        }
        await watch.stop()
        #expect(watch.observations.contains { $0.view != nil }, "the watch has seen no view at all")
        expectNone(HistoryChecks.all(watch.observations, removals: watch.removals))
    }
}

/// Expects that nothing is broken, and says what is: the first few.
func expectNone(_ broken: [String], sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(broken.isEmpty, "\(broken.count): \(broken.prefix(5).joined(separator: "\n"))", sourceLocation: sourceLocation)
}

extension HarnessNode {
    /// Expects a line in the log, with its level and its whole message. The log may be a moment late.
    func expectLine(_ level: String, _ message: String, sourceLocation: SourceLocation = #_sourceLocation) async {
        await [self].expectInLog(" level=\(level) msg=\"\(message)\"", sourceLocation: sourceLocation)
    }
}

extension HarnessCluster {
    /// Expects a line in the log of one of the nodes. Which of them leads may have changed.
    func expectLine(_ level: String, _ message: String, sourceLocation: SourceLocation = #_sourceLocation) async {
        await nodes.expectInLog(" level=\(level) msg=\"\(message)\"", sourceLocation: sourceLocation)
    }
}

extension [HarnessNode] {
    /// Waits until one of the nodes has logged the text, because a node writes its log on a thread of its own.
    func expectInLog(_ text: String, sourceLocation: SourceLocation = #_sourceLocation) async {
        let found = try? await eventually(text, within: .hangLimit) { contains { $0.log.contains(text) } ? true : nil }
        let logs = map { "\($0.name):\n\($0.lastLogLines)" }.joined(separator: "\n")
        #expect(found == true, "not logged: \(text)\n\(logs)", sourceLocation: sourceLocation)
    }
}

extension Observation {
    /// Whether a proven view shows the member so.
    func shows(_ member: String, up isUp: Bool) -> Bool { view?.members[member]?.isUp == isUp }

    /// Whether a proven view shows every one of them up.
    func showsUp(_ members: [String]) -> Bool { members.allSatisfy { shows($0, up: true) } }
}
