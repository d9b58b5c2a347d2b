import ClusterHealth
import Findings
import Foundation
import HostCollectors
import Testing

/// From the kernel's files to the finding. Sizes are in MiB.
@Suite struct ShortageTests {
    private let proc: ProcFolder
    private var limits: ResourceLimits = ResourceLimits()
    private let root: String = "22 1 0:21 / / rw shared:1 - zfs rpool/root rw\n"

    init() throws {
        proc = try ProcFolder()
        (limits.memoryPercent, limits.diskPercent, limits.diskMebibytes) = (5, 10, 1_024)
        for name in ["spl/kstat/zfs", "groups/pod/node"] {
            try FileManager.default.createDirectory(atPath: "\(proc.path)/\(name)", withIntermediateDirectories: true)
        }
    }

    private func measure() async -> ProbeRound { await ProbeRunner(folder: "/", procRoot: proc.path, timeout: .seconds(120)).measure() }

    private func lacksMemory() async -> Bool {
        let round: ProbeRound = await measure()
        return limits.findings(in: round.resources, round.headroom, of: "a").contains { $0.kind == .memoryLow }
    }

    @Test(arguments: [(2_048, false, false), (53_248, false, true), (2_048, true, true)])
    func theCacheOfZFSIsAvailableDownToItsMinimum(least: Int, isInLXC: Bool, isLow: Bool) async throws {
        try proc.write("meminfo", "MemTotal: \(64 << 20) kB\nMemAvailable: \(1 << 20) kB\n")
        try proc.write("spl/kstat/zfs/arcstats", "name type data\nc_min   4   \(least << 20)\nsize   4   \(52 << 30)\n")
        try proc.write("self/mountinfo", root + (isInLXC ? "9 1 0:3 /proc/meminfo /proc/meminfo rw - fuse.lxcfs lxcfs rw\n" : ""))
        #expect(await lacksMemory() == isLow)
        #expect(await measure().resources.memoryAvailableBytes == 1 << 30)
    }

    @Test(arguments: ["", "pod/", "pod/node/"], [false, true])
    func aCgroupAtItsLimitIsShortUnlessItHoldsCache(limited: String, isUnified: Bool) async throws {
        let type: String = isUnified ? "cgroup2 cgroup2 rw" : "cgroup cgroup rw,memory"
        try proc.write("self/cgroup", (isUnified ? "0:" : "4:memory") + ":/outer/pod/node\n")
        try proc.write("self/mountinfo", root + "30 22 0:26 /outer \(proc.path)/groups ro - \(type)\n")
        let (file, total): (String, String) = ("groups/\(limited)memory.", isUnified ? "" : "total_")
        try proc.write(file + (isUnified ? "current" : "usage_in_bytes"), "\(126 << 20)\n")
        let (some, none): (String, String) = ("\(128 << 20)", isUnified ? "max" : "9223372036854771712")
        for (limit, cache, isLow) in [(some, 1, true), (some, 3, false), (none, 1, false)] {
            try proc.write(file + (isUnified ? "max" : "limit_in_bytes"), limit + "\n")
            try proc.write(file + "stat", "file \(99 << 20)\n\(total)active_file \(cache << 20)\n\(total)inactive_file \(cache << 20)\n")
            #expect(await lacksMemory() == isLow)
        }
    }

    @Test(arguments: [(128, 1_024, true), (1_024, 128, true), (128, nil, true), (1_024, nil, false)], [false, true])
    func theLowestLimitOfACgroupCounts(limits: (other: Int, own: Int?, isLow: Bool), isUnified: Bool) async throws {
        let type: String = isUnified ? "cgroup2 cgroup2 rw" : "cgroup cgroup rw,memory"
        try proc.write("self/cgroup", (isUnified ? "0:" : "4:memory") + ":/\n")
        try proc.write("self/mountinfo", root + "30 22 0:26 / \(proc.path)/groups ro - \(type)\n")
        let own: String = limits.own.map { "\($0 << 20)" } ?? (isUnified ? "max" : "9223372036854771712")
        let other: Int = limits.other << 20
        let files: [(name: String, text: String)] =
            isUnified
            ? [("current", "\(126 << 20)"), ("max", own), ("high", "\(other)"), ("stat", "active_file 0")]
            : [
                ("usage_in_bytes", "\(126 << 20)"), ("limit_in_bytes", own),
                ("stat", "hierarchical_memory_limit \(other)\ntotal_active_file 0"),
            ]
        for file in files { try proc.write("groups/memory." + file.name, file.text + "\n") }
        #expect(await lacksMemory() == limits.isLow)
    }

    @Test func damagedFilesCostNoMeasurement() async throws {
        let pieces: [String] = ["0", "7", "\(UInt64.max)", "\((1 << 60) - 1)", "\n", " ", ":", "/..", "-1", ""]
        let starts: [(String, String)] = [
            ("self/cgroup", "0::/"), ("groups/memory.max", ""), ("groups/memory.current", ""), ("groups/memory.stat", "active_file "),
            ("spl/kstat/zfs/arcstats", "c_min 4 9\nsize 4 "),
        ]
        try proc.write("self/mountinfo", root + "30 22 0:26 / \(proc.path)/groups ro - cgroup2 cgroup2 rw\n")
        var state: UInt64 = 1
        for _ in 0..<100 {
            for (name, start) in starts {
                state = state &* 6_364_136_223_846_793_005 &+ 1
                try proc.write(name, start + pieces[Int(state >> 33) % pieces.count] + pieces[Int(state >> 48) % pieces.count])
            }
            let round: ProbeRound = await measure()
            #expect(round.resources.memoryTotalBytes != nil && round.headroom.cgroups.allSatisfy { $0.available <= $0.total })
        }
    }

    @Test(arguments: [(45, 40, true), (512, 500, false)]) func aDatasetIsLowWithItsPool(size: Int, free: Int, isLow: Bool) async throws {
        try proc.write("self/mountinfo", root)
        let headroom: Headroom = await measure().headroom
        #expect(limits.findings(in: disk(size, free: free), headroom, of: "a").isEmpty != isLow)
        #expect(limits.findings(in: disk(size, free: free), of: "a").isEmpty)
    }

    @Test(arguments: [(0, 1_000, true), (100, 1_000, false), (10_000, 1_000_000, false), (0, 0, false)])
    func aDiskIsLowWithoutInodes(free: Int, total: Int, isLow: Bool) {
        var headroom: Headroom = Headroom()
        headroom.inodes = Headroom.Supply(available: UInt64(free), total: UInt64(total))
        #expect(limits.findings(in: disk(100, free: 90), headroom, of: "a").isEmpty != isLow)
    }

    private func disk(_ size: Int, free: Int) -> HealthSample.Resources {
        var resources: HealthSample.Resources = HealthSample.Resources()
        resources.filesystems = [
            HealthSample.Filesystem(mountpoint: "/", sizeBytes: UInt64(size << 20), availableBytes: UInt64(free << 20))
        ]
        return resources
    }
}
