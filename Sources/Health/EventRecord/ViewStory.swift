public import ClusterHealth
public import RaftCore

/// Derives events from the log entries that a node applies. It reads no clock, so a node that catches up records the same events as the
/// others did.
///
///     var story = ViewStory(node: "a", toldThrough: file.toldThrough)
///     events += story.events(at: index, view, isReplay: false)
public struct ViewStory: Sendable {
    /// The last log index whose events have been produced. The record stores it, so that the next process continues from there.
    public private(set) var toldThrough: LogIndex?
    /// The index and view of the last call of `events`.
    public private(set) var last: (index: LogIndex, view: ClusterHealthView)?
    private let node: String
    /// The events of membership changes. They wait for the next round, because only rounds have a time.
    private var undated: [RecordedEvent] = []
    /// The `ViewChanges.movedWhileDown` of the last entry, for use with the next one.
    private var movedWhileDown: Set<TargetID> = []
    /// The page waits after the last entry. Nil if that entry was not examined for events.
    private var waits: PageWaits?

    /// - Parameter toldThrough: the index that the node's previous process had reached, if it is known.
    public init(node: String, toldThrough: LogIndex?) { (self.node, self.toldThrough) = (node, toldThrough) }

    /// - Parameter isReplay: whether the node has not caught up since its start, so that a previous process may have applied the entry.
    public func isNews(_ index: LogIndex, isReplay: Bool) -> Bool { !isReplay || toldThrough.map { index > $0 } == true }

    /// Returns the events of one entry, given the view after it. The first view gives no events. A view that skips entries comes from a
    /// snapshot, and gives a gap.
    public mutating func events(at index: LogIndex, _ view: ClusterHealthView, isReplay: Bool) -> [RecordedEvent] {
        defer { self.last = (index, view) }
        let formerWaits: PageWaits? = waits.take()
        guard let last, index > last.index, isNews(index, isReplay: isReplay) else { return [] }
        let time: Int64 = view.wallTime?.milliseconds ?? 0
        var events: [RecordedEvent]
        if index == last.index.next {
            let changes: ViewChanges = ViewChanges(from: last.view, to: view, movedWhileDown: movedWhileDown)
            (events, movedWhileDown) = (changes.events, changes.movedWhileDown)
            waits = PageWaits(view)
            events += waits?.events(since: formerWaits ?? PageWaits(last.view), in: view, at: time) ?? []
            if view.membership != last.view.membership { undated += exchange(&events, with: []) }
        } else {
            events = [RecordedEvent(.gap, "node \(node) has no record of the decisions during its absence, up to here", at: time)]
        }
        if view.wallTime != last.view.wallTime {
            for position in undated.indices { undated[position].at = time }
            events = exchange(&undated, with: []) + events
        }
        if undated.isEmpty { toldThrough = index }
        return events
    }
}
