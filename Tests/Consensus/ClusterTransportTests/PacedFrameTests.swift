import Testing

@testable import ClusterTransport

/// A paced frame on a modelled link. All times are in calls of `nextSlice`.
@Suite struct PacedFrameTests {
    @Test(arguments: [1_250, 12_500], [2, 15]) func itFillsTheLinkAndNotItsQueue(bytesPerCall: Int, roundTrip: Int) {
        let (start, size): (SuspendingClock.Instant, Int) = (.now, 1_000 * bytesPerCall)
        var frame: PacedFrame = PacedFrame(Array(repeating: 7, count: size), roundTrip: PacedFrame.interval * roundTrip, at: start)
        var travelling: [Int] = Array(repeating: 0, count: roundTrip)
        var (queued, longestQueue, arrived): (Int, Int, Int) = (0, 0, 0)
        for call in 0..<1_150 {
            arrived += travelling.removeFirst()
            queued += frame.nextSlice(unacknowledged: travelling.reduce(queued, +), at: start + PacedFrame.interval * call).count
            if call > 100 { longestQueue = max(longestQueue, queued) }
            travelling.append(min(queued, bytesPerCall))
            queued -= min(queued, bytesPerCall)
        }
        #expect(frame.isDone && arrived == size)
        #expect(longestQueue <= 12 * bytesPerCall)
    }
}
