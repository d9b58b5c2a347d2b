/// The transfer of a snapshot to one follower. It is sent in chunks, with a limited number in flight.
///
/// The first chunk is sent alone, because the response tells where to continue. The follower may already have received a part of the
/// snapshot, even from an earlier leader.
struct SnapshotTransfer: Equatable, Sendable {
    let snapshot: Snapshot
    /// Bytes the follower is known to have.
    private(set) var acknowledged = 0
    /// Where the next chunk begins.
    private var next = 0
    /// The chunks in flight, sorted by their end offset.
    private var inflight: [Inflight] = []
    /// Whether the leader has yet to learn how much the follower has. Only one chunk is in flight until then.
    private var isProbing = true

    private struct Inflight: Equatable, Sendable {
        var end: Int
        var sentAt: MonotonicInstant
    }

    init(_ snapshot: Snapshot) { self.snapshot = snapshot }

    /// Chunks sent and not yet acknowledged.
    var chunksInFlight: Int { inflight.count }

    /// Returns the next chunk and records it as sent, or returns nil if no chunk may be sent now.
    mutating func takeChunk(limits: RaftConfiguration.Limits, now: MonotonicInstant) -> SnapshotChunk? {
        let total = snapshot.bytes.count
        guard inflight.count < (isProbing ? 1 : limits.snapshotChunksInFlight), next < total || (total == 0 && inflight.isEmpty) else {
            return nil
        }
        let end = min(next + limits.snapshotChunkBytes, total)
        let chunk = SnapshotChunk(
            position: snapshot.position, membership: snapshot.membership, membershipIndex: snapshot.membershipIndex,
            checksum: snapshot.checksum, totalBytes: total, offset: next, bytes: Array(snapshot.bytes[next..<end]))
        inflight.append(Inflight(end: end, sentAt: now))
        next = end
        return chunk
    }

    /// Records how many bytes the follower has, and continues from there.
    ///
    /// If `bytes` is below `acknowledged` but not zero, the response is outdated, and is ignored.
    ///
    /// - Returns: whether the follower has discarded its bytes, because they were corrupt or it has started over.
    mutating func received(_ bytes: Int) -> Bool {
        let hasLost = bytes == 0 && acknowledged > 0
        guard bytes >= acknowledged || hasLost || isProbing else { return false }
        if hasLost || isProbing {
            isProbing = false
            restart(at: bytes)
        } else {
            acknowledged = bytes
            inflight.removeAll { $0.end <= bytes && $0.end < snapshot.bytes.count }
            next = max(next, bytes)
        }
        return hasLost
    }

    /// Treats the chunks in flight as lost if the oldest was sent before `limit`. A single chunk then asks the follower where to resume.
    mutating func expire(sentBefore limit: MonotonicInstant) {
        guard let oldest = inflight.first, oldest.sentAt < limit else { return }
        restart(at: 0)
        isProbing = true
    }

    private mutating func restart(at offset: Int) {
        // If the follower has all bytes but has not confirmed the installation, resend the last byte to get a response.
        acknowledged = offset
        next = min(offset, max(0, snapshot.bytes.count - 1))
        inflight = []
    }
}
