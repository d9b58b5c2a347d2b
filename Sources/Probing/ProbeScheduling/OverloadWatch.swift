import ClusterHealth
import RaftCore

/// Tells a lasting overload from single pauses of the process.
struct OverloadWatch: Sendable {
    private let timing: TargetSetTiming
    /// The first and the last sign of the latest overload, and the number of signs. Signs within one second count as one.
    private var signs: (first: MonotonicInstant, last: MonotonicInstant, count: Int)?

    init(timing: TargetSetTiming) { self.timing = timing }

    mutating func noteSign(at now: MonotonicInstant) {
        guard let signs, isRecent(signs.last, at: now) else { return self.signs = (now, now, 1) }
        if now - signs.last >= timing.second { self.signs = (signs.first, now, signs.count + 1) }
    }

    func isOverloaded(at now: MonotonicInstant) -> Bool {
        guard let signs, isRecent(signs.last, at: now) else { return false }
        return signs.count >= 3 && signs.last - signs.first >= timing.second * 10
    }

    private func isRecent(_ sign: MonotonicInstant, at now: MonotonicInstant) -> Bool {
        now - sign <= max(timing.second * 20, timing.interval * 2)
    }
}
