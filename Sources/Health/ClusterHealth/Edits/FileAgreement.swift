import RaftCore

/// Notices when an edit leaves all running members that have target files with equal ones, and those are at least two.
///
/// A member that stops makes no agreement. Otherwise two old copies would take effect whenever the node with the newest files reboots.
struct FileAgreement: Codable, Equatable, Sendable {
    /// Whether there is an agreement that this node has not finished carrying out.
    var isDue: Bool = false
    /// The members' files and the active list at the last call of `follow`. Nil before the first call.
    private var lastFiles: [File]?
    private var lastListVersion: UInt64?
    /// The checksums of the files that running members had when this node saw the last `watch apply`, as long as one still has them.
    private var overruled: [UInt64] = []

    private struct File: Codable, Equatable {
        let node: UInt64
        let checksum: UInt64
    }

    /// Whether `watch apply` has replaced the list since the deployment of these files began. A member that reports them only afterwards
    /// must not bring back what the command has removed.
    func hasOverruled(_ list: ListDigest) -> Bool { overruled.contains(list.checksum) }

    mutating func follow(_ situation: FileSituation, isListByHand: Bool) {
        let files: [File] = situation.files.map { File(node: $0.id.rawValue, checksum: $0.value.checksum) }
        let edited: [File] = files.filter { lastFiles?.contains($0) == false }
        let hasWriterEdited: Bool = edited.contains { situation.writers.contains(NodeID($0.node)) }
        let areEqual: Bool = situation.writers.allSatisfy { writer in
            situation.files[situation.node].flatMap { situation.files[writer]?.differs(from: $0) } == false
        }
        // `watch apply` has made the latest change, so it is later than the agreement, or this node cannot tell which came first.
        let isOverruled: Bool = isListByHand && situation.listVersion != lastListVersion
        isDue = (isDue || hasWriterEdited) && areEqual && situation.writers.count > 1 && !isOverruled
        overruled = situation.writers.compactMap { situation.files[$0]?.checksum }.filter { isOverruled || overruled.contains($0) }
        lastFiles = files
        lastListVersion = situation.listVersion
    }
}
