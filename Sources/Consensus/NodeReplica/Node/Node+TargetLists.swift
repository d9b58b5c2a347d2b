import ClusterHealth
import RaftCore
import WireFormat

// Carries out what `OwnList`, `OwnSources` and `ProbeOrders` decide: lists go to the leader, and the target set goes to the prober.

extension Node {
    /// Acts on a newly published state.
    mutating func followTargetSet() {
        if !timers.isSet(.tellOwnList) || ownList.isAwaitedUpgradeDone(in: published) { tellOwnList() }
        reportPolls()
        if let warning = ownList.takeWarning(in: published) { emit(.tell(.warning, warning)) }
        if let order = probeOrders.newOrder(for: own.id, in: published.view) { emit(.watch(order)) }
        let holds: PageHolds = replica.appliedHolds ?? replica.configuration.holds
        if let extraProbes = probeOrders.newExtraProbes(in: published, holds: holds) { emit(.requestProbes(extraProbes)) }
    }

    // MARK: The node's files

    /// Why the cluster refuses this node's list; nil when it does not.
    public var ownListRefusal: String? { ownList.currentRefusal(in: published) }

    mutating func tellOwnList(isNeeded: Bool = false) {
        if let step = ownList.offer(in: published, agreed: replica.digests.agreed?.index, isNeeded: isNeeded) { carryOut(step) }
    }

    mutating func ownListGotResponse(_ outcome: OperatorOutcome) {
        carryOut(ownList.responded(outcome, hasUploadTurn: uploads.isTurn(of: own.id)))
    }

    private mutating func carryOut(_ step: OwnList.Step) {
        switch step {
        case .send(let command): begin(.changeTargetSet(command), for: .ownList, within: OwnList.budget)
        case .warn(let warning): emit(.tell(.warning, warning))
        case .offer(let isNeeded): tellOwnList(isNeeded: isNeeded)
        case .wait(let pause, let error):
            if let error { emit(.tell(.error, error)) }
            timers.set(.tellOwnList, at: now + pause)
        }
    }

    // MARK: The node's sources

    /// Why the cluster refuses this node's polls; nil when it does not.
    public var sourceRefusal: String? { ownSources.refusal }

    /// Why this node's latest poll of a source has failed, or nil. The view may show an older error, because the Raft log records only the
    /// error with which the source became stale.
    public func latestFailure(ofSource name: String) -> String? { ownSources.failure(of: name) }

    mutating func polled(_ poll: SourcePoll) {
        if let error = ownSources.polled(poll) { emit(.tell(.error, error)) }
        reportPolls()
    }

    /// Compares the waiting polls with the target set, and sends the reports. A long list is compared in a `Job`.
    mutating func reportPolls() {
        for position in ownSources.positions {
            guard let poll = ownSources.next(at: position), published.leaderForLists(of: own.id) != nil, !timers.isSet(.reportPolls)
            else { continue }
            let isLong: Bool = if case .listed(let list) = poll.result { replica.isLong(list) } else { false }
            if isLong, published.status.role != .leader, uploads.isTurn(ofOtherThan: own.id) { continue }
            ownSources.begin(at: position)
            let job = Job(.compare(position: position, poll, by: own.id, published.view))
            if isLong {
                emit(.run(job))
            } else if case .compared(_, let report, let flaw) = job.run().value {
                send(report, flaw: flaw, ofSourceAt: position)
            }
        }
    }

    mutating func send(_ report: SourceReport, flaw: String?, ofSourceAt position: Int) {
        ownSources.sent(report, at: position)
        if let flaw { return pollGotResponse(position, .refused(OperatorWords.reason(.unreadable(flaw)))) }
        begin(.changeTargetSet(.poll(report)), for: .ownSource(position), within: OwnList.budget)
    }

    mutating func pollGotResponse(_ position: Int, _ outcome: OperatorOutcome) {
        if let error = ownSources.responded(outcome, at: position) { emit(.tell(.error, error)) }
        if case .unavailable = outcome { timers.set(.reportPolls, at: now + OwnSources.retryPause) }
    }
}
