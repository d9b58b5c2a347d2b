public import ClusterHealth
import Synchronization

/// The counts that are not on the disk yet. The prober's thread adds to them, and neither it nor the change of the hour waits for the disk.
public final class ResponseTally: Sendable {
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var counts: [TargetID: ResponseCounts] = [:]
        /// The hour to which `counts` belong, and whether the cluster's time has told it.
        var hour: (number: Int64, isKnown: Bool) = (0, false)
        /// The hours that have ended, oldest first.
        var closed: [Hour] = []

        var all: [Hour] { closed + [(hour.number, counts)] }
    }

    typealias Hour = (number: Int64, counts: [TargetID: ResponseCounts])

    /// While the file cannot be written, only this many hours that have ended wait in memory.
    static let maximumWaitingHours: Int = 2

    public init() {}

    public func add(_ probe: CountedProbe, of target: TargetID) {
        state.withLock { $0.counts[target, default: ResponseCounts()].add(probe) }
    }

    /// Tells the time. Call this once a second.
    ///
    /// - Parameter isKnown: false while `time` is only this machine's clock. The counts so far then move to the cluster's time once that is
    ///   known.
    public func advance(to time: WallTime, isKnown: Bool) {
        let number: Int64 = Hours.number(at: time)
        state.withLock { state in
            if number != state.hour.number, state.hour.isKnown || (!isKnown && state.hour.number != 0), !state.counts.isEmpty {
                state.closed = state.all.suffix(Self.maximumWaitingHours)
                state.counts = [:]
            }
            state.hour = (number, isKnown)
        }
    }

    var hasClosedHour: Bool { state.withLock { !$0.closed.isEmpty } }

    /// The present hour by the cluster's time, if that is known.
    var knownHour: Int64? { state.withLock { $0.hour.isKnown ? $0.hour.number : nil } }

    func counts(of target: TargetID, during hours: Hours) -> ResponseCounts {
        state.withLock { state in
            var sum: ResponseCounts = (hours.range.contains(state.hour.number) ? state.counts[target] : nil) ?? ResponseCounts()
            for hour in state.closed where hours.range.contains(hour.number) { sum.add(hour.counts[target] ?? ResponseCounts()) }
            return sum
        }
    }

    /// Takes the counts of some targets out of the present hour.
    func take(_ targets: [TargetID]) -> Hour {
        state.withLock { state in
            var taken: [TargetID: ResponseCounts] = [:]
            for target in targets { taken[target] = state.counts.removeValue(forKey: target) }
            return (state.hour.number, taken)
        }
    }

    func takeHours(withPresent: Bool) -> [Hour] {
        state.withLock { state in
            defer { if withPresent { state.counts = [:] } }
            defer { state.closed = [] }
            return withPresent ? state.all : state.closed
        }
    }
}
