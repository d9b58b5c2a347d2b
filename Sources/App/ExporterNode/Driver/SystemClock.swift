import ClusterHealth
import Glibc
import NodeReplica
import RaftCore

/// The machine's clocks.
enum SystemClock {
    /// Now, by the monotonic clock and by the wall clock.
    static func moment() -> Moment {
        Moment(monotonic: MonotonicInstant(nanoseconds: nanoseconds(of: CLOCK_MONOTONIC)), wall: wall())
    }

    static func wall() -> WallTime { WallTime(milliseconds: nanoseconds(of: CLOCK_REALTIME) / 1_000_000) }

    /// How long the machine has slept since it booted; less if this thread is interrupted between the two readings.
    static func asleep() -> Duration {
        let sinceBoot: Int64 = nanoseconds(of: CLOCK_BOOTTIME)
        return .nanoseconds(sinceBoot - nanoseconds(of: CLOCK_MONOTONIC))
    }

    private static func nanoseconds(of clock: clockid_t) -> Int64 {
        var time = timespec()
        let status = unsafe clock_gettime(clock, &time)
        invariant(status == 0, "clock_gettime(\(clock)) failed with errno \(errno)")
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}

/// Notices that the machine has slept.
struct SleepWatch {
    private var known: Duration = SystemClock.asleep()

    /// Returns how long the machine has slept since the last sleep that was reported, or nil if that is under a second.
    mutating func takeNew() -> Duration? {
        let new: Duration = SystemClock.asleep() - known
        guard new >= .seconds(1) else { return nil }
        known += new
        return new
    }
}
