public import ClusterHealth
public import RaftCore

/// Decides which events a node's applied entries give. It reads no clock, so a node that catches up tells the same as the others did.
///
///     var story = ViewStory(node: "a", toldThrough: file.toldThrough)
///     events += story.events(at: index, view, isReplay: false)
public struct ViewStory: Sendable {
    /// The last entry whose events are told. The record keeps it, so that the next process goes on from there.
    public private(set) var toldThrough: LogIndex?
    /// The last step that it has taken.
    public private(set) var last: (index: LogIndex, view: ClusterHealthView)?
    private let node: String
    /// Only rounds have a time, so the events of a membership change wait for the next round.
    private var undated: [RecordedEvent] = []
    /// As `ViewChanges.movedWhileDown`.
    private var movedWhileDown: Set<TargetID> = []
    /// Those of the last step, if that was news.
    private var waits: PageWaits?

    /// - Parameter toldThrough: that of the node's former process, if it is known.
    public init(node: String, toldThrough: LogIndex?) { (self.node, self.toldThrough) = (node, toldThrough) }

    /// - Parameter isReplay: whether the node had not caught up since its start, so that a former process may have applied the entry.
    public func isNews(_ index: LogIndex, isReplay: Bool) -> Bool { !isReplay || toldThrough.map { index > $0 } == true }

    /// Takes the view after an entry. The first view gives no events, and one that skips entries is a snapshot.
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
