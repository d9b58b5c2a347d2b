public import ClusterHealth
import Synchronization

/// The counts of the present hour. The prober's thread adds to them, and never waits for the disk.
public final class ResponseTally: Sendable {
    private let counts: Mutex<[TargetID: ResponseCounts]> = Mutex([:])

    public init() {}

    public func add(_ probe: CountedProbe, of target: TargetID) { counts.withLock { $0[target, default: ResponseCounts()].add(probe) } }

    func counts(of target: TargetID) -> ResponseCounts? { counts.withLock { $0[target] } }

    func take(_ target: TargetID) -> ResponseCounts? { counts.withLock { $0.removeValue(forKey: target) } }

    func takeAll() -> [TargetID: ResponseCounts] { counts.withLock { exchange(&$0, with: [:]) } }
}
