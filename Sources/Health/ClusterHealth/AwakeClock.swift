import RaftCore

/// Measures the time during which this process was running and could have heard its peers. It also tracks how late the process's own timers
/// have been recently.
///
/// The clock is ticked once per interval. A longer gap between two ticks means that the process was frozen, starved or suspended. Only one
/// interval of such a gap counts, so that a frozen observer does not wake up and declare all other members dead.
///
/// Missed deadlines also stretch the observer's timeout, because an observer that finds all members late may be the late one itself. Ten
/// missed deadlines double the timeout, which is the maximum. While deadlines are met, the stretch decays by a factor of e in each decay
/// window.
///
/// Source: Lifeguard (arXiv 1707.00788), local health. Unlike Lifeguard's score, `lateness` counts only this process's own late timers. It
/// ignores missing responses, because a single bad link causes missing responses too. Voting among the observers replaces Lifeguard's other
/// rules.
struct AwakeClock: Equatable, Sendable {
    private let interval: Int64
    private let decayWindow: Int64
    private var lastTick: MonotonicInstant
    /// Awake nanoseconds at the last tick.
    private var awakeAtTick: Int64 = 0
    /// A score for missed deadlines. It is 0 while all deadlines are met, and `fullLateness` when the timeout is doubled.
    private var lateness: Int64 = 0

    private static let fullLateness: Int64 = 1_000_000
    private static let latenessPerMissedDeadline: Int64 = 100_000

    init(startedAt: MonotonicInstant, tickInterval: Duration, decayWindow: Duration) {
        interval = tickInterval.wholeNanoseconds
        self.decayWindow = max(1, decayWindow.wholeNanoseconds)
        lastTick = startedAt
    }

    /// The factor that stretches the observer's timeout, in thousandths: 1000 while deadlines are met, and at most 2000.
    var timeoutFactorThousandths: UInt32 { 1_000 + UInt32(lateness * 1_000 / AwakeClock.fullLateness) }

    /// When the next tick is due.
    var nextTick: MonotonicInstant { lastTick.moved(byNanoseconds: interval) }

    /// The awake time in nanoseconds at `instant`, which must not precede the last tick. The awake time stops advancing one interval after
    /// the last tick.
    func awake(at instant: MonotonicInstant) -> Int64 { awakeAtTick + counted(gap(to: instant)) }

    /// The earliest instant at which the awake time can reach `awake`, assuming that no tick is late.
    func earliest(awake: Int64) -> MonotonicInstant { lastTick.moved(byNanoseconds: awake - awakeAtTick) }

    /// Handles one tick of the timer. An early tick is allowed, and counts only the time that has passed.
    mutating func tick(at instant: MonotonicInstant) {
        let gap = gap(to: instant)
        fade(over: counted(gap))
        if gap > interval + interval / 2 {
            let missed = min(max(1, gap / interval - 1), AwakeClock.fullLateness / AwakeClock.latenessPerMissedDeadline)
            lateness = min(AwakeClock.fullLateness, lateness + missed * AwakeClock.latenessPerMissedDeadline)
        }
        awakeAtTick += counted(gap)
        lastTick = max(lastTick, instant)
    }

    private mutating func fade(over nanoseconds: Int64) {
        guard lateness > 0, nanoseconds > 0 else { return }
        lateness = max(0, lateness - max(1, lateness * nanoseconds / decayWindow))
    }

    private func gap(to instant: MonotonicInstant) -> Int64 { max(0, instant.nanoseconds - lastTick.nanoseconds) }

    private func counted(_ gap: Int64) -> Int64 { min(gap, interval) }
}
