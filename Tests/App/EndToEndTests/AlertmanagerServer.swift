import ClusterHarness
import Foundation
import Glibc
import TestSupport

/// A real Alertmanager with the bundled example as its configuration, and a receiver that writes down what arrives.
final class AlertmanagerServer: Sendable {
    let port: UInt16
    private let folder: String
    private let receiver: NodeProcess
    private let process: NodeProcess

    /// What a receiver got at a time, in seconds since 1970.
    struct Notification: Decodable, Sendable {
        let at: Double
        /// The path that stands for the receiver: `/pager`, `/tickets` or `/watchdog`.
        let path: String
        let body: Body

        struct Body: Decodable, Sendable {
            let status: String?
            let alerts: [Alert]?
            /// As chat gets it.
            let attachments: [Attachment]?
        }

        struct Alert: Decodable, Sendable {
            let status: String
            let labels: [String: String]
            let annotations: [String: String]
        }

        struct Attachment: Decodable, Sendable {
            let title: String
            let text: String
        }

        /// The names of its alerts.
        var names: [String] { (body.alerts ?? []).compactMap { $0.labels["alertname"] } }
    }

    /// Appends each request to a file, one line of JSON each.
    private static let script = """
        import http.server, json, sys, time
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                with open(sys.argv[2], "a") as file:
                    file.write(json.dumps({"at": time.time(), "path": self.path, "body": body}) + "\\n")
                self.send_response(200)
                self.end_headers()
            def log_message(self, *arguments): pass
        http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
        """

    /// - Parameter folder: where its files are kept.
    init(in folder: String) async throws {
        let executable = try Programs.require("prometheus-alertmanager")
        self.folder = folder + "/alertmanager"
        try FileManager.default.createDirectory(atPath: self.folder, withIntermediateDirectories: true)
        let ports = try FreePorts.take(2)
        port = ports[0]
        let hook = "http://127.0.0.1:\(ports[1])"
        // As a user fills it in, and with shorter pauses between two notifications about the same problem.
        let configuration = try Bundled.text(
            "rules/alertmanager.example.yml",
            [
                ("    # webhook_configs:\n    #   - url: http://127.0.0.1:8080/pager", "    webhook_configs:\n      - url: \(hook)/pager"),
                // The example of a chat becomes that of the tickets.
                ("  - name: tickets\n", ""), ("    # slack_configs:", "  - name: tickets\n    slack_configs:"),
                ("    #   - api_url: https://…", "      - api_url: \(hook)/tickets"),
                ("    #     ", "        "),
                ("  - name: watchdog\n", "  - name: watchdog\n    webhook_configs:\n      - url: \(hook)/watchdog\n"),
                ("group_interval: 1m", "group_interval: 2s"), ("group_wait: 1m", "group_wait: 5s"),
            ])
        try configuration.write(toFile: self.folder + "/alertmanager.yml", atomically: true, encoding: .utf8)
        try Bundled.text("rules/alertmanager.tmpl").write(toFile: self.folder + "/alertmanager.tmpl", atomically: true, encoding: .utf8)
        receiver = try NodeProcess(
            executable: "/usr/bin/python3", arguments: ["-c", AlertmanagerServer.script, "\(ports[1])", self.folder + "/received"],
            logPath: self.folder + "/receiver.log")
        process = try NodeProcess(
            executable: executable,
            arguments: [
                "--config.file=\(self.folder)/alertmanager.yml", "--storage.path=\(self.folder)/data", "--cluster.listen-address=",
                "--web.listen-address=127.0.0.1:\(port)",
            ], logPath: self.folder + "/log")
        do {
            try await eventually("Alertmanager ready", within: .hangLimit, every: .milliseconds(100)) { [port] in
                let answer = try? await offload { try HTTPClient.request(port: port, path: "/-/ready") }
                return answer?.status == 200 ? () : nil
            }
        } catch {
            stop()
            throw HarnessError("\(error): \(process.log)")
        }
    }

    func stop() {
        process.killAndWait()
        receiver.killAndWait()
    }

    /// Everything that has arrived at a receiver, in order; problems only, unless asked for their ends, too.
    func received(_ path: String, withEnds: Bool = false) throws -> [Notification] {
        guard let text = try? String(contentsOfFile: folder + "/received", encoding: .utf8) else { return [] }
        // The receiver may still be writing what follows the last line break.
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
        return try lines.map { try JSONDecoder().decode(Notification.self, from: Data($0.utf8)) }
            .filter { $0.path == path && (withEnds || $0.body.status != "resolved") }
    }

    /// Waits until so many have arrived.
    /// - Returns: the last of them.
    @discardableResult
    func wait(for count: Int, at path: String, withEnds: Bool = false, within limit: Duration) async throws -> Notification {
        do {
            return try await eventually("notification \(count) at \(path)", within: limit, every: .milliseconds(50)) {
                let all = try received(path, withEnds: withEnds)
                return all.count >= count ? all[count - 1] : nil
            }
        } catch {
            throw HarnessError("\(error); arrived: \(try received(path, withEnds: true).map(\.names)); \(process.log.suffix(2_000))")
        }
    }

    /// Sends an alert as Prometheus does.
    func add(_ name: String, _ labels: [String: String], summary: String = "") async throws {
        let all = labels.merging(["alertname": name]) { $1 }
        let alert: [String: Any] = [
            "labels": all, "annotations": ["summary": summary, "description": "Do this.", "runbook_url": "http://x"],
        ]
        let body = String(decoding: try JSONSerialization.data(withJSONObject: [alert]), as: UTF8.self)
        let sent = try await offload { [port, folder] in
            try NodeProcess(
                executable: "/usr/bin/curl",
                arguments: [
                    "--silent", "--fail", "--header", "Content-Type: application/json", "--data", body,
                    "http://127.0.0.1:\(port)/api/v2/alerts",
                ], logPath: folder + "/curl.log")
        }.waitForEnd(within: .hangLimit)
        guard sent == .exited(0) else { throw HarnessError("Alertmanager refused \(name): \(sent)") }
    }
}
