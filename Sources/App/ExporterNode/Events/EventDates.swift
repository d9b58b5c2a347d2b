import ClusterHealth
import EventRecord
import NodeReplica
import RaftCore

/// Moves events that this machine's clock has dated to the cluster's wall time, so that all nodes' records merge into one timeline.
///
/// A node that has heard no leader since its start does not know that time. Its events get a `RecordedEvent.bootTime`, by which the record
/// corrects them later.
struct EventDates {
    var agreed: AgreedTime?

    var source: RecordFile.TimeSource { agreed.map { $0.isGuess ? .guess : .majority } ?? .ownClock }

    /// The cluster's time at a moment of this machine, in milliseconds since 1970.
    func time(at moment: Moment) -> Int64 { moment.wall(by: agreed).milliseconds }

    /// When the machine booted, by the time at a recent moment.
    func bootTime(at moment: Moment) -> Int64 {
        time(at: moment) - (moment.monotonic.nanoseconds + SystemClock.asleep().wholeNanoseconds) / 1_000_000
    }

    /// - Parameter moment: when the machine's clock dated the events.
    func dated(_ events: [RecordedEvent], at moment: Moment) -> [RecordedEvent] {
        let shift: Int64 = time(at: moment) - moment.wall.milliseconds
        let bootTime: Int64? = agreed == nil ? bootTime(at: moment) : nil
        return events.map { event in
            var event: RecordedEvent = event
            event.at += shift
            event.bootTime = bootTime
            return event
        }
    }
}
