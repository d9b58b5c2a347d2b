import RaftCore
import Testing

@testable import ExporterNode

@Suite struct RelapseLogTests {
    /// The lines of ten minutes, each with its second.
    private func lines(isSlow: (Int64) -> Bool) -> [String] {
        var log = RelapseLog()
        return (Int64(0)..<600).flatMap { (second: Int64) -> [String] in
            let now = MonotonicInstant(nanoseconds: second * 1_000_000_000)
            var lines: [String] = log.takeHeldLines(at: now)
            if isSlow(second), log.began(.slowDisk) { lines.append("slow") }
            if !isSlow(second), let line = log.ended(.slowDisk, line: "fast", at: now) { lines.append(line) }
            return lines.map { "\(second) \($0)" }
        }
    }

    @Test func fiftyRelapsesGetTwoLines() {
        let found: [String] = lines { $0 <= 200 && $0.isMultiple(of: 4) }
        #expect(found == ["0 slow", "1 fast", "4 slow", "261 fast: the problem has stayed away for a minute"])
    }

    @Test func problemsThatAreAMinuteApartAreLoggedAtOnce() {
        let found: [String] = lines { $0 == 0 || $0 == 61 }
        #expect(found == ["0 slow", "1 fast", "61 slow", "62 fast"])
    }
}
