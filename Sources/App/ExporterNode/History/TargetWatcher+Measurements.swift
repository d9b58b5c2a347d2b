import Alerting
import ClusterHealth
import Findings
import MetricCatalog
import NodeReplica
package import ProbeRuntime
import RaftCore
import ScrapeRendering
import StatusDocuments
import TargetProbes
import ViewDocuments
package import WireFormat

extension TargetWatcher {
    /// This node's latest probe of a target.
    func measurement(of target: TargetID) -> TargetMeasurement {
        guard let measurements, let result = measurements.result(of: target) else { return TargetMeasurement(detail: "not probed yet") }
        var measurement: TargetMeasurement = TargetMeasurement(result, isFresh: measurements.timing(of: target)?.isFresh(result) ?? false)
        if let timing = measurements.timing(of: target) { measurement.estimateTraffic(by: result, every: timing.interval) }
        measurement.recent = measurements.recent(of: target)
        measurement.lastFailure = measurements.lastFailure(of: target).map { failure in
            let age: Duration = SystemClock.moment().monotonic - failure.ended
            return TargetMeasurement.Failure(
                reason: failure.problem.label, detail: failure.detail, ageMicroseconds: UInt64(clamping: age.wholeNanoseconds / 1_000))
        }
        if let survey = measurements.survey(of: target) {
            measurement.addresses = survey.addresses(at: SystemClock.moment().monotonic)
            measurement.fallback = survey.summary ?? ""
            measurement.show(survey.certificates)
        }
        if measurement.certificateExpiry != nil { measurement.show(measurements.certificates(of: target)) }
        return measurement
    }

    var presentCauses: (TargetID) -> PresentCause? { { [measurements] id in measurements?.result(of: id)?.presentCause } }

    /// Returns a closure that says whether a target has a verdict, or this node has finished a probe of it.
    ///
    /// The closure lives as long as a scrape, so it captures only target IDs. If it captured the measurements, the next probe would have to
    /// copy them all (copy on write).
    func isProbed(in targetSet: TargetSet) -> @Sendable (TargetID) -> Bool {
        let latest: ProbeMeasurements? = measurements
        let waiting: [TargetID] = targetSet.rows.compactMap { $0.isUp == nil && latest?.result(of: $0.id) == nil ? $0.id : nil }
        return { waiting.position(of: $0) == nil }
    }

    /// A lookup into a snapshot of this node's probe results. It supplies the figures that alert texts quote.
    var ownProbes: OwnProbes.Lookup {
        { [measurements, thresholds = settings.thresholds] id, target in
            guard let measurements, measurements.result(of: id) != nil else { return nil }
            return OwnProbes(
                recent: measurements.recent(of: id), certificates: measurements.certificates(of: id), thresholds: thresholds(target),
                cause: measurements.result(of: id)?.presentCause, fallback: measurements.survey(of: id)?.summary)
        }
    }

    /// The figures of the targets that have a warning, sorted by target.
    func warningFigures(in view: ClusterHealthView, reports: [TargetReport]) -> [WarningFigures] {
        let latest: ProbeMeasurements? = measurements
        let now: WallTime = SystemClock.wall()
        return view.targetSet.warnings.targets.compactMap { item in
            guard let position = view.targetSet.position(of: item.target) else { return nil }
            return WarningFigures(
                of: item.target, thresholds: settings.thresholds(view.targetSet.targets[position]),
                certificates: latest?.certificates(of: item.target),
                failingProbers: item.kinds.contains(.partial) ? reports.losses(of: item.target, in: view).map(\.prober) : [], at: now)
        }
    }

    /// The latencies of the targets whose latest probe has succeeded and is fresh.
    func latencies(of targetSet: TargetSet, names: TargetLabelCache<TargetLatency.Name>) -> [TargetLatency] {
        guard let measurements else { return [] }
        let rendered: [TargetLatency.Name] = names.of(targetSet.targets)
        var latencies: [TargetLatency] = []
        latencies.reserveCapacity(rendered.count)
        measurements.forEachLatency(of: targetSet.rows, at: SystemClock.moment().monotonic) {
            latencies.append(TargetLatency(target: rendered[$0], duration: $1))
        }
        return latencies
    }

    /// The details of the targets that this node probes; empty without `--watch.detail-metrics`.
    func details(of targetSet: TargetSet, names: TargetLabelCache<TargetDetail.Name>) -> [TargetDetail] {
        guard settings.countsResults, let measurements else { return [] }
        let rendered: [TargetDetail.Name] = names.of(targetSet.targets)
        var details: [TargetDetail] = []
        details.reserveCapacity(rendered.count)
        measurements.forEachCount(of: targetSet.rows, at: SystemClock.moment().monotonic) { row, successes, failures, latest in
            var detail: TargetDetail = TargetDetail(target: rendered[row], successes: successes, failures: failures)
            detail.phases = latest?.endedPhases.map { ($0.name, $0.duration) } ?? []
            detail.httpStatus = latest?.metrics?.httpStatus
            details.append(detail)
        }
        return details
    }

    /// The histograms of the targets that this node probes, and that have the label `quorum_histogram`.
    func histograms(layouts: TargetLabelCache<TargetHistogram.Layout>) -> [TargetHistogram] {
        guard let responses = measurements?.responses else { return [] }
        return zip(layouts.of(responses.targets), responses.histograms).map { TargetHistogram($0, $1) }
    }
}

extension ProbeResult {
    var presentCause: PresentCause? { problem.map { PresentCause(reason: $0.label, host: scene?.host) } }
}

extension TargetTiming {
    func isFresh(_ result: ProbeResult) -> Bool { result.age <= freshness }
}

extension TargetMeasurement {
    fileprivate mutating func estimateTraffic(by result: ProbeResult, every interval: Duration) {
        let bytes: Int = result.traffic.sentBytes + result.traffic.receivedBytes
        guard result.obstacle == nil || bytes > 0 else { return }
        // A probe that outlasts the interval lowers the rate, because the probes of one target never overlap.
        let probes: Double = Duration.seconds(86_400) / max(interval, result.duration)
        requestsPerDay = UInt64((probes * Double(max(1, result.traffic.httpRequests))).rounded())
        bytesPerDay = UInt64((probes * Double(bytes)).rounded())
    }

    package init(_ result: ProbeResult, isFresh: Bool) {
        func microseconds(_ duration: Duration) -> UInt64 { UInt64(clamping: duration.wholeNanoseconds / 1_000) }
        self.init(detail: isFresh || result.obstacle != nil ? result.detail : "the latest probe is stale")
        ageMicroseconds = microseconds(result.age)
        guard isFresh, result.obstacle == nil else { return }
        isSuccess = result.isSuccess
        reason = result.problem?.label ?? ""
        latencyMicroseconds = microseconds(result.duration)
        phases = result.phases.map { Phase(name: $0.name, microseconds: microseconds($0.duration)) }
        show(result.certificates)
    }

    /// Sets `certificateExpiry` to the earliest expiry among the certificates. If the expiry warning is about a different certificate,
    /// `certificateNote` names that one. Otherwise the note is set only for a CA certificate, or for one that was seen after a redirect.
    fileprivate mutating func show(_ certificates: ShownCertificates?) {
        guard let certificates else { return }
        certificateExpiry = WallTime(milliseconds: certificates.earliest.expiry * 1_000)
        let one: ShownCertificates.One = certificates.expiring(by: WarningThresholds(), at: SystemClock.wall()) ?? certificates.earliest
        let owner: String = (one.isCA ? "a CA certificate" : "the certificate") + (one.host.map { " of \($0), after a redirect" } ?? "")
        if one != certificates.earliest {
            certificateNote = "the warning is about \(owner), which expires \(Timestamp(milliseconds: one.expiry * 1_000))"
        } else {
            certificateNote = one.isCA || one.host != nil ? "this is \(owner)" : ""
        }
    }
}
