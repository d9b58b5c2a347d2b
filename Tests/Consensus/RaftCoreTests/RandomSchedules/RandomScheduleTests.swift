import Foundation
import Testing

@testable import RaftCore

/// Safety under every disturbance that a seed draws, and progress once they end.
///
/// `make explore` sets `QUORUM_FIRST_SEED` and `QUORUM_CPU_SECONDS`. Without them, the test runs the first seeds.
@Suite struct RandomScheduleTests {
    @Test func noScheduleBreaksAPromiseAndTheClusterRecovers() async throws {
        let result = try await #require(processExitsWith: .success, observing: [\.standardOutputContent, \.standardErrorContent]) {
            Watchdog.run(Self.explore)
        }
        let report = String(decoding: result.standardErrorContent + result.standardOutputContent, as: UTF8.self)
        print(report)
        let verdict = report.split(separator: "\n").last
        #expect(verdict == "no violation")
    }

    @Test(arguments: [("loop", "does not return"), ("grow", "crashes"), ("trap", "crashes")])
    func anInputThatNeverReturnsFailsWithItsSeed(fault: String, words: String) async throws {
        let result = try await #require(processExitsWith: .success, observing: [\.standardOutputContent]) { [fault = fault as String] in
            Watchdog.run {
                Watchdog.begin(seed: 132, cpuMilliseconds: fault == "loop" ? 20 : 60_000)
                var held: [[UInt8]] = []
                for _ in 0..<(fault == "loop" ? 1_000_000_000 : 16) {
                    invariant(fault != "trap", "planted")
                    held = fault == "grow" ? held + [[]] : [[]]
                    held[held.count - 1].reserveCapacity(fault == "grow" ? 256 << 20 : 1)
                }
                print("returned with \(held.count) buffers")
            }
        }
        #expect(String(decoding: result.standardOutputContent, as: UTF8.self).contains("seed 132 \(words)"))
    }

    private static func explore() {
        let first = number("QUORUM_FIRST_SEED") ?? 0
        let budget = number("QUORUM_CPU_SECONDS").map { Double($0) }
        var counts = Chaos.Counts()
        var seed = first
        var violations: [String] = []
        repeat {
            Watchdog.begin(seed: seed)
            var chaos = Chaos(seed: seed, isTraced: budget == 0)
            chaos.run()
            counts += chaos.counts
            violations = chaos.cluster.checker.violations.map { "seed \(seed): \($0)" }
            seed &+= 1
        } while violations.isEmpty && budget.map({ Watchdog.cpuSeconds < $0 }) ?? (seed &- first < 80)
        if violations.isEmpty, budget != 0 { violations = counts.missing.map { "the runs had no \($0)" } }
        let seconds = Watchdog.cpuSeconds
        print(
            "seeds \(first) to \(seed &- 1) in \((seconds * 100).rounded() / 100) CPU s, \(Int(Double(counts[.inputs]) / seconds)) inputs/s"
        )
        print(counts)
        print(violations.isEmpty ? "no violation" : violations.map { "violation: " + $0 }.joined(separator: "\n"))
    }

    private static func number(_ variable: String) -> UInt64? {
        guard let text = ProcessInfo.processInfo.environment[variable] else { return nil }
        guard let number = UInt64(text) else { fatalError("\(variable) is no whole number: \(text)") }
        return number
    }
}
