import ClusterHarness
import Foundation
import Glibc
import TestSupport

/// A real Prometheus with the bundled rules.
final class PrometheusServer: Sendable {
    private let process: NodeProcess
    private let port: UInt16

    /// How it is set up.
    enum Setup {
        /// The bundled configuration, in which every time is a fraction of what it is.
        case hurried
        /// The bundled rules as they are. Each job scrapes all nodes at its own interval, which is its name.
        case scraping(everySeconds: [Int])

        /// An alert that fires before Prometheus knows its Alertmanager is sent again after this. It expires after four times as long,
        /// which has to outlast the pauses of a busy machine.
        fileprivate var resendDelay: String {
            switch self {
            case .hurried: "10s"
            case .scraping: "1m"
            }
        }
    }

    init(_ cluster: HarnessCluster, _ setup: Setup = .hurried, alertmanagerPort: UInt16? = nil) async throws {
        let executable = try Programs.require("prometheus")
        let folder = cluster.folder + "/prometheus"
        port = try FreePorts.take(1)[0]
        let targets = cluster.nodes.map { "\"127.0.0.1:\($0.webPort)\"" }.joined(separator: ", ")
        try PrometheusServer.writeFiles(into: folder, targets: targets, setup, alertmanager: "127.0.0.1:\(alertmanagerPort ?? 9)")
        process = try NodeProcess(
            executable: executable,
            arguments: [
                "--config.file=\(folder)/prometheus.yml", "--storage.tsdb.path=\(folder)/data", "--web.listen-address=127.0.0.1:\(port)",
                "--rules.alert.resend-delay=\(setup.resendDelay)",
            ], logPath: folder + "/log")
        do {
            try await eventually("Prometheus ready", within: .hangLimit, every: .milliseconds(100)) {
                (try? await get("/-/ready"))?.status == 200 ? () : nil
            }
        } catch {
            process.killAndWait()
            throw HarnessError("\(error): \(process.log)")
        }
    }

    func stop() { process.killAndWait() }

    /// Waits until an instant query has an answer.
    func waitForValue(_ query: String, within limit: Duration) async throws {
        try await eventually("\(query) in Prometheus", within: limit, every: .milliseconds(200)) {
            try await self.value(of: query).isEmpty ? nil : ()
        }
    }

    /// One series' labels and its value now.
    struct Sample: Sendable {
        var labels: [String: String]
        var value: Double
    }

    /// The answer to an instant query.
    func value(of query: String) async throws -> [Sample] {
        try await ask("query", ["query": query]).compactMap { series in
            series.value.map { Sample(labels: series.metric, value: $0.value) }
        }
    }

    /// One alert's time of firing.
    struct Firing: Sendable {
        var name: String
        var member: String
        var severity: String
        /// How many times it began to fire.
        var spells: Int
    }

    /// Every alert that has fired since a time, in seconds since 1970.
    func firings(since began: Double) async throws -> [Firing] {
        let series = try await ask(
            "query_range",
            [
                "query": "ALERTS{alertstate=\"firing\",alertname!=\"QuorumWatchdog\"}", "start": "\(began)",
                "end": "\(Date().timeIntervalSince1970)", "step": "1",
            ])
        return series.map { one in
            let times = (one.values ?? []).map(\.time)
            // The evaluations are a second apart. Two that are further apart than three seconds have a time of silence between them.
            let spells = zip(times, times.dropFirst()).filter { $1 - $0 > 3 }.count + 1
            let labels = one.metric
            return Firing(
                name: labels["alertname"] ?? "", member: labels["member"] ?? "", severity: labels["severity"] ?? "", spells: spells)
        }
    }

    private func ask(_ kind: String, _ parameters: [String: String]) async throws -> [Answer.Series] {
        var components = URLComponents()
        components.queryItems = parameters.map { URLQueryItem(name: $0.key, value: $0.value) }
        let encoded = (components.percentEncodedQuery ?? "").replacingOccurrences(of: "+", with: "%2B")
        let response = try await get("/api/v1/\(kind)?\(encoded)")
        guard response.status == 200 else { throw HarnessError("Prometheus: \(parameters["query"] ?? "")\n\(response.text)") }
        return try JSONDecoder().decode(Answer.self, from: Data(response.body)).data.result
    }

    private func get(_ path: String) async throws -> HTTPClient.Response {
        try await offload { [port] in
            try HTTPClient.request(port: port, path: path, timeout: .hangLimit)
        }
    }

    private struct Answer: Decodable {
        var data: Result

        struct Result: Decodable {
            var result: [Series]
        }

        struct Series: Decodable {
            var metric: [String: String]
            var value: Point?
            var values: [Point]?
        }

        struct Point: Decodable {
            var time: Double
            var value: Double

            init(from decoder: any Decoder) throws {
                var pair = try decoder.unkeyedContainer()
                time = try pair.decode(Double.self)
                value = Double(try pair.decode(String.self)) ?? .nan
            }
        }
    }
}

extension PrometheusServer {
    private static func writeFiles(into folder: String, targets: String, _ setup: Setup, alertmanager: String) throws {
        try FileManager.default.createDirectory(atPath: folder + "/rules", withIntermediateDirectories: true)
        let (configuration, rules) =
            switch setup {
            case .hurried:
                try (hurriedConfiguration(targets: targets, alertmanager: alertmanager), hurriedRules())
            case .scraping(let intervals):
                try (
                    configuration(targets: targets, everySeconds: intervals, alertmanager: alertmanager),
                    Bundled.text("rules/quorum.rules.yml")
                )
            }
        try configuration.write(toFile: folder + "/prometheus.yml", atomically: true, encoding: .utf8)
        try rules.write(toFile: folder + "/rules/quorum.rules.yml", atomically: true, encoding: .utf8)
    }

    /// The bundled configuration as a user completes it, and faster.
    private static func hurriedConfiguration(targets: String, alertmanager: String) throws -> String {
        try Bundled.text(
            "prometheus.yml",
            [
                ("scrape_interval: 5s", "scrape_interval: 1s"), ("scrape_timeout: 4s", "scrape_timeout: 900ms"),
                ("- targets: [\"127.0.0.1:10310\", \"127.0.0.1:10320\", \"127.0.0.1:10330\"]", "- targets: [\(targets)]"),
                ("# alerting:\n#   alertmanagers:\n#     - static_configs:\n", "alerting:\n  alertmanagers:\n    - static_configs:\n"),
                ("#         - targets: [\"127.0.0.1:9093\"]", "        - targets: [\"\(alertmanager)\"]"),
            ])
    }

    /// Fifteen seconds of the rules' time are about one second here. An hour stays one.
    private static func hurriedRules() throws -> String {
        try Bundled.text(
            "rules/quorum.rules.yml",
            [
                ("interval: 15s", "interval: 1s"), ("interval: 30s", "interval: 2s"), ("interval: 1m", "interval: 4s"), ("[75s]", "[5s]"),
                ("[55s] offset 20s", "[4s] offset 1s"), ("for: 20s", "for: 5s"),
            ])
    }

    private static func configuration(targets: String, everySeconds intervals: [Int], alertmanager: String) -> String {
        let jobs = intervals.map { seconds in
            """
              - job_name: every \(seconds) s
                scrape_interval: \(seconds)s
                scrape_timeout: \(min(seconds, 10))s
                static_configs:
                  - targets: [\(targets)]
                    labels:
                      cluster: test
            """
        }
        return """
            rule_files: [rules/quorum.rules.yml]
            alerting:
              alertmanagers:
                - static_configs:
                    - targets: ["\(alertmanager)"]
            scrape_configs:

            """ + jobs.joined(separator: "\n") + "\n"
    }
}

/// Files that users get with the program.
enum Bundled {
    /// - Parameter changes: each text must be there, or the test would not test the bundled file.
    static func text(_ path: String, _ changes: [(from: String, to: String)] = []) throws -> String {
        try changes.reduce(try Repository.text(path)) { text, change in
            guard text.contains(change.from) else { throw HarnessError("\(path) no longer contains \(change.from)") }
            return text.replacingOccurrences(of: change.from, with: change.to)
        }
    }
}
