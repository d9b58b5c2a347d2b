import ClusterHealth
import EventRecord
import NodeReplica
import ProbeRuntime
import RaftCore
import Synchronization

/// Where the event loops leave what is to be recorded. Each call only appends to a bounded list; `EventRecorder` does the work.
final class EventInbox: Sendable {
    private let state: Mutex<Content> = Mutex(Content())

    struct Content {
        var events: [RecordedEvent] = []
        var probes: [(target: String, result: ProbeResult)] = []
        var snapshots: [(snapshot: ReplicaSnapshot, at: Int64)] = []
        var dropped: Int = 0
    }

    private static let maximumItems: Int = 2 * TargetList.maximumTargets
    /// Each can hold a copy of all targets' rows. Beyond this, the newest replaces the one before, and their changes are seen together.
    private static let maximumSnapshots: Int = 8

    func add(_ events: [RecordedEvent]) {
        state.withLock { if $0.events.count < Self.maximumItems { $0.events += events } else { $0.dropped += events.count } }
    }

    /// Takes a probe whose cause differs from that of the one before.
    func add(_ result: ProbeResult, of target: String) {
        state.withLock { if $0.probes.count < Self.maximumItems { $0.probes.append((target, result)) } else { $0.dropped += 1 } }
    }

    /// What is applied again after a start is no news.
    func add(_ new: ReplicaSnapshot, after old: ReplicaSnapshot) {
        guard new.caughtUp, !old.caughtUp || new.appliedIndex != old.appliedIndex || new.status.leader != old.status.leader else { return }
        state.withLock { content in
            if content.snapshots.count == Self.maximumSnapshots { content.snapshots.removeLast() }
            content.snapshots.append((new, SystemClock.wall().milliseconds))
        }
    }

    func take() -> Content { state.withLock { exchange(&$0, with: Content()) } }
}
