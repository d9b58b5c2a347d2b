import Alerting
import ClusterHealth
import Foundation
import RaftCore
import StatusDocuments
import TestSupport
import Testing

struct AlertmanagerModelTests {
    private struct Document: Codable, Hashable {
        let labels: [String: String]
        let annotations: [String: String]
        let startsAt: Timestamp
        let endsAt: Timestamp

        init(_ alert: Alert, _ startsAt: Int64, _ endsAt: Int64) {
            labels = Dictionary(uniqueKeysWithValues: alert.labels.map { ($0.name, $0.value) })
            annotations = Dictionary(uniqueKeysWithValues: alert.annotations.map { ($0.name, $0.value) })
            (self.startsAt, self.endsAt) = (Timestamp(milliseconds: startsAt), Timestamp(milliseconds: endsAt))
        }
    }

    /// All times are whole hours from the start, and never the start itself, so the test's own duration changes nothing.
    @Test(.needs("prometheus-alertmanager", "curl")) func theModelStoresWhatARealAlertmanagerStores() throws {
        var (random, model, statuses) = (RandomSource(seed: 1), AlertmanagerModel(), Set<Int>())
        let now = Int64(Date().timeIntervalSince1970) * 1_000
        func time() -> WallTime { WallTime(milliseconds: now + [-3, -2, -1, 1, 2, 3][Int(random.number(below: 6))] * 3_600_000) }
        try withTemporaryFolder { folder in
            for _ in 0..<2 {
                try withAlertmanager(in: folder) { url in
                    for step in 0..<40 {
                        let postings = (0..<random.number(below: 4)).map { _ in
                            let (one, other) = (time(), time())
                            let isValid = random.number(below: 10) > 0
                            return Posting(
                                Alert("t\(random.number(below: 4))", summary: "step \(step)"), startsAt: isValid ? min(one, other) : one,
                                endsAt: isValid ? max(one, other) : other)
                        }
                        let documents = postings.map { Document($0.alert, $0.startsAt.milliseconds, $0.endsAt.milliseconds) }
                        let body = String(decoding: try JSONEncoder().encode(documents), as: UTF8.self)
                        let status = model.post(postings, at: now)
                        statuses.insert(status)
                        #expect(try curl(url, "--json", body, "-o", "/dev/null", "-w", "%{http_code}") == Data("\(status)".utf8))
                        let listed = try JSONDecoder().decode([Document].self, from: try curl(url))
                        try #require(Set(listed) == Set(model.firing(at: now).map { Document($0.alert, $0.startsAt, $0.endsAt) }))
                    }
                }
                model.restart()
            }
        }
        #expect(statuses == [200, 400])
    }

    private func withAlertmanager(in folder: URL, _ body: (String) throws -> Void) throws {
        try Data("{route: {receiver: none}, receivers: [{name: none}]}".utf8).write(to: folder.appending(path: "routes.yml"))
        let log = folder.appending(path: "log")
        try Data().write(to: log)
        let process = Process()
        process.executableURL = URL(filePath: try #require(Programs.path(of: "prometheus-alertmanager")))
        process.arguments = [
            "--config.file=routes.yml", "--storage.path=data", "--cluster.listen-address=", "--web.listen-address=127.0.0.1:0",
        ]
        (process.currentDirectoryURL, process.standardError) = (folder, try FileHandle(forWritingTo: log))
        try process.run()
        defer {
            kill(process.processIdentifier, SIGKILL)
            process.waitUntilExit()
        }
        for _ in 0..<6_000 where process.isRunning {
            if let match = try String(contentsOf: log, encoding: .utf8).firstMatch(of: #/Listening on" address=(\S+)\s/#) {
                return try body("http://\(match.1)/api/v2/alerts")
            }
            Thread.sleep(forTimeInterval: 0.1)
        }
        Issue.record("Alertmanager does not listen: \(try String(contentsOf: log, encoding: .utf8))")
    }

    private func curl(_ arguments: String...) throws -> Data {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: try #require(Programs.path(of: "curl")))
        (process.arguments, process.standardOutput) = (["--silent", "--noproxy", "*", "--max-time", "600"] + arguments, output)
        try process.run()
        defer { process.waitUntilExit() }
        return try output.fileHandleForReading.readToEnd() ?? Data()
    }
}
