import RaftCore

/// Notices two processes that speak for one node, because one of them was started with a copy of the other's store.
///
/// 1. Both show the same incarnation, so each new connection takes the place of the other's.
/// 2. A boot returns after another one has taken its place. A node that only started again never shows an earlier boot.
struct TwinWatch: Equatable, Sendable {
    private var replaced: [Replaced] = []
    private var lastTold = NodeMap<MonotonicInstant>()

    /// Boots that are remembered.
    static let maximumReplaced = 64
    /// One late packet of a dead process may look like a return. Two do not.
    static let returnsThatProve = 2
    /// Between two lines about one node.
    static let pause = Duration.seconds(600)

    private struct Replaced: Equatable {
        let node: NodeID
        let boot: BootID
        var returns = 0
    }

    /// A connection of one boot of a node takes the place of another boot's.
    ///
    /// - Returns: whether to say now that two processes speak for the node.
    mutating func replaced(_ node: NodeID, boot older: BootID, by boot: BootID, at now: MonotonicInstant) -> Bool {
        if !replaced.contains(where: { $0.node == node && $0.boot == older }) {
            replaced.append(Replaced(node: node, boot: older))
            if replaced.count > TwinWatch.maximumReplaced { lastTold[replaced.removeFirst().node] = nil }
        }
        guard let position = replaced.firstIndex(where: { $0.node == node && $0.boot == boot }) else { return false }
        replaced[position].returns += 1
        guard replaced[position].returns >= TwinWatch.returnsThatProve else { return false }
        if let last = lastTold[node], now - last < TwinWatch.pause { return false }
        lastTold[node] = now
        return true
    }
}
