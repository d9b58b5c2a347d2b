/// The ancestor whose outage holds back a target's page.
public struct AwaitedParent: Equatable, Sendable {
    /// The ancestor's position in the target set.
    public let position: Int
    public let isInMaintenance: Bool
}

// How the outages of targets depend on each other.
extension OpenOutages {
    /// For each item of `targets`, the positions of the targets whose pages are held back by that item's outage. These targets
    /// depend on the item directly or indirectly.
    public func waiting(in targetSet: TargetSet) -> [[Int]] {
        var waiting: [[Int]] = targets.map { _ in [] }
        var roots: [Int] = Array(targets.indices)
        for index in parentsFirst(in: targetSet) where targets[index].details.isCovered && targets[index].details.wait == .dependency {
            guard let parent = targetSet.dependencies.parent(of: targets[index].position).flatMap(self.index(of:)) else { continue }
            roots[index] = roots[parent]
            waiting[roots[parent]].append(targets[index].position)
        }
        return waiting
    }

    /// The topmost ancestor that is down and holds back the target's page. Nil if the parent has just recovered, or is still being probed.
    public func awaitedParent(of position: Int, in view: ClusterHealthView) -> AwaitedParent? {
        var top: Int = position
        while let outage = details(at: top), outage.wait == .dependency, outage.isBehind || outage.isCovered,
            let parent = view.targetSet.dependencies.parent(of: top), view.targetSet.isDown(at: parent)
        {
            top = parent
        }
        guard top != position, let time = view.clusterTime else { return nil }
        return AwaitedParent(position: top, isInMaintenance: view.targetSet.maintenance(of: view.targetSet.rows[top].id, at: time) != nil)
    }

    func parentsFirst(in targetSet: TargetSet) -> [Int] {
        guard !targetSet.dependencies.isEmpty else { return Array(targets.indices) }
        let depths: [Int] = targets.map { targetSet.dependencies.depth(of: $0.position) }
        return targets.indices.sorted { (depths[$0], $0) < (depths[$1], $1) }
    }

    /// The state of a target's parent, as `PageRule` needs it. Call this only after the rule has run for the parent's outage.
    func parent(of item: Item, in view: ClusterHealthView, _ rule: PageRule, _ ownHolds: OwnHolds) -> PageRule.Parent {
        let targetSet: TargetSet = view.targetSet
        guard let position = targetSet.dependencies.parent(of: item.position), targetSet.targets[position].isCritical else { return .none }
        guard targetSet.isDown(at: position) else { return .notDown }
        guard targetSet.maintenance(of: targetSet.rows[position].id, at: rule.time) == nil else {
            return rule.restsOnProbes ? .covers : .none
        }
        guard let parent = details(at: position, in: view) else { return .notDown }
        if !rule.restsOnProbes, item.details.verdictAt.millisecondsSince(parent.verdictAt) > PageRule.dependentMilliseconds { return .none }
        if parent.page != nil || parent.isCovered { return .covers }
        // The parent's wait can last for its whole hold while nobody is paged, so a target with a much shorter hold does not share it.
        if ownHolds.doesParent(position, outlast: item.position, usual: rule.holds) { return .down }
        return rule.restsOnProbes && parent.wait == .dependency ? .waits : .down
    }
}
