/// One row of the record, and one line of the log: an event, or the same event of many subjects.
public struct EventRow: Sendable {
    /// With only its first subjects.
    public let event: RecordedEvent
    /// Whose share of the record it uses: its one subject, nobody, or `sharedPrefix` with its kind and size.
    let owner: String
    /// Of a shared row. Each subject has a line feed, its name, a tab and its detail, so that its own timeline stays whole.
    let subjects: String
    let renames: [(name: String, former: String)]

    /// No name has a tab.
    static let sharedPrefix: String = "\t"
    /// So many events of one batch that are alike share a row.
    private static let crowd: Int = 20

    /// Summarises a mass outage. The rows keep the order of their first events.
    public static func rows(of batch: [RecordedEvent]) -> [EventRow] {
        // An event that was held back can be minutes older than its batch.
        let groups: [String: [Int]] = Dictionary(grouping: batch.indices) { "\(batch[$0].at / 2_000) \(batch[$0].crowdLikeness)" }
        let parts: [[Int]] = groups.values.flatMap { positions in
            let isCrowd: Bool = Set(positions.map { batch[$0].subjects }).count >= crowd
            return isCrowd ? [positions] : positions.map { [$0] }
        }
        return parts.sorted { $0[0] < $1[0] }.map { EventRow($0.map { batch[$0] }) }
    }

    private init(_ events: [RecordedEvent]) {
        event = events[0].joined(with: events.dropFirst())
        // Service discovery can add new names without end, and each would get a share of its own.
        let isShared: Bool = event.count > 1 || event.kind == .list || event.kind == .gap
        // Each power of two has its own share, so that thousands of targets that flap do not push out one rack's outage.
        let size: String = event.kind == .gap ? "" : " \(Int.bitWidth - event.count.leadingZeroBitCount)"
        owner = isShared ? Self.sharedPrefix + event.kind.rawValue + size : event.subjects.first ?? ""
        var lines: String = ""
        for one in events where isShared {
            for name in one.subjects { lines += "\n\(name)\t\(one.detail == event.detail ? "" : one.detail)" }
        }
        subjects = lines
        renames = events.compactMap { one in one.formerName.map { (one.subjects[0], $0) } }
    }

    /// About what it takes in memory.
    public var bytes: Int { 600 + subjects.utf8.count + (event.response?.reduce(0) { $0 + $1.utf8.count } ?? 0) }
}
