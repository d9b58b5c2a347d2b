import ClusterHealth
import EventRecord
import Findings
import MetricCatalog
import NameResolution
import ProbeHTTP
import ProbeRuntime
import StatusDocuments
import ViewDocuments

// Makes events from probe results and findings.
extension RecordedEvent {
    init(_ result: ProbeResult, of target: String) {
        let time: Int64 = result.endedAt.milliseconds
        guard let problem = result.problem else {
            let address: String? = result.address?.description
            self.init(
                .probeSucceeded, of: [target], "probe succeeded", detail: address.map { " at \($0)" } ?? "", fields: ["address": address],
                at: time)
            return
        }
        let address: String? = result.scene?.address?.description
        let host: String? = result.scene?.host
        let phase: String? = result.phases.last?.name
        let (step, preposition): (String, String) = Self.words(for: problem, in: phase)
        // Include the detail only for a certificate error. Other details can quote the target's response, which must not reach the log.
        let parts: [String?] = [
            address.map { " \(preposition) \($0)" },
            problem.kind == .certificate ? ": \(result.detail)" : host.map { ", after a redirect to \($0)" },
        ]
        self.init(
            .probeFailed, of: [target], Words.failure(problem.label) + step, detail: parts.compactMap(\.self).joined(),
            fields: ["reason": problem.label, "address": address, "phase": phase, "host": host], at: time)
        response = result.scene?.response?.lines.map(\.printable)
    }

    /// Creates the event for a probe's result.
    ///
    /// - Parameter alternative: the alternative that an extra probe has tested: another address of the target, or gzip compression.
    ///   Nil for a regular probe, which counts towards the verdict.
    init(_ result: ProbeResult, of target: String, by alternative: FallbackSurvey.Alternative?) {
        self.init(result, of: target)
        guard let alternative else { return }
        let probe: RecordedEvent = self
        let name: String = alternative.hop.map { "address \($0.words)" } ?? "gzip"
        self = RecordedEvent(
            result.isSuccess ? .addressSucceeded : .addressFailed, of: [target],
            result.isSuccess ? "\(name) works again" : "\(name) fails: \(probe.summary)", fields: probe.fields, at: probe.at)
        response = probe.response
    }

    /// Returns two parts of the message about a failed probe. `step` names the phase, such as " while connecting", and is empty unless the
    /// probe has timed out or lost its connection in a known phase. `preposition` goes before the address.
    private static func words(for problem: TargetProblem, in phase: String?) -> (step: String, preposition: String) {
        if problem.kind == .status { return ("", "from") }
        if problem.kind == .refused { return ("", "by") }
        guard problem.kind == .silent || problem.kind == .closed, let phase else { return ("", "at") }
        return switch phase {
        case "connect": (" while connecting", "to")
        case "tls": (" in the TLS handshake", "with")
        case "processing": (" while waiting for the response", "from")
        case "transfer": (" while reading the body", "from")
        default: (" in the \(phase) phase", "at")
        }
    }

    /// The event for the start or end of a finding. The finding's lines are left out, because they can quote secrets.
    ///
    /// - Parameter isBrief: whether the finding ended before it could alert.
    init(_ finding: Finding, hasEnded: Bool, isBrief: Bool = false) {
        self.init(
            .finding, of: finding.member.isEmpty ? [] : [finding.member], (hasEnded ? Self.resolvedPrefix : "") + finding.phrase,
            fields: ["finding": finding.key, "brief": isBrief ? "true" : nil], at: SystemClock.wall().milliseconds)
    }

    /// Creates the event that says that a finding has lasted long enough to alert. This is a separate event, because the node may restart
    /// before the finding ends, and would then no longer know that the finding was due.
    init(due finding: Finding) {
        self.init(
            .finding, of: finding.member.isEmpty ? [] : [finding.member], "due to alert: " + finding.phrase,
            fields: ["finding": finding.key, "due": "true"], at: SystemClock.wall().milliseconds)
    }
}
