/// Figures about memory and disk that a `HealthSample` lacks, but that are needed to detect a shortage. They are not sent to other nodes.
public struct Headroom: Equatable, Sendable {
    /// The cache that ZFS frees on demand. The kernel does not count it as available.
    public var droppableBytes: UInt64 = 0
    /// The available and total bytes of each cgroup that limits this process's memory.
    public var cgroups: [Supply] = []
    /// The inodes of the store's filesystem. The total is 0 if the filesystem has no fixed number of inodes.
    public var inodes: Supply = Supply(available: 0, total: 0)
    /// Whether the store's filesystem is part of a pool, as with ZFS. Such a filesystem has no fixed size. It reports the size of its own
    /// data plus the pool's free space.
    public var isPooled: Bool = false

    public struct Supply: Equatable, Sendable {
        public let available: UInt64
        public let total: UInt64

        public init(available: UInt64, total: UInt64) {
            self.available = available
            self.total = total
        }

        func isUnder(percent: Int) -> Bool { Double(available) * 100 < Double(total) * Double(percent) }
    }

    public init() {}
}
