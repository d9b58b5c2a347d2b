public import ClusterHealth
import RaftCore
import StatusDocuments

/// The constants that say how bad a target's warnings are. They come from the leader's own settings and probes, and from the
/// probers' reports, because the log has none.
///
/// No measured figure belongs here. These values become a label of `quorum_alert_due`, where each change begins another time series.
public struct WarningFigures: Equatable, Sendable {
    public let target: TargetID
    let slowAbove: Duration?
    let unreliableFailures: Int?
    /// The names of the probers for which the target fails, sorted.
    let failingProbers: [String]
    /// The certificate to warn of. Nil if the leader has seen none, or only one that is valid for long enough.
    let certificate: ShownCertificates.One?
    let hasExpired: Bool

    public init(
        of target: TargetID, thresholds: WarningThresholds, certificates: ShownCertificates?, failingProbers: [String] = [],
        at now: WallTime
    ) {
        self.target = target
        slowAbove = thresholds.slowAbove
        unreliableFailures = thresholds.unreliableFailures
        self.failingProbers = failingProbers
        certificate = certificates?.expiring(by: thresholds, at: now)
        hasExpired = certificate.map { $0.expiry <= now.milliseconds / 1_000 } ?? false
    }

    /// The summary of a warning with its figure. Nil if there is no figure for this kind of warning.
    func summary(ofKind kind: String, title: String) -> String? {
        switch kind {
        case "slow": slowAbove.map { "\(title) is slower than \(Self.text(milliseconds: $0.wholeNanoseconds / 1_000_000))" }
        case "unreliable": unreliableFailures.map { Self.summary(of: title, unreliableFrom: $0) }
        case "partial": failingProbers.isEmpty ? nil : Self.summary(of: title, failingFrom: failingProbers)
        case "certificate":
            certificate.map { one in
                let time: String = DueAlert.label(WallTime(milliseconds: one.expiry * 1_000))
                return "\(one.subject(of: title)) \(hasExpired ? "expired" : "expires") at \(time)"
            }
        default: nil
        }
    }

    public static func summary(of title: String, unreliableFrom failures: Int) -> String {
        "\(title) is unreliable: at least \(failures) of 60 probes failed"
    }

    public static func summary(of title: String, failingFrom probers: [String]) -> String {
        "\(title) fails from prober\(probers.count == 1 ? "" : "s") \(Words.list(probers))"
    }

    /// Formats a latency, such as `250 ms` or `2.5 s`.
    public static func text(milliseconds: Int64) -> String {
        guard milliseconds >= 1_000 else { return "\(milliseconds) ms" }
        return milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000) s" : "\(Double(milliseconds) / 1_000) s"
    }
}

extension [TargetReport] {
    /// The probers for which the target fails, each with its reason, sorted by the prober's name.
    public func losses(of target: TargetID, in view: ClusterHealthView) -> [(prober: String, reason: String)] {
        compactMap { report -> (prober: String, reason: String)? in
            guard let name = view.rows[report.observer]?.name, let position = report.exceptions.position(of: target, by: \.target),
                report.exceptions[position].stage == .lost
            else { return nil }
            return (name, report.exceptions[position].problem.label)
        }.sorted { $0 < $1 }
    }
}

extension ShownCertificates.One {
    /// Names the certificate at the start of a sentence, such as `A CA certificate of Shop`.
    public func subject(of title: String) -> String {
        "\(isCA ? "A CA" : "The") certificate of \(host.map { "\($0), to which \(title) redirects," } ?? title)"
    }
}
