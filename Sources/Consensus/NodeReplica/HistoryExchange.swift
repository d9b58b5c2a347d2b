import ClusterHealth
import RaftCore
import WireFormat

/// Fetches the uptime history from a node that has more of it (the donor), in parts attached to heartbeats and their replies.
///
/// The history does not go through the log, because it may be too large for an entry, and because only the leader can append entries. The
/// leader itself may lack history, so it also fetches from its followers. The most complete copy thus reaches every node.
///
/// The donor sends a copy of its history as of one log index, but the log moves on during the transfer. So the receiver saves its own view
/// when the fetch begins, and collects the entries that it applies from then on. Once the copy is complete, the receiver replays those
/// entries on the saved view, and swaps in the copy when the replay reaches the copy's index. The result is exactly the donor's history,
/// brought up to date.
struct HistoryExchange: Sendable {
    /// How much uptime history this node had at each of a few recent log indexes, oldest first.
    private var marks: [HistoryMessage.Mark] = []
    private var fetch: Fetch?
    private var pausedUntil: MonotonicInstant?
    private var offer: (index: LogIndex, archive: [UInt8], askedAt: MonotonicInstant)?
    /// For each peer, the part of this node's history that the peer has requested and that has not been sent yet.
    private var owed = NodeMap<HistoryMessage.Part>()
    private let heartbeatInterval: Duration

    private struct Fetch: Sendable {
        let donor: NodeID
        let view: ClusterHealthView
        let viewIndex: LogIndex
        /// The entries applied since `viewIndex`.
        var entries: [LogEntry] = []
        var entryBytes = 0
        /// The log index at which the donor made the copy that is being received. Nil before the first part arrives.
        var index: LogIndex?
        var archive: [UInt8] = []
        var isComplete = false
        var askedAt: MonotonicInstant?
        var progressAt: MonotonicInstant
    }

    /// The size of one part, the same as that of a snapshot chunk. It is small, so that a part does not delay heartbeats for long on a slow
    /// link.
    private static let partBytes = 64 << 10
    private static let maximumMarks = 8
    private static let maximumEntryBytes = 64 << 20
    /// Two timeouts, in heartbeat intervals. A request is repeated after `repeatAfter`. A stalled transfer is abandoned after
    /// `giveUpAfter`, which is also the pause between two transfers.
    private static let repeatAfter = 5
    private static let giveUpAfter = 100

    init(heartbeatInterval: Duration) { self.heartbeatInterval = heartbeatInterval }

    /// Records how much the history covers at `index`. All nodes call this at the same indexes, so their marks can be compared.
    mutating func mark(_ view: ClusterHealthView, at index: LogIndex) {
        marks = marks.suffix(HistoryExchange.maximumMarks - 1) + [HistoryMessage.Mark(index: index, coverage: view.uptime?.coverage ?? 0)]
    }

    /// The history message to attach to a heartbeat or its reply.
    ///
    /// - Parameter respondedThrough: the send time of the last ping that the peer has responded to. A request is repeated by this time
    ///   instead of `now`, because this time stands still while a requested part is still in transit.
    mutating func message(for peer: NodeID, respondedThrough: MonotonicInstant, at now: MonotonicInstant) -> HistoryMessage? {
        expire(at: now)
        guard let mark = marks.last else { return nil }
        var message = HistoryMessage(mark: mark, part: owed[peer])
        owed[peer] = nil
        if let fetch, fetch.donor == peer, !fetch.isComplete,
            fetch.askedAt.map({ respondedThrough >= $0 + heartbeatInterval * HistoryExchange.repeatAfter }) ?? true
        {
            message.request = HistoryMessage.Request(earliest: fetch.viewIndex, offset: fetch.archive.count)
            self.fetch?.askedAt = now
        }
        return message
    }

    /// Handles a peer's history message, and starts a fetch if the peer's history covers more than this node's. No fetch starts during
    /// another one, or in the pause after one.
    ///
    /// - Parameter view: this node's view, with everything applied through `index`.
    mutating func received(
        _ message: HistoryMessage, from peer: NodeID, _ view: ClusterHealthView, at index: LogIndex, now: MonotonicInstant
    ) {
        if let request = message.request { respond(request, of: peer, view, at: index, now: now) }
        if let part = message.part, fetch?.donor == peer { take(part, at: now) }
        guard fetch == nil, pausedUntil.map({ now >= $0 }) ?? true, let own = marks.last(where: { $0.index == message.mark.index }),
            own.coverage < message.mark.coverage
        else { return }
        fetch = Fetch(donor: peer, view: view, viewIndex: index, progressAt: now)
    }

    /// During a fetch, saves an applied entry, so that it can be replayed when the donor's copy is complete.
    ///
    /// - Returns: the donor's history, brought forward to this entry, once the copy is complete and this entry is past the copy's index.
    ///   Nil before that, and if the copy cannot be read or the replay fails.
    mutating func applied(_ entry: LogEntry, at now: MonotonicInstant) -> UptimeHistory? {
        fetch?.entries.append(entry)
        fetch?.entryBytes += entry.size
        guard let fetch, fetch.isComplete, let index = fetch.index, index < entry.index else { return nil }
        end(at: now)
        // Drop the marks, because they describe this node's old history, which the donor's is about to replace.
        marks = []
        guard let history = UptimeHistory(archive: fetch.archive) else { return nil }
        var view = fetch.view
        for entry in fetch.entries {
            if entry.index == index.next { view.offer(history) }
            do { try view.apply(entry) } catch { return nil }
        }
        return view.uptime
    }

    /// Drops the fetch and the marks, because a snapshot has replaced the view.
    mutating func restored() {
        fetch = nil
        marks = []
    }

    private mutating func respond(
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
        // Start over if the part belongs to another copy. The donor may have made a newer one for another node.
        if part.index != fetch.index {
            fetch.index = part.index
            fetch.archive = []
            fetch.askedAt = nil
        }
        guard part.offset == fetch.archive.count, part.offset + part.bytes.count <= WireLimits.snapshotBytes else { return }
        fetch.archive += part.bytes
        fetch.isComplete = part.isLast
        fetch.askedAt = nil
        fetch.progressAt = now
    }

    private mutating func expire(at now: MonotonicInstant) {
        let limit = heartbeatInterval * HistoryExchange.giveUpAfter
        if let offer, now >= offer.askedAt + limit {
            self.offer = nil
            owed = NodeMap()
        }
        guard let fetch else { return }
        if (!fetch.isComplete && now >= fetch.progressAt + limit) || fetch.entryBytes > HistoryExchange.maximumEntryBytes { end(at: now) }
    }

    private mutating func end(at now: MonotonicInstant) {
        fetch = nil
        pausedUntil = now + heartbeatInterval * HistoryExchange.giveUpAfter
    }
}
