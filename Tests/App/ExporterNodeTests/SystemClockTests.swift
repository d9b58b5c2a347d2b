import ClusterHealth
import CoreFoundation
import Foundation
import Glibc
import NodeReplica
import RaftCore
import Testing

@testable import ExporterNode

@Suite struct SystemClockTests {
    /// Somebody may set the wall clock of a machine. Timers and deadlines must not notice.
    @Test func deadlinesGoByTheClockThatNobodySets() {
        func steady() -> Int64 {
            var time = timespec()
            _ = unsafe clock_gettime(CLOCK_MONOTONIC, &time)
            return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
        }
        let first = steady()
        let moment = SystemClock.moment()
        #expect((first...steady()).contains(moment.monotonic.nanoseconds))
    }

    @Test func timesForPeopleGoByTheWallClock() {
        let first = Date.now.timeIntervalSince1970
        let (moment, wall) = (SystemClock.moment().wall, SystemClock.wall())
        let range = Int64(first * 1_000) - 1...Int64(Date.now.timeIntervalSince1970 * 1_000) + 1
        #expect(range.contains(moment.milliseconds) && range.contains(wall.milliseconds))
    }
}
