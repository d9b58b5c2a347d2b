import ClusterHarness
import Foundation

/// A plan and a recurring window for the rack r1. Both are weeks away, so they change no state.
struct PlannedWork {
    private let folder: String

    struct Plan: Decodable, Equatable {
        let start: String
        let end: String
        let reason: String
        let labels: [String: String]?
    }

    private struct Status: Decodable {
        let plans: [Plan]?

        enum CodingKeys: String, CodingKey { case plans = "planned_maintenance" }
    }

    private static let later: Date = Date(timeIntervalSinceNow: 60 * 86_400)

    init() throws {
        folder = try TemporaryFolder.make()
        let month: Int = Calendar(identifier: .gregorian).component(.month, from: Self.later)
        let windows: String = "windows: [{reason: patching, labels: {rack: r1}, time_intervals: [{months: ['\(month)']}]}]"
        try Data(windows.utf8).write(to: URL(filePath: file))
    }

    /// For `--maintenance.file`.
    var file: String { folder + "/windows.yml" }

    func tearDown() { try? FileManager.default.removeItem(atPath: folder) }

    /// Makes the plan, and returns it with the window's occurrences.
    func begin(at node: HarnessNode) async throws -> [Plan] {
        let words: [String] = ["maintenance", "on", "--label=rack=r1", "--at=\(Self.later.ISO8601Format())", "--for=1h", "--reason=move"]
        let result: HarnessNode.CommandResult = try await node.command(words, within: .seconds(60))
        guard result.status == 0 else { throw HarnessError("maintenance on: \(result.text)") }
        return try await eventually("the plan and the window", within: .seconds(30)) {
            let plans: [Plan] = try await Self.plans(of: node)
            return Set(plans.map(\.reason)) == ["move", "patching"] ? plans : nil
        }
    }

    static func expect(_ expected: [Plan], in cluster: HarnessCluster) async throws {
        for node in cluster.nodes {
            try await eventually("the plans \(expected) on \(node.name)", within: .seconds(30)) {
                try await plans(of: node) == expected ? () : nil
            }
        }
    }

    private static func plans(of node: HarnessNode) async throws -> [Plan] {
        try JSONDecoder().decode(Status.self, from: Data(try await node.request("/api/v1/status").body)).plans ?? []
    }
}
