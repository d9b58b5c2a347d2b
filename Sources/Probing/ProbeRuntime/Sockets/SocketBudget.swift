import EventLoops
import Synchronization

/// Counts the sockets of a group of probes, so that they cannot take the descriptors that Raft, the web server or other probes need.
public final class SocketBudget: Sendable {
    private let maximum: Int
    private let used = Atomic(0)

    /// The shares of the process's descriptors.
    public static let forOneOffProbes = min(available / 4, 4_096)
    public static let forScheduledProbes = available - forOneOffProbes

    private static let reserved = 512
    private static let available = max(Descriptors.raiseLimit() - reserved, 96)

    init(maximum: Int) { self.maximum = maximum }

    /// Whether a socket that a probe can do without leaves plenty for the others.
    var isPlentiful: Bool { used.load(ordering: .relaxed) < maximum / 2 }

    func take() -> Bool {
        if used.add(1, ordering: .relaxed).newValue <= maximum { return true }
        giveBack()
        return false
    }

    func giveBack() { used.subtract(1, ordering: .relaxed) }
}
