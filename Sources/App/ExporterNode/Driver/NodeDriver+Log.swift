import ClusterHealth
import EventRecord
import LogStorage
import Logging
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

// The log for operators: one line for each event, in the manual's words. The steps that lead to an event are logged at `debug`.

extension NodeDriver {
    /// Logs an event of the Raft core.
    func log(_ fact: RaftFact) {
        switch fact {
        case .becameFollower(let term, let leader): logger.debug("follows \(words(leader)) in term \(term)")
        case .startedPreVote(let term, let leaderCrashed):
            let reason = leaderCrashed ? ": the leader's process is gone" : ""
            logger.debug("asks whether the others would vote for it in term \(term)\(reason)")
        case .startedElection(let term): logger.debug("asks for votes in term \(term)")
        case .becameLeader(let term): logger.info("this node leads the cluster", metadata: ["term": "\(term)"])
        case .steppedDown(let term, let reason): log(reason, in: term)
        case .preVoteRefused(let peer, let reason): logger.debug("\(words(peer)) would not vote for it: \(reason.sentence)")
        case .leaderChanged(let term, let leader): logLeader(leader, in: term)
        case .logTruncated(let index): logger.info("the leader's log replaced the entries from index \(index) on")
        case .membershipChanged(let membership): log(membership)
        case .logCompacted(let index, let snapshot): logger.debug("took a snapshot of \(snapshot); the log begins after \(index)")
        case .snapshotSendingStarted(let peer, let position):
            logger.info(
                "sends \(words(peer)) a snapshot, because it needs log entries that are gone", metadata: ["position": "\(position)"])
        case .snapshotReceived(let position): logger.info("received a snapshot from the leader", metadata: ["position": "\(position)"])
        case .snapshotRefused(let position): logger.warning("received a damaged snapshot of \(position); asks for it again")
        case .snapshotTooLarge(let position, let bytes): logger.error("cannot take a snapshot of \(position): \(bytes) bytes are too many")
        case .storeWentBack(let peer, let acknowledged, let last):
            let name = words(peer)
            logger.error(
                """
                member \(name) has lost entries that it had stored: its log reached entry \(acknowledged) and now ends at \(last). An \
                older copy of its store was put back, or its disk lost confirmed writes. It no longer counts toward the failure tolerance. \
                \(RepairAdvice.storeCheck(of: name)) If a clone of \(name) runs beside the original, only stop the clone. If there is no \
                newer store, and this node keeps its leadership for some more seconds, \(RepairAdvice.newStore(for: name))
                """)
        case .belowFloor(let floor, let stored):
            let loss: String =
                "it had entry \(floor.index) and term \(floor.term), and now has entry \(stored.index) and term \(stored.term)"
            tellOfStore("went back", ": \(loss). The node does not vote until it has heard from every voter", level: .warning)
        case .healsBesideLeader: tellOfStore("needs an election to heal", ", so the leader steps down", level: .notice)
        case .healed: tellOfStore("has healed", ", and the node votes again", level: .notice)
        case .entriesLost(let index):
            let loss: String = ": committed changes up to entry \(index) are lost. Check the targets and the maintenance"
            tellOfStore("went back, and a leader was elected before that was noticed", loss, level: .error)
        // The node exits in these cases, and logs the reason then.
        case .cannotHeal, .forked: break
        case .departed(let peer): logger.debug("\(words(peer)) knows that it was removed")
        case .removed: logger.debug("learned that it was removed")
        case .storageStalled(true):
            guard relapses.began(.slowDisk) else { return }
            logger.error(
                "the disk is too slow: one write has taken longer than an election timeout", metadata: ["storage": "\(store.file)"])
        case .storageStalled(false): logEnd(of: .slowDisk, "the disk keeps up again")
        case .malformedMessage(let peer, let reason): logger.warning("ignores a message from \(words(peer)): \(reason)")
        }
    }

    private func logEnd(of problem: RelapseLog.Subject, _ line: String) {
        if let due = relapses.ended(problem, line: line, at: SystemClock.moment().monotonic) { logger.info(due) }
    }

    func logHeldLines() { for line in relapses.takeHeldLines(at: SystemClock.moment().monotonic) { logger.info(line) } }

    /// Reports an event about this node's store, both in the log and in the timeline.
    private func tellOfStore(_ news: String, _ detail: String, level: Logger.Level) {
        let summary: String = "the store of \(node.own.name) \(news)"
        logger.log(level: level, "\(summary)\(detail)")
        events?.add([RecordedEvent(.node, summary, detail: detail, at: SystemClock.wall().milliseconds)])
    }

    private func log(_ reason: StepDownReason, in term: Term) {
        let words =
            switch reason {
            case .higherTerm: "another node was elected"
            case .lostQuorum: "it has lost contact with the majority"
            case .transferred: "it handed over"
            case .removed: "it was removed from the cluster"
            case .storageStalled: "its disk does not keep up"
            }
        let isTrouble = reason == .lostQuorum || reason == .storageStalled
        logger.log(level: isTrouble ? .warning : .info, "this node no longer leads: \(words)", metadata: ["term": "\(term)"])
    }

    private func logLeader(_ leader: NodeID?, in term: Term) {
        // Log only other leaders, because `becameLeader` and `steppedDown` already cover this node.
        let previous = snapshot.status.leader
        if let leader, leader != snapshot.status.id {
            logger.info("\(words(leader)) leads the cluster", metadata: ["term": "\(term)"])
        } else if leader == nil, let previous, previous != snapshot.status.id {
            logger.info("lost the leader \(words(previous))", metadata: ["term": "\(term)"])
        }
    }

    /// Logs a change of the membership. Skips the old changes that a node replays after a start.
    private func log(_ membership: Membership) {
        guard let former = snapshot.status.membership else {
            return logger.info(
                "this node belongs to a cluster of \(NodeDriver.names(membership))", metadata: ["cluster_id": "\(membership.clusterID)"])
        }
        guard snapshot.caughtUp else { return }
        if former.members.map(\.id) != membership.members.map(\.id) {
            logger.info("the members of the cluster are now \(NodeDriver.names(membership))")
        }
        for member in membership.members {
            guard let old = former.member(member.id) else { continue }
            if old.role != member.role { logger.info("\(member.name) is now a \(member.role.label)") }
            if old.address != member.address { logger.info("\(member.name) is now dialled at \(member.address)") }
        }
        logMaintenance(in: membership, since: former)
    }

    private static func names(_ membership: Membership) -> String { membership.members.map(\.name).sorted().joined(separator: ", ") }

    /// Logs once after a start that the node has caught up with the cluster.
    func logCatchingUp(_ new: ReplicaSnapshot) {
        guard new.caughtUp, !snapshot.caughtUp, let membership = new.status.membership, membership.members.count > 1 else { return }
        logger.info("has caught up with the cluster of \(NodeDriver.names(membership))")
    }

    /// Logs each planned maintenance of targets that has begun, even if it matches no target.
    func logPlans(_ new: ReplicaSnapshot) {
        let targetSet: TargetSet = new.view.targetSet
        let former: [MaintenancePlan] = snapshot.view.targetSet.schedule.plans
        guard snapshot.caughtUp, targetSet.revision != snapshot.view.targetSet.revision, targetSet.schedule.plans != former else { return }
        for var plan in targetSet.schedule.plans where plan.given != nil {
            plan.given = nil
            plan.chosen = []
            if case .member = plan.subject { continue }
            guard former.contains(plan) else { continue }
            let count: Int = targetSet.targets.count(where: plan.covers)
            logger.log(
                level: count == 0 ? .warning : .info, "planned maintenance begins: \(plan.reason.printable)",
                metadata: ["targets": "\(count)"])
        }
    }

    private func logMaintenance(in membership: Membership, since former: Membership) {
        for member in membership.members where member.maintenance != former.member(member.id)?.maintenance {
            if let maintenance = member.maintenance {
                logger.info("\(member.name) goes into maintenance: \(maintenance.reason.printable)")
            } else {
                logger.info("the maintenance of \(member.name) was ended")
            }
        }
    }

    /// Logs a change of a member's state in the view. A line with fields replaces the one that `EventLog` would write.
    func log(_ transition: ClusterHealthView.Transition) {
        let name = transition.name
        let degradation: RelapseLog.Subject = .degraded(transition.member)
        let stateFields: Logger.Metadata = ["event": "state", "names": name]
        if [.down, .maintenance, .unknown].contains(transition.to) { relapses.forget(degradation) }
        switch transition.to {
        case .up where relapses.knows(degradation): logEnd(of: degradation, "\(name) is up again")
        case .up where transition.from == .suspect: logger.debug("\(name) is not suspect any more")
        case .up: logger.info("\(name) is up\(transition.from == .unknown ? "" : " again")")
        case .down:
            var fields: Logger.Metadata = ["event": "down", "names": name, "of": "member"]
            fields["reason"] = transition.reason?.label
            logger.warning("\(name) is down: \(transition.reason?.sentence ?? "the reason is unknown")", metadata: fields)
        // Most suspicions pass in a moment, so this is only `debug`. `Node` reports a suspicion that lasts.
        case .suspect: logger.debug("\(name) is suspect")
        case .degraded:
            guard relapses.began(degradation) else { return }
            logger.warning("\(name) is degraded: it responds, and reports a problem of its own", metadata: stateFields)
        case .maintenance: logger.info("\(name) is in maintenance", metadata: ["event": "maintenance", "names": name])
        case .unknown: logger.info("the state of \(name) is unknown", metadata: stateFields)
        }
    }

    /// Logs a period in which the cluster had no view.
    func log(_ gap: Unwatched) {
        let from = Timestamp(milliseconds: gap.from.milliseconds)
        let to = Timestamp(milliseconds: gap.to.milliseconds)
        let seconds = gap.milliseconds / 1_000
        logger.warning("nothing was monitored for \(seconds) seconds, from \(from) to \(to): the quorum was lost, or all nodes were down")
    }

    /// Returns a node's name for a log line. This also works for a non-member that is known only from its handshake.
    private func words(_ node: NodeID?) -> String {
        guard let id = node else { return "no leader" }
        return self.node.name(of: id) ?? "node \(id)"
    }
}

extension NodeDriver {
    /// Logs an event about targets as one line, however many targets it concerns.
    func log(_ event: TargetSetEvent) {
        switch event.kind {
        // `EventLog` writes each target's verdict with its fields, so only a group needs a summary.
        case .down where event.count == 1 && events != nil, .up where event.count == 1 && events != nil: break
        case .down: logger.warning("\(event.subject) down\(event.details): \(event.reasons)")
        case .up: logger.info("\(event.subject) up\(event.details)")
        case .blind: logger.error("the state of all targets is unknown: too few probers are ready")
        case .sighted: logger.info("enough probers are ready again")
        case .list where event.removed > 0: logger.info("a list of \(event.count) targets is active, and has removed \(event.removed)")
        case .list: logger.info("a list of \(event.count) targets is active")
        }
    }
}

extension TargetSetEvent {
    /// Why the targets are down, such as `refused` or `timed out (20), status 503 (7)`.
    fileprivate var reasons: String {
        guard causes.count > 1 else { return Words.reason(problem?.label ?? "the reason is unknown") }
        return causes.sorted { $0.count > $1.count }.map { "\(Words.reason($0.reason)) (\($0.count))" }.joined(separator: ", ")
    }

    /// The start of the log line, such as `db1:5432 is` or `20 targets are`.
    fileprivate var subject: String {
        if count == 1, let name = names.first { return "\(name.printable) is" }
        return "\(count) targets are"
    }

    /// The first five names and the common labels of the targets. Empty for a single target.
    fileprivate var details: String {
        guard count > 1 else { return "" }
        let common = labels.map { "\($0.name)=\($0.value)" }.joined(separator: ", ")
        let shown = names.prefix(5)
        let more = Int(count) > shown.count ? " and \(Int(count) - shown.count) more" : ""
        return (" (" + shown.joined(separator: ", ") + more + (common.isEmpty ? "" : "; \(common)") + ")").printable
    }
}

extension VoteRefusal {
    fileprivate var sentence: String {
        switch self {
        case .staleTerm: "its term is over"
        case .leaderAlive: "there is a leader"
        case .logBehind: "its log lacks entries"
        case .alreadyVoted: "another candidate has the vote"
        case .storageStalled: "the disk does not keep up"
        }
    }
}

extension DownReason {
    /// The reason in words that point an operator to the likeliest cause.
    fileprivate var sentence: String {
        switch self {
        case .silent: "it does not respond"
        case .refused: "its machine responds, the process does not"
        case .closed: "its connections have closed"
        case .stopped: "it was stopped"
        }
    }
}
