public import ClusterHealth
import EventLoops
public import NameResolution
public import ProbeKinds
public import ProbeRuntime
public import RaftCore
import Synchronization
import SystemIO

/// Probes thousands of targets from this machine.
///
///     let probes = ProbeLoop(ProbeLoop.Settings(observer: node)) { report in … } notice: { notice in … }
///     try probes.start()
///     probes.watch(targets, knownThrough: targetSet.lastID, turn: 0, of: 3)
///     probes.stop()
///
/// `Prober` decides when a target is probed and what the results mean. `ProbeScheduler` hosts it on one thread, and
/// `ProbeThreads` runs the probes. Nothing that a target does can block those threads.
public final class ProbeLoop: Sendable {
    /// How this prober probes.
    public struct Settings: Sendable {
        public var observer: NodeID
        public var timing: TargetSetTiming
        public var probes: ProbeSettings
        public var thresholds: @Sendable (Target) -> WarningThresholds = { _ in WarningThresholds() }
        /// Whether each target's results are counted, for `ProbeMeasurements.forEachCount`.
        public var countsResults: Bool = false
        /// Whether the cluster has ever had a target up, which decides about a `FailureDoubt`. It must not block.
        public var hasBeenUp: @Sendable (TargetID) -> Bool = { _ in true }
        /// Gets each probe that counts for response times. It must not block.
        public var counted: (@Sendable (TargetID, CountedProbe) -> Void)?
        /// Gets a target's first failure, each change of its cause, and the first success afterwards. It must not block.
        public var causeChanged: (@Sendable (Target, ProbeResult) -> Void)?
        /// Called when one address, or gzip, begins to fail for a target that is up, and when it works again. The callback must not block.
        public var alternativeChanged: (@Sendable (Target, FallbackSurvey.Alternative, ProbeResult) -> Void)?

        public init(
            observer: NodeID, timing: TargetSetTiming = .standard, userAgent: String = "quorum-exporter",
            certificateAuthorities: String? = nil,
            nameServer: String? = nil
        ) {
            self.observer = observer
            self.timing = timing
            probes = ProbeSettings(userAgent: userAgent, certificateAuthorities: certificateAuthorities, nameServer: nameServer)
        }
    }

    let settings: Settings
    let environment: ProbeEnvironment
    let report: @Sendable (TargetReport) -> Void
    let notice: @Sendable (ProbeNotice) -> Void
    let results = Mutex(Results())
    private let changes = Mutex(Changes())
    private let life = Mutex((thread: LoopThread<ProbeScheduler>?.none, isStopped: false))

    /// The changes that the scheduler has not applied yet. Only the newest of each kind matters.
    struct Changes {
        var order: Order?
        var modules: ModuleSet?
        var requests: ExtraProbes?
    }

    struct Order {
        var targets: [(TargetID, Target)]
        var maintained: [TargetID]
        var share: ProberShare
        var knownThrough: TargetID
        var turn: Int
        var proberCount: Int
    }

    struct Results {
        var statistics = ProbeStatistics()
        var measurements = ProbeMeasurements()
        var isIsolated = false
        var connectionsPerSecond: Double = 0
    }

    /// Creates a loop that probes nothing until `start` and `watch` are called.
    ///
    /// - Parameters:
    ///   - report: gets the newest report on the thread of the probes: when it has changed, at most ten times a second, and at least once a
    ///     second. It must not block, and must not call `stop`.
    ///   - notice: gets what an operator should know about this machine, on the same thread.
    public init(
        _ settings: Settings, report: @escaping @Sendable (TargetReport) -> Void, notice: @escaping @Sendable (ProbeNotice) -> Void
    ) {
        self.settings = settings
        environment = ProbeEnvironment(settings.probes, maximumSockets: SocketBudget.forScheduledProbes)
        self.report = report
        self.notice = notice
    }

    /// Starts the scheduler's thread, on the first call only. Reports begin with the first list.
    ///
    /// - Throws: `ProbeLoopError` when this process has no descriptor left.
    public func start() throws(ProbeLoopError) {
        do throws(SystemError) {
            try life.withLock { life throws(SystemError) in
                guard life.thread == nil, !life.isStopped else { return }
                life.thread = try LoopThread(
                    name: "probe scheduler", makeState: { ProbeScheduler($0, owner: self) }, shutDown: { $0.threads.stop() })
            }
        } catch {
            throw ProbeLoopError(description: error.description)
        }
        applyChanges()
    }

    /// Sets the list of targets and this node's turn among the probers. Targets that stay keep their history.
    ///
    /// - Parameters:
    ///   - targets: ascending by ID.
    ///   - maintained: the targets in maintenance, ascending.
    ///   - share: the prober sets by which the targets were chosen.
    ///   - knownThrough: `TargetSet.lastID` of the target set that the targets come from.
    ///   - turn: the position of this node among the voters, from 0.
    ///   - proberCount: how many voters there are.
    public func watch(
        _ targets: [(TargetID, Target)], maintained: [TargetID] = [], share: ProberShare = ProberShare(), knownThrough: TargetID, turn: Int,
        of proberCount: Int
    ) {
        changes.withLock {
            $0.order = Order(
                targets: targets, maintained: maintained, share: share, knownThrough: knownThrough, turn: turn, proberCount: proberCount)
        }
        applyChanges()
    }

    /// Takes the view's requests for probes, as `Prober.ask` does.
    public func ask(_ requests: ExtraProbes) {
        changes.withLock { $0.requests = requests }
        applyChanges()
    }

    /// Replaces the modules, from each target's next probe on. Until the first call there are only the built-in ones.
    public func use(_ modules: ModuleSet) {
        changes.withLock { $0.modules = modules }
        applyChanges()
    }

    /// Ends all probes. No callback runs afterwards. Returns within milliseconds.
    public func stop() {
        let thread = life.withLock { life in
            life.isStopped = true
            return life.thread
        }
        thread?.stop()
        environment.resolver.stop()
    }

    /// The counts of probes since the start.
    public var statistics: ProbeStatistics { results.withLock { $0.statistics } }

    /// The latest probe of each target. Cheap to take, whatever the number of targets.
    public var measurements: ProbeMeasurements { results.withLock { $0.measurements } }

    /// Whether almost no target responds to this machine.
    public var isIsolated: Bool { results.withLock { $0.isIsolated } }

    /// How many TCP connections the targets' intervals call for, with their redirects. Confirming probes do not count.
    public var connectionsPerSecond: Double { results.withLock { $0.connectionsPerSecond + $0.measurements.redirectsPerSecond } }

    /// Whether the IPv6 addresses that used to work no longer respond to this machine.
    public var hasLostIPv6: Bool { environment.ipv6.isLost(at: MonotonicInstant(nanoseconds: MonotonicClock.now)) }

    public var resolverHealth: ResolverHealth { environment.resolver.health }

    /// Runs a job on the scheduler's thread, if there is one.
    func execute(_ job: @escaping @Sendable (ProbeScheduler) -> Void) { life.withLock { $0.thread }?.execute(job) }

    private func applyChanges() {
        execute { scheduler in scheduler.apply(self.changes.withLock { exchange(&$0, with: Changes()) }) }
    }
}

/// Why probes cannot begin.
public struct ProbeLoopError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String
}
