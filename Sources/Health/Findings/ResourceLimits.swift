public import ClusterHealth
import StatusDocuments

/// The thresholds below which a member's disk or memory counts as low. A threshold of 0 turns its check off.
public struct ResourceLimits: Equatable, Sendable {
    /// The store's disk is low when its free space is below both `diskPercent` and `diskMebibytes`.
    public var diskPercent: Int = 0
    public var diskMebibytes: Int = 0
    public var memoryPercent: Int = 0

    /// With at least this many free inodes, the disk never counts as out of inodes, whatever the percentage. A node needs only a few files.
    private static let ampleInodes: UInt64 = 10_000
    private static let smallestPoolBytes: UInt64 = 1 << 30

    public init() {}

    public func findings(in resources: HealthSample.Resources, _ headroom: Headroom = Headroom(), of member: String) -> [Finding] {
        (resources.filesystems.map { finding(about: $0, headroom, of: member) } + [memoryFinding(resources, headroom, of: member)])
            .compactMap(\.self)
    }

    /// Whether the disk would still not be low with `bytes` more on it.
    public func hasRoom(for bytes: UInt64, on disk: HealthSample.Filesystem, isPooled: Bool) -> Bool {
        var fuller: HealthSample.Filesystem = disk
        fuller.availableBytes -= min(bytes, disk.availableBytes)
        return fuller.availableBytes > 0 && !isLow(fuller, isPooled: isPooled)
    }

    private func finding(about disk: HealthSample.Filesystem, _ headroom: Headroom, of member: String) -> Finding? {
        if isLow(disk, isPooled: headroom.isPooled) {
            let isSmallPool: Bool = headroom.isPooled && disk.sizeBytes < Self.smallestPoolBytes
            let limit: String = "\(diskPercent) % " + (isSmallPool ? "of 1 GiB" : "and \(Words.number(diskMebibytes)) MiB")
            return Finding(.diskLow, of: member, cause: "\(disk.mountpoint) has less than \(limit) free")
        }
        guard diskMebibytes > 0, headroom.inodes.isUnder(percent: diskPercent), headroom.inodes.available < Self.ampleInodes else {
            return nil
        }
        return Finding(
            .diskLow, of: member, names: ["inodes"], cause: "\(disk.mountpoint) has less than \(diskPercent) % of its inodes free")
    }

    private func isLow(_ disk: HealthSample.Filesystem, isPooled: Bool) -> Bool {
        // Assume a minimum size for a pooled filesystem. It reports the size of its own data plus the pool's free space, so with little
        // data it would show a high percentage of free space until the pool is full. Checking only `diskMebibytes` is no solution, because
        // a ZFS dataset with a small quota would always be below that limit.
        let size: UInt64 = max(disk.sizeBytes, isPooled ? Self.smallestPoolBytes : 0)
        let space: Headroom.Supply = Headroom.Supply(available: disk.availableBytes, total: size)
        return space.isUnder(percent: diskPercent) && disk.availableBytes >> 20 < diskMebibytes
    }

    private func memoryFinding(_ resources: HealthSample.Resources, _ headroom: Headroom, of member: String) -> Finding? {
        if let tight = headroom.cgroups.first(where: { $0.isUnder(percent: memoryPercent) }) {
            let cause: String =
                "Less than \(memoryPercent) % of the memory limit of \(Words.number(Int(tight.total >> 20))) MiB is available"
            return Finding(.memoryLow, of: member, names: ["container or cgroup"], cause: cause)
        }
        guard let free = resources.memoryAvailableBytes, let all = resources.memoryTotalBytes else { return nil }
        let memory: Headroom.Supply = Headroom.Supply(available: free + headroom.droppableBytes, total: all)
        return memory.isUnder(percent: memoryPercent) ? Finding(.memoryLow, of: member) : nil
    }
}
