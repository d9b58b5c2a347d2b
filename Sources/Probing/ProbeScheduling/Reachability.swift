import ClusterHealth
import RaftCore

/// How many of the targets of one `ProberSet` respond to this prober. Sets may lie on different networks, so each is counted apart.
struct Reachability: Sendable {
    /// The prober set whose targets are counted here; nil for the targets that all voters probe.
    let set: ProberSet?
    private var count: Int = 0
    /// `withResult` counts the targets with a result, and `seen` those whose machine responded to the last probe in any way.
    private(set) var withResult: Int = 0
    private(set) var seen: Int = 0
    private(set) var isBlind: Bool = false
    /// The last time at which `isIsolated` held.
    var isolatedUntil: MonotonicInstant?

    /// With fewer targets than this, a prober stays ready even if it reaches none of them.
    private static let fewTargets: Int = 10

    /// Creates the counters for a prober set, with no targets yet.
    ///
    /// - Parameter former: the counts of the previous list. The one for the same set passes on `isBlind` and `isolatedUntil`.
    init(of set: ProberSet?, after former: [Reachability]) {
        self.set = set
        guard let known = former.first(where: { $0.set?.voters == set?.voters && $0.set?.fewest == set?.fewest }) else { return }
        isBlind = known.isBlind
        isolatedUntil = known.isolatedUntil
    }

    var isIsolated: Bool { ProberReach.isIsolated(reached: seen, missed: withResult - seen) }

    /// The number of probers in the set: `.max` if all voters probe, and 0 if the set has no targets. Sets are ranked by this number,
    /// because the targets of a larger set are less likely to be on a private network.
    var width: Int { count == 0 ? 0 : set?.voters.count ?? .max }

    /// Counts one more target in this set.
    ///
    /// - Parameter isSeen: whether the added target responded to its last probe; nil if it has no result.
    mutating func add(isSeen: Bool?) {
        count += 1
        if let isSeen { record(isSeen: isSeen, was: nil) }
    }

    mutating func record(isSeen: Bool, was former: Bool?) {
        if former == nil { withResult += 1 }
        seen += (isSeen ? 1 : 0) - (former == true ? 1 : 0)
    }

    /// Recomputes `isBlind`, which means that fewer than a tenth of the probed targets respond. `isBlind` is false until half of the
    /// targets, and at least `fewTargets`, have a result.
    ///
    /// - Returns: whether `isBlind` has just turned false, so that the prober no longer counts as cut off from these targets.
    mutating func update() -> Bool {
        let wasBlind: Bool = isBlind
        isBlind = withResult >= Reachability.fewTargets && withResult >= count / 2 && seen < (withResult + 9) / 10
        return wasBlind && !isBlind
    }
}
