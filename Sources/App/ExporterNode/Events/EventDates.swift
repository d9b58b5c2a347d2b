import ClusterHealth
import EventRecord
import NodeReplica
import RaftCore

/// Moves events that this machine's clock has dated to the cluster's wall time, so that all nodes' records merge into one timeline.
///
/// A node that has just started does not know that time yet. Its events wait here until it does.
struct EventDates {
    var agreed: AgreedTime?
    private let startedAt: MonotonicInstant
    private var waiting: [(events: [RecordedEvent], moment: Moment)] = []

    /// For how long after its start a node without a leader keeps its events from the disk. Then it writes them as its own clock has dated
    /// them, because a crash would lose them.
    private static let longestWait: Duration = .seconds(30)

    init(startedAt: MonotonicInstant) { self.startedAt = startedAt }

    var waitingEvents: [RecordedEvent] { waiting.flatMap(\.events) }

    /// The cluster's time at a moment of this machine, in milliseconds since 1970.
    func time(at moment: Moment) -> Int64 { moment.wall(by: agreed).milliseconds }

    /// - Parameter moment: when the machine's clock dated the events.
    func dated(_ events: [RecordedEvent], at moment: Moment) -> [RecordedEvent] {
        let shift: Int64 = time(at: moment) - moment.wall.milliseconds
        return events.map { event in
            var event: RecordedEvent = event
            event.at += shift
            return event
        }
    }

    /// Takes the events that are to be written now, and returns those that need not wait any longer.
    mutating func release(adding events: [RecordedEvent], at moment: Moment, isLast: Bool) -> [RecordedEvent] {
        guard agreed != nil || isLast || moment.monotonic - startedAt >= Self.longestWait else {
            if !events.isEmpty { waiting.append((events, moment)) }
            return []
        }
        let earlier: [(events: [RecordedEvent], moment: Moment)] = exchange(&waiting, with: [])
        return earlier.flatMap { dated($0.events, at: $0.moment) } + events
    }
}
