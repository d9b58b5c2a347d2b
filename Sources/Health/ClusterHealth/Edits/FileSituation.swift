public import RaftCore

/// The parts of the view that can change what `FileMemory` decides. It is cheap to make and to compare.
public struct FileSituation: Equatable, Sendable {
    public let node: NodeID
    let name: String
    let listVersion: UInt64
    let files: NodeMap<ListDigest>
    /// The running members that have target files, including this node.
    let writers: [NodeID]
    /// The limit for the listed and the imported targets together.
    var maximumTargets: Int = TargetList.maximumTargets

    public init(of node: NodeID, in view: ClusterHealthView) {
        self.node = node
        name = view.rows[node]?.name ?? ""
        listVersion = view.targetSet.listVersion
        files = view.targetSet.files
        writers = view.rows.filter { id, row in
            let isRunning: Bool = row.isUp != false || row.respondsAgain
            // A sample that version 2.0 has stored does not say whether the member has files, but the member reports or holds them.
            let showsFiles: Bool = view.targetSet.files.contains(id) || row.sample?.setup.isListHeld == true
            return id == node || isRunning && row.sample?.setup.hasTargetFiles ?? showsFiles
        }.map(\.id)
    }
}
