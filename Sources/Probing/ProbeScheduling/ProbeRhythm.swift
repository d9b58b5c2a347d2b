import ClusterHealth
import RaftCore

/// The instants at which one target is probed. All numbers are nanoseconds.
///
/// Targets with the same interval are spread evenly over it. The probers take turns within `TargetTiming.pace`, so that they all see a
/// failure within seconds, also at a long interval.
struct ProbeRhythm: Sendable {
    let interval: Int64
    let timeout: Int64
    let confirmation: Int64
    /// The period within which a target is probed if it has no result, as after a start. It can be much shorter than `interval`.
    private let catchUp: Int64
    /// The offsets of this prober's probe in `interval` and in `catchUp`, by the wall clock.
    private let slot: Int64
    private let catchUpSlot: Int64

    /// The time allowed per target when targets with a long interval are probed ahead of schedule. It limits these extra probes to 200 a
    /// second, because the user may have chosen the long interval to save CPU.
    private static let catchUpSpacing: Int64 = 5_000_000

    /// Returns one rhythm for each target, in the order of `timings`.
    ///
    /// The targets of each prober set are spread separately, because they are the only targets that all probers of the set have in common.
    /// Otherwise those probers would compute different slots, and would not take turns.
    ///
    /// - Parameters:
    ///   - sets: for each target, the index of its prober set in `turns`.
    ///   - turns: for each prober set, this prober's position in the set, and the set's size.
    /// - Complexity: O(n log n)
    static func spread(_ timings: [TargetTiming], sets: [Int], turns: [(turn: Int, probers: Int)]) -> [ProbeRhythm] {
        let intervals = timings.map(\.interval.wholeNanoseconds)
        var groups: [[(interval: Int64, count: Int64, placed: Int64)]] = turns.map { _ in [] }
        for (interval, set) in zip(intervals, sets).sorted(by: { $0.0 < $1.0 }) {
            if groups[set].last?.interval != interval { groups[set].append((interval, 0, 0)) }
            groups[set][groups[set].count - 1].count += 1
        }
        let catchUpTime = catchUpSpacing * Int64(timings.count { $0.interval > $0.pace })
        return timings.indices.map { position in
            let timing = timings[position]
            let interval = intervals[position]
            let set = sets[position]
            let group = groups[set].position(of: interval, by: \.interval) ?? 0
            let (_, count, rank) = groups[set][group]
            groups[set][group].placed += 1
            let pace = timing.pace.wholeNanoseconds
            let offset = pace / Int64(max(1, turns[set].probers)) * Int64(max(0, turns[set].turn))
            let catchUp = min(interval, max(pace, catchUpTime))
            func slot(in period: Int64) -> Int64 { period / count * rank + period % count * rank / count + offset }
            return ProbeRhythm(
                interval: interval, timeout: timing.timeout.wholeNanoseconds, confirmation: timing.confirmation.wholeNanoseconds,
                catchUp: catchUp, slot: slot(in: interval), catchUpSlot: slot(in: catchUp))
        }
    }

    /// Whether the interval counts as long: more than twice the delay before a probe that confirms a result.
    var isLong: Bool { interval / 2 > confirmation }

    /// One interval after `instant`, plus a margin, because the first of two probes may reach the target late.
    func wholeInterval(after instant: MonotonicInstant) -> MonotonicInstant { instant.moved(byNanoseconds: interval + confirmation / 8) }

    /// When to probe a target that has no result.
    ///
    /// - Parameter wallOffset: the wall clock minus the monotonic one.
    func soon(after now: MonotonicInstant, wallOffset: Int64) -> MonotonicInstant {
        now.moved(byNanoseconds: ProbeRhythm.wait(for: catchUpSlot &- wallOffset, in: catchUp, after: now))
    }

    /// When to send one of `count` probes that the view has requested. They are spread over a period that grows with `count`, so a few
    /// requests need not wait for the slots of all other targets.
    func requested(after earliest: MonotonicInstant, among count: Int, wallOffset: Int64) -> MonotonicInstant {
        let period: Int64 = min(catchUp, max(2 * confirmation, Self.catchUpSpacing * Int64(count)))
        return earliest.moved(byNanoseconds: ProbeRhythm.wait(for: catchUpSlot &- wallOffset, in: period, after: earliest))
    }

    /// When the next regular probe is due: an interval after the last one, moved towards the target's slot, and never before `now`.
    func next(after regular: MonotonicInstant, now: MonotonicInstant, wallOffset: Int64) -> MonotonicInstant {
        let plain = regular.moved(byNanoseconds: interval)
        let ahead = ProbeRhythm.wait(for: slot &- wallOffset, in: interval, after: plain)
        let error = ahead > interval / 2 ? ahead - interval : ahead
        // With a long interval, a catch-up probe is far from its slot. The next probe then comes early rather than late.
        let step = isLong ? (ahead > confirmation / 4 ? ahead - interval : ahead) : min(max(error, -interval / 8), interval / 8)
        let next = plain.moved(byNanoseconds: step)
        // After a slow probe or a pause of the process, `next` may be long past. The target then waits for its next slot.
        guard now.nanoseconds - next.nanoseconds > confirmation / 2 else { return max(next, now) }
        return now.moved(byNanoseconds: ProbeRhythm.wait(for: slot &- wallOffset, in: interval, after: now))
    }

    private static func wait(for offset: Int64, in period: Int64, after instant: MonotonicInstant) -> Int64 {
        let ahead = (offset &- instant.nanoseconds) % period
        return ahead < 0 ? ahead + period : ahead
    }
}
