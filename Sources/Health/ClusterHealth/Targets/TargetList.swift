/// A whole list of targets, as an operator wrote it.
public struct TargetList: Equatable, Sendable {
    /// The targets, sorted by name. Each name occurs once.
    public let targets: [Target]
    /// Lists with the same targets have the same digest, regardless of their order.
    public let digest: ListDigest
    /// The least `FeatureLevel` that can hold the list.
    public let requiredLevel: UInt32
    /// The least `FeatureLevel` that can also probe each target. The list becomes active only when all members have that level. Raise it
    /// for a new kind of probe that needs no new encoding.
    public internal(set) var awaitedLevel: UInt32
    /// The sum of `Target.size`.
    public let size: Int

    /// The most targets that a list may have. One log entry holds that many with room to spare.
    public static let maximumTargets = 20_000
    /// The limit for `size`.
    public static let maximumBytes = 12 << 20
    /// The size limits for a list at `FeatureLevel.targets`. That level's encoding repeats each label for every target, with six
    /// bytes of framing, and its log entries have at most 4 MiB.
    private static let firstLevel = (textBytes: 2 << 20, entryBytes: 4 << 20, labelFraming: 6)

    /// - Parameter targets: in any order. Of two with the same name, the first one counts.
    /// - Complexity: O(n log n)
    public init(_ targets: [Target]) {
        var sorted: [Target] = []
        sorted.reserveCapacity(targets.count)
        // Break ties by position, so that the first of two targets with the same name wins.
        let order = targets.indices.sorted { one, other in
            targets[one].name == targets[other].name ? one < other : targets[one].name < targets[other].name
        }
        for position in order where sorted.last?.name != targets[position].name { sorted.append(targets[position]) }
        self.targets = sorted
        digest = ListDigest(of: sorted)
        size = sorted.reduce(0) { $0 + $1.size }
        let framed = sorted.reduce(size) { $0 + $1.labels.count * TargetList.firstLevel.labelFraming }
        let isSmall = size <= TargetList.firstLevel.textBytes && framed <= TargetList.firstLevel.entryBytes
        let plainLevel: UInt32 = isSmall && sorted.allSatisfy(\.isOfFirstLevel) ? FeatureLevel.targets : FeatureLevel.modules
        let levelWithoutChecks: UInt32 = sorted.contains { $0.proberNames != nil } ? FeatureLevel.probers : plainLevel
        requiredLevel = max(levelWithoutChecks, sorted.lazy.map(\.levelOfChecks).max() ?? 0)
        awaitedLevel = sorted.contains(where: \.isDNSLookup) ? max(requiredLevel, FeatureLevel.requests) : requiredLevel
    }

    public var isWithinLimits: Bool { targets.count <= TargetList.maximumTargets && size <= TargetList.maximumBytes }
}
