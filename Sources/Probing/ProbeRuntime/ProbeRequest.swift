public import ProbeOptions
import RaftCore
import Synchronization

/// What to probe, and how. A scheduled target keeps one request for all its probes.
public final class ProbeRequest: Sendable {
    let address: String
    let hostname: String
    /// The timeout of the whole probe, in nanoseconds.
    let timeout: Int64
    let connectTimeout: Int64
    let connectAdvice: String?
    let isBuiltIn: Bool
    let isScheduled: Bool
    let excludesLookup: Bool
    let secrets: [Secret]
    let start: @Sendable (ProbeRun) -> Void
    /// The value that `ProbeRun.prepared` caches for all probes of this target, such as its parsed address.
    let prepared = Mutex<AnyObject?>(nil)
    let lessons: Mutex<ProbeLessons> = Mutex(ProbeLessons())

    /// Whether the next probe will ask for an uncompressed response, because compression may have caused a failure.
    public var avoidsCompression: Bool { lessons.withLock { !$0.compression.isAllowed } }

    /// The names that the latest failed probe has looked up, including those of redirects and proxies.
    public var doubtedNames: [String] { lessons.withLock { $0.doubtedNames } }

    /// Records that the next probe is the last one in time to prevent a page, so that it does not rely on an old connection.
    public func noteLastProbeBeforePage() { lessons.withLock { $0.lastChance = .now } }

    /// Creates a request whose probes each begin with a call of `start`.
    ///
    /// - Parameters:
    ///   - connectTimeout: the timeout of the first connection, if that has less time than the whole probe.
    ///   - connectAdvice: how to raise `connectTimeout`, for the detail of a probe that exceeds it.
    ///   - isBuiltIn: if true, any address of a name may respond, the first lookup does not count towards the timeout, and a certificate
    ///     without alternative names is valid for its common name.
    ///   - isScheduled: the timeouts start again after the first lookup, so that a slow resolver cannot make the target look slow.
    ///   - secrets: the texts to mask in the result's detail.
    public init(
        address: String, hostname: String = "", timeout: Duration, connectTimeout: Duration? = nil, connectAdvice: String? = nil,
        isBuiltIn: Bool = false, isScheduled: Bool = false, secrets: [Secret] = [], start: @escaping @Sendable (ProbeRun) -> Void
    ) {
        self.address = address
        self.hostname = hostname
        // Capping the timeout at a year keeps sums of times far from overflowing.
        self.timeout = min(timeout, .seconds(365 * 86_400)).wholeNanoseconds
        self.connectTimeout = min(connectTimeout?.wholeNanoseconds ?? .max, self.timeout)
        self.connectAdvice = connectAdvice
        self.isBuiltIn = isBuiltIn
        self.isScheduled = isScheduled
        excludesLookup = isScheduled || isBuiltIn
        self.secrets = secrets
        self.start = start
    }

    public convenience init(
        _ kind: any ProbeKind, address: String, hostname: String = "", timeout: Duration, connectTimeout: Duration? = nil,
        isBuiltIn: Bool = false
    ) {
        self.init(
            address: address, hostname: hostname, timeout: timeout, connectTimeout: connectTimeout, isBuiltIn: isBuiltIn,
            start: { kind.start($0) })
    }
}
