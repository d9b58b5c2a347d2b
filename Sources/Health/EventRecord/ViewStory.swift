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
    /// The events of membership changes that are held back until the next round. They get that round's time, because a membership entry has
    /// no time of its own.
    private var undated: [RecordedEvent] = []
    /// The `ViewChanges.movedWhileDown` of the last entry, for use with the next one.
    private var movedWhileDown: Set<TargetID> = []
    /// The reading of the last entry's view, and why the pages of down targets were waiting in it. Nil if that entry was not examined for
    /// events. The story has readings of its own, because it follows each entry, while the other outlets read only the latest view.
    private var examined: (reading: ViewReading, waits: PageWaits)?

    /// - Parameter toldThrough: the index that the node's previous process had reached, if it is known.
    public init(node: String, toldThrough: LogIndex?) {
        self.node = node
        self.toldThrough = toldThrough
    }

    /// - Parameter isReplay: whether the node is still catching up after its start. Its previous process may then have recorded the entry's
    ///   events already.
    public func isNews(_ index: LogIndex, isReplay: Bool) -> Bool { !isReplay || toldThrough.map { index > $0 } == true }

    /// Returns the events of the log entry at `index`, given the view after that entry. The first call returns no events, because there is
    /// no earlier view to compare. If `index` skips entries, the view came from a snapshot, and the result is a `gap` event.
    public mutating func events(at index: LogIndex, _ view: ClusterHealthView, isReplay: Bool) -> [RecordedEvent] {
        defer { self.last = (index, view) }
        let former: (reading: ViewReading, waits: PageWaits)? = examined.take()
        guard let last, index > last.index, isNews(index, isReplay: isReplay) else { return [] }
        let time: Int64 = view.wallTime?.milliseconds ?? 0
        var events: [RecordedEvent]
        if index == last.index.next {
            let old: ViewReading = former?.reading ?? ViewReading(last.view)
            let new: ViewReading = ViewReading(view, after: old)
            let changes: ViewChanges = ViewChanges(from: old, to: new, movedWhileDown: movedWhileDown)
            events = changes.events
            movedWhileDown = changes.movedWhileDown
            let waits: PageWaits = PageWaits(new)
            events += waits.events(since: former?.waits ?? PageWaits(old), in: new, at: time)
            examined = (new, waits)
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
