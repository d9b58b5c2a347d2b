public import ClusterHealth
import Dispatch
public import RaftCore
import Synchronization

/// Probes thousands of targets from this machine, on one thread of its own.
///
///     let probes = ProbeLoop(ProbeLoop.Settings(observer: node)) { report in … } notice: { notice in … }
///     try probes.start()
///     probes.watch(targets, knownThrough: roster.lastID, turn: 0, of: 3)
///     probes.stop()
///
/// `Prober` decides when a target is probed and what its answers mean. This class opens the connections. Nothing that a server does can
/// block the thread, and no other thread ever waits for it.
public final class ProbeLoop: Sendable {
    /// How a place probes.
    public struct Settings: Sendable {
        public var observer: NodeID
        public var timing: RosterTiming
        /// Sent with each HTTP request.
        public var userAgent: String
        /// A file with the authorities for `https` in the form of PEM; nil for the system's own.
        public var authorities: String?
        /// `address:port` of a name server; nil for the system's own.
        public var nameServer: String?

        public init(
            observer: NodeID, timing: RosterTiming = .standard, userAgent: String = "quorum-exporter", authorities: String? = nil,
            nameServer: String? = nil
        ) {
            self.observer = observer
            self.timing = timing
            self.userAgent = userAgent
            self.authorities = authorities
            self.nameServer = nameServer
        }
    }

    let settings: Settings
    private let report: @Sendable (TargetReport) -> Void
    private let notice: @Sendable (ProbeNotice) -> Void
    private let inbox = Mutex(Inbox())
    let results = Mutex(Results())
    private let thread = DispatchGroup()

    /// What other threads want.
    struct Inbox {
        var order: Order?
        var isStopping = false
        /// Wakes the thread; nil while there is none.
        var bell: Bell?
    }

    /// The newest list. An older one that was not taken yet does not matter any more.
    struct Order {
        var targets: [(TargetID, Target)]
        var knownThrough: TargetID
        var turn: Int
        var places: Int
    }

    struct Results {
        var statistics = ProbeStatistics()
        var measurements = ProbeMeasurements()
    }

    /// - Parameters:
    ///   - report: gets the newest report on the thread of the probes: when it has changed, at most ten times a second, and at least once a
    ///     second. It must not block, and must not call `stop`.
    ///   - notice: gets what an operator should know about this machine, on the same thread.
    public init(
        _ settings: Settings, report: @escaping @Sendable (TargetReport) -> Void, notice: @escaping @Sendable (ProbeNotice) -> Void
    ) {
        self.settings = settings
        self.report = report
        self.notice = notice
    }

    /// Starts the thread; once. Reports begin with the first list.
    ///
    /// - Throws: `ProbeLoopError` when this process has no descriptor left.
    public func start() throws(ProbeLoopError) {
        let bell = try Bell()
        let isFirst = inbox.withLock { inbox in
            guard inbox.bell == nil, !inbox.isStopping else { return false }
            inbox.bell = bell
            return true
        }
        guard isFirst else { return }
        // A serial queue of its own gives it a thread of its own.
        DispatchQueue(label: "target probes").async(group: thread) { [self] in
            ProbeEngine(settings, bell: bell, report: report, notice: notice).run(
                orders: { self.takeOrders() }, results: { results in self.results.withLock { $0 = results } })
        }
    }

    /// Takes another list, or another turn among the places. Targets that stay keep their history.
    ///
    /// - Parameters:
    ///   - targets: ascending by number.
    ///   - knownThrough: `Roster.lastID` of the roster that they come from.
    ///   - turn: the position of this node among the voters, from 0.
    ///   - places: how many voters there are.
    public func watch(_ targets: [(TargetID, Target)], knownThrough: TargetID, turn: Int, of places: Int) {
        inbox.withLock { inbox in
            inbox.order = Order(targets: targets, knownThrough: knownThrough, turn: turn, places: places)
            inbox.bell?.ring()
        }
    }

    /// Ends all probes. No callback runs afterwards. Returns within milliseconds.
    public func stop() {
        inbox.withLock { inbox in
            inbox.isStopping = true
            inbox.bell?.ring()
        }
        thread.wait()
    }

    /// Counts since the start; at most a second old.
    public var statistics: ProbeStatistics { results.withLock { $0.statistics } }

    /// The last probe of each target; at most a second old. Cheap to take, whatever the number of targets.
    public var measurements: ProbeMeasurements { results.withLock { $0.measurements } }

    /// - Returns: nil when the thread must end.
    private func takeOrders() -> Order?? {
        inbox.withLock { inbox in
            guard !inbox.isStopping else { return nil }
            defer { inbox.order = nil }
            return .some(inbox.order)
        }
    }
}

/// Why probes cannot begin.
public struct ProbeLoopError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String
}

/// A fact about this machine that keeps it from probing, and its remedy.
public enum ProbeNotice: Equatable, Sendable, CustomStringConvertible {
    /// Given once. Targets that are to be probed by echoes have no opinion from this place.
    case echoesNotPermitted
    /// Given once. The same for `https`.
    case noAuthorities
    /// Given once a minute at most. This prober has no opinion of the targets that it affects.
    case localTrouble(String)

    /// The kind of probes that are impossible until an operator has changed something; nil for trouble that may pass.
    public var impossible: Target.Probe? {
        switch self {
        case .echoesNotPermitted: .icmp
        case .noAuthorities: .http
        case .localTrouble: nil
        }
    }

    public var description: String {
        switch self {
        case .echoesNotPermitted:
            "this machine's kernel does not permit icmp probes: add this process's group to the sysctl net.ipv4.ping_group_range, "
                + "or give the process CAP_NET_RAW"
        case .noAuthorities: "no CA certificates are installed, so https targets cannot be probed: install ca-certificates"
        case .localTrouble(let reason): "this node cannot probe some targets, and does not vote on them: \(reason)"
        }
    }
}
