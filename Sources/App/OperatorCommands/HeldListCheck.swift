import ClusterHealth
package import ExporterConfiguration
package import Findings
import RaftCore
package import WatchList
import WireFormat

/// The part of `check-config` that needs the cluster's data.
package enum HeldListCheck {
    /// Returns a finding if `--watch.protect` holds back a part of the node's current target files, or will do so once the node
    /// reads them. Returns advice if the lists cannot be compared. Returns nil otherwise, and also if the node belongs to no cluster
    /// yet.
    package static func finding(_ configuration: NodeConfiguration, modules: ListModules) -> Finding? {
        guard configuration.watch.protectsList, !configuration.watch.files.isEmpty else { return nil }
        do {
            let socket: String = configuration.adminSocketPath
            let node: AskedNode = AskedNode(name: socket, endpoint: try HTTPEndpoint.socket(path: socket), path: "", isSocket: true)
            guard let state = try SavedState(of: node, within: 10) ?? SavedState(storagePath: configuration.storagePath),
                let own = state.memberID
            else { return nil }
            let files: WatchFiles = WatchFiles(patterns: configuration.watch.files, modules: modules)
            let reading: LoadedTargets = try files.read()
            let targetSet: TargetSet = state.view.targetSet
            var records: FileRecords = FileRecords(storagePath: configuration.storagePath)
            let situation: FileSituation = FileSituation(of: own, in: state.view)
            guard let changes = records.decide(about: reading, situation, targetSet).held else { return nil }
            let held: HeldList = HeldList(
                changes, files: files.paths(), wouldRemove: targetSet.countMissing(in: reading.list), isReadOnly: files.hasReadOnlyFile())
            return Finding(.listHeld, cause: "the target list is held. " + held.explanation)
        } catch is RecoveryError {
            // The store of a node that has not joined yet has no data.
            return nil
        } catch {
            return Finding(.advice, cause: "the target list was not compared with the active one: \(error)")
        }
    }
}
