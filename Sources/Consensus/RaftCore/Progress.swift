/// What a leader knows of one other node's log, and what it may send it.
///
/// Legal transitions: probe → replicate on an acknowledgement; replicate → probe on a rejection or a new connection; probe or replicate →
/// snapshot when the next entry is no longer held; snapshot → replicate on an acknowledgement of the snapshot or what lies beyond.
/// Source: Raft, extended version, §5.3 (nextIndex, matchIndex) and §7.
struct Progress: Equatable, Sendable {
    /// The greatest index it has acknowledged as durable there.
    private(set) var match: LogIndex = .zero
    /// How many times in a row it said that it lacks the entry at `match`.
    private(set) var denials = 0
    /// The next index to send.
    private(set) var next: LogIndex
    private(set) var mode: Mode = .probe(sentAt: nil)
    /// The send time of the newest heartbeat it acknowledged.
    var acknowledgedSentAt: MonotonicInstant?
    /// When its last reply arrived.
    var heardAt: MonotonicInstant?
    /// An append is overdue, so the next one has no entries. It only asks whether all that was sent is there.
    private(set) var isInDoubt: Bool = false
    /// The newest proof round it acknowledged; 0 for none.
    var acknowledgedRound: UInt64 = 0
    /// When the oldest entry it lacks was appended here; nil when it is level.
    var behindSince: MonotonicInstant?
    /// How far behind it was when it last stored something.
    var lastWait: Duration = .zero
    /// From when its link to each other member counts as broken. That is `never` while it reports that it hears the member.
    var linksBrokenFrom: NodeMap<MonotonicInstant> = NodeMap()
    /// Set for a node that a change has removed: it is told of that, then forgotten.
    var departure: Departure?

    struct Departure: Equatable, Sendable {
        /// The entry that removed it.
        var index: LogIndex
        /// When it is given up; nil until the entry is committed.
        var deadline: MonotonicInstant?
    }

    enum Mode: Equatable, Sendable {
        /// Where the logs agree is unknown: one append at a time.
        case probe(sentAt: MonotonicInstant?)
        /// Appends are pipelined within the bounds.
        case replicate(inflight: [Inflight])
        /// It lacks entries that are held no longer: a snapshot is on its way, and nothing else.
        case snapshot(SnapshotTransfer)
    }

    /// One append on its way.
    struct Inflight: Equatable, Sendable {
        var last: LogIndex
        var bytes: Int
        var sentAt: MonotonicInstant
    }

    init(next: LogIndex) { self.next = next }

    /// Whether another append may be sent now.
    func maySend(limits: RaftConfiguration.Limits) -> Bool {
        switch mode {
        case .probe(let sentAt): return sentAt == nil
        case .replicate where isInDoubt: return true
        case .replicate(let inflight):
            return inflight.count < limits.inflightMessages && inflight.reduce(0) { $0 + $1.bytes } < limits.inflightBytes
        case .snapshot: return false
        }
    }

    /// Notes an append with entries through `last`; an empty one when `last` is the entry before `next`.
    mutating func sent(through last: LogIndex, bytes: Int, now: MonotonicInstant) {
        isInDoubt = false
        switch mode {
        case .probe: mode = .probe(sentAt: now)
        case .replicate(var inflight):
            guard last >= next else {
                return mode = .replicate(inflight: inflight.map { Inflight(last: $0.last, bytes: $0.bytes, sentAt: now) })
            }
            inflight.append(Inflight(last: last, bytes: bytes, sentAt: now))
            mode = .replicate(inflight: inflight)
            next = last.next
        case .snapshot: break
        }
    }

    /// Through here its log may be relied on; nothing while it denies what it has acknowledged.
    var trustedMatch: LogIndex { denials == 0 ? match : .zero }

    /// Whether its store is older than what it has acknowledged: a copy was put back, or its disk lost confirmed writes.
    ///
    /// Late answers to earlier appends may deny the same entry once or twice.
    var storeWentBack: Bool { denials >= Progress.denialsBelieved }

    private static let denialsBelieved = 3

    /// Notes that everything through `index` is durable there. Tells whether that is news.
    mutating func acknowledged(through index: LogIndex) -> Bool {
        // An older acknowledgement does not answer a denial, so the probing goes on.
        guard index >= match || denials == 0 else { return false }
        let advanced = index > match
        denials = 0
        match = max(match, index)
        next = max(next, match.next)
        switch mode {
        case .probe: (next, mode) = (match.next, .replicate(inflight: []))
        case .replicate(let inflight): mode = .replicate(inflight: inflight.filter { $0.last > match })
        case .snapshot(let transfer):
            if match >= transfer.snapshot.position.index { mode = .replicate(inflight: []) }
        }
        return advanced
    }

    /// What a rejection says of a peer's log.
    enum Rejection: Equatable, Sendable {
        /// Nothing new: a late answer.
        case late
        /// The logs agree further back: try there at once.
        case disagreement
        /// It lacks an entry that it has acknowledged.
        case denial
    }

    /// Notes that the append before `rejected` found no agreement; `resume` is where to try next.
    ///
    /// After a denial nothing earlier is sent, since the peer's promises are worth nothing any more. The append that it denied counts as
    /// unanswered until it expires, so that the question is repeated at a slow pace.
    mutating func rejected(at rejected: LogIndex, resume: LogIndex) -> Rejection {
        switch mode {
        case .probe: guard rejected == next.previous else { return .late }
        case .replicate: guard rejected > match else { return .late }
        case .snapshot: return .late
        }
        if match > .zero, rejected == match {
            denials = min(denials + 1, Progress.denialsBelieved)
            return .denial
        }
        next = max(match.next, min(resume, rejected))
        mode = .probe(sentAt: nil)
        return .disagreement
    }

    /// Gives up waiting for what was sent before an instant. Entries are sent again only after a rejection, because they may be large, and
    /// the peer may still be writing them.
    mutating func doubt(sentBefore limit: MonotonicInstant) {
        switch mode {
        case .probe(let sentAt?) where sentAt < limit: (mode, isInDoubt) = (.probe(sentAt: nil), true)
        case .replicate(let inflight): isInDoubt = inflight.first.map { $0.sentAt < limit } ?? false
        case .snapshot: transfer?.expire(sentBefore: limit)
        case .probe: break
        }
    }

    /// There is a new connection, so what has no answer counts as lost.
    mutating func reconnected() {
        switch mode {
        case .probe: mode = .probe(sentAt: nil)
        case .replicate(let inflight): if !inflight.isEmpty { (next, mode) = (match.next, .probe(sentAt: nil)) }
        case .snapshot: transfer?.expire(sentBefore: .never)
        }
    }

    /// Begins to send a snapshot: entries go on behind it.
    mutating func beginSnapshot(_ snapshot: Snapshot) {
        (mode, isInDoubt) = (.snapshot(SnapshotTransfer(snapshot)), false)
        next = max(match, snapshot.position.index).next
    }

    /// The snapshot on its way, if one is.
    var transfer: SnapshotTransfer? {
        get {
            switch mode {
            case .snapshot(let transfer): return transfer
            case .probe, .replicate: return nil
            }
        }
        set {
            if let newValue, transfer != nil { mode = .snapshot(newValue) }
        }
    }
}
