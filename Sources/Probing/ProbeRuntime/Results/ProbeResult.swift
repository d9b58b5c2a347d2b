public import ClusterHealth
import Diagnostics
import EventLoops
public import NameResolution
public import RaftCore

/// How one probe ended, and what it measured.
public struct ProbeResult: Sendable {
    public var outcome: Outcome
    /// Whether the probe first tried an address or a compression that the target's other probes avoid (see `TrialProbe`).
    public internal(set) var isTrial: Bool = false
    /// Whether the failure is one that browsers overlook, such as a damaged end of a compressed body.
    var isBlemish: Bool = false
    /// Whether the probe got a connection to the target. UDP, ICMP and a tunnel that a proxy has not opened yet are none.
    var hasOpenedStream: Bool = false
    public var loginObstacle: LoginObstacle?
    /// Set for a failure that may concern only this prober.
    public internal(set) var doubt: FailureDoubt?
    /// Why the probe did not succeed, or a note on a success: one line of bounded length, without secrets. It may quote the target.
    public var detail: String
    public var duration: Duration
    /// The phases in order. Names repeat after a redirect. A probe that did not succeed ended in the last phase.
    public var phases: [ProbePhase]
    /// The duration of the first lookup; nil when the probe did not get that far.
    public var lookupDuration: Duration?
    /// The address that the first lookup chose.
    public var address: NetworkAddress?
    /// The hosts and addresses that a built-in probe went through. Empty unless the probe has looked up a second host. See `route`.
    var redirectedRoute: [Hop] = []
    /// The facts of the latest completed handshake.
    public var tls: TLSFacts?
    /// The certificates that the servers have shown, including refused ones.
    public var certificates: ShownCertificates?
    public var metrics: (any ProbeMetrics)?
    /// Where the probe failed. It is also set for an unscheduled probe that has accepted an error response.
    public var scene: ProbeScene?
    public var traffic: ProbeTraffic = ProbeTraffic()
    public var endedAt = WallTime(milliseconds: MonotonicClock.wallMilliseconds)
    /// When the probe ended, on the monotonic clock.
    public var ended = MonotonicInstant(nanoseconds: MonotonicClock.now)

    public enum Outcome: Equatable, Sendable {
        case success
        case failure(TargetProblem)
        case noResult(ProbeObstacle)
    }

    /// The greatest length of `detail`, in Unicode scalars.
    public static let maximumDetail = 300
    private static let maximumMasked: Int = 4_096

    public init(outcome: Outcome, detail: String = "", duration: Duration = .zero, phases: [ProbePhase] = []) {
        self.outcome = outcome
        self.detail = detail.isEmpty ? "" : ProbeResult.sanitized(detail)
        self.duration = duration
        self.phases = phases
    }

    /// The result of a probe that could not begin.
    public init(_ obstacle: ProbeObstacle) { self.init(outcome: .noResult(obstacle), detail: obstacle.description) }

    public var isSuccess: Bool { outcome == .success }
    public var problem: TargetProblem? { if case .failure(let problem) = outcome { problem } else { nil } }
    public var obstacle: ProbeObstacle? { if case .noResult(let obstacle) = outcome { obstacle } else { nil } }
    public var age: Duration { .nanoseconds(MonotonicClock.now - ended.nanoseconds) }

    /// How the probe counts for response times, if it is a regular one. Nil if it has no result, or has only tried an alternative.
    public var counted: CountedProbe? {
        switch outcome {
        case _ where isTrial: nil
        case .noResult: nil
        case .success: .success(duration)
        case .failure(let problem): problem.kind == .silent && hasOpenedStream ? .timeout(duration) : .failure
        }
    }

    /// The result without the phase in which the probe ended.
    public var withoutLastPhase: ProbeResult {
        var shortened: ProbeResult = self
        shortened.phases = phases.dropLast()
        shortened.duration = shortened.phases.reduce(.zero) { $0 + $1.duration }
        return shortened
    }

    /// The phases as `metrics` names them, without those that never began or never ended. Such a phase would look quick, or as slow as the
    /// timeout. A response that only fails a check has ended its phase.
    public var endedPhases: [ProbePhase] {
        let hasResponse: Bool = problem.map { $0.kind == .status || $0.kind == .malformed } ?? true
        let begun: [ProbePhase] = metrics?.phases(of: self).filter { $0.duration > .zero } ?? []
        return hasResponse ? begun : begun.filter((metrics?.phases(of: withoutLastPhase) ?? []).contains)
    }

    /// One phase with the time in all phases of that name, and in those named `other`.
    public func total(_ name: String, including other: String? = nil) -> ProbePhase {
        ProbePhase(name: name, duration: phases.reduce(Duration.zero) { $1.name == name || $1.name == other ? $0 + $1.duration : $0 })
    }

    /// The beginning of a response in quotes, for a detail. Bytes other than printable ASCII appear as `\x1b`.
    public static func quote(_ response: some Collection<UInt8>, limit: Int = 60) -> String {
        // Map each byte to one Unicode scalar, so that invalid UTF-8 passes through `Redaction.text` unchanged.
        let text: String = String(String.UnicodeScalarView(response.prefix(maximumMasked).map { Unicode.Scalar($0) }))
        let bytes: [UInt8] = Redaction.text(text).unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
        let shown = bytes.prefix(limit).map { (32..<127).contains($0) ? String(Unicode.Scalar($0)) : "\\x" + hexadecimal([$0]) }
        return "\"\(shown.joined())\(bytes.count > limit ? "…" : "")\""
    }

    private static func sanitized(_ detail: String) -> String {
        let text = Redaction.text(detail)
        if text.utf8.count <= maximumDetail, text.utf8.allSatisfy({ (32..<127).contains($0) }) { return text }
        let invisible: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
        var scalars = text.unicodeScalars.prefix(maximumDetail + 1).map { invisible.contains($0.properties.generalCategory) ? " " : $0 }
        if scalars.count > maximumDetail { scalars.replaceSubrange((maximumDetail - 1)..., with: ["…"]) }
        return String(String.UnicodeScalarView(scalars))
    }
}

/// A step of a probe, such as `connect`.
public struct ProbePhase: Equatable, Sendable {
    public var name: String
    public var duration: Duration

    public init(name: String, duration: Duration) {
        self.name = name
        self.duration = duration
    }
}

func hexadecimal(_ bytes: some Sequence<UInt8>) -> String { bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
