import RaftCore

/// Detects two processes that claim to be the same node, because one of them was started with a copy of the other's store.
///
/// Both processes have the same incarnation, so whenever one connects, its connection replaces that of the other. Their two boot IDs
/// therefore alternate. After an ordinary restart, the old boot ID never comes back.
struct TwinWatch: Equatable, Sendable {
    private var replaced: [Replaced] = []
    private var lastTold = NodeMap<MonotonicInstant>()

    /// The maximum number of replaced boot IDs that are remembered.
    static let maximumReplaced = 64
    /// How many times a replaced boot ID must connect again to prove that there are two processes. Once is not enough, because a dead
    /// process's late packet can look the same.
    static let returnsThatProve = 2
    /// The minimum time between two log lines about the same node.
    static let pause = Duration.seconds(600)

    private struct Replaced: Equatable {
        let node: NodeID
        let boot: BootID
        var returns = 0
    }

    /// Records that a node's connection with the boot ID `boot` has replaced one with the boot ID `older`.
    ///
    /// - Returns: whether to log now that two processes claim to be `node`.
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
