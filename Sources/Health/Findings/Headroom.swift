/// What decides about a shortage, beside the figures that a sample exports. It stays on its node.
public struct Headroom: Equatable, Sendable {
    /// What ZFS gives back on demand, which the kernel does not count as available.
    public var droppableBytes: UInt64 = 0
    /// In bytes, of each cgroup around this process that limits its memory.
    public var cgroups: [Supply] = []
    /// Of the store's filesystem. One without a fixed number has a total of 0.
    public var inodes: Supply = Supply(available: 0, total: 0)
    /// Whether that filesystem reports as its size only what it uses and what its pool has left.
    public var isPooled: Bool = false

    public struct Supply: Equatable, Sendable {
        public let available: UInt64
        public let total: UInt64

        public init(available: UInt64, total: UInt64) { (self.available, self.total) = (available, total) }

        func isUnder(percent: Int) -> Bool { Double(available) * 100 < Double(total) * Double(percent) }
    }

    public init() {}
}
