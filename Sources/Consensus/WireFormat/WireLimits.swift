/// The upper limits for everything that is decoded from other nodes or from the store.
public enum WireLimits {
    /// The maximum size of one frame between nodes.
    public static let frameBytes = 16 << 20
    /// The maximum size of one entry's command, and of one stored row's content.
    public static let commandBytes = 15 << 20
    /// The maximum size of one snapshot.
    public static let snapshotBytes = 1 << 30
    /// The maximum number of entries in one append.
    public static let appendEntries = 65_536
    /// The maximum length in UTF-8 bytes of a cluster's or member's name, a version or a reason.
    public static let nameBytes = 256
    /// The maximum length in UTF-8 bytes of a `host:port` address.
    public static let addressBytes = 512
    /// The maximum length in UTF-8 bytes of a URL, a mount point or a rejection's text.
    public static let textBytes = 4_096
    /// The maximum `HealthSample.size` of a sample that a member sends. It does not apply to samples in the log, which every node must be
    /// able to read.
    public static let sampleBytes = 64 << 10
    /// The maximum size of the unknown fields in one membership, or in one of its members.
    public static let extraBytes = 4_096
    /// The maximum number of nodes in a membership.
    public static let nodes = 1_024
    /// The maximum number of members in one round or report, including members without a Raft log (`MemberKind.agent`).
    public static let members = 65_536
    /// The maximum number of labels of one target.
    public static let targetLabels = 64
    /// The maximum number of file systems, or of reasons for being degraded, in one sample.
    public static let sampleItems = 1_024
    /// The highest allowed term, log index or counter. A higher value can only come from corruption. The limit also ensures that
    /// incrementing a value cannot overflow.
    public static let counter: UInt64 = 1 << 62
}
