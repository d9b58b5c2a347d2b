/// One row of the record, and one line of the log: an event, or the same event of many subjects.
public struct EventRow: Sendable {
    /// The event. For many subjects, it names only the first few.
    public let event: RecordedEvent
    /// Whose quota the row counts against when the record is full (see `Eviction`). The owner is the event's only subject, or empty if the
    /// event has none. The owner of a shared row is `sharedPrefix`, followed by the row's kind and size class.
    let owner: String
    /// All subjects of a shared row, so that each subject's own timeline stays complete. Each is written as a line feed, its name, a tab
    /// and its detail.
    let subjects: String
    let renames: [(name: String, former: String)]

    /// Marks the owner of a shared row. It cannot collide with a name, because no name contains a tab.
    static let sharedPrefix: String = "\t"
    /// Similar events in one batch share a row if they are about at least this many subjects.
    private static let crowd: Int = 20

    /// Turns a batch of events into rows, so that a mass outage takes only one. The rows are in the order of their first events.
    public static func rows(of batch: [RecordedEvent]) -> [EventRow] {
        // Group by time too, because an event that was held back can be minutes older than its batch.
        let groups: [String: [Int]] = Dictionary(grouping: batch.indices) { "\(batch[$0].at / 2_000) \(batch[$0].crowdLikeness)" }
        let parts: [[Int]] = groups.values.flatMap { positions in
            let isCrowd: Bool = Set(positions.map { batch[$0].subjects }).count >= crowd
            return isCrowd ? [positions] : positions.map { [$0] }
        }
        return parts.sorted { $0[0] < $1[0] }.map { EventRow($0.map { batch[$0] }) }
    }

    private init(_ events: [RecordedEvent]) {
        event = events[0].joined(with: events.dropFirst())
        // Changes of the target list always count against a shared quota. Service discovery can add new names without end, and each name
        // would otherwise get a quota of its own.
        let isShared: Bool = event.count > 1 || event.kind == .list || event.kind == .gap
        // Shared rows have a separate quota for each size class, where a class is a power of two of the number of subjects. So the rows of
        // thousands of flapping targets do not push out the row of one rack's outage.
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
