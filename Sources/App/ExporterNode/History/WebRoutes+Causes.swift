import ClusterHealth
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

extension WebRoutes {
    /// Further rows of a list keep what this node sees.
    private static let maximumCauseChecks: Int = 16
    private static let causeTimeout: Duration = .milliseconds(300)

    private enum ListRow: Sendable {
        case group(Int)
        case target(Int)
    }

    /// Asks the probers for the present cause of each folded group, by one of its targets. It also asks about a single target where this
    /// node cannot know the cause: it has no failed probe of the target, or it sees another cause than the first, and may be alone in that.
    func checkCauses(of document: inout TargetsDocument, in view: ClusterHealthView) async {
        var doubtful: [(row: ListRow, name: String)] = []
        for (index, group) in (document.groups ?? []).enumerated() {
            if let name = group.representative { doubtful.append((.group(index), name)) }
        }
        for (index, target) in document.targets.enumerated() where target.reason != nil && (target.cause != nil || target.phases == nil) {
            doubtful.append((.target(index), target.name))
        }
        await withTaskGroup(of: (ListRow, TargetRow, NodeMap<TargetMeasurement>).self) { polls in
            for (listed, name) in doubtful.prefix(Self.maximumCauseChecks) {
                guard let position = view.roster.targets.firstIndex(where: { $0.name == name }) else { continue }
                polls.addTask {
                    let (row, probers): (TargetRow, [NodeID]) = (view.roster.rows[position], view.probers(ofTargetAt: position).voters)
                    return (listed, row, await driver.measurements(of: row.id, by: probers, within: Self.causeTimeout))
                }
            }
            for await (listed, row, measurements) in polls {
                let text: String? = cause(of: row, measurements)
                switch listed {
                case .target(let index): document.targets[index].cause = text
                case .group(let index):
                    // A group names the host of a redirect only if all its targets lead there, and then it has this text already.
                    if text != document.groups?[index].cause { document.groups?[index].cause = cause(of: row, measurements, own: nil) }
                }
            }
        }
    }

    /// As `TargetDocument.cause`, by what most probers see.
    func cause(of row: TargetRow, _ measurements: NodeMap<TargetMeasurement>) -> String? {
        cause(of: row, measurements, own: facts.watcher.presentCauses(row.id))
    }

    private func cause(of row: TargetRow, _ measurements: NodeMap<TargetMeasurement>, own: PresentCause?) -> String? {
        guard let first = row.problem?.label else { return nil }
        let reasons: [String] = measurements.values.map(\.reason).filter { !$0.isEmpty }
        return PresentCause(among: reasons, first: first, own: own)?.text(first: first)
    }
}
