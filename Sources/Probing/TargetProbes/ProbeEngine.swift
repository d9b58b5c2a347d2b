import CProbes
import ClusterHealth
import Glibc
import ProbeScheduling
import RaftCore

/// The loop of the thread that probes: waits for sockets, ends what takes too long, begins what is due, and reports.
///
/// Confined to that thread. All times are nanoseconds of the monotonic clock.
@safe final class ProbeEngine {
    let settings: ProbeLoop.Settings
    private let bell: Bell
    private let report: (TargetReport) -> Void
    private let notice: (ProbeNotice) -> Void
    let epoll: Int32

    var prober: Prober
    /// Ascending.
    private(set) var ids: [TargetID] = []
    /// At the same positions as their numbers.
    var targets: [WatchedTarget] = []
    var results = ProbeLoop.Results()
    let names: NameTable
    /// Of IPv4, then of IPv6.
    var echoes = [EchoSockets(), EchoSockets()]
    var echoesRefusedAt: Int64?
    var authorities: OpaquePointer?
    var authoritiesReadAt: Int64 = 0

    /// The probes under way, and the free slots among them.
    var probes: [ProbeUnderWay] = []
    var freeSlots: [Int] = []
    /// Probes in the order in which they began, with the end of their patience for a connection and for the whole answer.
    var connectDeadlines = DeadlineQueue()
    var answerDeadlines = DeadlineQueue()
    /// When the events that are being handled were taken.
    var now = MonotonicClock.now
    /// For everything that servers and other processes send.
    var buffer = [UInt8](repeating: 0, count: HTTPExchange.maximumAnswer)

    private var lastBegin: Int64 = 0
    private var lastReport: Int64 = 0
    private var reportedRevision: UInt64?
    private var notices: [(notice: ProbeNotice, at: Int64)] = []

    static let millisecond: Int64 = 1_000_000
    /// Probes that are due within this time begin together, so that the thread sleeps in between.
    private static let beginSpacing = 10 * millisecond
    private static let reportSpacing = 100 * millisecond
    private static let reportInterval = 1_000 * millisecond
    /// How often the name lookups look at their own deadlines.
    private static let namesInterval = 100 * millisecond
    /// Descriptors that stay free for the rest of the program.
    private static let sparedDescriptors = 512

    init(
        _ settings: ProbeLoop.Settings, bell: Bell, report: @escaping (TargetReport) -> Void, notice: @escaping (ProbeNotice) -> Void
    ) {
        self.settings = settings
        self.bell = bell
        self.report = report
        self.notice = notice
        epoll = bell.epoll
        let atOnce = min(Prober.standardMaximumAtOnce, ProbeEngine.raiseDescriptors() - ProbeEngine.sparedDescriptors)
        prober = Prober(timing: settings.timing, startedAt: MonotonicInstant(nanoseconds: now), maximumAtOnce: max(atOnce, 64))
        names = NameTable(epoll: epoll, server: settings.nameServer, interval: settings.timing.interval.wholeNanoseconds)
    }

    deinit {
        names.close()
        for probe in probes where probe.socket >= 0 { close(probe.socket) }
        unsafe quorum_tls_authorities_free(authorities)
    }

    /// Raises the limit of descriptors as far as the process may.
    ///
    /// - Returns: the limit.
    private static func raiseDescriptors() -> Int {
        var limit = rlimit()
        guard unsafe getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return 1_024 }
        if limit.rlim_cur < limit.rlim_max {
            var raised = limit
            raised.rlim_cur = limit.rlim_max
            if unsafe setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &raised) == 0 { limit = raised }
        }
        return Int(clamping: limit.rlim_cur)
    }

    // MARK: The loop

    /// Runs until `orders` returns nil.
    func run(orders: () -> ProbeLoop.Order??, results publish: (ProbeLoop.Results) -> Void) {
        ignoreBrokenPipes()
        quorum_epoll_add(epoll, bell.descriptor, EventSource.inbox.word)
        var events = [quorum_event](repeating: quorum_event(), count: Int(QUORUM_EVENTS))
        while let order = orders() {
            now = MonotonicClock.now
            if let order { received(order) }
            let before = MonotonicClock.now
            let count = Int(unsafe quorum_epoll_wait(epoll, &events, patience(from: before)))
            now = MonotonicClock.now
            for event in events.prefix(max(0, count)) { handle(event) }
            // A process that stood still looks at what came meanwhile before it calls anything too late.
            if count < events.count { endLateProbes(at: before) }
            names.processTimeouts(at: now)
            for key in names.takeResolved() { nameWasFound(key) }
            beginProbes()
            publishReport(publish)
        }
    }

    /// Writing to a connection that has ended must not end the program.
    private func ignoreBrokenPipes() {
        var signals = sigset_t()
        unsafe sigemptyset(&signals)
        unsafe sigaddset(&signals, SIGPIPE)
        unsafe pthread_sigmask(SIG_BLOCK, &signals, nil)
    }

    /// - Returns: milliseconds until the loop has something to do by itself; -1 before the first list, because only the bell tells of that.
    private func patience(from now: Int64) -> Int32 {
        guard prober.revision > 0 else { return -1 }
        var due = lastReport + ProbeEngine.reportInterval
        if prober.revision != reportedRevision { due = min(due, lastReport + ProbeEngine.reportSpacing) }
        due = min(due, max(prober.nextDue.nanoseconds, lastBegin + ProbeEngine.beginSpacing))
        due = min(due, connectDeadlines.first ?? .max, answerDeadlines.first ?? .max)
        if names.isBusy { due = min(due, now + ProbeEngine.namesInterval) }
        return due <= now ? 0 : Int32(min(due - now, ProbeEngine.reportInterval) / ProbeEngine.millisecond + 1)
    }

    private func handle(_ event: quorum_event) {
        switch EventSource(word: event.word) {
        case .inbox: bell.silence()
        case .echoes(let isIPv6): receiveEchoes(isIPv6: isIPv6)
        case .names(let socket): names.process(socket: socket, events: event.events, at: now)
        case .probe(let key): if isUnderWay(key) { advance(key) }
        }
    }

    private func beginProbes() {
        guard now >= lastBegin + ProbeEngine.beginSpacing, prober.nextDue.nanoseconds <= now else { return }
        lastBegin = now
        let wall = WallTime(milliseconds: MonotonicClock.wallMilliseconds)
        for target in prober.takeDue(at: MonotonicInstant(nanoseconds: now), wall: wall) {
            now = MonotonicClock.now
            begin(target)
        }
    }

    private func publishReport(_ publish: (ProbeLoop.Results) -> Void) {
        let spacing = prober.revision != reportedRevision ? ProbeEngine.reportSpacing : ProbeEngine.reportInterval
        guard prober.revision > 0, now >= lastReport + spacing else { return }
        lastReport = now
        reportedRevision = prober.revision
        results.statistics.late = prober.lateProbes
        publish(results)
        report(prober.report(observer: settings.observer, at: MonotonicInstant(nanoseconds: now)))
    }

    // MARK: Support

    private func received(_ order: ProbeLoop.Order) {
        var watched: [WatchedTarget] = []
        watched.reserveCapacity(order.targets.count)
        var measurements = ProbeMeasurements()
        var hosts = Set<String>()
        for (id, target) in order.targets {
            // A target never changes its address.
            let known = ids.position(of: id)
            let target = known.map { targets[$0] } ?? WatchedTarget(target)
            if let address = target.address, target.numeric == nil { hosts.insert(address.host) }
            watched.append(target)
            measurements.ids.append(id)
            measurements.durations.append(known.map { results.measurements.durations[$0] } ?? 0)
            measurements.certificateEnds.append(known.map { results.measurements.certificateEnds[$0] } ?? 0)
        }
        (ids, targets, results.measurements) = (measurements.ids, watched, measurements)
        names.keep(hosts)
        prober.watch(
            ids, knownThrough: order.knownThrough, turn: order.turn, of: order.places, at: MonotonicInstant(nanoseconds: now),
            wall: WallTime(milliseconds: MonotonicClock.wallMilliseconds))
    }

    /// Tells the operator, and does not repeat itself within a minute.
    func tell(_ new: ProbeNotice) {
        notices.removeAll { if case .localTrouble = $0.notice { now - $0.at > 60_000 * ProbeEngine.millisecond } else { false } }
        guard !notices.contains(where: { $0.notice == new }) else { return }
        notices.append((new, now))
        notice(new)
    }
}
