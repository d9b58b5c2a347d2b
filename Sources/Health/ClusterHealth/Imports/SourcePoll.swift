public import RaftCore

/// The result of one node's request to a source.
public struct SourcePoll: Equatable, Sendable {
    /// The source's URL, without credentials.
    public var source: String
    /// The time until this node's next poll.
    public var interval: Duration
    public var result: Result
    /// Whether the list may lack targets that still exist.
    public var isPartial: Bool

    public enum Result: Equatable, Sendable {
        /// The poll returned a list, in which each target has its job in `Target.source`. An empty list counts as a failure.
        case listed(TargetList)
        /// The poll failed. The error text is replicated, so it must contain no secrets.
        case failed(String)
    }

    public init(source: String, interval: Duration, result: Result, isPartial: Bool = false) {
        self.isPartial = isPartial
        self.source = source
        self.interval = interval
        self.result = result
    }
}

/// What a node tells the leader about a poll: only the differences from its own copy of the target set.
///
/// The node's copy of the target set may be outdated. Even then, all that the report says about the polled list is true. The report may
/// only lack some differences, and a later poll reports them.
public struct SourceReport: Equatable, Sendable {
    public var source: String
    public var node: NodeID
    public var intervalMilliseconds: UInt32
    /// Why the poll failed, or nil if it succeeded.
    public var failure: String?
    /// Targets that are new or have changed.
    public var listed = TargetList([])
    /// The targets that are missing from the list although their job is still in it, sorted by ID.
    public var missing: [TargetID] = []
    /// The targets whose whole job is missing from the list, sorted by ID.
    public var missingWithJob: [TargetID] = []
    /// How many targets were left out because their names are taken.
    public var skipped: UInt32 = 0

    public static let maximumFailureBytes = 512

    public init(source: String, node: NodeID, intervalMilliseconds: UInt32) {
        self.source = source
        self.node = node
        self.intervalMilliseconds = intervalMilliseconds
    }

    /// - Complexity: O(n log n)
    public init(_ poll: SourcePoll, by node: NodeID, targetSet: TargetSet, members: Membership?) {
        self.init(source: poll.source, node: node, intervalMilliseconds: UInt32(clamping: poll.interval.wholeNanoseconds / 1_000_000))
        switch poll.result {
        case .failed(let reason): failure = reason.printableASCII(limit: SourceReport.maximumFailureBytes)
        case .listed(let list) where list.targets.isEmpty: failure = "it lists no targets to import"
        case .listed(let list) where !list.isWithinLimits:
            failure = "its list exceeds \(TargetList.maximumTargets) targets or \(TargetList.maximumBytes) bytes of text"
        case .listed(let list): compare(list, with: targetSet, members, isPartial: poll.isPartial)
        }
        if poll.isPartial {
            missing = []
            missingWithJob = []
        }
    }

    private mutating func compare(_ list: TargetList, with targetSet: TargetSet, _ members: Membership?, isPartial: Bool) {
        let bit = targetSet.source(named: source)?.bit ?? 0
        var rule = ImportRule(targetSet, members: members, bit: bit)
        var isListed = targetSet.rows.map { _ in false }
        var changed: [Target] = []
        var new: [Target] = []
        for entry in list.targets {
            switch rule.relation(for: entry) {
            case .inFiles: break
            case .new: new.append(entry)
            case .known(let position, let update):
                isListed[position] = true
                guard update != nil || targetSet.rows[position].listing.current & bit == 0 else { continue }
                var named: Target = entry
                named.name = targetSet.targets[position].name
                changed.append(named)
            }
        }
        // The leader decides the names. These only propose which entry is the first, and keep the report's names distinct.
        for var entry in new {
            let owner: String = entry.owner
            func isLeaving(_ position: Int) -> Bool {
                let isLacking: Bool = !isListed[position] && targetSet.rows[position].listing.sources == bit && bit != 0
                return isLacking && (!isPartial || targetSet.targets[position].owner == owner)
            }
            guard let name = rule.takeName(for: entry, mayBePlain: entry.name == entry.unqualifiedName, isLeaving: isLeaving) else {
                skipped += 1
                continue
            }
            entry.name = name
            changed.append(entry)
        }
        listed = TargetList(changed)
        let absent = targetSet.rows.indices.filter { !isListed[$0] && targetSet.rows[$0].listing.sources & bit != 0 }
        let jobs = absent.isEmpty ? [] : list.targets.map(\.source).sorted()
        for position in absent {
            let id = targetSet.rows[position].id
            if jobs.position(of: targetSet.targets[position].source) == nil { missingWithJob.append(id) } else { missing.append(id) }
        }
    }
}
