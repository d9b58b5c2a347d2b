public import ClusterHealth
public import RaftCore

extension Prober {
    /// This prober's current report. While the prober warms up or is late, the report names no targets, because after a start it would have
    /// to name them all.
    ///
    /// - Complexity: O(n), with a small factor.
    public func report(observer: NodeID, at now: MonotonicInstant) -> TargetReport {
        var report = TargetReport(observer: observer, isFit: isFit && !isLate(at: now), knownThrough: knownThrough)
        report.isOverloaded = overload.isOverloaded(at: now)
        guard isReady, !isLate(at: now) else { return report }
        if let lastShortage, now < lastShortage + timing.interval * 2 { report.isFit = false }
        report.isProvisional = !report.isFit
        var opinions: WarningOpinions = WarningOpinions()
        for position in targets.indices {
            let stage: TargetException.Stage? = stage(at: position)
            opinions.append(qualities[position].opinion(stage: stage, at: now), of: ids[position])
            guard let stage else { continue }
            let since = stage == .unprobed ? targets[position].noResultSince ?? now : targets[position].silentSince
            let silence = (now.nanoseconds - since.nanoseconds) / 100_000_000
            var exception = TargetException(
                target: ids[position], stage: stage, problem: targets[position].history.problem, silenceTenths: UInt32(clamping: silence))
            exception.isSlow = stage != .unprobed && targets[position].failedSlowly
            exception.recoveryTenths = stage == .lost ? targets[position].recovery.tenths(at: now) : nil
            exception.isFromMaintenance = stage != .unprobed && targets[position].isFromMaintenance
            exception.hasNeverResponded = stage == .lost && !targets[position].hasResponded
            report.exceptions.append(exception)
        }
        report.opinions = opinions
        report.skipped = skipped
        report.responses = requests.responses
        if !report.exceptions.isEmpty { report.timing = settings }
        return report
    }

    /// The target's recent probes; empty for a target that is not on the list.
    public func recent(of target: TargetID) -> RecentProbes { ids.position(of: target).map { qualities[$0].recent } ?? RecentProbes() }

    /// The expiring certificates of a target whose servers show different ones in turn.
    public func alternatingCertificates(of target: TargetID) -> ShownCertificates? {
        ids.position(of: target).flatMap { qualities[$0].certificate.alternating }
    }

    /// The target's stage in the report; nil for a target that is reached.
    private func stage(at position: Int) -> TargetException.Stage? {
        guard !targets[position].isOwed, targets[position].noResultSince == nil else { return .unprobed }
        switch targets[position].history.stage {
        case .reached: return nil
        case .unprobed: return .unprobed
        case .failing: return .failing
        case .wavering: return .wavering
        case .lost: return .lost
        }
    }

    /// The parts of the report that a probe of this target can change, apart from times. Callers compare the value before and after a probe
    /// to detect a change. The stage and the problem are nil while the report has no results.
    func statement(at position: Int) -> (isFit: Bool, TargetException.Stage?, TargetProblem?) {
        isReady ? (isFit, stage(at: position), targets[position].history.problem) : (false, nil, nil)
    }
}
