/// One row of the record, and one line of the log. It is either a single event, or a shared row: the same event for many targets or
/// members.
public struct EventRow: Sendable {
    /// The event. For many subjects, it names only the first few.
    public let event: RecordedEvent
    /// The name under which `Eviction` counts the row when the record is full. The owners with the most rows lose rows first. The owner is
    /// the event's only subject, or empty if the event has none. For a shared row, it is `sharedPrefix` followed by the event's kind and a
    /// size class, which depends on the number of subjects.
    let owner: String
    /// All subjects of a shared row, because `event` names only the first few and each subject's timeline must find the row. Each subject
    /// is written as a line feed, its name, a tab and its detail.
    let subjects: String
    let renames: [(name: String, former: String)]

    /// Marks the owner of a shared row. It cannot collide with a name, because no name contains a tab.
    static let sharedPrefix: String = "\t"
    /// Similar events in one batch share a row if they are about at least this many subjects.
    private static let crowd: Int = 20

    /// Turns a batch of events into rows. The similar events of a mass outage share one row. The rows are in the order of their first
    /// events.
    public static func rows(of batch: [RecordedEvent]) -> [EventRow] {
        // Group by time too, because an event that was held back, as by `FlapDamper`, can be minutes older than the others in its batch.
        let groups: [String: [Int]] = Dictionary(grouping: batch.indices) { "\(batch[$0].at / 2_000) \(batch[$0].crowdLikeness)" }
        let parts: [[Int]] = groups.values.flatMap { positions in
            let isCrowd: Bool = Set(positions.map { batch[$0].subjects }).count >= crowd
            return isCrowd ? [positions] : positions.map { [$0] }
        }
        return parts.sorted { $0[0] < $1[0] }.map { EventRow($0.map { batch[$0] }) }
    }

    private init(_ events: [RecordedEvent]) {
        event = events[0].joined(with: events.dropFirst())
        // A change of the target list always gets a shared owner, even if it is about one target. Service discovery can add new names
        // without end, and `Eviction` would otherwise keep rows for each of them.
        let isShared: Bool = event.count > 1 || event.kind == .list || event.kind == .gap
        // Shared rows get a separate owner for each size class: 1 subject, 2 to 3, 4 to 7, and so on. So the rows about thousands of
        // flapping targets do not push out the row about one rack's outage.
        let size: String = event.kind == .gap ? "" : " \(Int.bitWidth - event.count.leadingZeroBitCount)"
        owner = isShared ? Self.sharedPrefix + event.kind.rawValue + size : event.subjects.first ?? ""
        var lines: String = ""
        for one in events where isShared {
            for name in one.subjects { lines += "\n\(name)\t\(one.detail == event.detail ? "" : one.detail)" }
        }
        subjects = lines
        renames = events.compactMap { one in one.formerName.map { (one.subjects[0], $0) } }
    }

    /// An estimate of the row's size in memory.
    public var bytes: Int { 600 + subjects.utf8.count + (event.response?.reduce(0) { $0 + $1.utf8.count } ?? 0) }
}
