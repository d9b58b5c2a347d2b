import ClusterHealth
import ExporterConfiguration
import Foundation
import Glibc
import Logging
import MetricCatalog
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode
@testable import MetricsServer

@Suite(.idlePool, .timeLimit(.minutes(5))) struct ReloaderTests {
    private struct Refused: Error, CustomStringConvertible { let description = "k.pem: not PEM" }

    /// A reloader that reads these flags, and the log that it writes to.
    private func withReloader(
        running: [String] = [], then flags: [String], steps: [ReloadStep] = [], timeout: Duration = .seconds(60),
        _ body: (Reloader, NodeLog) async throws -> Void
    ) async throws -> String {
        let path = FileManager.default.temporaryDirectory.appending(path: "quorum-log-\(UUID().uuidString)").path
        let file = unsafe open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        defer {
            close(file)
            _ = unsafe unlink(path)
        }
        let first = try NodeConfiguration.load(arguments: running, environment: [:], hostName: "box")
        let log = NodeLog(first.log, descriptor: file)
        let reloader = Reloader(
            running: first,
            read: { () throws(ConfigurationErrors) in try .load(arguments: flags, environment: [:], hostName: "box") },
            log: log, startedAt: WallTime(milliseconds: 5), timeout: timeout)
        for step in steps { reloader.add(step) }
        #expect(reloader.state.successful)
        #expect(reloader.state.lastSuccess == WallTime(milliseconds: 5))
        try await body(reloader, log)
        log.output.flush(within: .seconds(30))
        return try String(contentsOfFile: path, encoding: .utf8)
    }

    @Test func theLogLevelChangesAndTheRestIsNamed() async throws {
        let runs = Mutex(0)
        let steps = [ReloadStep(name: "certificates") { runs.withLock { $0 += 1 } }]
        let text = try await withReloader(then: ["--log.level=debug", "--web.max-requests=7"], steps: steps) { reloader, log in
            let logger = log.makeLogger()
            logger.debug("before")
            let outcome = await reloader.reload()
            #expect(outcome.isSuccessful)
            #expect(outcome.message.hasSuffix("after a restart: web.max-requests"), "\(outcome.message)")
            logger.debug("after")
            #expect(reloader.state.successful)
            #expect(reloader.state.lastSuccess > WallTime(milliseconds: 5))
        }
        #expect(runs.withLock { $0 } == 1)
        #expect(!text.contains("msg=before") && text.contains("level=debug msg=after"), "\(text)")
    }

    @Test func aLevelThatAnEarlierReloadSetIsTakenBack() async throws {
        _ = try await withReloader(running: ["--log.level=warn"], then: []) { reloader, log in
            log.level = .debug
            #expect(await reloader.reload() == .init(isSuccessful: true, message: "The configuration was reloaded"))
            #expect(log.level == .info)
        }
    }

    @Test func aReloadWaitsForTheOneBeforeAndRunsToo() async throws {
        let disk = HangingDisk()
        let runs = Mutex(0)
        let step = ReloadStep(name: "certificates") {
            runs.withLock { $0 += 1 }
            disk.waitForAnswer()
        }
        _ = try await withReloader(then: [], steps: [step]) { reloader, _ in
            async let first = reloader.reload()
            while runs.withLock({ $0 }) == 0 { await Task.yield() }
            async let second = reloader.reload()
            disk.release()
            let outcomes = await [first, second]
            #expect(outcomes.allSatisfy { $0.isSuccessful }, "\(outcomes)")
        }
        #expect(runs.withLock { $0 } == 2)
    }

    @Test func aMistakeChangesNothingAndIsTold() async throws {
        let runs = Mutex(0)
        let steps = [ReloadStep(name: "certificates") { runs.withLock { $0 += 1 } }]
        let text = try await withReloader(then: ["--log.level=debug", "--web.max-requests=many"], steps: steps) { reloader, log in
            let outcome = await reloader.reload()
            #expect(!outcome.isSuccessful)
            #expect(log.level == .info)
            #expect(!reloader.state.successful)
            #expect(reloader.state.lastSuccess == WallTime(milliseconds: 5))
        }
        #expect(runs.withLock { $0 } == 0)
        #expect(text.contains("level=error") && text.contains("--web.max-requests: "), "\(text)")
    }

    @Test func aStepThatFailsIsNamedAndTheOthersRun() async throws {
        let runs = Mutex(0)
        let steps = [ReloadStep(name: "certificates") { throw Refused() }, ReloadStep(name: "users") { runs.withLock { $0 += 1 } }]
        _ = try await withReloader(then: [], steps: steps) { reloader, _ in
            let outcome = await reloader.reload()
            #expect(!outcome.isSuccessful)
            #expect(outcome.message.contains("certificates: k.pem: not PEM"), "\(outcome.message)")
            #expect(!reloader.state.successful)
        }
        #expect(runs.withLock { $0 } == 1)
    }

    /// A script takes any other status than 200 for a failure.
    @Test func aRequestIsToldWhetherItsReloadSucceeded() async throws {
        let runs = Mutex(0)
        let step = ReloadStep(name: "certificates") {
            let count = runs.withLock { count in
                count += 1
                return count
            }
            if count == 2 { throw Refused() }
        }
        func post(_ reloader: Reloader, isAllowed: Bool) async throws -> (status: Int, text: String) {
            let route = reloader.route(isAllowed: isAllowed)
            #expect(route.method == .post && route.path == "/-/reload")
            let request = WebRequest(method: .post, target: RequestTarget(route.path), fields: HeaderFields(), body: [], remote: "test")
            let answer = try await route.handler(request)
            return (answer.status, String(decoding: answer.body, as: UTF8.self))
        }
        _ = try await withReloader(then: ["--web.max-requests=7", "--log.level=warn", "--health.up-after=9s"], steps: [step]) {
            reloader, _ in
            let forbidden = try await post(reloader, isAllowed: false)
            #expect(forbidden.status == 403 && forbidden.text.contains("--web.enable-lifecycle") && runs.withLock { $0 } == 0)
            let done = try await post(reloader, isAllowed: true)
            #expect(done.status == 200 && done.text.hasPrefix("The configuration was reloaded. These changes"), "\(done.text)")
            #expect(done.text.contains("web.max-requests") && done.text.contains("health.up-after") && !done.text.contains("log.level"))
            let failed = try await post(reloader, isAllowed: true)
            #expect(failed.status == 500 && failed.text.contains("certificates: k.pem: not PEM"), "\(failed.text)")
            #expect(try await post(reloader, isAllowed: true).status == 200 && reloader.state.successful)
        }
        _ = try await withReloader(then: ["--web.max-requests=many"]) { reloader, _ in
            let mistaken = try await post(reloader, isAllowed: true)
            #expect(mistaken.status == 500 && mistaken.text.contains("--web.max-requests: "), "\(mistaken.text)")
        }
    }

    @Test func aDiskThatHangsHoldsNothingUpForEver() async throws {
        let disk = HangingDisk()
        let steps = [ReloadStep(name: "certificates") { disk.waitForAnswer() }]
        let text = try await withReloader(then: [], steps: steps, timeout: .milliseconds(200)) { reloader, _ in
            for _ in 0..<2 {
                let outcome = await reloader.reload()
                #expect(!outcome.isSuccessful && outcome.message.contains("does not respond"), "\(outcome.message)")
            }
            #expect(!reloader.state.successful)
            disk.release()
            while !reloader.state.successful { await Task.yield() }
        }
        #expect(text.contains("The configuration was reloaded"), "\(text)")
    }
}
