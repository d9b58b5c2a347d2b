import ClusterHealth
import RaftCore
import WireFormat

/// Gets the uptime history from a node that has more of it, in parts that travel with heartbeats and their replies.
///
/// The log is no place for it, because it may exceed an entry, and because only the leader could write it there. A leader fetches from a
/// follower as a follower does from the leader, so the richest copy reaches all.
///
/// The donor's copy is as of some index. The receiver keeps its view from before that index and the entries since, and applies them again
/// with the copy in its place. So it ends with exactly the donor's history.
struct HistoryExchange: Sendable {
    /// This node's latest, oldest first.
    private var marks: [HistoryMessage.Mark] = []
    private var fetch: Fetch?
    private var pausedUntil: MonotonicInstant?
    private var offer: (index: LogIndex, archive: [UInt8], askedAt: MonotonicInstant)?
    /// The parts that were asked for and have not left.
    private var owed = NodeMap<HistoryMessage.Part>()
    private let heartbeatInterval: Duration

    private struct Fetch: Sendable {
        let donor: NodeID
        let view: ClusterHealthView
        let viewIndex: LogIndex
        /// Applied since then.
        var entries: [LogEntry] = []
        var entryBytes = 0
        /// Of the parts so far.
        var index: LogIndex?
        var archive: [UInt8] = []
        var isComplete = false
        var askedAt: MonotonicInstant?
        var progressAt: MonotonicInstant
    }

    /// As a snapshot's chunk: a heartbeat must not wait long behind it on a slow link.
    private static let partBytes = 64 << 10
    private static let maximumMarks = 8
    private static let maximumEntryBytes = 64 << 20
    /// In heartbeat intervals: when a request is repeated; when a transfer is given up, and how long the next one waits.
    private static let (repeatAfter, giveUpAfter) = (5, 100)

    init(heartbeatInterval: Duration) { self.heartbeatInterval = heartbeatInterval }

    /// All nodes call it at the same indexes.
    mutating func mark(_ view: ClusterHealthView, at index: LogIndex) {
        marks = marks.suffix(HistoryExchange.maximumMarks - 1) + [HistoryMessage.Mark(index: index, coverage: view.uptime?.coverage ?? 0)]
    }

    /// What to attach to a heartbeat or its reply.
    ///
    /// - Parameter answeredThrough: when the last ping that the peer has answered was sent. A part that still travels holds that back.
    mutating func message(for peer: NodeID, answeredThrough: MonotonicInstant, at now: MonotonicInstant) -> HistoryMessage? {
        expire(at: now)
        guard let mark = marks.last else { return nil }
        var message = HistoryMessage(mark: mark, part: owed[peer])
        owed[peer] = nil
        if let fetch, fetch.donor == peer, !fetch.isComplete,
            fetch.askedAt.map({ answeredThrough >= $0 + heartbeatInterval * HistoryExchange.repeatAfter }) ?? true
        {
            message.request = HistoryMessage.Request(earliest: fetch.viewIndex, offset: fetch.archive.count)
            self.fetch?.askedAt = now
        }
        return message
    }

    /// - Parameter view: with everything applied through `index`.
    mutating func received(
        _ message: HistoryMessage, from peer: NodeID, _ view: ClusterHealthView, at index: LogIndex, now: MonotonicInstant
    ) {
        if let request = message.request { answer(request, of: peer, view, at: index, now: now) }
        if let part = message.part, fetch?.donor == peer { take(part, at: now) }
        guard fetch == nil, pausedUntil.map({ now >= $0 }) ?? true, let own = marks.last(where: { $0.index == message.mark.index }),
            own.coverage < message.mark.coverage
        else { return }
        fetch = Fetch(donor: peer, view: view, viewIndex: index, progressAt: now)
    }

    /// - Returns: the donor's history as of this entry, once it is here.
    mutating func applied(_ entry: LogEntry, at now: MonotonicInstant) -> UptimeHistory? {
        fetch?.entries.append(entry)
        fetch?.entryBytes += entry.size
        guard let fetch, fetch.isComplete, let index = fetch.index, index < entry.index else { return nil }
        end(at: now)
        // They were taken with the poorer history.
        marks = []
        guard let history = UptimeHistory(archive: fetch.archive) else { return nil }
        var view = fetch.view
        for entry in fetch.entries {
            if entry.index == index.next { view.offer(history) }
            do { try view.apply(entry) } catch { return nil }
        }
        return view.uptime
    }

    /// A snapshot has replaced the view.
    mutating func restored() { (fetch, marks) = (nil, []) }

    private mutating func answer(
        _ request: HistoryMessage.Request, of peer: NodeID, _ view: ClusterHealthView, at index: LogIndex, now: MonotonicInstant
    ) {
        if offer.map({ $0.index < request.earliest }) ?? true {
            guard index >= request.earliest, let history = view.uptime else { return }
            offer = (index, history.archive, now)
        }
        offer?.askedAt = now
        guard let offer else { return }
        let rest = offer.archive.dropFirst(request.offset)
        owed[peer] = HistoryMessage.Part(
            index: offer.index, offset: request.offset, isLast: rest.count <= HistoryExchange.partBytes,
            bytes: Array(rest.prefix(HistoryExchange.partBytes)))
    }

    private mutating func take(_ part: HistoryMessage.Part, at now: MonotonicInstant) {
        guard var fetch = fetch.take() else { return }
        defer { self.fetch = fetch }
        guard !fetch.isComplete, part.index >= fetch.index ?? fetch.viewIndex else { return }
        // The donor has made a newer copy for another node.
        if part.index != fetch.index { (fetch.index, fetch.archive, fetch.askedAt) = (part.index, [], nil) }
        guard part.offset == fetch.archive.count, part.offset + part.bytes.count <= WireLimits.snapshotBytes else { return }
        fetch.archive += part.bytes
        (fetch.isComplete, fetch.askedAt, fetch.progressAt) = (part.isLast, nil, now)
    }

    private mutating func expire(at now: MonotonicInstant) {
        let limit = heartbeatInterval * HistoryExchange.giveUpAfter
        if let offer, now >= offer.askedAt + limit { (self.offer, owed) = (nil, NodeMap()) }
        guard let fetch else { return }
        if (!fetch.isComplete && now >= fetch.progressAt + limit) || fetch.entryBytes > HistoryExchange.maximumEntryBytes { end(at: now) }
    }

    private mutating func end(at now: MonotonicInstant) {
        (fetch, pausedUntil) = (nil, now + heartbeatInterval * HistoryExchange.giveUpAfter)
    }
}
