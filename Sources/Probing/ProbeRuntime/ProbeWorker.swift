public import EventLoops
public import SystemIO

/// The probes in flight on one loop; confined to its thread.
public final class ProbeWorker {
    /// Runs a job on the worker's thread, from any thread.
    public typealias Mailbox = @Sendable (@escaping @Sendable (ProbeWorker) -> Void) -> Void

    let loop: IOLoop
    let environment: ProbeEnvironment
    let closer: SocketCloser
    /// How other threads reach this worker. The thread's owner sets it before the first probe, and `shutDown` clears it.
    public var mailbox: Mailbox?
    private(set) var runs: [UInt64: ProbeRun] = [:]
    private var lastRun: UInt64 = 0
    /// The buffer for one read from a socket or from TLS.
    var scratch = [UInt8](repeating: 0, count: ProbeWorker.bytesPerTurn)

    /// How much one socket may read before the others have their turn. The largest datagram also fits into this size.
    static let bytesPerTurn = 65_536

    public init(_ loop: IOLoop, _ environment: ProbeEnvironment) {
        self.loop = loop
        self.environment = environment
        closer = SocketCloser(loop, budget: environment.sockets, ports: environment.ports)
    }

    /// Starts a thread that does nothing but probe.
    public static func thread(_ environment: ProbeEnvironment) throws(SystemError) -> LoopThread<ProbeWorker> {
        let thread = try LoopThread(name: "probes", makeState: { ProbeWorker($0, environment) }, shutDown: { $0.shutDown() })
        thread.execute { worker in worker.mailbox = { thread.execute($0) } }
        return thread
    }

    /// Starts a probe on this worker's thread.
    ///
    /// - Parameters:
    ///   - submittedAt: when another thread submitted the request. A request that has waited too long is shed, so that
    ///     the thread catches up.
    ///   - completion: runs exactly once, perhaps before this returns.
    public func start(_ request: ProbeRequest, submittedAt: Int64? = nil, completion: @escaping (ProbeResult) -> Void) {
        if let submittedAt, loop.now - submittedAt > max(request.timeout / 2, MonotonicClock.second) {
            return completion(ProbeResult(.overloaded))
        }
        if let alternative = request.takeTrial(on: loop) {
            return TrialProbe.start(alternative, of: request, on: self, completion: completion)
        }
        makeRun(request, completion: completion).start()
    }

    /// Ends all probes without a result.
    public func shutDown() {
        mailbox = nil
        for run in runs.values { run.giveUp(.stopped) }
        closer.shutDown()
    }

    func makeRun(_ request: ProbeRequest, completion: @escaping (ProbeResult) -> Void) -> ProbeRun {
        lastRun += 1
        let run = ProbeRun(lastRun, request, on: self, completion: completion)
        runs[lastRun] = run
        return run
    }

    func remove(_ run: ProbeRun) { runs[run.id] = nil }
}
