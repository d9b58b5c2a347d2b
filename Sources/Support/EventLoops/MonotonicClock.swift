import Glibc

/// The clocks of the event loops.
public enum MonotonicClock {
    /// The monotonic time, in nanoseconds.
    public static var now: Int64 { read(CLOCK_MONOTONIC) }
    /// The wall time, in milliseconds since 1970.
    public static var wallMilliseconds: Int64 { read(CLOCK_REALTIME) / millisecond }

    public static var millisecond: Int64 { 1_000_000 }
    public static var second: Int64 { 1_000_000_000 }

    /// Converts a duration to nanoseconds, clamped to about 146 years either way, so that adding it to `now` cannot overflow.
    public static func nanoseconds(_ duration: Duration) -> Int64 {
        let longest: Duration = .nanoseconds(Int64.max / 2)
        let (seconds, attoseconds) = max(.zero - longest, min(duration, longest)).components
        return seconds * second + attoseconds / 1_000_000_000
    }

    private static func read(_ clock: clockid_t) -> Int64 {
        var time = timespec()
        unsafe clock_gettime(clock, &time)
        return Int64(time.tv_sec) * second + Int64(time.tv_nsec)
    }
}
