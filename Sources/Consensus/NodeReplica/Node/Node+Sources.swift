import ClusterHealth
import RaftCore
import WireFormat

/// One source of targets that this node polls, such as a Prometheus, and the state of reporting those polls to the leader.
struct OwnSource: Equatable, Sendable {
    let name: String
    /// The newest poll that was not sent yet.
    var waiting: SourcePoll?
    var inFlight: SourcePoll?
    /// Why the cluster refused the last poll, or nil if it accepted it.
    var refusal: String?
    /// The error of the last poll that was sent, or nil if that poll succeeded.
    var failure: String?

    /// If no leader could accept a poll, the node waits this long before it sends the poll again.
    static let retryPause = Duration.seconds(1)
}

extension Node {
    /// Why the cluster refuses this node's polls; nil when it does not.
    public var sourceRefusal: String? { ownSources.compactMap(\.refusal).first }

    /// Why this node's latest poll of a source has failed, or nil. The view may show an older error, because the Raft log records only the
    /// error with which the source became stale.
    public func latestFailure(ofSource name: String) -> String? { ownSources.first { $0.name == name }?.failure }

    mutating func polled(_ poll: SourcePoll) {
        if let position = ownSources.firstIndex(where: { $0.name == poll.source }) {
            ownSources[position].waiting = poll
        } else if ownSources.count < TargetSource.maximumCount {
            ownSources.append(OwnSource(name: poll.source, waiting: poll))
        } else {
            tellRefusal(OperatorWords.reason(.tooManySources), of: poll.source)
        }
        reportPolls()
    }

    /// Sends the waiting polls, once this node has a leader and a current target set to compare them with.
    mutating func reportPolls() {
        for position in ownSources.indices where ownSources[position].inFlight == nil {
            guard let poll = ownSources[position].waiting, published.caughtUp, published.status.leader != nil,
                published.view.membership?.member(own.id) != nil, !timers.isSet(.reportPolls)
            else { continue }
            if isAnotherUploading, case .listed(let list) = poll.result, replica.isLong(list) { continue }
            ownSources[position].waiting = nil
            ownSources[position].inFlight = poll
            let job: Job = Job(.compare(position: position, poll, by: own.id, published.view))
            guard case .listed(let list) = poll.result, replica.isLong(list) else {
                if case .compared(_, let report, let flaw) = job.run().value { send(report, flaw: flaw, ofSourceAt: position) }
                continue
            }
            emit(.run(job))
        }
    }

    mutating func send(_ report: SourceReport, flaw: String?, ofSourceAt position: Int) {
        ownSources[position].failure = report.failure
        if let flaw { return pollAnswered(position, .refused(OperatorWords.reason(.unreadable(flaw)))) }
        begin(.changeTargetSet(.poll(report)), for: .ownSource(position), within: OwnList.budget)
    }

    mutating func pollAnswered(_ position: Int, _ outcome: OperatorOutcome) {
        let source = ownSources[position]
        ownSources[position].inFlight = nil
        switch outcome {
        case .done, .ended: ownSources[position].refusal = nil
        case .refused(let reason, _):
            ownSources[position].refusal = reason
            if reason != source.refusal { tellRefusal(reason, of: source.name) }
        case .unavailable:
            ownSources[position].waiting = source.waiting ?? source.inFlight
            timers.set(.reportPolls, at: now + OwnSource.retryPause)
        // The leader may have applied the poll, so it is not sent again.
        case .unknown: break
        }
    }

    private mutating func tellRefusal(_ reason: String, of source: String) {
        emit(.tell(.error, "the targets of \(source) are not imported: \(reason)"))
    }
}
