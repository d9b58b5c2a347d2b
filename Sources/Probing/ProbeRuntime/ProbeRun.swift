public import ClusterHealth
import EventLoops
import NameResolution
public import ProbeOptions
import RaftCore
import Synchronization

/// One probe in flight; confined to the thread of its loop.
///
/// A failed lookup, connection or handshake and the timeout finish the run by themselves. After the finish no callback runs, the sockets
/// are closed and all closures are dropped, so callbacks may hold the run and each other strongly.
public final class ProbeRun {
    public var metrics: (any ProbeMetrics)?
    /// The facts of the latest completed handshake.
    public var tls: TLSFacts?
    /// False when the first lookup is that of a proxy, which says nothing about the target.
    public var reportsLookup = true
    /// False for a probe that accepts any certificate, so that the certificate raises no warning.
    public var reportsCertificates: Bool = true
    /// Set while a response may come from a proxy itself. Such a response does not show that the target is reachable.
    public var speaksToProxy = false
    /// Runs once however the run ends, before the result is made.
    public var onFinish: (() -> Void)?
    /// Runs at the timeout, and may finish the run in its own way.
    public var onTimeout: (() -> Void)?
    /// Runs at the first failure before the timeout, with the sockets closed. Returns whether it has begun another attempt.
    public var retry: ((TargetProblem) -> Bool)?
    /// Secrets obtained during the run, such as a token. They are masked like the module's secrets.
    public var learnedSecrets: [Secret] = []
    /// The headers and the body from the target's labels. They may be ordinary words, so they are masked only in text from the target.
    public var labelSecrets: [Secret] = []
    /// The beginning of an HTTP error response, for the result's `ProbeScene`.
    public var errorResponse: ErrorResponse?
    private var redirectHost: String?
    /// The address that the current request has dialled; nil for a proxy.
    var dialled: NetworkAddress?
    public var traffic: ProbeTraffic = ProbeTraffic()
    /// The target's choice of compression when the probe began. All runs of an `AddressRace` share it, so that they count as one probe.
    public internal(set) lazy var compression: CompressionChoice = withLessons { $0.compression }
    /// Whether the run has learned the size of a body that a check needs.
    public var hasMeasuredBody: Bool = false
    /// Whether the run's failure is one that browsers overlook, such as a damaged end of a compressed body.
    public var isBlemish: Bool = false
    public var loginObstacle: LoginObstacle?
    /// How the run has ended. It is set just before `onFinish` runs.
    public private(set) var outcome: ProbeResult.Outcome?
    public private(set) var isFinished = false

    let id: UInt64
    let request: ProbeRequest
    let worker: ProbeWorker
    var completion: ((ProbeResult) -> Void)?
    /// Set while this run tests an address or a compression that ordinary probes avoid. Nil for an ordinary run, including the one that a
    /// `TrialProbe` starts as its backup.
    var trial: TrialProbe?
    /// The race between a host's addresses in which this run takes part; nil until the run meets such a host, and after it finishes.
    var race: AddressRace?
    var sockets: [ProbeSocket] = []
    var lookup = Lookup()
    private var certificates: ShownCertificates?
    /// The instant from which the timeouts are measured, in nanoseconds.
    var clockStart: Int64
    var connections: Int = 0
    /// See `ProbeResult.hasOpenedStream`.
    public var hasOpenedStream: Bool = false
    var waitsForShared: Bool = false

    private var began: Int64
    private var phases: [ProbePhase] = []
    private var phaseBegan: Int64
    /// How long events of this run have waited for the thread.
    private var lag: Int64 = 0
    private var lastStep: Int64
    private var deadlineTimer: IOLoop.Timer?
    private var timers: [IOLoop.Timer] = []
    /// The callbacks that wait for another thread. Each becomes nil when that thread has responded.
    private var continuations: [((any Sendable) -> Void)?] = []

    /// The most phases that a run records. The last one takes the time of any further phases.
    private static let maximumPhases = 96

    private final class Prepared<Value: Sendable>: Sendable {
        let value: Value

        init(_ value: Value) { self.value = value }
    }

    init(_ id: UInt64, _ request: ProbeRequest, on worker: ProbeWorker, completion: @escaping (ProbeResult) -> Void) {
        self.id = id
        self.request = request
        self.worker = worker
        self.completion = completion
        began = worker.loop.now
        clockStart = began
        phaseBegan = began
        lastStep = began
        phases.reserveCapacity(2)
    }

    /// The target as it is listed.
    public var address: String { request.address }
    /// If not empty, this name replaces the host in the `Host` header and in the TLS handshake.
    public var hostname: String { request.hostname }
    public var userAgent: String { worker.environment.userAgent }
    /// Whether the built-in HTTP probe follows redirects, unless a target's labels say otherwise.
    public var followsRedirects: Bool { worker.environment.followsRedirects }
    /// Whether the built-in HTTP probe may ask for gzip.
    public var allowsCompression: Bool { worker.environment.allowsCompression }
    /// Whether this run is a scheduled probe of a listed target, so that another probe follows.
    public var isScheduled: Bool { request.isScheduled }
    /// Whether results include the beginning of an HTTP error response.
    public var keepsErrorResponses: Bool { worker.environment.keepsErrorResponses }
    public var isTrial: Bool { trial != nil }
    /// The time left until the timeout.
    public var remaining: Duration { .nanoseconds(max(0, clockStart + request.timeout - loop.now)) }
    public var connectTimeout: Duration { .nanoseconds(request.connectTimeout) }
    var loop: IOLoop { worker.loop }
    var hasConnected: Bool { connections > 0 }
    /// Only successful scheduled probes reset their connections or wait for the server to close, because only they are frequent enough to
    /// fill a firewall's connection table or to use up the local ports.
    var isScheduledSuccess: Bool { outcome == .success && isScheduled }

    /// Caches a value for all probes of a target, such as its parsed address. Each target can cache only one value.
    public func prepared<Value: Sendable>(_ make: () -> Value) -> Value {
        if let known = request.prepared.withLock({ $0 as? Prepared<Value> }) { return known.value }
        let made = Prepared(make())
        request.prepared.withLock { $0 = made }
        return made.value
    }

    public func withLessons<Value: Sendable>(_ body: (inout ProbeLessons) -> Value) -> Value { request.lessons.withLock { body(&$0) } }

    /// Ends the current phase and begins another. The run itself begins `resolve`, `connect` and `tls`.
    public func begin(_ phase: String) {
        guard !isFinished, phases.last?.name != phase else { return }
        endPhase()
        let carried = phases.count == ProbeRun.maximumPhases ? phases.removeLast().duration : .zero
        phases.append(ProbePhase(name: phase, duration: carried))
    }

    /// Forgets the previous request's address and error response (see `ProbeScene`).
    ///
    /// - Parameter host: the server to which a redirect has led; nil for the target's own.
    public func beginRequest(redirectedTo host: String?) {
        redirectHost = host
        dialled = nil
        errorResponse = nil
    }

    func note(_ shown: ShownCertificates) {
        guard reportsCertificates, certificates?.joined(with: shown) ?? shown !== certificates else { return }
        let located: ShownCertificates = redirectHost.map { shown.afterRedirect(to: masking($0)) } ?? shown
        certificates = certificates?.joined(with: located) ?? located
    }

    /// Text from the target, without the secrets of the module and the labels.
    public func masking(_ text: String) -> String { Secret.masking(request.secrets + learnedSecrets + labelSecrets, in: text) }

    /// A result's detail, without secrets. The hosts to which redirects have led are text from the target, wherever the detail names them.
    private func withoutSecrets(_ detail: String) -> String {
        var text: String = detail
        if !labelSecrets.isEmpty {
            let hosts: [String] = (redirectHost.map { [$0] } ?? []) + lookup.names.filter { $0 != lookup.firstHost }
            for host in hosts { text = text.replacing(host, with: masking(host)) }
        }
        return Secret.masking(request.secrets + learnedSecrets, in: text)
    }

    // MARK: Long work

    /// Runs `body` in the loop's next turn, so that other probes can run first.
    public func later(_ body: @escaping () -> Void) {
        loop.later { [self] in if !isFinished { step(body) } }
    }

    /// Runs `body` after a pause, unless the run has finished.
    public func after(_ pause: Duration, _ body: @escaping () -> Void) { schedule(after: pause.wholeNanoseconds) { self.step(body) } }

    /// Restarts the timeout after a wait that is not the target's fault, such as for an OAuth2 token. If no phase has begun yet, the wait
    /// is also left out of the probe's duration.
    public func restartTimeout() {
        clockStart = loop.now
        lag = 0
        if phases.isEmpty { began = clockStart }
    }

    /// Computes on another thread. A timeout meanwhile gives no result, because it is not the target that is slow.
    ///
    /// - Parameter cost: the elementary steps that it takes at worst. Cheap work is done at once.
    public func offload<Value: Sendable>(cost: Int = .max, _ work: @escaping @Sendable () -> Value, then: @escaping (Value) -> Void) {
        guard !isFinished else { return }
        guard cost > BackgroundWork.negligibleCost else { return then(work()) }
        let resume = continuation(then)
        let deadline = clockStart + request.timeout + lag
        if !worker.environment.background.submit(cost: cost, { if MonotonicClock.now < deadline { resume(work()) } }) {
            giveUp(.overloaded)
        }
    }

    /// Returns a callback that any thread may call. The callback runs `body` on the run's thread, unless the run has finished.
    func continuation<Value: Sendable>(_ body: @escaping (Value) -> Void) -> @Sendable (Value) -> Void {
        continuations.append { if let value = $0 as? Value { body(value) } }
        return { [id, mailbox = worker.mailbox, index = continuations.count - 1] value in
            mailbox? { worker in
                guard let run = worker.runs[id], let body = run.continuations[index].take() else { return }
                run.step { body(value) }
            }
        }
    }

    /// Takes back the latest `continuation`, which nobody will call.
    func dropContinuation() { continuations.removeLast() }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) {
        if !isFinished { timers.append(loop.schedule(at: loop.now + delay, body)) }
    }

    // MARK: Finishing

    /// Finishes the run as a success.
    ///
    /// - Parameters:
    ///   - note: a caveat for the result's detail, such as that a redirect was not followed.
    ///   - doubt: why other probes of this healthy target may fail. The success then must not be the target's first, because those
    ///     failures would count afterwards.
    public func succeed(note: String = "", doubt: FailureDoubt? = nil) { finish(.success, note, doubt: doubt) }

    /// Finishes the run as a failure of the target, unless `retry` begins another attempt.
    ///
    /// - Parameters:
    ///   - detail: the cause in a few words. It is shortened and loses control characters and credentials.
    ///   - doubt: why the failure may concern only this prober.
    public func fail(_ problem: TargetProblem, _ detail: String, doubt: FailureDoubt? = nil) {
        if let retry = retry.take(), remaining > .zero {
            closeSockets()
            if retry(problem) { return }
        }
        // Name the redirect's host, unless the detail already does, as it does for a wrong status.
        let place: String? = redirectHost.flatMap { detail.contains("://" + $0) ? nil : ", after a redirect to \($0)" }
        finish(.failure(speaksToProxy ? problem.withoutResponse : problem), detail + (place ?? ""), doubt: doubt)
    }

    /// Closes all sockets of the run, so that none of them can fail it any more.
    public func closeSockets() { for socket in sockets { socket.close() } }

    /// Finishes without a result, because of trouble at the prober.
    public func giveUp(_ reason: String) { giveUp(.other(reason)) }

    public func giveUp(_ obstacle: ProbeObstacle) { finish(.noResult(obstacle), obstacle.description) }

    /// Finishes the run with the result of a shared probe. The phases of that probe replace the current one, in which this run has waited.
    func finish(as shared: ProbeResult) {
        phases = phases.dropLast() + shared.phases
        phaseBegan = loop.now
        tls = shared.tls
        hasOpenedStream = shared.hasOpenedStream
        finish(shared.outcome, shared.detail, doubt: shared.doubt)
    }

    private func finish(_ outcome: ProbeResult.Outcome, _ detail: String, doubt: FailureDoubt? = nil) {
        guard !isFinished else { return }
        isFinished = true
        self.outcome = outcome
        endPhase()
        let onFinish = onFinish.take()
        onFinish?()
        closeSockets()
        for timer in timers { loop.cancel(timer) }
        loop.cancel(deadlineTimer)
        sockets = []
        continuations = []
        onTimeout = nil
        retry = nil
        worker.remove(self)
        if case .failure = outcome { for name in lookup.names { worker.environment.resolver.doubt(name) } }
        // Forget that the target has a large body. Otherwise each probe of a dead target would be first in the queue for body memory, and
        // would hold that memory until the timeout.
        if case .failure = outcome, !hasMeasuredBody, !isTrial { withLessons { $0.largeBody = nil } }
        if case .failure = outcome, !isTrial {
            withLessons {
                $0.closing = nil
                $0.doubtedNames = lookup.names
            }
        }
        var result = ProbeResult(
            outcome: outcome, detail: detail.isEmpty ? "" : withoutSecrets(detail), duration: .nanoseconds(phaseBegan - began),
            phases: phases)
        if reportsLookup { result.lookupDuration = lookup.began.map { .nanoseconds((lookup.ended ?? phaseBegan) - $0) } }
        result.address = lookup.address
        result.tls = tls
        result.certificates = certificates
        result.metrics = metrics
        result.traffic = traffic
        result.isBlemish = isBlemish
        result.doubt = doubt
        result.hasOpenedStream = hasOpenedStream && !(speaksToProxy && phases.last?.name == "proxy")
        trial = nil
        race = nil
        result.loginObstacle = loginObstacle
        if !lookup.route.isEmpty { result.redirectedRoute = lookup.route }
        if lookup.address?.isIPv6 == true || !lookup.route.isEmpty { reportIPv6(of: result) }
        if result.problem != nil || (errorResponse != nil && !isScheduled) { result.scene = scene }
        worker.environment.traffic.add(traffic)
        let completion = completion.take()
        completion?(result)
    }

    private var scene: ProbeScene {
        var response: ErrorResponse? = errorResponse
        response?.secrets = request.secrets + learnedSecrets + labelSecrets
        let isAtFirstHost: Bool = redirectHost == nil && reportsLookup
        return ProbeScene(address: dialled ?? (isAtFirstHost ? lookup.address : nil), host: redirectHost.map(masking), response: response)
    }

    private func endPhase() {
        let now = loop.now
        if !phases.isEmpty { phases[phases.count - 1].duration += .nanoseconds(now - phaseBegan) }
        phaseBegan = now
    }

    // MARK: The timeout

    func start() {
        step { request.start(self) }
        watchDeadline()
    }

    /// Handles an event. The lag is measured afterwards, because the process may also be paused while `body` runs.
    func step(_ body: () -> Void) {
        body()
        guard !isFinished else { return }
        let now = loop.now
        lag += min(loop.lag, now - lastStep)
        lastStep = now
    }

    private var timeout: Int64 { hasConnected || lookup.isWaiting ? request.timeout : request.connectTimeout }
    /// The most by which this thread's own delays can extend the deadline. A probe that times out after longer delays has no result.
    private var toleratedLag: Int64 { timeout / 2 }
    private var deadline: Int64 { clockStart + timeout + min(lag, toleratedLag) }

    /// Sets the timer for the deadline. Call this whenever the deadline may have moved earlier.
    func watchDeadline() {
        guard !isFinished else { return }
        loop.cancel(deadlineTimer)
        let watched = deadline
        deadlineTimer = loop.schedule(at: watched) { [self] in
            if deadline > watched { watchDeadline() } else { timeOut() }
        }
    }

    private func timeOut() {
        if lookup.isWaiting { return giveUp(.resolver("the DNS resolver did not respond in time")) }
        if lag > toleratedLag || !waitsForShared && continuations.contains(where: { $0 != nil }) { return giveUp(.overloaded) }
        let onTimeout = onTimeout.take()
        onTimeout?()
        let milliseconds = timeout / MonotonicClock.millisecond
        let seconds = milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000)" : "\(Double(milliseconds) / 1_000)"
        let phase: String = phases.last.map { " in the \($0.name) phase" } ?? ""
        let advice: String = request.connectAdvice.flatMap { timeout == request.connectTimeout ? "; " + $0 : nil } ?? ""
        fail(.silent, "timed out after \(seconds) s" + phase + advice)
    }
}
