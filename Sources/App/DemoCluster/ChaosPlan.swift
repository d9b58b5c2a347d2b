/// Decides which member to kill, freeze or stop, and when to undo the fault. At most one member has a fault at a time, and the next fault
/// waits until all three are healthy again.
struct ChaosPlan {
    private var phase = Phase.calm(until: nil)

    /// What to do to a member, by its index.
    enum Act: Equatable, Sendable {
        case kill(Int)
        case freeze(Int)
        case stop(Int)
        case restart(Int)
        case resume(Int)
    }

    private enum Phase {
        /// No member has a fault. `until` is the time of the next fault, or nil while the members are not all healthy.
        case calm(until: Double?)
        case harmed(undo: Act, until: Double)
    }

    /// How long all members stay healthy between two faults.
    static let calmSeconds = 5.0...10.0
    /// How long a fault lasts. This is longer than `--health.down-after`, so that a frozen member is declared down.
    static let harmSeconds = 6.0...10.0

    /// Returns the next fault to inject or undo, or nil if none is due.
    /// - Parameters:
    ///   - seconds: the current time on the monotonic clock.
    ///   - isWell: whether all three members run and agree.
    ///   - leader: the leader's index. Half of the faults are aimed at the leader, and the rest at a random member.
    ///   - count: how many members there are.
    mutating func next(
        at seconds: Double, isWell: Bool, leader: Int?, count: Int, using random: inout some RandomNumberGenerator
    ) -> Act? {
        switch phase {
        case .calm(let until):
            guard isWell else {
                phase = .calm(until: nil)
                return nil
            }
            guard let until else {
                phase = .calm(until: seconds + Double.random(in: ChaosPlan.calmSeconds, using: &random))
                return nil
            }
            return seconds >= until ? strike(at: seconds, leader: leader, count: count, using: &random) : nil
        case .harmed(let undo, let until):
            guard seconds >= until else { return nil }
            phase = .calm(until: nil)
            return undo
        }
    }

    private mutating func strike(
        at seconds: Double, leader: Int?, count: Int, using random: inout some RandomNumberGenerator
    ) -> Act {
        var target = Int.random(in: 0..<count, using: &random)
        if let leader, Bool.random(using: &random) { target = leader }
        let acts: [(act: Act, undo: Act)] = [
            (.kill(target), .restart(target)), (.freeze(target), .resume(target)), (.stop(target), .restart(target)),
        ]
        let chosen = acts[Int.random(in: 0..<acts.count, using: &random)]
        phase = .harmed(undo: chosen.undo, until: seconds + Double.random(in: ChaosPlan.harmSeconds, using: &random))
        return chosen.act
    }
}
