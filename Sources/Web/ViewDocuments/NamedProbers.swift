import ClusterHealth
import DocumentFiles
package import RaftCore
import StatusDocuments

// What people are told about the label `quorum_probers`.

extension NamedProbersDocument {
    /// Summarises the probers that targets name with `quorum_probers`. Returns nil if no target has that label. `scope` limits only the
    /// reports of missing probers, because the failure tolerance applies to the whole cluster.
    init?(_ reading: ViewReading, _ scope: TargetScope) {
        let view: ClusterHealthView = reading.view
        guard view.targetSet.hasNamedProbers || view.targetSet.hasWaitingProbers else { return nil }
        self.init()
        isWaiting = view.targetSet.hasWaitingProbers
        let named: [ProberCoverage] = view.proberCoverage.filter { $0.group.names != nil }
        for coverage in named where !coverage.isLacking {
            let healthy: [String] = coverage.present.filter { !coverage.troubled.contains($0) }
            let tolerance: Int = max(0, healthy.count - coverage.fewest)
            failureTolerance = min(failureTolerance ?? .max, tolerance)
            guard tolerance == 0 else { continue }
            dependent += coverage.group.positions.count
            let shown: [String] = dependentTitles ?? []
            let further: ArraySlice<Int> = coverage.group.positions.prefix(TargetTolerance.maximumExamples - shown.count)
            dependentTitles = shown + further.map { reading[$0].title }
            indispensable = Set(indispensable + (healthy.count < coverage.fewest ? coverage.present : healthy)).sorted()
        }
        notVoters = Array(Set(named.flatMap(\.absent)).sorted().prefix(TargetsSummaryDocument.maximumItems))
        let all: [ProberLoss] = view.proberLosses.compactMap { $0.among(scope.contains) }
        unknown = all.reduce(0) { $0 + $1.positions.count }
        losses = (all.filter { !$0.isPlanned } + all.filter(\.isPlanned)).prefix(TargetsSummaryDocument.maximumItems).map { loss in
            Loss(probers: loss.probers, missing: loss.missing, titles: loss.titles { reading[$0].title }, planned: loss.isPlanned)
        }
    }
}

extension [Target] {
    /// Returns a warning for each prober that these targets name but that is not among `voters`, up to 20.
    ///
    /// - Parameter noun: what the warnings call a member of `voters`.
    package func strangeProbers(besides voters: [String], noun: String = "voter") -> [String] {
        var counts: [String: Int] = [:]
        for name in lazy.flatMap({ $0.proberNames ?? [] }) where !voters.contains(name) { counts[name, default: 0] += 1 }
        return counts.sorted { $0.key < $1.key }.prefix(20).map { name, count in
            "the label \(Target.probersLabel) of \(count) target\(count == 1 ? "" : "s") names \(name.quoted), which is no \(noun), "
                + "so that prober is absent; the \(noun)s are: \(voters.sorted().joined(separator: ", "))"
        }
    }
}

extension Membership {
    package var voterNames: [String] { members.filter { $0.role == .voter }.map(\.name) }
}
