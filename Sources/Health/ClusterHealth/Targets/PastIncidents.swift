/// Finds the incident of an outage whose row no longer has it.
///
/// An event of targets that go down begins an incident, unless it only lists a target again that had come back in an open one.
public struct PastIncidents: Sendable {
    /// Oldest first.
    private var events: [(start: WallTime, incident: WallTime)] = []

    /// - Parameter outages: those of all targets in the time that matters.
    /// - Complexity: O(events × outages)
    public init(_ all: [RosterEvent], outages: [Outage]) {
        for start in all.filter({ $0.kind == .down }).map(\.wallTime) {
            let known: WallTime? = outages.lazy.filter { $0.start < start && start <= $0.end ?? start }.map(\.start).max()
            // The history lacks the outage of a target that was removed, or in maintenance.
            let unknown: WallTime? = events.last.flatMap { event in outages.contains { $0.start == event.start } ? nil : event.start }
            let latest: WallTime? = [known, unknown].compactMap(\.self).max()
            let open: WallTime? = latest.flatMap {
                start.milliseconds - $0.milliseconds <= Incident.quietMilliseconds ? incident(at: $0) : nil
            }
            events.append((start, Self.incident(open, at: start)))
        }
    }

    /// The start itself, if its event has expired.
    public func incident(at start: WallTime) -> WallTime { Self.incident(events.last { $0.start <= start }?.incident, at: start) }

    private static func incident(_ open: WallTime?, at start: WallTime) -> WallTime {
        open.flatMap { start.milliseconds - $0.milliseconds <= Incident.longestMilliseconds ? $0 : nil } ?? start
    }
}
