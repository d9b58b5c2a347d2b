import EventLoops
import Glibc
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(3))) struct IOLoopTests {
    @Test func timersFireInOrderUnlessTheyAreCancelled() throws {
        let loop = try IOLoop()
        let start = loop.now + MonotonicClock.millisecond
        var fired: [Int64] = []
        // 37 and 211 have no common factor, so this shuffles.
        let offsets = (Int64(0)..<211).map { $0 * 37 % 211 }
        let timers = offsets.map { offset in loop.schedule(at: start + offset) { fired.append(offset) } }
        for (offset, timer) in zip(offsets, timers) where offset % 3 == 1 { loop.cancel(timer) }
        while !fired.contains(210) { loop.turn() }
        #expect(fired == offsets.sorted().filter { $0 % 3 != 1 })
    }

    @Test func whatArrivesDuringAStallIsSeenBeforeItsTimeout() throws {
        let loop = try IOLoop()
        var ends: [Int32] = [0, 0]
        let status = unsafe pipe(&ends)
        try #require(status == 0)
        var seen: [String] = []
        try loop.watch(ends[0], for: .read) { _ in
            seen.append(loop.lag > 0 ? "late response" : "response")
            loop.close(ends[0])
        }
        loop.later {
            loop.schedule(at: loop.now + MonotonicClock.millisecond) { seen.append("timeout") }
            _ = unsafe write(ends[1], "x", 1)
            usleep(50_000)
        }
        while seen.count < 2 { loop.turn() }
        close(ends[1])
        #expect(seen == ["late response", "timeout"])
    }
}
