/// The CPU times of about the last minute. A shorter span would miss the bursts between two scrapes.
struct CPUWindow {
    /// The oldest comes first.
    private var readings: [(times: CPUTimes, at: ContinuousClock.Instant)] = []

    private static let span: Duration = .seconds(60)
    /// The shortest `--health.interval` needs 600.
    private static let maximumReadings: Int = 1_024

    /// Adds a reading, and compares it with the one whose age is closest to a minute. Nil for the first, and while no tick has passed.
    mutating func usageMillionths(until times: CPUTimes, at now: ContinuousClock.Instant) -> UInt32? {
        // A container's counters fall when it loses a CPU.
        if let last = readings.last, times.busy < last.times.busy { readings = [] }
        let start: ContinuousClock.Instant = now - Self.span
        while readings.count > 1, readings[1].at - start <= start - readings[0].at { readings.removeFirst() }
        if readings.count == Self.maximumReadings { readings.removeFirst() }
        defer { readings.append((times, now)) }
        return readings.first.flatMap { times.usageMillionths(since: $0.times) }
    }
}
