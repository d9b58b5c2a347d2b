import FoundationEssentials
import JSONText
import Zlib

/// One page of a node's events that match a query, starting from the newest.
public struct EventPage: Codable, Equatable, Sendable {
    /// The events, newest first.
    public var events: [RecordedEvent] = []
    /// If the page was cut off, the time from which it is complete. Older events may then exist. Nil if the page has all matching events.
    public var older: Int64?
    /// Why events may be missing.
    public var absence: Absence?
    /// The time at which the record begins, if the query reaches further back.
    public var begins: Int64?
    /// The time of the newest event that was deleted for lack of space. Nil if that time is before the start of the query's period, or if
    /// the events of that time have expired anyway.
    public var thinned: Int64?

    public enum Absence: String, Codable, Sendable {
        case silent, busy
        case noRecord = "no_record"

        /// The reason in words, to follow the node's name in a sentence.
        var words: String {
            switch self {
            case .silent: "does not respond, so its events are missing"
            case .busy: "is busy, so its events are missing; try again"
            case .noRecord: "keeps no record at present, so its events may be missing"
            }
        }
    }

    static let maximumEvents: Int = 200
    /// The size limit of a page that is sent to a peer. It is small because a Raft heartbeat may be queued behind the page. Sending this
    /// much takes 0.13 s at 1 Mbit/s.
    public static let maximumPackedBytes: Int = 16 << 10
    private static let maximumUnpackedBytes: Int = 1 << 20

    public init(absence: Absence? = nil) { self.absence = absence }

    /// Reads a peer's reply.
    public init(packed: [UInt8]) throws {
        self = try JSONDecoder().decode(EventPage.self, from: Data(try gunzip(packed, maximumCount: Self.maximumUnpackedBytes)))
        events = events.prefix(Self.maximumEvents).filter(\.isPlausible)
        begins = begins?.plausible
        thinned = thinned?.plausible
    }

    /// The page as gzipped JSON. Older events are dropped until it fits into `maximumPackedBytes`.
    public func packed() throws -> [UInt8] {
        var page: EventPage = self
        while true {
            let plain: [UInt8] = try JSONText.encode(page)
            let bytes: [UInt8] = try gzip(plain)
            let fits: Bool = bytes.count <= Self.maximumPackedBytes && plain.count <= Self.maximumUnpackedBytes
            if fits || page.events.isEmpty { return bytes }
            page.cut(to: page.events.count / 2)
        }
    }

    /// Adds the events that match the query but have not been written to the file yet.
    mutating func add(unwritten: [RecordedEvent], _ query: EventQuery, of lineage: Lineage?) {
        let start: Int64 = older ?? query.since
        let wanted: [RecordedEvent] = unwritten.filter { event in
            event.at >= start && event.at < query.until && event.subjects.contains { lineage?.includes(event, of: $0) ?? true }
        }
        events = (EventRow.rows(of: wanted).map(\.event).reversed() + events).sorted { $0.at > $1.at }
        cut(to: Self.maximumEvents)
    }

    /// Truncates the page to at most `count` events. The next page is requested by time, so the cut never separates the events of one
    /// millisecond, unless those alone are more than `count`.
    mutating func cut(to count: Int) {
        guard events.count > count else { return }
        let edge: Int64 = events[count].at
        let later: [RecordedEvent] = Array(events.prefix { $0.at > edge })
        events = later.isEmpty ? Array(events.prefix(count)) : later
        older = later.isEmpty ? edge : edge + 1
    }
}

extension Int64 {
    /// This number, or nil if it is out of range for a time. Use it for numbers from a file or a peer.
    var plausible: Int64? { (0..<1 << 48).contains(self) ? self : nil }
}

extension RecordedEvent {
    /// Whether the time and the count are in range. Numbers from a file or a peer must not overflow later sums and differences.
    var isPlausible: Bool { at.plausible != nil && (0..<1 << 32).contains(count) }
}
