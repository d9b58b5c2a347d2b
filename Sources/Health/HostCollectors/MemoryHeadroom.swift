import Findings

/// Measures what `/proc/meminfo` leaves out: cgroup limits and the ZFS cache. Most machines lack some of the files, so an unreadable file
/// is not an error.
enum MemoryHeadroom {
    /// Sources: the kernel's admin-guide/cgroup-v2 and admin-guide/cgroup-v1/memory.
    private struct Version {
        /// The files with the memory limits. `memory.high` counts as a limit, because above it the kernel throttles a process until it
        /// hardly runs.
        let limits: [String]
        let usage: String
        /// The keys in `memory.stat` for the memory that the kernel can reclaim. `file` and `cache` are not used, because they include
        /// tmpfs, which it cannot reclaim.
        let caches: [String]
        /// The file with the kernel's own memory usage, all of which is treated as reclaimable. Cgroup version 1 does not say how much of
        /// that memory is cache. But when the usage is large, it consists mostly of cached directory entries.
        var kernelUsage: String?

        static let one: Version = Version(
            limits: ["memory.limit_in_bytes"], usage: "memory.usage_in_bytes", caches: ["total_active_file", "total_inactive_file"],
            kernelUsage: "memory.kmem.usage_in_bytes")
        static let two: Version = Version(
            limits: ["memory.max", "memory.high"], usage: "memory.current", caches: ["active_file", "inactive_file", "slab_reclaimable"])
    }

    /// Values of this size or more are ignored, because cgroup version 1 reports "no limit" as a huge number. Sums of smaller values cannot
    /// overflow.
    private static let maximumBytes: UInt64 = 1 << 60
    private static let maximumDepth: Int = 32

    static func measure(procRoot: String) -> Headroom {
        var headroom: Headroom = Headroom()
        let cache: ProcFile? = file(procRoot + "/spl/kstat/zfs/arcstats")
        let groups: ProcFile? = file(procRoot + "/self/cgroup")
        guard cache != nil || groups != nil, case .success(let table) = Result(catching: { try MountTable(procRoot: procRoot) }) else {
            return headroom
        }
        // With lxcfs, meminfo describes the container, so the host's ZFS cache does not count as available.
        let isContainers: Bool = table.mounts.contains { $0.type == "fuse.lxcfs" && $0.path.hasSuffix("/meminfo") }
        if !isContainers, let size = number("size", in: cache), let least = number("c_min", in: cache) {
            headroom.droppableBytes = size - min(size, least)
        }
        headroom.cgroups = (groups?.lines ?? []).flatMap { supplies(of: String(decoding: $0, as: UTF8.self), table) }
        return headroom
    }

    /// The available memory of a cgroup and of each of its ancestors. Cgroups that have no limit, or are not mounted, are left out.
    ///
    /// - Parameter line: a line of `/proc/self/cgroup`, as `ID:CONTROLLERS:PATH`. Version 2 lists no controllers.
    private static func supplies(of line: String, _ table: MountTable) -> [Headroom.Supply] {
        let parts: [Substring] = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, parts[1].isEmpty || parts[1].split(separator: ",").contains("memory") else { return [] }
        let isUnified: Bool = parts[1].isEmpty
        let names: [Substring] = parts[2].split(separator: "/")
        let mount: MountTable.Mount? = table.mounts.last { mount in
            let hasMemory: Bool = isUnified ? mount.type == "cgroup2" : mount.type == "cgroup" && mount.options.contains("memory")
            return hasMemory && names.starts(with: mount.root.split(separator: "/"))
        }
        guard let mount, !names.contains("..") else { return [] }
        let below: ArraySlice<Substring> = names.dropFirst(mount.root.split(separator: "/").count).prefix(maximumDepth)
        return (0...below.count).reversed().compactMap { depth in
            supply(in: mount.path + "/" + below.prefix(depth).joined(separator: "/") + "/", isUnified ? .two : .one)
        }
    }

    private static func supply(in directory: String, _ version: Version) -> Headroom.Supply? {
        func value(_ name: String) -> UInt64? { bytes(file(directory + name)?.lines.first) }
        guard let usage = value(version.usage), let stat = file(directory + "memory.stat") else { return nil }
        // Version 1 also reports the limit of the ancestor cgroups, which a container cannot see directly.
        guard let limit = (version.limits.map(value) + [number("hierarchical_memory_limit", in: stat)]).compactMap(\.self).min() else {
            return nil
        }
        let caches: [UInt64] = version.caches.compactMap { number($0, in: stat) }
        guard !caches.isEmpty else { return nil }
        let droppable: UInt64 = caches.reduce(version.kernelUsage.flatMap(value) ?? 0, +)
        let held: UInt64 = usage - min(usage, droppable)
        return Headroom.Supply(available: limit - min(limit, held), total: limit)
    }

    private static func file(_ path: String) -> ProcFile? {
        guard case .success(let file) = Result(catching: { try ProcFile(path) }) else { return nil }
        return file
    }

    /// The last field of the line with this key.
    private static func number(_ key: String, in file: ProcFile?) -> UInt64? {
        guard let file, case .success(let rest) = Result(catching: { try file.line(startingWith: key) }) else { return nil }
        return bytes(fields(rest).last)
    }

    private static func bytes(_ field: ArraySlice<UInt8>?) -> UInt64? { field.flatMap(decimal).flatMap { $0 < maximumBytes ? $0 : nil } }
}
