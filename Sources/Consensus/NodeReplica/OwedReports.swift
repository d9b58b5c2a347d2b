import ClusterHealth
import RaftCore

/// This node's newest sample and target report, and whether the leader has them. Each is attached to one heartbeat reply, and is sent again
/// when the leader or the term changes.
struct OwedReports: Sendable {
    /// This machine's latest sample as measured. `sample` is the copy that is sent, with the Raft counters and flags added.
    private var measuredSample: HealthSample?
    private var sample: HealthSample?
    private var sampleSentTo: Recipient?
    private(set) var targetReport: TargetReport?
    private var targetReportSentTo: Recipient?
    /// When the last target report was sent, if that report was large. The next report waits until it has been delivered.
    private var largeReportSentAt: MonotonicInstant?
    private var isStopping: Bool = false

    private struct Recipient: Equatable, Sendable {
        let leader: NodeID
        let term: Term

        init(of reply: OutboundMessage) {
            leader = reply.to
            term = reply.message.term
        }
    }

    /// Takes a new measurement. The next `stamp` makes a sample of it.
    mutating func measured(_ newSample: HealthSample) { measuredSample = newSample }

    /// Has all later samples announce that this node stops deliberately.
    mutating func announceStop() { isStopping = true }

    /// Makes a new sample from the last measurement and the Raft state, and returns it. Nil before the first measurement.
    mutating func stamp(_ raft: RaftNode, appliedIndex: LogIndex) -> HealthSample? {
        guard var stamped = measuredSample else { return nil }
        stamped.stopping = isStopping
        if raft.hasSlowDisk { stamped.degradedReasons.append(HealthSample.slowStorage) }
        stamped.raft = HealthSample.RaftCounters(
            term: raft.currentTerm.rawValue, electionsStarted: raft.electionCounts.started, electionsWon: raft.electionCounts.won,
            appliedIndex: appliedIndex.rawValue)
        stamped.raft?.electionCauses = raft.electionCauses
        stamped.raft?.leadingCause = raft.electionCause?.rawValue ?? 0
        sample = stamped
        sampleSentTo = nil
        return stamped
    }

    mutating func observed(_ report: TargetReport) {
        targetReport = report
        targetReportSentTo = nil
    }

    /// The sample to attach to a heartbeat reply. Nil if the leader already has it.
    mutating func takeSample(for reply: OutboundMessage) -> HealthSample? {
        guard let sample, sampleSentTo != Recipient(of: reply) else { return nil }
        sampleSentTo = Recipient(of: reply)
        return sample
    }

    /// The target report to attach to a heartbeat reply. Nil if the leader already has it, or if an earlier large report is in transit.
    mutating func takeTargetReport(for reply: OutboundMessage, links: LinkTable, at now: MonotonicInstant) -> TargetReport? {
        guard let targetReport, targetReportSentTo != Recipient(of: reply) else { return nil }
        // Wait until the last large report has arrived. A prober can produce large reports faster than a slow link carries them, and the
        // backlog would delay the heartbeat replies.
        if let sentAt = largeReportSentAt, !links.hasDelivered(to: reply.to, sentAt: sentAt) { return nil }
        largeReportSentAt = targetReport.isLarge ? now : nil
        targetReportSentTo = Recipient(of: reply)
        return targetReport
    }
}

extension TargetReport {
    /// Whether the report takes more than a few network packets.
    var isLarge: Bool { exceptions.count + (opinions?.runs.count ?? 0) + skipped.count / 8 >= 256 }
}
