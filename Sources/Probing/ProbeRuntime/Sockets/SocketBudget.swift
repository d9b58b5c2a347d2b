import EventLoops
import Synchronization

/// Counts the sockets of a group of probes, so that they cannot take the descriptors that Raft, the web server or other probes need.
public final class SocketBudget: Sendable {
    private let maximum: Int
    private let used = Atomic(0)

    /// How the process's descriptors are divided between one-off and scheduled probes.
    public static let forOneOffProbes = min(available / 4, 4_096)
    public static let forScheduledProbes = available - forOneOffProbes

    private static let reserved = 512
    private static let available = max(Descriptors.raiseLimit() - reserved, 96)

    init(maximum: Int) { self.maximum = maximum }

    /// Whether less than half of the budget is used, so that a probe may hold a socket that it could do without.
    var isPlentiful: Bool { used.load(ordering: .relaxed) < maximum / 2 }

    func take() -> Bool {
        if used.add(1, ordering: .relaxed).newValue <= maximum { return true }
        giveBack()
        return false
    }

    func giveBack() { used.subtract(1, ordering: .relaxed) }
}
