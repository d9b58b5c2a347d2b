import ClusterHealth
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

extension WebRoutes {
    /// Further targets of a list keep what this node sees.
    private static let maximumCauseChecks: Int = 16
    private static let causeTimeout: Duration = .milliseconds(300)

    /// Asks the probers for the present cause where this node cannot know it: it has no failed probe of the target, or it sees another
    /// cause than the first, and may be alone in that.
    func checkCauses(of targets: inout [TargetDocument], in view: ClusterHealthView) async {
        let listed: [TargetDocument] = targets
        let doubtful: [Int] = listed.indices.filter { listed[$0].reason != nil && (listed[$0].cause != nil || listed[$0].phases == nil) }
        await withTaskGroup(of: (Int, String?).self) { group in
            for index in doubtful.prefix(Self.maximumCauseChecks) {
                guard let position = view.roster.targets.firstIndex(where: { $0.name == listed[index].name }) else { continue }
                group.addTask {
                    let (row, probers): (TargetRow, [NodeID]) = (view.roster.rows[position], view.probers(ofTargetAt: position).voters)
                    return (index, cause(of: row, await driver.measurements(of: row.id, by: probers, within: Self.causeTimeout)))
                }
            }
            for await (index, cause) in group { targets[index].cause = cause }
        }
    }

    /// As `TargetDocument.cause`, by what most probers see.
    func cause(of row: TargetRow, _ measurements: NodeMap<TargetMeasurement>) -> String? {
        guard let first = row.problem?.label else { return nil }
        let reasons: [String] = measurements.values.map(\.reason).filter { !$0.isEmpty }
        return PresentCause(among: reasons, first: first, own: facts.watcher.presentCauses(row.id))?.text(first: first)
    }
}
