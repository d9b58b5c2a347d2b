/// The states of all targets at one moment, with counting and filtering.
///
///     let overview = TargetSetOverview(view.targetSet, at: time)
///     overview.count(.down)
///     overview.positions(matching: TargetFilter(states: [.down]))
public struct TargetSetOverview: Sendable {
    public let targetSet: TargetSet
    /// The state of each target, at the position of its row.
    public let states: [TargetState]
    /// The visible warnings of each target, at the position of its row. A target in maintenance has none.
    public let warnings: [TargetWarnings]
    private let counts: [Int]

    /// - Complexity: O(targets), with a small constant.
    public init(_ targetSet: TargetSet, at time: ClusterTime) {
        self.targetSet = targetSet
        var states: [TargetState] = []
        var counts = TargetState.allCases.map { _ in 0 }
        states.reserveCapacity(targetSet.rows.count)
        let maintained = targetSet.maintained.filter { $0.maintenance?.holds(at: time) ?? false }
        var next = 0
        for position in targetSet.rows.indices {
            let id: TargetID = targetSet.rows[position].id
            while next < maintained.count, maintained[next].target < id { next += 1 }
            let isMaintained = next < maintained.count && maintained[next].target == id
            let state = isMaintained ? .maintenance : TargetState(ofTargetAt: position, in: targetSet, at: time)
            states.append(state)
            counts[Int(state.rawValue)] += 1
        }
        var warnings: [TargetWarnings] = Array(repeating: [], count: states.count)
        for item in targetSet.warnings.targets {
            if let position = targetSet.position(of: item.target), states[position] != .maintenance { warnings[position] = item.kinds }
        }
        self.states = states
        self.warnings = warnings
        self.counts = counts
    }

    public func count(_ state: TargetState) -> Int { counts[Int(state.rawValue)] }

    /// Whether `some` targets are so many that a common cause is likely. `some` must be at least 3, and at least 55 % of the total. The
    /// total is normally the number of targets that are up, down or flapping.
    ///
    /// - Parameter unknownAsDown: how many unknown targets the caller treats as down. They are added to the total.
    public func isMost(_ some: Int, unknownAsDown: Int = 0) -> Bool {
        // If any target names its probers, include all unknown targets in the total. When a site loses its probers, all its targets become
        // unknown at once. Leaving them out could make a few down targets elsewhere look like a majority.
        let unknown: Int = targetSet.hasNamedProbers ? count(.unknown) : unknownAsDown
        return some > 2 && some * 100 >= (count(.down) + count(.up) + count(.flapping) + unknown) * 55
    }

    /// The positions of the matching targets, worst state first. Targets that are up with a warning rank just after the flapping ones.
    /// Within a rank, the target with the oldest `TargetRow.since` comes first.
    public func positions(matching filter: TargetFilter) -> [Int] {
        var found: [(order: UInt64, position: Int)] = []
        for position in states.indices where filter.matches(targetSet.targets[position], states[position], warnings[position]) {
            // The sort key has the rank in its top byte, and the time in the other 56 bits, which is plenty for milliseconds.
            let isWarned: Bool = states[position] == .up && !warnings[position].isEmpty
            let rank: UInt8 = isWarned ? 2 * TargetState.flapping.rawValue + 1 : 2 * states[position].rawValue
            let order = UInt64(rank) << 56 | min(targetSet.rows[position].since.milliseconds, 1 << 56 - 1)
            found.append((order, position))
        }
        return found.sorted { $0 < $1 }.map(\.position)
    }
}

/// The state of a target as users see it. The cases are ordered worst first.
public enum TargetState: UInt8, Equatable, Sendable, CaseIterable {
    case down = 0
    /// The target has no verdict yet, or too few probers can vote on it.
    case unknown = 1
    /// The target is up, but has often changed between up and down recently.
    case flapping = 2
    case maintenance = 3
    case up = 4

    fileprivate init(ofTargetAt position: Int, in targetSet: TargetSet, at time: ClusterTime) {
        switch targetSet.isUp(at: position) {
        case nil: self = .unknown
        case false?: self = .down
        case true?: self = targetSet.rows[position].isFlapping(at: time) ? .flapping : .up
        }
    }
}

/// Selects targets by state and labels.
public struct TargetFilter: Equatable, Sendable {
    /// The states that match. If this is empty and `takesWarnings` is false, every state matches.
    public var states: [TargetState]
    /// Whether a target with a warning matches regardless of its state.
    public var takesWarnings: Bool = false
    /// The labels that a target must have, with the rules of `TargetSelector`.
    public var labels: [Target.Label]

    public init(states: [TargetState] = [], labels: [Target.Label] = []) {
        self.states = states
        self.labels = labels
    }

    func matches(_ target: Target, _ state: TargetState, _ warnings: TargetWarnings) -> Bool {
        guard (takesWarnings ? !warnings.isEmpty : states.isEmpty) || states.contains(state) else { return false }
        return TargetSelector(labels).matches(target)
    }
}
