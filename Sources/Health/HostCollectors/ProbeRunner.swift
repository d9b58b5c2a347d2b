public import ClusterHealth
public import Findings
import Synchronization

/// Measures this machine: CPU, load, memory, boot time, and the filesystem of one directory.
///
/// Each probe has its own timeout, and always reports its success and duration. A probe that still hangs from an earlier round is reported
/// as failed, and is not started again.
public final class ProbeRunner: Sendable {
    private let cpu: ProbeLane<UInt32?>
    private let load: ProbeLane<UInt64>
    private let memory: ProbeLane<(machine: ProcMemory, headroom: Headroom)>
    private let bootTime: ProbeLane<WallTime>
    private let filesystem: ProbeLane<FilesystemSpace>

    /// The probes' names, in the order of `ProbeRound.results`: the values of the metric label `probe`.
    public static let probeNames = ["cpu", "load", "memory", "boot_time", "filesystem"]

    /// - Parameters:
    ///   - folder: The data directory, whose filesystem is measured.
    ///   - procRoot: Where the kernel's files are mounted, such as `/host/proc` in a container.
    ///   - timeout: How long one probe may take, above zero.
    public init(folder: String, procRoot: String = "/proc", timeout: Duration = .seconds(2)) {
        let lastTimes = LastTimes()
        let lastHeadroom: LastHeadroom = LastHeadroom()
        cpu = ProbeLane(name: "cpu", timeout: timeout) { () throws(ProbeError) in
            lastTimes.usage(until: try CPUTimes(try ProcFile(procRoot + "/stat")))
        }
        load = ProbeLane(name: "load", timeout: timeout) { () throws(ProbeError) in
            try ProcLoad.oneMinuteThousandths(procRoot: procRoot)
        }
        memory = ProbeLane(name: "memory", timeout: timeout) { () throws(ProbeError) in
            (machine: try ProcMemory(procRoot: procRoot), headroom: lastHeadroom.value(procRoot: procRoot))
        }
        bootTime = ProbeLane(name: "boot_time", timeout: timeout) { () throws(ProbeError) in
            try ProcStat.bootTime(try ProcFile(procRoot + "/stat"))
        }
        filesystem = ProbeLane(name: "filesystem", timeout: timeout) { () throws(ProbeError) in
            try FilesystemSpace.measure(folder: folder, procRoot: procRoot)
        }
    }

    /// Runs every probe, all at once.
    ///
    /// This returns within the timeout. The CPU usage covers about the last minute. The usage is nil at the first call, and until the
    /// kernel has counted a clock tick (10 ms) after that call. The CPU probe still succeeds then. If two calls overlap, the later one
    /// reports the probes that are still running as failed.
    public func measure() async -> ProbeRound {
        async let cpu = cpu.run()
        async let load = load.run()
        async let memory = memory.run()
        async let bootTime = bootTime.run()
        async let filesystem = filesystem.run()
        var resources = HealthSample.Resources()
        resources.cpuUsageMillionths = await cpu.value.flatMap { $0 }
        resources.load1Thousandths = await load.value
        resources.memoryTotalBytes = await memory.value?.machine.totalBytes
        resources.memoryAvailableBytes = await memory.value?.machine.availableBytes
        resources.bootTime = await bootTime.value
        resources.filesystems = await filesystem.value.map { [$0.filesystem] } ?? []
        var headroom: Headroom = await memory.value?.headroom ?? Headroom()
        if let space = await filesystem.value { (headroom.inodes, headroom.isPooled) = (space.inodes, space.isPooled) }
        let results = await [cpu.result, load.result, memory.result, bootTime.result, filesystem.result]
        return ProbeRound(resources: resources, results: results, headroom: headroom)
    }
}

/// What one call of `ProbeRunner.measure` found.
public struct ProbeRound: Equatable, Sendable {
    /// The measured figures. Any that could not be measured is nil.
    public let resources: HealthSample.Resources
    /// One result for each of `ProbeRunner.probeNames`, in that order.
    public let results: [ProbeResult]
    public var headroom: Headroom = Headroom()
}

/// How one probe went.
public struct ProbeResult: Equatable, Sendable {
    /// One of `ProbeRunner.probeNames`.
    public let name: String
    public let success: Bool
    /// How long the probe took. For a probe that still hangs, how long it has been hanging.
    public let duration: Duration
    /// Why the probe failed, in one line that names the file or call. Nil if it succeeded.
    public let error: String?

    /// - Parameter error: Set exactly when `success` is false.
    public init(name: String, success: Bool, duration: Duration, error: String? = nil) {
        self.name = name
        self.success = success
        self.duration = duration
        self.error = error
    }
}

private final class LastTimes: Sendable {
    private let window: Mutex<CPUWindow> = Mutex(CPUWindow())

    func usage(until times: CPUTimes) -> UInt32? { window.withLock { $0.usageMillionths(until: times, at: .now) } }
}

/// Caches the `Headroom`. Reading the cgroups costs as much as all other measurements together. A slightly old value does no harm, because
/// a memory shortage is reported only after it has lasted for minutes.
private final class LastHeadroom: Sendable {
    private let last: Mutex<(headroom: Headroom, at: ContinuousClock.Instant)?> = Mutex(nil)

    private static let lifetime: Duration = .seconds(30)

    func value(procRoot: String) -> Headroom {
        if let known = last.withLock({ $0 }), known.at.duration(to: .now) < Self.lifetime { return known.headroom }
        let headroom: Headroom = MemoryHeadroom.measure(procRoot: procRoot)
        last.withLock { $0 = (headroom, ContinuousClock.now) }
        return headroom
    }
}
