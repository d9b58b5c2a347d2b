/// The core's timing and bounds.
public struct RaftConfiguration: Equatable, Sendable {
    /// How often a leader sends heartbeats.
    public let heartbeatInterval: Duration
    /// How long a follower must hear no leader before it campaigns. The actual wait is usually between one and two times this duration. The
    /// wait is longer on slow links, and shorter at a start or after a leader's crash.
    public let electionTimeout: Duration
    public let limits: Limits

    /// The limits on the sizes of messages, queues, the log and snapshots.
    public struct Limits: Equatable, Sendable {
        /// The maximum size of one command.
        public var entryBytes = 15 << 20
        /// The maximum size of the entries in one append. A single larger entry is sent in an append of its own.
        public var appendBytes = 1 << 20
        /// The maximum number of entries in one append.
        public var appendEntries = 1_024
        /// The maximum number of unacknowledged appends to one peer.
        public var inflightMessages = 64
        /// No further entries are sent to a peer while this many bytes of entries are unacknowledged.
        public var inflightBytes = 8 << 20
        /// The maximum size of all entries that are proposed and not yet committed.
        public var uncommittedBytes = 32 << 20
        /// A snapshot is due once this many entries have been applied since the last one.
        public var compactEntries = 10_000
        /// A snapshot is also due once the entries in memory reach this size, provided that more than a quarter of `tailEntries` entries
        /// have been applied since the last snapshot.
        public var compactBytes = 64 << 20
        /// How many of the entries that a snapshot covers stay in the log. A follower that is slightly behind can catch up from this tail,
        /// and needs no snapshot.
        public var tailEntries = 2_000
        /// The maximum total size of the entries kept under `tailEntries`. A leader may keep more while it sends an older snapshot to a
        /// peer.
        public var tailBytes = 16 << 20
        /// The maximum size of a snapshot. A larger one is neither stored nor accepted from a leader.
        public var snapshotBytes = 512 << 20
        /// The size of one snapshot chunk. This size and `snapshotChunksInFlight` limit how long a heartbeat waits behind chunks on a slow
        /// link. With the defaults, the wait is about a quarter of a second at 10 Mbit/s.
        public var snapshotChunkBytes = 64 << 10
        /// The maximum number of unacknowledged chunks to one peer.
        public var snapshotChunksInFlight = 4
        /// How many entries a learner may be behind and still be promoted.
        public var promotionLagEntries = 64

        public init() {}
    }

    /// - Throws: `RaftConfigurationError` when a value would make elections or replication impossible.
    public init(heartbeatInterval: Duration, electionTimeout: Duration, limits: Limits = Limits()) throws(RaftConfigurationError) {
        guard heartbeatInterval >= .milliseconds(1) else { throw .heartbeatIntervalTooShort(heartbeatInterval) }
        guard electionTimeout >= heartbeatInterval * 2 else {
            throw .electionTimeoutTooShort(electionTimeout, heartbeatInterval: heartbeatInterval)
        }
        guard electionTimeout <= .seconds(3_600) else { throw .electionTimeoutTooLong(electionTimeout) }
        let smallest =
            [
                limits.entryBytes, limits.appendBytes, limits.appendEntries, limits.inflightMessages, limits.inflightBytes,
                limits.compactEntries, limits.compactBytes, limits.snapshotBytes, limits.snapshotChunkBytes, limits.snapshotChunksInFlight,
            ].min() ?? 0
        guard smallest > 0, min(limits.tailEntries, limits.tailBytes, limits.promotionLagEntries) >= 0,
            limits.uncommittedBytes >= limits.entryBytes
        else { throw .limitTooSmall }
        self.heartbeatInterval = heartbeatInterval
        self.electionTimeout = electionTimeout
        self.limits = limits
    }
}

/// What is wrong with a `RaftConfiguration`.
public enum RaftConfigurationError: Error, Equatable, Sendable {
    /// The heartbeat interval is below 1 ms.
    case heartbeatIntervalTooShort(Duration)
    /// The election timeout is below twice the heartbeat interval.
    case electionTimeoutTooShort(Duration, heartbeatInterval: Duration)
    /// The election timeout is above an hour.
    case electionTimeoutTooLong(Duration)
    /// A limit is below its minimum, or `uncommittedBytes` is smaller than `entryBytes`.
    case limitTooSmall
}
