import ClusterHealth
import Exposition
import RaftCore

/// The samples of `quorum_cluster_link_up` from each prober to the targets that fail for it. A prober that is not ready has no samples.
struct LostTargets {
    /// The maximum number of series. If there are more, the targets that fail for the most probers are kept.
    static let maximumLinks = 1_000

    let samples: [Sample]

    /// Builds the samples from the latest reports of the probers that are ready.
    ///
    /// - Complexity: O(targets + exceptions × log targets)
    init(_ reports: [TargetReport], _ members: [NamedMember], _ targets: [TargetFacts]) {
        var probers: [Labels] = []
        var observers: [NodeID] = []
        // For each target, a bit mask of the probers for which it fails. A prober's bit is its position in `observers`.
        var lost: [UInt64] = []
        for report in reports where report.isReady && !observers.contains(report.observer) && probers.count < UInt64.bitWidth {
            guard let prober = members.first(where: { $0.id == report.observer }) else { continue }
            if lost.isEmpty { lost = Array(repeating: 0, count: targets.count) }
            for exception in report.exceptions where exception.stage == .lost {
                if let position = targets.position(of: exception.target, by: \.id) { lost[position] |= 1 << UInt64(probers.count) }
            }
            observers.append(report.observer)
            probers.append(Labels(("from", prober.name)))
        }
        let found = lost.indices.filter { lost[$0] != 0 }
            .sorted { (lost[$1].nonzeroBitCount, $0) < (lost[$0].nonzeroBitCount, $1) }
        var samples: [Sample] = []
        for position in found.prefix(LostTargets.maximumLinks) {
            for (number, prober) in probers.enumerated() where lost[position] & 1 << UInt64(number) != 0 {
                samples.append(Sample(prober.adding("to", targets[position].target.name), .unsigned(0)))
            }
        }
        self.samples = Array(samples.prefix(LostTargets.maximumLinks))
    }
}
