import FoundationEssentials
import Zlib

/// The newest of one node's events that fit a query.
public struct EventPage: Codable, Equatable, Sendable {
    /// Newest first.
    public var events: [RecordedEvent] = []
    /// The page is complete from this time on, and there may be events before it. Nil if it is complete.
    public var older: Int64?
    /// Why events may be missing.
    public var absence: Absence?
    /// Where the record begins, if the query reaches further back.
    public var begins: Int64?
    /// The time of the newest event that was deleted for lack of room, if the query reaches back to it.
    public var thinned: Int64?

    public enum Absence: String, Codable, Sendable {
        case silent, busy
        case tooOld = "too_old"
        case noRecord = "no_record"

        /// Follows the node's name.
        var words: String {
            switch self {
            case .silent: "does not respond, so its events are missing"
            case .busy: "is busy, so its events are missing; try again"
            case .tooOld: "runs a version before 0.5.0, which keeps no record"
            case .noRecord: "keeps no record at present, so its events may be missing"
            }
        }
    }

    static let maximumEvents: Int = 200
    /// A heartbeat may have to wait behind a reply. This takes 0.13 s at 1 Mbit/s.
    public static let maximumPackedBytes: Int = 16 << 10
    private static let maximumUnpackedBytes: Int = 1 << 20

    public init(absence: Absence? = nil) { self.absence = absence }

    /// Reads a peer's reply.
    public init(packed: [UInt8]) throws {
        self = try JSONDecoder().decode(EventPage.self, from: Data(try gunzip(packed, maximumCount: Self.maximumUnpackedBytes)))
        events = events.prefix(Self.maximumEvents).filter(\.isPlausible)
        (begins, thinned) = (begins?.plausible, thinned?.plausible)
    }

    /// As many of the newest events as fit into `maximumPackedBytes`.
    public func packed() throws -> [UInt8] {
        var page: EventPage = self
        while true {
            let plain: [UInt8] = Array(try JSONEncoder().encode(page))
            let bytes: [UInt8] = try gzip(plain)
            let fits: Bool = bytes.count <= Self.maximumPackedBytes && plain.count <= Self.maximumUnpackedBytes
            if fits || page.events.isEmpty { return bytes }
            page.cut(to: page.events.count / 2)
        }
    }

    /// Adds those of some events that fit the query, although the file does not have them yet.
    mutating func add(unwritten: [RecordedEvent], _ query: EventQuery, of lineage: Lineage?) {
        let start: Int64 = older ?? query.since
        let wanted: [RecordedEvent] = unwritten.filter { event in
            event.at >= start && event.at < query.until && event.subjects.contains { lineage?.includes(event, of: $0) ?? true }
        }
        events = (EventRow.rows(of: wanted).map(\.event).reversed() + events).sorted { $0.at > $1.at }
        cut(to: Self.maximumEvents)
    }

    /// The next page begins before a time, so the events of one millisecond stay together, unless they alone overfill a page.
    mutating func cut(to count: Int) {
        guard events.count > count else { return }
        let edge: Int64 = events[count].at
        let later: [RecordedEvent] = Array(events.prefix { $0.at > edge })
        (events, older) = later.isEmpty ? (Array(events.prefix(count)), edge) : (later, edge + 1)
    }
}

extension Int64 {
    /// Nil for a number from a file or a peer that can be no time.
    var plausible: Int64? { (0..<1 << 48).contains(self) ? self : nil }
}

extension RecordedEvent {
    /// Numbers from a file or a peer must not overflow the sums and differences that are made of them.
    var isPlausible: Bool { at.plausible != nil && (0..<1 << 32).contains(count) }
}
