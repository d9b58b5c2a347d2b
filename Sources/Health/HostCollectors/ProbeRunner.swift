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
        var draft: Draft = Draft()
        var results: [ProbeResult] = []
        await withTaskGroup(of: Step.self) { group in
            group.addTask { await Self.step(self.cpu) { $0.resources.cpuUsageMillionths = $1 } }
            group.addTask { await Self.step(self.load) { $0.resources.load1Thousandths = $1 } }
            group.addTask {
                await Self.step(self.memory) { draft, memory in
                    draft.resources.memoryTotalBytes = memory.machine.totalBytes
                    draft.resources.memoryAvailableBytes = memory.machine.availableBytes
                    draft.headroom = memory.headroom
                }
            }
            group.addTask { await Self.step(self.bootTime) { $0.resources.bootTime = $1 } }
            group.addTask { await Self.step(self.filesystem) { $0.space = $1 } }
            for await step in group {
                results.append(step.result)
                step.store(&draft)
            }
        }
        if let space = draft.space {
            draft.resources.filesystems = [space.filesystem]
            draft.headroom.inodes = space.inodes
            draft.headroom.isPooled = space.isPooled
        }
        let ordered: [ProbeResult] = Self.probeNames.compactMap { name in results.first { $0.name == name } }
        return ProbeRound(resources: draft.resources, results: ordered, headroom: draft.headroom)
    }

    /// What the probes have measured so far.
    private struct Draft {
        var resources: HealthSample.Resources = HealthSample.Resources()
        var headroom: Headroom = Headroom()
        var space: FilesystemSpace?
    }

    /// One probe's result, and how to store the value that it has measured.
    private typealias Step = (result: ProbeResult, store: @Sendable (inout Draft) -> Void)

    private static func step<Value>(_ lane: ProbeLane<Value>, store: @escaping @Sendable (inout Draft, Value) -> Void) async -> Step {
        let outcome: ProbeLane<Value>.Outcome = await lane.run()
        return (outcome.result, { draft in if let value = outcome.value { store(&draft, value) } })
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
