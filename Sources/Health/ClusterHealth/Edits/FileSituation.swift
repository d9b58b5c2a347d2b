public import RaftCore

/// The parts of the view that can change what `FileMemory` decides. It is cheap to make and to compare.
public struct FileSituation: Equatable, Sendable {
    public let node: NodeID
    let name: String
    let listVersion: UInt64
    let files: NodeMap<ListDigest>
    /// The running members that have target files, including this node.
    let writers: [NodeID]
    /// False under a leader below `FeatureLevel.listEdits`.
    let allowsMerging: Bool
    /// The limit for the listed and the imported targets together.
    var maximumTargets: Int = TargetList.maximumTargets

    public init(of node: NodeID, in view: ClusterHealthView, leader: NodeID?) {
        self.node = node
        name = view.rows[node]?.name ?? ""
        listVersion = view.targetSet.listVersion
        files = view.targetSet.files
        writers = view.rows.filter { id, row in
            let isRunning: Bool = row.isUp != false || row.respondsAgain
            // A member of version 2.0 does not say whether it has files, but it reports or holds them.
            let showsFiles: Bool = view.targetSet.files.contains(id) || row.sample?.setup.isListHeld == true
            return id == node || isRunning && row.sample?.setup.hasTargetFiles ?? showsFiles
        }.map(\.id)
        allowsMerging = leader.map { $0 == node || view.takesListEdits($0) } ?? true
    }
}

extension ClusterHealthView {
    /// Whether this member, as the leader, understands `TargetSetCommand.edit`.
    public func takesListEdits(_ member: NodeID) -> Bool { rows[member]?.sample?.featureLevel ?? 0 >= FeatureLevel.listEdits }
}
