/// The CPU times of about the last minute. A shorter span would miss the bursts between two scrapes.
struct CPUWindow {
    /// The readings, oldest first.
    private var readings: [(times: CPUTimes, at: ContinuousClock.Instant)] = []

    private static let span: Duration = .seconds(60)
    /// The most readings that are kept. A minute at the shortest `--health.interval` needs 600.
    private static let maximumReadings: Int = 1_024

    /// Adds a reading, and returns the CPU usage since the reading whose age is closest to a minute. Nil for the first reading, and while
    /// no clock tick has passed.
    mutating func usageMillionths(until times: CPUTimes, at now: ContinuousClock.Instant) -> UInt32? {
        // Start again if the counters have fallen, as a container's do when it loses a CPU.
        if let last = readings.last, times.busy < last.times.busy { readings = [] }
        let start: ContinuousClock.Instant = now - Self.span
        while readings.count > 1, readings[1].at - start <= start - readings[0].at { readings.removeFirst() }
        if readings.count == Self.maximumReadings { readings.removeFirst() }
        defer { readings.append((times, now)) }
        return readings.first.flatMap { times.usageMillionths(since: $0.times) }
    }
}
