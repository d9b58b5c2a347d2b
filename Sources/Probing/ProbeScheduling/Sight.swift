import ClusterHealth
import RaftCore

/// How many of the targets of one `ProberSet` respond to this prober. Sets may lie on different networks, so each is counted apart.
struct Sight: Sendable {
    /// Nil for all voters.
    let set: ProberSet?
    private var count: Int = 0
    /// Targets with a result, and those among them whose machine answered the last probe in any way.
    private(set) var withResult: Int = 0
    private(set) var seen: Int = 0
    private(set) var isBlind: Bool = false
    /// The last time at which `isIsolated` held.
    var isolatedUntil: MonotonicInstant?

    /// With fewer targets, a place that reaches none of them can still judge.
    private static let fewTargets: Int = 10

    /// One without targets yet.
    ///
    /// - Parameter former: those of the previous list.
    init(of set: ProberSet?, after former: [Sight]) {
        self.set = set
        guard let known = former.first(where: { $0.set?.voters == set?.voters && $0.set?.fewest == set?.fewest }) else { return }
        (isBlind, isolatedUntil) = (known.isBlind, known.isolatedUntil)
    }

    var isIsolated: Bool { ProberReach.isIsolated(reached: seen, missed: withResult - seen) }

    /// Greater for a set of more probers, whose targets are less likely to be private.
    var width: Int { count == 0 ? 0 : set?.voters.count ?? .max }

    /// - Parameter isSeen: nil without a result.
    mutating func add(isSeen: Bool?) {
        count += 1
        if let isSeen { record(isSeen: isSeen, was: nil) }
    }

    mutating func record(isSeen: Bool, was former: Bool?) {
        if former == nil { withResult += 1 }
        seen += (isSeen ? 1 : 0) - (former == true ? 1 : 0)
    }

    /// - Returns: whether a blindness has ended.
    mutating func update() -> Bool {
        let wasBlind: Bool = isBlind
        isBlind = withResult >= Sight.fewTargets && withResult >= count / 2 && seen < (withResult + 9) / 10
        return wasBlind && !isBlind
    }
}
