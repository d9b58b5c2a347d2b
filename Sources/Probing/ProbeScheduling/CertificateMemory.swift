import ClusterHealth
import RaftCore

/// Decides when a target's expiring certificate is gone. Servers behind one address may show it and its successor in turn, so one probe
/// without it proves little.
struct CertificateMemory: Sendable {
    /// The expiring certificates that the target showed most recently; nil once they count as replaced.
    private var expiring: ShownCertificates?
    /// The earliest expiry of the latest certificates that were not expiring.
    private var healthyExpiry: Int64?
    /// The time of the last probe that saw an expiring certificate, or else of the first probe. `probesWithout` counts the probes since.
    private var since: MonotonicInstant?
    private var probesWithout: Int = 0
    /// Whether several servers show different certificates in turn. This is assumed when an expiring certificate appears after a
    /// longer-lived one, which a normal renewal never causes.
    private var takesTurns: Bool = false
    /// Whether this prober has seen enough to vote for clearing the warning. A prober that has just started may not yet have met the server
    /// whose expiring certificate the other probers report.
    private(set) var isSure: Bool = false

    private static let afterRenewal: (probes: Int, time: Duration) = (10, .seconds(60))
    /// How long an alternating certificate must stay unseen. This many probes miss one old server among ten only once in 500 times.
    private static let afterTurns: (probes: Int, time: Duration) = (60, .seconds(600))
    /// After this time an unseen certificate counts as gone, even if the target is probed too rarely to reach the number of probes.
    private static let longestWait: Duration = .seconds(86_400)

    var isExpiring: Bool { expiring != nil }

    /// The expiring certificates of a target that also shows others.
    var alternating: ShownCertificates? { takesTurns ? expiring : nil }

    mutating func record(_ probe: ProbeFacts, thresholds: WarningThresholds, at now: MonotonicInstant) {
        if let shown = probe.certificates {
            guard shown.expiring(by: thresholds, at: probe.endedAt) == nil else {
                takesTurns = takesTurns || healthyExpiry.map { $0 > shown.earliest.expiry } == true
                expiring = shown
                since = now
                probesWithout = 0
                isSure = true
                return
            }
            healthyExpiry = shown.earliest.expiry
        }
        probesWithout = min(probesWithout + 1, Self.afterTurns.probes)
        since = since ?? now
        let needed: (probes: Int, time: Duration) = takesTurns ? Self.afterTurns : Self.afterRenewal
        let isGone: Bool = now - (since ?? now) >= (probesWithout >= needed.probes ? needed.time : Self.longestWait)
        isSure = isSure || isGone || healthyExpiry == nil
        // A changed threshold takes effect at once.
        if isGone || expiring?.expiring(by: thresholds, at: probe.endedAt) == nil {
            expiring = nil
            takesTurns = false
        }
    }
}
