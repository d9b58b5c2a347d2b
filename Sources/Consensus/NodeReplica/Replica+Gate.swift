import ClusterHealth
import RaftCore

extension Replica {
    /// Takes the next batch of writes from `gate`, if one is ready. Returns true if the batch had nothing to store, so that its messages
    /// were sent at once.
    mutating func passGate() -> Bool {
        switch gate.next() {
        case nil: return false
        case .store(let batch):
            effects.append(.write(batch))
            return false
        case .durable(let batch):
            release(batch)
            return true
        }
    }

    mutating func written(_ number: WriteNumber, duration: Duration) {
        let batch = gate.confirmed(number)
        invariant(batch != nil, "write \(number) was confirmed, but another one is in flight")
        counters.syncDuration.record(duration)
        if let batch { release(batch) }
    }

    /// Sends the messages that waited for a batch, and tells the core that the batch is durable.
    private mutating func release(_ batch: StorageBatch) {
        for outbound in batch.writes.flatMap(\.messages) { send(outbound) }
        raft.written(batch.number, now: now)
    }

    /// Sends a Raft message. Heartbeats and their replies get this node's health data attached.
    mutating func send(_ outbound: OutboundMessage) {
        switch outbound.message.body {
        case .heartbeat(let heartbeat):
            heartbeats.sent(
                round: heartbeat.round, to: outbound.to, at: now, interval: configuration.raft.heartbeatInterval, counters: &counters)
            var health = HealthAttachment(digest: digests.agreed, history: historyMessage(for: outbound.to), tolerance: tolerance)
            health.clock = wallClock.report(at: now, own: moment.wall)
            effects.append(.send(outbound.message, health: health, to: outbound.to))
        case .heartbeatReply:
            var health = attachment(for: outbound)
            health.history = historyMessage(for: outbound.to)
            health.clock = wallClock.report(at: now, own: moment.wall)
            effects.append(.send(outbound.message, health: health, to: outbound.to))
            // After a large target report, ping the leader. The response shows that the report has arrived, and the next report waits for
            // that.
            if health.targets?.isLarge == true { effects.append(.probe(outbound.to)) }
        case .preVoteRequest, .preVoteReply, .voteRequest, .voteReply, .append, .appendReply, .timeoutNow, .snapshotChunk, .snapshotReply:
            effects.append(.send(outbound.message, health: nil, to: outbound.to))
        }
    }

    private mutating func historyMessage(for peer: NodeID) -> HistoryMessage? {
        history.message(for: peer, respondedThrough: links.deliveredThrough(peer) ?? now, at: now)
    }

    private mutating func attachment(for outbound: OutboundMessage) -> HealthAttachment {
        let isVoter = raft.membership?.member(id)?.role == .voter
        let report = isVoter ? observer.report(observer: id) : nil
        let targets = isVoter ? reports.takeTargetReport(for: outbound, links: links, at: now) : nil
        let sample = reports.takeSample(for: outbound)
        if sample?.stopping == true { effects.append(.stopAnnounced) }
        return HealthAttachment(sample: sample, report: report, digest: digests.newest, targets: targets)
    }
}
