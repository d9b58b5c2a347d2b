public import RaftCore

/// The store's single row of metadata. It says which node owns the store, holds Raft's hard state, and records where the log must start and
/// end.
public struct StateRow: Equatable, Sendable {
    /// The version of the store's layout.
    public var format: UInt32
    public var clusterName: String
    public var memberName: String
    /// The node's ID, which was chosen when the store was created.
    public var incarnation: NodeID
    /// The cluster ID of the last stored configuration, or nil before the first.
    public var clusterID: ClusterID?
    public var hardState: HardState
    /// The position before the first row of the log.
    public var start: LogEnd
    /// The last row of the log; equals `start` when there is none.
    public var end: LogEnd
    /// The stored snapshot; nil before the first. Always nil in the first format.
    public var snapshot: SnapshotMark?
    /// How often the store was opened for use.
    public var openings: UInt64

    /// The version of the layout that a new store has.
    public static let currentFormat: UInt32 = 2

    /// The format of a store whose log or snapshot has targets. Its layout is the same as in `currentFormat`. The higher number only keeps
    /// versions without support for targets from opening the store, because they would drop the targets from the view.
    public static let formatWithTargets: UInt32 = 3

    /// The format of a store whose log or snapshot needs `FeatureLevel.modules`.
    public static let formatWithModules: UInt32 = 4

    /// The format of a store whose log or snapshot needs `FeatureLevel.plans`.
    public static let formatWithPlans: UInt32 = 5

    /// The format of a store whose log or snapshot needs `FeatureLevel.probers`.
    public static let formatWithProbers: UInt32 = 6

    /// The format of a store whose log or snapshot needs `FeatureLevel.checks`.
    public static let formatWithChecks: UInt32 = 7

    /// The format of a store whose log or snapshot needs `FeatureLevel.requests`.
    public static let formatWithRequests: UInt32 = 8

    /// The newest format that this program reads.
    public static let latestFormat = formatWithRequests

    /// The first format, which had no snapshots. Such a store is upgraded to the current format when it is opened.
    public static let formatWithoutSnapshots: UInt32 = 1

    /// The state row of a new store with an empty log.
    ///
    /// - Parameter incarnation: a random ID that no store has had before.
    public init(clusterName: String, memberName: String, incarnation: NodeID) {
        format = StateRow.currentFormat
        self.clusterName = clusterName
        self.memberName = memberName
        self.incarnation = incarnation
        hardState = HardState()
        start = .origin(of: incarnation)
        end = start
        openings = 0
    }

    /// The checksum to store beside these values.
    public var checksum: UInt64 {
        var checksum = WordChecksum(purpose: 3)
        checksum.add(UInt64(format))
        checksum.add(Array(clusterName.utf8))
        checksum.add(Array(memberName.utf8))
        checksum.add(incarnation.rawValue)
        checksum.add(clusterID == nil ? 0 : 1)
        checksum.add(clusterID?.high ?? 0)
        checksum.add(clusterID?.low ?? 0)
        checksum.add(hardState.term.rawValue)
        checksum.add(hardState.votedFor == nil ? 0 : 1)
        checksum.add(hardState.votedFor?.rawValue ?? 0)
        for end in [start, end] {
            checksum.add(end.index.rawValue)
            checksum.add(end.term.rawValue)
            checksum.add(end.chain.rawValue)
        }
        checksum.add(openings)
        if format > StateRow.formatWithoutSnapshots {
            checksum.add(snapshot == nil ? 0 : 1)
            checksum.add(snapshot?.position.index.rawValue ?? 0)
            checksum.add(snapshot?.position.term.rawValue ?? 0)
            checksum.add(snapshot?.bytes ?? 0)
            checksum.add(snapshot?.chain.rawValue ?? 0)
        }
        return checksum.value
    }

    /// Validates a state row that was read from the store, including its stored checksum.
    ///
    /// - Throws: `WireFormatError.checksum`, `.newerFormat`, or `.outOfRange` for an impossible format or impossible positions.
    public func check(checksum stored: UInt64) throws(WireFormatError) {
        guard stored == checksum else { throw .checksum(row: .state) }
        guard format <= StateRow.latestFormat else { throw .newerFormat(found: format, supported: StateRow.latestFormat) }
        guard format > 0 else { throw .outOfRange(field: "state row.format", value: UInt64(format)) }
        guard end.index >= start.index else { throw .outOfRange(field: "state row.end", value: end.index.rawValue) }
        if let snapshot, snapshot.bytes > UInt64(WireLimits.snapshotBytes) {
            throw .outOfRange(field: "state row.snapshot_bytes", value: snapshot.bytes)
        }
        // The log must start at or before the snapshot's index, and reach at least that far. Without a snapshot, it starts at the first
        // entry.
        let covered = format == StateRow.formatWithoutSnapshots ? .zero : snapshot?.position.index ?? .zero
        guard start.index <= covered, covered <= end.index else {
            throw .outOfRange(field: "state row.start", value: start.index.rawValue)
        }
    }
}
