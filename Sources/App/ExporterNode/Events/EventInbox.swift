import ClusterHealth
import EventRecord
import NodeReplica
import ProbeRuntime
import RaftCore
import Synchronization

/// Buffers events, probe results and snapshots until `EventRecorder` processes them. Adding an item only appends to a bounded list, so it
/// is cheap enough for an event loop.
final class EventInbox: Sendable {
    /// Whether the store had log entries at startup, in which case an event record should exist too.
    let hasRunBefore: Bool
    private let state: Mutex<Content>

    struct Content {
        /// The events, with the moment at which the machine's clock has dated them.
        var events: [(event: RecordedEvent, moment: Moment)] = []
        var probes: [Probe] = []
        var steps: [Step] = []
        var dropped: Int = 0
        /// The cluster's wall time, from the newest snapshot.
        var agreedTime: AgreedTime?
    }

    struct Probe {
        let target: String
        let alternative: FallbackSurvey.Alternative?
        let result: ProbeResult
        let moment: Moment = SystemClock.moment()
    }

    /// A snapshot that the node has published, with the log entries that were applied since the previous `Step`.
    struct Step {
        let snapshot: ReplicaSnapshot
        let entries: [LogEntry]
        /// Whether the node was still catching up after its start, and so was replaying old entries.
        let isReplay: Bool
        let moment: Moment = SystemClock.moment()
    }

    private static let maximumItems: Int = 2 * TargetList.maximumTargets
    /// The limit on waiting steps, each of which can hold a copy of all targets' rows.
    /// At the limit, a new step replaces the last one and takes over its entries.
    private static let maximumSteps: Int = 8

    init(startingFrom snapshot: ReplicaSnapshot) {
        hasRunBefore = snapshot.status.lastLogIndex > .zero
        state = Mutex(Content(steps: [Step(snapshot: snapshot, entries: [], isReplay: true)]))
    }

    var agreedTime: AgreedTime? { state.withLock { $0.agreedTime } }

    /// Adds events that this machine's clock has dated.
    func add(_ events: [RecordedEvent]) {
        let moment: Moment = SystemClock.moment()
        state.withLock { content in
            guard content.events.count < Self.maximumItems else { return content.dropped += events.count }
            content.events += events.map { ($0, moment) }
        }
    }

    /// Adds the result of a probe whose cause differs from the previous probe's.
    func add(_ result: ProbeResult, of target: String, by alternative: FallbackSurvey.Alternative? = nil) {
        let probe: Probe = Probe(target: target, alternative: alternative, result: result)
        state.withLock { if $0.probes.count < Self.maximumItems { $0.probes.append(probe) } else { $0.dropped += 1 } }
    }

    func add(_ new: ReplicaSnapshot, after old: ReplicaSnapshot) {
        if new.agreedTime != old.agreedTime { state.withLock { $0.agreedTime = new.agreedTime } }
        let hasSameLinks: Bool = new.peers.elementsEqual(old.peers) { $0.id == $1.id && $0.value.isUp == $1.value.isUp }
        let hasSameContacts: Bool = hasSameLinks && new.observations == old.observations && new.status.leader == old.status.leader
        guard new.caughtUp != old.caughtUp || new.appliedIndex != old.appliedIndex || !hasSameContacts else { return }
        state.withLock { content in
            let replacesLast: Bool = content.steps.count >= Self.maximumSteps && content.steps.last?.isReplay == !old.caughtUp
            var entries: [LogEntry] = replacesLast ? content.steps.removeLast().entries : []
            // Drop the new entries if too many are queued. That leaves a gap in the event record, as installing a Raft snapshot does.
            if entries.count < Self.maximumItems { entries += new.appliedEntries }
            content.steps.append(Step(snapshot: new, entries: entries, isReplay: !old.caughtUp))
        }
    }

    func take() -> Content {
        state.withLock { content in
            let next: Content = Content(agreedTime: content.agreedTime)
            return exchange(&content, with: next)
        }
    }
}
