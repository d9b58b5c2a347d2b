import ClusterHarness
import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

extension EndToEnd {
    /// `make demo`'s own program, in a terminal.
    @Suite(.serialized) struct Demo {
        @Test(.needs("script")) func theLeaderIsKilledStartedAgainByEnterAndCtrlCEndsAll() async throws {
            try await withDemo { terminal in
                try await terminal.shows("Open the leader's page: http://127.0.0.1:")
                try await terminal.shows("All 3 members are up.")
                try await terminal.shows("6 targets: 6 up")
                let port = try #require(UInt16(try await terminal.shows(/One is slow: http:..127.0.0.1:(\d+)/)))
                try await eventually("the slow target's latency and results", within: .hangLimit) {
                    let scrape = try await offload { try HTTPClient.request(port: port, path: "/metrics", timeout: .hangLimit) }
                    let seconds = scrape.text.firstMatch(of: /latency_seconds\{member="slow-search"\} (\S+)/).flatMap { Double($0.1) }
                    let hasDetails = scrape.text.contains(#"quorum_target_results_total{member="slow-search""#)
                    return (seconds ?? 0) > 0.4 && hasDetails ? () : nil
                }
                try await terminal.shows("flaky-shop is unreliable; slow-search is slow")
                let hint = try await terminal.shows(/see who takes over: +kill -9 (\d+)/)
                let leader = try #require(pid_t(hint))
                #expect(kill(leader, SIGKILL) == 0)
                try await terminal.shows("1 of 3 members is down")
                let name = try await terminal.shows(/Press Enter to start (\w) again/)
                try terminal.type("\n")
                try await terminal.shows("\(name) is started again")
                try await terminal.shows("\(name) is up")
                try terminal.type("\u{3}")
                #expect(try await terminal.process.waitForEnd(within: .hangLimit) == .exited(0))
                #expect(terminal.process.log.contains("Stopping the nodes."))
            }
        }

        @Test(.needs("script")) func aKeyBreaksARackOfTargetsAndEnterMendsIt() async throws {
            try await withDemo("--watch") { terminal in
                try await terminal.shows("200 targets: 200 up")
                try terminal.type("7")
                try await terminal.shows("s: rack r7 breaks")
                try await terminal.shows("200 targets: 180 up, 20 down (rack r7: refused)")
                try terminal.type("\n")
                let last = try await terminal.shows(/all targets work again(?s:.*)s: (200 targets: 200 up)/)
                #expect(last == "200 targets: 200 up")
                try terminal.type("\u{3}")
                #expect(try await terminal.process.waitForEnd(within: .hangLimit) == .exited(0))
                #expect(terminal.process.log.contains(" icanon "), "the terminal still hands over each key")
            }
        }
    }
}

/// All that the demo can do, without a terminal. It only waits, beside the other tests.
@Suite(.ownThreads) struct WholeDemoTests {
    @Test(.needs("prometheus")) func withoutATerminalItTellsWhatHappened() async throws {
        let folder = try TemporaryFolder.make()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let port = try FreePorts.take(1)[0]
        // The test stops the demo when it has seen enough. The duration only ends one that is left behind.
        let demo = try await start(["--duration=600", "--chaos", "--prometheus", "--prometheus-port=\(port)"], in: folder)
        defer { demo.killAndWait() }
        try await waitForThreeScrapes(port)
        try await eventually("an act of chaos, and the exit of each victim", within: .hangLimit, every: .milliseconds(300)) {
            WholeDemoTests.tellsOfChaos(demo.log) ? () : nil
        }
        demo.signal(SIGTERM)
        #expect(try await demo.waitForEnd(within: .hangLimit) == .exited(0), "\(demo.log)")
        let story = demo.log
        for line in ["all three agree; the leader's page is http://127.0.0.1:", "http://127.0.0.1:\(port)/,"] {
            #expect(story.contains(line), "\(story)")
        }
        #expect(story.contains(#/Scrape all three.*:( http://127.0.0.1:\d+/metrics){3}/#), "\(story)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["log"])
    }

    /// A demo whose nodes have not agreed in time fails. On a busy machine that is right, so the test then allows more time.
    @Test func itEndsByItselfAndSucceedsIfTheNodesHaveAgreed() async throws {
        let durations: [Int] = [5, 20, 80]
        for seconds in durations {
            let folder = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let demo = try await start(["--duration=\(seconds)"], in: folder)
            defer { demo.killAndWait() }
            let limit: Duration = Duration.hangLimit + Duration.seconds(seconds)
            let ending: NodeProcess.Ending = try await demo.waitForEnd(within: limit)
            let hasSucceeded: Bool = ending == .exited(0)
            let hasAgreed: Bool = demo.log.contains("all three agree")
            #expect(hasSucceeded == hasAgreed, "\(demo.log)")
            #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["log"])
            if hasAgreed { return }
        }
        Issue.record("the nodes never agreed")
    }

    /// With the bundled rules and the bundled example for Alertmanager, at their own pace.
    @Test(.needs("script", "prometheus", "prometheus-alertmanager"))
    func aRackThatBreaksIsOneNotificationThatNamesIt() async throws {
        let port = try FreePorts.take(1)[0]
        try await withDemo("--watch --prometheus --prometheus-port \(port)") { terminal in
            try await terminal.shows("200 targets: 200 up")
            try terminal.type("7")
            try await terminal.shows("notification: 20 targets are down: rack r7", within: .seconds(90))
            #expect(terminal.process.log.matches(of: /notification:/).count == 1)
            try terminal.type("\u{3}")
            #expect(try await terminal.process.waitForEnd(within: .hangLimit) == .exited(0))
        }
    }

    @Test(.needs("script", "prometheus", "prometheus-alertmanager"))
    func aKilledLeaderFiresInPrometheusAndIsNotified() async throws {
        let port = try FreePorts.take(1)[0]
        try await withDemo("--prometheus --prometheus-port \(port)") { terminal in
            try await waitForThreeScrapes(port)
            let hint = try await terminal.shows(/see who takes over: +kill -9 (\d+)/)
            let leader = try #require(pid_t(hint))
            #expect(kill(leader, SIGKILL) == 0)
            let name = try await terminal.shows(/Press Enter to start (\w) again/)
            try await terminal.shows("notification: Cluster demo: member \(name) is down", within: .seconds(150))
            let path = "/api/v1/query?query=ALERTS%7Balertstate=%22firing%22%7D"
            let firing = try await offload { try HTTPClient.request(port: port, path: path, timeout: .hangLimit) }
            #expect(firing.text.contains(#""alertname":"QuorumNodeDown""#))
            try terminal.type("\u{3}")
            #expect(try await terminal.process.waitForEnd(within: .hangLimit) == .exited(0))
        }
    }

    private func waitForThreeScrapes(_ port: UInt16) async throws {
        try await eventually("three targets in Prometheus", within: .hangLimit, every: .milliseconds(300)) {
            // Chaos may have ended one of them again.
            let page = "/api/v1/query?query=count(max_over_time(up%5B10m%5D)==1)"
            let answer = try? await offload { try HTTPClient.request(port: port, path: page, timeout: .hangLimit) }
            return answer?.text.contains(#","3"]"#) == true ? () : nil
        }
    }

    private func start(_ flags: [String], in folder: String) async throws -> NodeProcess {
        let port: UInt16 = try await demoPort()
        let words: [String] = ["demo", "--base-port=\(port)"] + flags
        return try NodeProcess(executable: try Binary.locate(), arguments: words, environment: ["TMPDIR": folder], logPath: folder + "/log")
    }

    /// Whether chaos has struck, and each node that it has stopped or killed is reported so.
    private static func tellsOfChaos(_ story: String) -> Bool {
        for (act, end) in [(/s: chaos: stops (\w) in/, "stopped"), (/s: chaos: kills (\w)/, "killed")] {
            for match in story.matches(of: act) {
                guard story[match.range.upperBound...].contains("s: \(match.output.1) \(end)") else { return false }
            }
        }
        return story.contains("s: chaos: ")
    }
}

/// Runs the demo; afterwards nothing of it may be left, neither a process nor a folder.
/// The user's own variables are not for the demo's nodes.
private func withDemo(_ flags: String = "", _ body: (Terminal) async throws -> Void) async throws {
    let folder = try TemporaryFolder.make()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let port = try await demoPort()
    let binary = try Binary.locate()
    let terminal = try Terminal(
        "'\(binary)' demo --base-port \(port) --duration 240 \(flags)", folder: folder,
        environment: ["TMPDIR": folder, "QUORUM_LOG_LEVEL": "loud"])
    defer { terminal.process.killAndWait() }
    do {
        try await body(terminal)
    } catch {
        throw HarnessError("\(error)\n\(terminal.story)")
    }
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasPrefix("quorum-demo-") }.isEmpty)
    for web in [port, port + 10, port + 20] {
        #expect(throws: HarnessError.self, "a node still answers") { try HTTPClient.request(port: web, path: "/-/healthy") }
    }
}

/// The demo uses six ports of twenty-two in a row.
private func demoPort() async throws -> UInt16 {
    try await eventually("ports in a row", within: .hangLimit) {
        let ports = try FreePorts.take(22)
        return ports[21] == ports[0] + 21 ? ports[0] : nil
    }
}

/// A program in a terminal of its own: what it shows, and keys for it.
private struct Terminal {
    let process: NodeProcess
    private let keyboard: FileHandle

    /// - Parameter folder: for the terminal's files; its path needs no quotes.
    init(_ command: String, folder: String, environment: [String: String]) throws {
        let pipe = folder + "/keyboard"
        guard unsafe mkfifo(pipe, 0o600) == 0 else { throw HarnessError("cannot make \(pipe)") }
        // A terminal is a session, and Linux may schedule a whole session as it does one thread that is outside any (`sched(7)`,
        // autogroup). So this one gets the weight of 28 threads, where that is permitted, or the other tests would starve it.
        let weight = "(echo -15 >/proc/self/autogroup) 2>/dev/null"
        // At the end it shows how the terminal was left.
        let line = "\(weight); stty cols 150; trap : INT; \(command) && stty -a"
        process = try NodeProcess(
            executable: "/bin/sh", arguments: ["-c", "exec script -qefc \"\(line)\" /dev/null < \(pipe)"],
            environment: environment, logPath: folder + "/screen")
        keyboard = try FileHandle(forUpdating: URL(filePath: pipe))
    }

    func type(_ keys: String) throws { try keyboard.write(contentsOf: Data(keys.utf8)) }

    /// The demo's events with their times, and its last picture.
    var story: String {
        let lines = process.log.replacing(/\u{1B}\[[?0-9;]*[A-Za-z]/, with: "").split(whereSeparator: \.isNewline)
        let events = lines.filter { $0.starts(with: /[0-9.]+ s:/) }
        return (Array(events.suffix(30)) + lines.suffix(25)).joined(separator: "\n")
    }

    /// Colours surround whole lines, so they never part the expected text.
    func shows(_ expected: String, within limit: Duration = .hangLimit) async throws {
        _ = try await eventually("\"\(expected)\" on the screen", within: limit, every: .milliseconds(200)) {
            process.log.contains(expected) ? true : nil
        }
    }

    /// - Returns: the group in the last match.
    func shows(_ pattern: Regex<(Substring, Substring)>) async throws -> String {
        try await eventually("a line as expected on the screen", within: .hangLimit, every: .milliseconds(200)) {
            process.log.matches(of: pattern).last.map { String($0.output.1) }
        }
    }
}
