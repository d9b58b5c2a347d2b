import ClusterHealth
import RaftCore

/// A prober says of targets only what its probes have shown. The probes are counted again here, by the words of the documentation.
struct TargetHonesty {
    /// By machine.
    private var probers: [Int: [TargetID: Record]] = [:]
    /// By machine. Each target is in one of them.
    private var groups: [Int: [Group]] = [:]
    /// By machine: when it has waited long enough for its first results, and may vote without the missing ones.
    var warmAt: [Int: MonotonicInstant] = [:]

    /// The targets of one prober that have the same set of probers.
    private struct Group {
        let targets: [TargetID]
        /// `Int.max` for all voters.
        let probers: Int
        /// The prober has reached none of them, neither with a response nor with a refusal.
        var isDeaf: Bool = false
    }

    /// A target as its probes from one prober have found it.
    private struct Record {
        /// It was on the first list, so that the prober cannot judge without it.
        var isInitial: Bool
        var timing: TargetTiming
        let addedAt: MonotonicInstant
        /// When the prober last had a reason to have no result: the target was new, or the prober could not judge.
        var excusedAt: MonotonicInstant
        /// Its last probe had no result.
        var lacksResult = false
        /// Since the prober last stood still.
        var results = 0
        /// Equal results at the end.
        var failures = 0
        var answers = 0
        var hasFailed = false
        /// How often two probes in a row have failed.
        var losses = 0
        var mayBeLost = false
        var isForgiven = false
        /// Its next probe may be the extra one before a page. Then the same of its latest probe, and of the first of its answers.
        var isRecheckWanted: Bool = false
        var mayBeRecheck: Bool = false
        var answersSinceRecheck: Bool = false
        /// A page waits for a probe of it, so any of its probes may be an extra one.
        var isAwaited: Bool = false
        /// When `mayBeLost` last changed, or the first result came.
        var settledAt: MonotonicInstant?
        /// The last answer, or the first probe when there was none.
        var silentSince: MonotonicInstant?
        /// Whether the last probe was answered in any way.
        var isSeen = false
        /// Failures in a row that say nothing of the target, because the prober was deaf.
        var deafFailures = 0
    }

    /// Answers in a row that bring a server back, at first, after the extra probe before a page, and at most.
    private static let answersNeeded = (first: 2, rechecked: 6, most: 16)

    // MARK: What happens

    mutating func started(_ slot: Int) {
        probers[slot] = [:]
        groups[slot] = []
    }

    /// - Parameter named: the targets of each set of named probers, and its size. All voters probe the others.
    mutating func watches(
        _ ids: [TargetID], timings: [TargetTiming], named: [(targets: [TargetID], probers: Int)] = [], from slot: Int,
        at local: MonotonicInstant
    ) {
        let former = probers[slot] ?? [:]
        var records: [TargetID: Record] = [:]
        for (id, timing) in zip(ids, timings) {
            records[id] = former[id] ?? Record(isInitial: former.isEmpty, timing: timing, addedAt: local, excusedAt: local)
            records[id]?.timing = timing
        }
        probers[slot] = records
        let common: [TargetID] = Set(ids).subtracting(named.flatMap(\.targets)).sorted()
        groups[slot] = (named + [(common, .max)]).filter { !$0.targets.isEmpty }.map { Group(targets: $0.targets, probers: $0.probers) }
    }

    /// The process was frozen. Its prober has to look again at each server for which that was longer than an interval and a timeout.
    ///
    /// - Returns: whether there is one.
    mutating func stoodStill(_ slot: Int, from start: MonotonicInstant, to end: MonotonicInstant) -> Bool {
        var isDisturbed = false
        for (id, record) in probers[slot] ?? [:] {
            probers[slot]?[id]?.excusedAt = end
            let noticed = max(record.timing.interval * 3 / 2, record.timing.timeout * 3 + record.timing.interval / 2)
            guard record.addedAt <= start, end - start > noticed else { continue }
            probers[slot]?[id]?.results = 0
            probers[slot]?[id]?.isInitial = true
            isDisturbed = true
        }
        return isDisturbed
    }

    mutating func endedWithoutResult(_ target: TargetID, from slot: Int) {
        probers[slot]?[target]?.lacksResult = true
        probers[slot]?[target]?.isInitial = false
    }

    mutating func wished(_ extraProbes: ExtraProbes, at slot: Int) {
        let awaited: [TargetID] = extraProbes.awaited.map(\.target)
        for target in (probers[slot] ?? [:]).keys { probers[slot]?[target]?.isAwaited = awaited.contains(target) }
        for target in extraProbes.rechecks + awaited { probers[slot]?[target]?.isRecheckWanted = true }
    }

    mutating func began(_ target: TargetID, from slot: Int, at local: MonotonicInstant) {
        if let record = probers[slot]?[target] {
            probers[slot]?[target]?.mayBeRecheck = record.isRecheckWanted && record.timing.interval > record.timing.pace
            probers[slot]?[target]?.isRecheckWanted = record.isAwaited
        }
        if probers[slot]?[target]?.silentSince == nil { probers[slot]?[target]?.silentSince = local }
    }

    /// - Parameter isSeen: the target's machine has answered in any way.
    mutating func ended(_ target: TargetID, isAnswered: Bool, isSeen: Bool? = nil, from slot: Int, at local: MonotonicInstant) {
        guard var record = probers[slot]?[target] else { return }
        defer { listen(slot) }
        record.isSeen = isSeen ?? isAnswered
        let wasLost = record.results > 0 && !record.lacksResult ? record.mayBeLost : nil
        record.lacksResult = false
        record.results += 1
        if isAnswered {
            if record.failures > 0 { record.answersSinceRecheck = record.mayBeLost && record.mayBeRecheck }
            record.answers += 1
            record.failures = 0
            record.deafFailures = 0
            record.silentSince = local
            let least: Int = record.answersSinceRecheck ? TargetHonesty.answersNeeded.rechecked : TargetHonesty.answersNeeded.first
            let needed = record.losses > 1 ? TargetHonesty.answersNeeded.most : least
            if record.answers >= needed { (record.mayBeLost, record.isForgiven) = (false, false) }
        } else {
            // If that was a regular probe after all, the target was back, and this may be its next outage.
            if record.answersSinceRecheck, record.mayBeLost, record.answers >= TargetHonesty.answersNeeded.first { record.losses += 1 }
            record.failures += 1
            // The first early probe of a lost server may fail. In its first outage, one answer still stands then.
            record.isForgiven = record.mayBeLost && record.losses < 2 && record.answers > 0 && !record.isForgiven
            record.answers = record.isForgiven ? 1 : 0
            record.hasFailed = true
            if record.failures == 2, !record.mayBeLost { record.losses += 1 }
            if record.failures >= 2 { record.mayBeLost = true }
        }
        if record.mayBeLost != wasLost { record.settledAt = local }
        probers[slot]?[target] = record
    }

    /// A prober that has reached none of a group of ten or more cannot judge it. Once it reaches a tenth again, it begins the group anew.
    private mutating func listen(_ slot: Int) {
        for (index, group) in (groups[slot] ?? []).enumerated() where group.targets.count >= 10 {
            // Then it neither is nor becomes deaf, which is the usual case.
            if !group.isDeaf, group.targets.contains(where: { probers[slot]?[$0]?.isSeen == true }) { continue }
            let records: [Record] = group.targets.compactMap { probers[slot]?[$0] }
            let seen: Int = records.count(where: \.isSeen)
            if records.contains(where: { $0.results == 0 }) {
                groups[slot]?[index].isDeaf = false
            } else if seen == 0, records.allSatisfy({ $0.failures >= 2 }) {
                groups[slot]?[index].isDeaf = true
            } else if seen * 10 >= records.count {
                groups[slot]?[index].isDeaf = false
                for (id, record) in zip(group.targets, records) { probers[slot]?[id]?.deafFailures = record.failures }
            }
        }
    }

    // MARK: Questions

    /// Whether a prober has no reason to call a target lost.
    func reaches(_ target: TargetID, from slot: Int) -> Bool {
        guard let record = probers[slot]?[target] else { return false }
        return record.results > 0 && !record.mayBeLost && !record.lacksResult
    }

    /// Whether a prober has had no reason to call a target lost since an instant of its own clock.
    func reaches(_ target: TargetID, from slot: Int, since instant: MonotonicInstant) -> Bool {
        guard reaches(target, from: slot), let settledAt = probers[slot]?[target]?.settledAt else { return false }
        return settledAt <= instant
    }

    /// Whether a target has answered its last probe from a prober.
    func answers(_ target: TargetID, from slot: Int) -> Bool {
        probers[slot]?[target].map { $0.results > 0 && $0.failures == 0 && !$0.lacksResult } ?? false
    }

    /// Whether the next failure of a target will be a surprise.
    func isSteady(_ target: TargetID, from slot: Int) -> Bool {
        guard let record = probers[slot]?[target], answers(target, from: slot), record.losses < 2 else { return false }
        return !record.hasFailed || record.answers > TargetHonesty.answersNeeded.most
    }

    // MARK: The report

    mutating func said(_ report: TargetReport, from slot: Int, _ id: NodeID, at local: MonotonicInstant) throws(Violation) {
        guard report.observer == id else { throw Violation("target-honesty", "\(id) reports as prober \(report.observer)") }
        if report.isFit, isCutOff(slot) { throw Violation("target-honesty", "\(id) is fit, and reaches no target") }
        if !report.isFit { for id in (probers[slot] ?? [:]).keys { probers[slot]?[id]?.excusedAt = local } }
        guard report.isReady else {
            if report.exceptions.isEmpty { return }
            throw Violation("target-honesty", "\(id) names servers, and says that it cannot judge")
        }
        for target in (probers[slot] ?? [:]).keys.sorted() {
            let exception = report.exceptions.first { $0.target == target }
            let isWarm = report.isProvisional || local >= warmAt[slot] ?? .never
            guard let record = probers[slot]?[target], let lie = lie(exception, record, isWarm: isWarm, at: local) else { continue }
            let words = exception.map { "\($0.stage), silent for \($0.silenceTenths) tenths of a second" } ?? "reached"
            throw Violation("target-honesty", "\(id) calls \(target) \(words), \(lie)")
        }
    }

    /// Only the targets with the most probers count, because the others may be in a private network.
    private func isCutOff(_ slot: Int) -> Bool {
        let most: Int? = groups[slot]?.map(\.probers).max()
        return groups[slot]?.contains { $0.isDeaf && $0.probers == most } ?? false
    }

    /// What is untrue of a statement; nil when nothing is.
    private func lie(_ exception: TargetException?, _ record: Record, isWarm: Bool, at local: MonotonicInstant) -> String? {
        guard let exception else {
            if record.results == 0 { return "which it has not probed" }
            if record.lacksResult { return "whose last probe had no result" }
            return record.failures > 0 ? "which did not answer its last probe" : nil
        }
        let silence = (local.nanoseconds - (record.silentSince ?? local).nanoseconds) / 100_000_000
        switch exception.stage {
        case .unprobed:
            if record.lacksResult { return nil }
            if record.isInitial, record.results == 0, !isWarm { return "and could not judge without it" }
            // A probe in flight ends first. The next one begins within an interval.
            let limit = record.timing.interval * 9 / 8 + record.timing.timeout * 2 + record.timing.pace
            return local - record.excusedAt > limit ? "for \(local - record.excusedAt) now" : nil
        case .failing, .wavering: if record.failures == 0 { return "which has answered its last probe" }
        case .lost:
            if !record.mayBeLost { return "without two failures in a row" }
            if record.deafFailures > 0, record.failures < record.deafFailures + 2 {
                return "by failures from a time when it reached no server at all"
            }
        }
        return Int64(exception.silenceTenths) > silence ? "after \(silence) tenths" : nil
    }
}
