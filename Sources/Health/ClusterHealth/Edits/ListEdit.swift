import RaftCore

/// What a node asks the leader to do about its target files. `FileMemory` works it out from one state of the target set, and the leader
/// carries it out only in that state. So it takes effect at most once, and undoes nothing that the node has not seen.
public struct ListEdit: Equatable, Sendable {
    /// The node, and the list in its files.
    public var file: TargetSetChange.File
    /// The node's name.
    public var name: String
    /// The value of `TargetSet.basis(for:)` from which the edit was worked out.
    public var basis: UInt64
    /// The digest of the list that shall be active.
    public var result: ListDigest
    /// The list that shall be active. A follower leaves it out until the leader asks for it.
    public var list: TargetList?

    public init(file: TargetSetChange.File, name: String, basis: UInt64, result: ListDigest, list: TargetList?) {
        self.file = file
        self.name = name
        self.basis = basis
        self.result = result
        self.list = list
    }

    /// Whether the target set is still in the state that the edit was worked out from.
    public func fits(_ targetSet: TargetSet) -> Bool { basis == targetSet.basis(for: file.node) }
}

extension TargetSet {
    /// A checksum that changes with each change of the active list, also if the list has had the same targets before.
    var listVersion: UInt64 {
        var sum: WordChecksum = WordChecksum(purpose: 0x6c69_7374)
        if let list {
            sum.add(list.digest.checksum)
            sum.add(UInt64(truncatingIfNeeded: list.wallTime.milliseconds))
        }
        return sum.value
    }

    /// A checksum of what a node's `ListEdit` depends on: the active list, and the files that the node has last reported.
    func basis(for node: NodeID) -> UInt64 {
        var sum: WordChecksum = WordChecksum(purpose: 0x6564_6974)
        sum.add(listVersion)
        if let file = files[node] { sum.add(file.checksum) }
        return sum.value
    }
}
