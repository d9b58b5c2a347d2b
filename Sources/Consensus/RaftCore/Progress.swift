/// A leader's record of one peer's log, which decides what the leader may send to that peer.
///
/// Legal transitions:
/// - probe → replicate, on an acknowledgement.
/// - replicate → probe, on a rejection or a new connection.
/// - probe or replicate → snapshot, when the next entry has been compacted.
/// - snapshot → replicate, when the peer acknowledges the snapshot or a later entry.
///
/// Source: Raft, extended version, §5.3 (nextIndex, matchIndex) and §7.
struct Progress: Equatable, Sendable {
    /// The greatest index that the peer has acknowledged as durable.
    private(set) var match: LogIndex = .zero
    /// How many times in a row the peer has denied having the entry at `match`, although it acknowledged that entry earlier.
    private(set) var denials = 0
    /// The next index to send.
    private(set) var next: LogIndex
    private(set) var mode: Mode = .probe(sentAt: nil)
    /// When the leader sent the newest heartbeat that the peer has acknowledged.
    var acknowledgedSentAt: MonotonicInstant?
    /// When the peer's last reply arrived. While a large message is in transit, a grace period is added, so the time may be in the future.
    var heardAt: MonotonicInstant?
    /// Whether the response to an append is overdue. The next append then has no entries, and only asks whether the earlier ones arrived.
    private(set) var isInDoubt: Bool = false
    /// The newest heartbeat round that the peer has acknowledged, or 0 for none.
    var acknowledgedRound: UInt64 = 0
    /// When the leader appended the oldest entry that the peer lacks. Nil while the peer is up to date.
    var behindSince: MonotonicInstant?
    /// How long the peer had been behind when it last acknowledged new entries.
    var lastWait: Duration = .zero
    /// When the link from this peer to each other member begins to count as broken. The time is `never` while the peer reports that it
    /// hears that member.
    var linksBrokenFrom: NodeMap<MonotonicInstant> = NodeMap()
    /// Set once a membership change has removed the peer. The leader keeps this `Progress` until it has told the peer of the removal, or
    /// the attempt has timed out.
    var departure: Departure?

    struct Departure: Equatable, Sendable {
        /// The index of the entry that removed the peer.
        var index: LogIndex
        /// When the leader stops trying to tell the peer of its removal. Nil until the removal is committed.
        var deadline: MonotonicInstant?
    }

    enum Mode: Equatable, Sendable {
        /// The leader does not know yet up to where the logs agree, so it sends one append at a time.
        case probe(sentAt: MonotonicInstant?)
        /// The logs agree, so the leader pipelines appends up to the in-flight limits.
        case replicate(inflight: [Inflight])
        /// The peer needs entries that have been compacted, so the leader sends a snapshot and no appends.
        case snapshot(SnapshotTransfer)
    }

    /// One append that has been sent and not yet acknowledged.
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

    /// Records that an append with the entries through `last` was sent. For an empty append, `last` is the index before `next`.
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

    /// The index through which the leader may rely on the peer's log. It is zero while the peer denies having an acknowledged entry.
    var trustedMatch: LogIndex { denials == 0 ? match : .zero }

    /// Whether the peer's store has lost acknowledged entries, because an old copy was restored or the disk lost confirmed writes.
    ///
    /// One denial is not enough to conclude this, because late responses to earlier appends may deny the same entry once or twice.
    var storeWentBack: Bool { denials >= Progress.denialsBelieved }

    private static let denialsBelieved = 3

    /// Records that the peer has stored everything through `index`. Returns whether `match` has advanced.
    mutating func acknowledged(through index: LogIndex) -> Bool {
        // If the peer has denied having the entry at `match`, ignore an acknowledgement of an earlier index. It does not show that the peer
        // has the denied entry, so the leader must keep asking for that entry.
        guard index >= match || denials == 0 else { return false }
        let advanced = index > match
        denials = 0
        match = max(match, index)
        next = max(next, match.next)
        switch mode {
        case .probe:
            next = match.next
            mode = .replicate(inflight: [])
        case .replicate(let inflight): mode = .replicate(inflight: inflight.filter { $0.last > match })
        case .snapshot(let transfer):
            if match >= transfer.snapshot.position.index { mode = .replicate(inflight: []) }
        }
        return advanced
    }

    /// What a rejection says of a peer's log.
    enum Rejection: Equatable, Sendable {
        /// The rejection is a late response to an earlier append, and says nothing new.
        case late
        /// The logs differ at the rejected index, so the leader retries at once from an earlier one.
        case disagreement
        /// The peer lacks an entry that it has acknowledged.
        case denial
    }

    /// Records that the peer rejected an append whose previous index was `rejected`. `resume` is the index to try next.
    ///
    /// If the peer denies having an acknowledged entry, the leader does not try an earlier index, because it can no longer trust that peer.
    /// The rejected append then counts as in flight until it times out, which limits how often the leader asks again.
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

    /// Stops waiting for responses to messages that were sent before `limit`. The leader does not resend an overdue append, because the
    /// entries may be large, and the peer may still be writing them. It sends an empty append instead, to ask whether they arrived.
    mutating func doubt(sentBefore limit: MonotonicInstant) {
        switch mode {
        case .probe(let sentAt?) where sentAt < limit:
            mode = .probe(sentAt: nil)
            isInDoubt = true
        case .replicate(let inflight): isInDoubt = inflight.first.map { $0.sentAt < limit } ?? false
        case .snapshot: transfer?.expire(sentBefore: limit)
        case .probe: break
        }
    }

    /// Handles a new connection to the peer. All messages in flight count as lost.
    mutating func reconnected() {
        switch mode {
        case .probe: mode = .probe(sentAt: nil)
        case .replicate(let inflight):
            if !inflight.isEmpty {
                next = match.next
                mode = .probe(sentAt: nil)
            }
        case .snapshot: transfer?.expire(sentBefore: .never)
        }
    }

    /// Switches to sending a snapshot. Replication later resumes with the entry after the snapshot.
    mutating func beginSnapshot(_ snapshot: Snapshot) {
        mode = .snapshot(SnapshotTransfer(snapshot))
        isInDoubt = false
        next = max(match, snapshot.position.index).next
    }

    /// The snapshot transfer in progress, if any.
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
