public import RaftCore

/// A Prometheus server from which targets are imported, as a part of the replicated view.
public struct TargetSource: Equatable, Sendable {
    /// The server's URL, without credentials.
    public var name: String
    /// The number of the source's bit in `TargetListing.sources`. It is less than `maximumCount`.
    public var slot: UInt8
    /// The node whose polls of this source are applied. One node is chosen because nodes may derive different lists from the same source,
    /// for example while their module files differ.
    public var reporter: NodeID
    /// The time between two polls by the reporter.
    public var intervalMilliseconds: UInt32
    /// Why the source became stale (`isStale`). Nil while it is not stale.
    public var failure: String?
    /// When the source was added, became stale or recovered.
    public var since: WallTime
    /// How many of the source's targets are left out, because the target set is full or their names are taken.
    public var skipped: UInt32 = 0
    /// When a poll last increased `TargetListing.missedPolls` of a missing target.
    public var countedAt: ClusterTime?

    public static let maximumCount = UInt8.bitWidth

    public init(name: String, slot: UInt8, reporter: NodeID, intervalMilliseconds: UInt32, since: WallTime) {
        self.name = name
        self.slot = slot
        self.reporter = reporter
        self.intervalMilliseconds = intervalMilliseconds
        self.since = since
    }

    /// Whether no node gets a list from the source. Its last good list stays active.
    public var isStale: Bool { failure != nil }

    var bit: UInt8 { 1 << slot }
    var interval: Duration { .milliseconds(intervalMilliseconds) }
}

/// Which sources list a target.
public struct TargetListing: Equatable, Sendable {
    /// A bit mask of the sources that list the target, which is 0 for a target from the files. A missing target keeps the bit of the last
    /// source that listed it.
    public var sources: UInt8
    /// Since when no source has listed the target. Nil while a source lists it.
    public var missingSince: ClusterTime?
    /// How many successful polls have listed the target's job, but not the target. Polls in quick succession count as one.
    public var missedPolls: UInt8

    /// After how many missed polls a target is removed.
    static let pollsUntilRemoval: UInt8 = 3
    /// How long targets are kept after their whole job has vanished from the source. Service discovery may be slow after a restart of
    /// Prometheus.
    static let missingJobMilliseconds: UInt64 = 600_000

    public init(sources: UInt8 = 0, missingSince: ClusterTime? = nil, missedPolls: UInt8 = 0) {
        self.sources = sources
        self.missingSince = missingSince
        self.missedPolls = missedPolls
    }

    /// The sources whose last good list has the target.
    var current: UInt8 { missingSince == nil ? sources : 0 }
}

extension TargetSet {
    /// How many targets the source lists (`listed`), and how many it has stopped listing but are not yet removed (`missing`).
    ///
    /// - Complexity: O(targets)
    public func count(of source: TargetSource) -> (listed: Int, missing: Int) {
        let listed = rows.count { $0.listing.current & source.bit != 0 }
        return (listed, rows.count { $0.listing.sources & source.bit != 0 } - listed)
    }

    func source(named name: String) -> TargetSource? { sources.first { $0.name == name } }
}
