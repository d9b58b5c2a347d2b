import ClusterHarness
import Foundation

/// The CPU time of a probe with a JSON condition, beside a blackbox_exporter that knows CEL, and the memory of many conditions.
enum ConditionCost {
    private static let condition: String = "body.status == 'UP' && body.queue < 50"

    static func measure(on stage: Stage) async throws -> [Comparison] {
        let targets: [String] = (0..<stage.options.targets / 2).map { "\(WebServer.http)/health/\($0)" }
        let modules: String = "\(stage.folder)/conditions.yml"
        try Data("modules: {json: {prober: http, http: {fail_if_body_json_not_matches_cel: \"\(condition)\"}}}\n".utf8).write(
            to: URL(filePath: modules))
        let peer: Blackbox = try Blackbox(stage, program: stage.options.blackboxWithCEL, modulesFile: modules)
        let theirs: Double = try await peer.measure(targets, module: "json").secondsPerProbe
        let plain: ProbeCost.Needs = try await needs(targets, on: stage) { _ in [:] }
        // No two are equal, so that none is shared.
        let checked: ProbeCost.Needs = try await needs(targets, on: stage) { ["quorum_json": condition + "\($0)"] }
        return [
            Comparison(
                what: "CPU per probe, \(targets.count) targets with a JSON condition on 2 kB", series: Series([checked.secondsPerProbe]),
                target: .init(median: theirs / 5),
                baselines: [.init(name: "blackbox_exporter", median: theirs), .init(name: "no condition", median: plain.secondsPerProbe)],
                format: { decimal($0 * 1e6, places: 0) + " µs" }),
            Comparison(
                what: "  resident memory", series: Series([checked.mebibytes]), target: .init(median: plain.mebibytes + 20),
                baselines: [.init(name: "no condition", median: plain.mebibytes)], format: { decimal($0, places: 0) + " MiB" }),
        ]
    }

    private static func needs(_ targets: [String], on stage: Stage, labels: (Int) -> [String: String]) async throws -> ProbeCost.Needs {
        let path: String = "\(stage.folder)/conditions.json"
        let groups: [[String: Any]] = targets.enumerated().map { ["targets": [$1], "labels": labels($0)] }
        try JSONSerialization.data(withJSONObject: groups).write(to: URL(filePath: path))
        return try await ProbeCost.needs(of: targets.count, flags: ["--watch.file=http_2xx=\(path)"], on: stage)
    }
}
