import ClusterHealth
import RaftCore

/// A prober raises and clears a warning only by its probes, which are counted again here by the words of the documentation.
struct WarningHonesty {
    var thresholds: WarningThresholds = WarningThresholds()
    /// By machine.
    private var probers: [Int: [TargetID: Record]] = [:]

    private struct Record {
        /// The last 60 regular probes with a result, oldest first: the duration of a success, or nil.
        var regular: [Duration?] = []
        /// Of all probes, since there were 16 successes in a row.
        var firstFailure: MonotonicInstant?
        var successes: Int = 0
    }

    mutating func started(_ slot: Int) { probers[slot] = [:] }

    mutating func watches(_ ids: [TargetID], from slot: Int) { probers[slot] = probers[slot]?.filter { ids.contains($0.key) } }

    /// - Parameter latency: nil for a failure.
    mutating func ended(_ target: TargetID, latency: Duration?, isRegular: Bool, from slot: Int, at local: MonotonicInstant) {
        var record: Record = probers[slot]?[target] ?? Record()
        if isRegular { record.regular = (record.regular + [latency]).suffix(60) }
        record.successes = latency == nil ? 0 : record.successes + 1
        record.firstFailure = record.successes > 16 ? nil : record.firstFailure ?? (latency == nil ? local : nil)
        probers[slot, default: [:]][target] = record
    }

    func said(_ report: TargetReport, of targets: [TargetID], from slot: Int, at local: MonotonicInstant) throws(Violation) {
        var next: Int = 0
        for target in targets {
            guard let opinion = report.opinions?.opinion(of: target, from: &next) else { return }
            guard let lie = lie(opinion, probers[slot]?[target] ?? Record(), at: local) else { continue }
            throw Violation("warning-honesty", "\(report.observer) \(lie) of \(target)")
        }
    }

    private func lie(_ opinion: WarningOpinion, _ record: Record, at local: MonotonicInstant) -> String? {
        var (failures, runs): (Int, Int) = (0, 0)
        for position in record.regular.indices where record.regular[position] == nil {
            failures += 1
            if position == 0 || record.regular[position - 1] != nil { runs += 1 }
        }
        if let limit = thresholds.unreliableFailures {
            if opinion.raises.contains(.unreliable), failures < limit || runs < 3 {
                return "finds \(failures) failures in \(runs) runs unreliable"
            }
            if opinion.clears.contains(.unreliable), failures * 3 >= limit || record.regular.count < 60 {
                return "clears unreliable with \(failures) failures in \(record.regular.count) probes"
            }
        }
        if opinion.raises.contains(.partial), local - (record.firstFailure ?? local) < thresholds.partialAfter ?? .zero {
            return "raises partial too early"
        }
        // After a failure, the opinion is that of the last success.
        guard let limit = thresholds.slowAbove, case .some(.some) = record.regular.last else { return nil }
        let latencies: [Duration] = record.regular.compactMap { $0 }.suffix(15)
        let slow: Int = latencies.count { $0 > limit }
        if opinion.raises.contains(.slow), slow < 8 { return "finds \(slow) slow successes enough" }
        // Probes without a result shorten what the prober remembers, so it may count fewer, and a microsecond is its unit.
        let surelySlow: Int = latencies.count { $0 > limit + .microseconds(1) }
        return opinion.clears.contains(.slow) && surelySlow > 3 ? "clears slow with \(slow) slow successes" : nil
    }
}
