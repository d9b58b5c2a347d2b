import Testing

@testable import HostCollectors

@Suite struct CPUWindowTests {
    /// The machine is busy for the first 45 s, and then idle.
    @Test(arguments: [(1, 1, 1_000_000), (1, 60, 750_000), (1, 90, 250_000), (1, 105, 0), (60, 60, 750_000), (59, 118, 0)])
    func `A burst counts for about a minute`(interval: Int, end: Int, expected: Int) throws {
        let proc: ProcFolder = try ProcFolder()
        let start: ContinuousClock.Instant = .now
        var window: CPUWindow = CPUWindow()
        var usage: UInt32?
        for second in stride(from: 0, through: end, by: interval) {
            try proc.write("stat", "cpu  \(min(second, 45)) 0 0 \(max(0, second - 45))\n")
            usage = window.usageMillionths(until: try CPUTimes(try ProcFile(proc.path + "/stat")), at: start + .seconds(second))
        }
        #expect(usage == UInt32(expected))
    }
}
