import ClusterHealth
import Exposition
import Logging
import MetricCatalog
import NameResolution
import NodeReplica
import ProbeKinds
import ProbeRuntime
import RaftCore
import Synchronization
import TargetProbes

/// Probes the targets for this node. The probing thread starts only once there is a target.
final class TargetWatcher: Sendable {
    let settings: ProbeLoop.Settings
    private let logger: Logger
    private let report: @Sendable (TargetReport) -> Void
    private let start: @Sendable (ProbeLoop) throws(ProbeLoopError) -> Void
    private let state = Mutex(State())

    private struct State {
        var loop: ProbeLoop?
        var modules = ModuleSet.builtIn
        var isStopped = false
        /// The `WatchOrder` that `tryAgain` will retry, because the probing thread could not be started. Otherwise nil.
        var waiting: WatchOrder?
        var requests: ExtraProbes = ExtraProbes()
        /// Whether this prober is ready, and when it last reported. Nil before the first report.
        var fitness: (isFit: Bool, at: MonotonicInstant)?
        /// Why some kinds of probes are impossible on this machine. Each obstacle is reported once.
        var obstacles: [ProbeNotice] = []
    }

    /// A prober reports once a second. If it has not reported for this long, it hangs and counts as not ready.
    private static let longestSilence = Duration.seconds(5)

    /// Creates the watcher, which probes nothing until `watch` is called.
    ///
    /// - Parameters:
    ///   - start: starts the thread of the probes.
    ///   - report: gets each report, on that thread. It must not block.
    init(
        _ settings: ProbeLoop.Settings, logger: Logger,
        start: @escaping @Sendable (ProbeLoop) throws(ProbeLoopError) -> Void = { loop throws(ProbeLoopError) in try loop.start() },
        report: @escaping @Sendable (TargetReport) -> Void
    ) {
        self.start = start
        self.settings = settings
        self.logger = logger
        self.report = report
    }

    /// Replaces the modules for all probes that begin from now on.
    func use(_ modules: ModuleSet) {
        state.withLock { state in
            state.modules = modules
            state.loop?.use(modules)
        }
    }

    /// Replaces the probed targets by those that `order` assigns to this node.
    func watch(_ order: WatchOrder) { state.withLock { begin(order, &$0) } }

    private func begin(_ order: WatchOrder, _ state: inout State) {
        guard let loop = loop(for: order, &state) else { return }
        let share: ProberShare = order.share
        loop.watch(
            share.targets(of: order.targetSet), maintained: order.maintained, share: share, knownThrough: order.targetSet.lastID,
            turn: order.turn, of: order.proberCount)
        loop.ask(state.requests)
    }

    /// Probes the requested targets soon, unless they have been probed since they were requested.
    func ask(_ requests: ExtraProbes) {
        state.withLock { state in
            state.requests = requests
            state.loop?.ask(requests)
        }
    }

    /// Retries starting the probes after a failure, such as when the process had no file descriptor left.
    func tryAgain() {
        state.withLock { state in
            if let order = state.waiting { begin(order, &state) }
        }
    }

    /// Ends all probes. No report follows.
    func stop() {
        let loop = state.withLock { state in
            state.isStopped = true
            return state.loop
        }
        loop?.stop()
    }

    /// The latest results of the scheduled probes. This property and the next four are nil until probing has started.
    var measurements: ProbeMeasurements? { state.withLock { $0.loop }?.measurements }
    var statistics: ProbeStatistics? { state.withLock { $0.loop }?.statistics }
    var connectionsPerSecond: Double? { state.withLock { $0.loop }?.connectionsPerSecond }
    var hasLostIPv6: Bool? { state.withLock { $0.loop }?.hasLostIPv6 }
    var resolverHealth: ResolverHealth? { state.withLock { $0.loop }?.resolverHealth }

    /// Whether almost no target responds to this node.
    var isIsolated: Bool { state.withLock { $0.loop }?.isIsolated ?? false }

    /// The probe statistics for the metrics, or nil while there is nothing to probe.
    var facts: NodeFacts.TargetProbeFacts? {
        let (loop, fitness, isWaiting) = state.withLock { ($0.loop, $0.fitness, $0.waiting != nil) }
        let now = SystemClock.moment().monotonic
        guard let statistics = loop?.statistics else {
            return isWaiting ? NodeFacts.TargetProbeFacts(results: [], late: 0, isFit: false) : nil
        }
        let failures = TargetProblem.Kind.allCases.map {
            NodeFacts.LabelledCount(label: $0 == .status ? "status" : TargetProblem($0).label, count: statistics.failed($0))
        }
        let others = [
            NodeFacts.LabelledCount(label: "up", count: statistics.responded),
            NodeFacts.LabelledCount(label: "none", count: statistics.withoutResult),
            NodeFacts.LabelledCount(label: "rejected", count: statistics.rejected),
        ]
        return NodeFacts.TargetProbeFacts(
            results: others + failures, late: statistics.late,
            duration: TargetWatcher.bounds.flatMap {
                Histogram($0, counts: statistics.durations, sumNanoseconds: UInt64(max(0, statistics.durationSum.wholeNanoseconds)))
            }, isFit: fitness.map { $0.isFit && now - $0.at < TargetWatcher.longestSilence })
    }

    /// The bytes that probes have received and sent, including the probes of `/probe`.
    var probeBytes: [NodeFacts.LabelledCount] {
        let total: ProbeTraffic = settings.probes.traffic.total
        return [
            NodeFacts.LabelledCount(label: "received", count: UInt64(total.receivedBytes)),
            NodeFacts.LabelledCount(label: "sent", count: UInt64(total.sentBytes)),
        ]
    }

    func received(_ notice: ProbeNotice) {
        logger.warning("\(notice)")
        if notice.impossible != nil { state.withLock { $0.obstacles.append(notice) } }
    }

    /// Returns the reason why this machine cannot run a kind of probe, if one of its targets of that kind lacks a verdict or data.
    /// Otherwise returns nil.
    ///
    /// The obstacle may be gone by now. In that case, those targets get a verdict soon.
    func obstacle(in targetSet: TargetSet, of member: String) -> String? {
        let (obstacles, modules) = state.withLock { ($0.obstacles, $0.modules) }
        return obstacles.first { obstacle in
            targetSet.rows.indices.contains {
                targetSet.rows[$0].isUpUnlessBlind == nil && targetSet.isProbed(at: $0, by: member)
                    && modules.prober(of: targetSet.targets[$0]) == obstacle.impossible?.label
            }
        }?.description
    }

    /// The expiry times of the certificates that targets have presented to this node.
    func certificates(of targetSet: TargetSet) -> [ViewFacts.TargetCertificate] {
        guard let measurements else { return [] }
        var certificates: [ViewFacts.TargetCertificate] = []
        measurements.forEachCertificateEnd(of: targetSet.rows) {
            certificates.append(ViewFacts.TargetCertificate(target: targetSet.rows[$0].id, expiry: WallTime(milliseconds: $1 * 1_000)))
        }
        return certificates
    }

    private static let bounds: HistogramBounds? = {
        do throws(ExpositionError) {
            return try HistogramBounds(nanoseconds: ProbeStatistics.durationBounds.map { UInt64($0.wholeNanoseconds) })
        } catch {
            return nil
        }
    }()

    /// Returns the probe loop, and starts it on first use.
    ///
    /// - Returns: nil until there is a target and a thread to probe it, and after `stop`.
    private func loop(for order: WatchOrder, _ state: inout State) -> ProbeLoop? {
        guard !state.isStopped else { return nil }
        if let loop = state.loop { return loop }
        let wasWaiting = state.waiting != nil
        state.waiting = nil
        guard !order.targetSet.rows.isEmpty else { return nil }
        let loop = ProbeLoop(settings) { [self] newest in
            let now = SystemClock.moment().monotonic
            self.state.withLock { $0.fitness = (newest.isFit, now) }
            report(newest)
        } notice: { [self] notice in
            received(notice)
        }
        do throws(ProbeLoopError) {
            try start(loop)
        } catch {
            if !wasWaiting { logger.error("this node cannot probe the targets, and tries again every ten seconds: \(error)") }
            state.waiting = order
            return nil
        }
        if wasWaiting { logger.notice("this node probes the targets now") }
        loop.use(state.modules)
        state.loop = loop
        return loop
    }
}
