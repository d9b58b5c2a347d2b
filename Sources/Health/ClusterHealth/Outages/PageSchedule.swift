import RaftCore

/// Says for which outages of targets `PageRule` has to run, so that a round costs what it has changed.
///
/// An outage **rests** once the rule has left it unchanged. The rule would leave it unchanged again until one of the rule's deadlines
/// passes, or until a round changes the target, one of its ancestors, or the settings. So skipping it changes no decision, and replicas
/// need not agree on their schedules. The schedule is not stored: in a new one, every outage is due.
struct PageSchedule: Sendable {
    /// For each position in the target set, the cluster time in milliseconds from which the rule has to run. Empty if all are due.
    private var dueAt: [UInt64] = []
    /// Before this time, a round that changes nothing has no page to decide.
    private var idleUntil: UInt64 = 0
    private var settings: Settings?

    /// A target with more ancestors than this is always due, because the search would cost more than the rule.
    private static let longestChain: Int = 32

    /// What all decisions depend on, apart from the target list.
    private struct Settings: Equatable {
        let holds: PageHolds
        let restsOnProbes: Bool
        let appliesOwnHolds: Bool
        let requiredLevel: UInt32
    }

    /// Makes the outages due whose inputs `round` has changed.
    ///
    /// - Parameters:
    ///   - targetSet: the target set after the round.
    ///   - expired: the targets whose maintenance has expired with this round.
    mutating func wake(for round: HealthRound, expired: [TargetID], in targetSet: TargetSet) {
        let present: Settings? = round.outages.map {
            Settings(
                holds: $0.holds, restsOnProbes: $0.restsOnProbes, appliesOwnHolds: $0.appliesOwnHolds,
                requiredLevel: targetSet.requiredLevel)
        }
        let part: TargetSetRound = round.targetSet ?? TargetSetRound()
        let changesList: Bool = part.change?.changesTargets == true
        let hasGap: Bool = round.unwatched != nil || part.isBlind != nil
        guard let outages = round.outages, present == settings, !changesList, !hasGap else {
            self = PageSchedule()
            settings = present
            return
        }
        let ofRows: [TargetID] = part.verdicts.map(\.target) + part.dataLost + part.dataRegained
        let ofMaintenance: [TargetID] = (part.change?.maintained.map(\.target) ?? []) + expired
        for target in ofRows + ofMaintenance + outages.notes.map(\.target) + outages.responded + outages.independent {
            idleUntil = 0
            if !dueAt.isEmpty, let position = targetSet.position(of: target) { dueAt[position] = 0 }
        }
    }

    func isIdle(at time: ClusterTime) -> Bool { time.milliseconds < idleUntil }

    /// Skips the due outages until the next round that changes something.
    mutating func idle() { idleUntil = .max }

    /// Whether the rule has to run for the outage at `position`, because that target or one of its ancestors is due.
    func isDue(_ position: Int, in targetSet: TargetSet, at time: ClusterTime) -> Bool {
        guard !dueAt.isEmpty else { return true }
        var next: Int = position
        for _ in 0..<Self.longestChain {
            guard dueAt[next] > time.milliseconds else { return true }
            guard let parent = targetSet.dependencies.parent(of: next) else { return false }
            next = parent
        }
        return true
    }

    /// Records that the rule has run for all due outages.
    ///
    /// - Parameter rests: the position of each of those outages, and the time from which it is due again.
    mutating func record(_ rests: [(position: Int, until: UInt64)], in targetSet: TargetSet, at time: ClusterTime) {
        // A due target without an outage has only made its dependents due.
        let now: UInt64 = time.milliseconds
        dueAt = dueAt.isEmpty ? Array(repeating: .max, count: targetSet.rows.count) : dueAt.map { $0 <= now ? .max : $0 }
        for (position, until) in rests { dueAt[position] = until }
        idleUntil = dueAt.min() ?? .max
    }
}

extension PageSchedule: Equatable {
    /// Views that differ only in their schedules make the same decisions, so a schedule is no part of a view's value.
    static func == (one: PageSchedule, other: PageSchedule) -> Bool { true }
}

/// Compares the present time with deadlines, and remembers the earliest one that is still ahead.
struct Deadlines {
    let time: ClusterTime
    /// The cluster time in milliseconds at which the result of one of the comparisons first changes.
    private(set) var next: UInt64 = .max

    init(at time: ClusterTime) { self.time = time }

    /// Whether less than `milliseconds` have passed since `start`.
    mutating func isWithin(_ milliseconds: UInt64, of start: ClusterTime) -> Bool {
        guard time.millisecondsSince(start) < milliseconds else { return false }
        next = min(next, start.milliseconds &+ milliseconds)
        return true
    }

    /// Whether all comparisons have the same results at `later`.
    func lasts(until later: ClusterTime) -> Bool { later >= time && later.milliseconds < next }

    /// Notes that the result can change at any time.
    mutating func expire() { next = 0 }
}
