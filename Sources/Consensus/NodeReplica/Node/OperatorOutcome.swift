public import ClusterHealth
public import RaftCore
public import WireFormat

/// The outcome of an operator's command, as the operator is told.
public enum OperatorOutcome: Equatable, Sendable {
    /// The command has succeeded, and was committed at this index. The index is nil if no entry was needed.
    case done(LogIndex?)
    /// A `TargetSetCommand.end` has succeeded. The summary says which maintenance it has ended.
    case ended(LogIndex?, MaintenanceEnding.Summary)
    /// The command was refused for the given reason. Nothing has changed, except that a failed transfer of leadership may have caused an
    /// election.
    case refused(String, code: RefusalCode = .other)
    /// Nothing has changed, because no node could decide. A retry may succeed.
    case unavailable(String, code: RefusalCode = .other)
    /// The change may or may not have taken effect.
    case unknown(String)

    /// The refusal's code. Nil if the command has succeeded, or its outcome is unknown.
    var code: RefusalCode? {
        switch self {
        case .refused(_, let code), .unavailable(_, let code): code
        case .done, .ended, .unknown: nil
        }
    }
}

extension OperatorOutcome {
    public init(_ refusal: TargetSetRefusal) {
        let reason: String = OperatorWords.reason(refusal)
        switch refusal {
        case .notLeader, .tooMany: self = .unavailable(reason)
        case .listNeeded: self = .unavailable(reason, code: .listNeeded)
        case .noPlanWaiting: self = .refused(reason, code: .noPlanWaiting)
        default: self = .refused(reason)
        }
    }

    /// The outcome in the leader's reply to a forwarded command.
    init(_ reply: OperatorReply) {
        guard let reason = reply.refusal else {
            self = reply.ended.map { .ended(reply.index, $0) } ?? .done(reply.index > .zero ? reply.index : nil)
            return
        }
        let code: RefusalCode = reply.code ?? .other
        self = reply.isUnavailable ? .unavailable(reason, code: code) : .refused(reason, code: code)
    }

    /// The reply to the node that forwarded a command. Nil for an unknown outcome: the sender's own timeout reports that.
    func reply(to request: OperatorRequest) -> OperatorReply? {
        var reply: OperatorReply? = plainReply(to: request)
        reply?.code = code
        return reply
    }

    private func plainReply(to request: OperatorRequest) -> OperatorReply? {
        switch self {
        case .done(let index): OperatorReply(sequence: request.sequence, refusal: nil, index: index ?? .zero)
        case .ended(let index, let summary): OperatorReply(sequence: request.sequence, refusal: nil, index: index ?? .zero, ended: summary)
        case .refused(let reason, _): OperatorReply(sequence: request.sequence, refusal: reason, index: .zero)
        case .unavailable(let reason, _): OperatorReply(sequence: request.sequence, refusal: reason, index: .zero, isUnavailable: true)
        case .unknown: nil
        }
    }
}

/// The one-line messages that tell an operator a command's outcome, and what to do next.
public struct OperatorWords: Equatable, Sendable {
    let membership: Membership?

    public static let noLeader =
        "no leader is known here: the cluster is electing one, or has lost its quorum; nothing was changed. "
        + "If this lasts, 'quorum-exporter status' says what to do"
    public static let tooMany = "too many requests at once; nothing was changed, try again in a moment"
    static let seeList = "the change may still happen. Run 'quorum-exporter status' before you try again"
    static let timeIsUp = "no outcome in time; " + seeList
    public static let leaderLost = "the leader was lost before it responded; " + seeList

    /// - Parameter outcome: the replica's outcome, or nil if the request has timed out.
    func outcome(_ outcome: RequestOutcome?, of command: OperatorRequest.Command) -> OperatorOutcome {
        switch outcome {
        case .committed(let index): return .done(index)
        case .ended(let index, let summary): return .ended(index, summary)
        case .transferred, .joined, .unchanged: return .done(nil)
        case .targetSetRefused(let refusal): return OperatorOutcome(refusal)
        case .membershipRefused(.notLeader), .transferRefused(.notLeader): return .unavailable(OperatorWords.noLeader)
        case .membershipRefused(let refusal):
            if case .changeMembership(.replace(let old, let new)) = command { return .refused(reason(refusal, replacing: old, by: new)) }
            let code: RefusalCode = refusal == .alreadyMember ? .alreadyMember : .other
            return .refused(reason(refusal, name(of: command), at: address(in: command)), code: code)
        case .transferRefused(.noSuchVoter) where command == .transferLeadership(nil):
            return .refused("no other voter is in contact with the leader")
        case .transferRefused(let refusal): return .refused(reason(refusal, name(of: command)))
        case .transferFailed:
            // The message warns of a late election, because the leader's `timeoutNow` may still be waiting in the voter's socket, and
            // cannot be withdrawn.
            return .refused(
                "\(name(of: command)) did not take over within an election timeout. If it hangs, it may still start an election when it "
                    + "continues. Run 'quorum-exporter status' before you try again")
        case .leadershipLost: return .unknown(OperatorWords.leaderLost)
        case nil: return .unknown(OperatorWords.timeIsUp)
        }
    }

    /// The message for a refused membership change.
    ///
    /// - Parameters:
    ///   - name: the name of the member, or of the node that is to be added.
    ///   - address: the address that the node is to have. Nil if the change involves no address.
    func reason(_ refusal: MembershipRefusal, _ name: String, at address: String? = nil) -> String {
        switch refusal {
        case .notLeader: "this node does not lead; try again in a moment"
        case .transferring: "leadership is being handed over; try again in a moment"
        case .changePending: "another change of the membership is not committed yet; try again in a moment"
        case .noOwnTermCommit: "the leader has only just been elected; try again in a moment"
        case .noSuchMember: "\(name) is no longer a member"
        case .alreadyMember: "\(name) is a member already"
        case .nameTaken:
            "another node is the member \(name). \(RepairAdvice.storeCheck(of: name)) Only if that member's store is gone for good, run "
                + "'quorum-exporter members remove \(name)' first"
        case .addressTaken: addressTaken(name, address)
        case .notLearner: "\(name) is a voter already"
        case .notVoter: "\(name) is a learner already"
        case .behind: "\(name) has not caught up with the log yet, or does not respond to the leader; try again once it has"
        case .lastVoter: "\(name) is the only voter, and a cluster needs one. To shut down the cluster, stop the process"
        case .tooManyVoters: "the cluster already has \(Membership.maximumVoters) voters, the maximum; \(name) stays a learner"
        case .tooManyMembers: "the cluster has \(Membership.maximumMembers) members, the most there can be"
        case .quorumAtRisk:
            "after this change too few voters would be in contact for a quorum, or keep up with the log. 'status' names those that do not"
        case .needlessReplacement:
            "\(name) keeps up, and fewer than three voters would remain without it. To remove it anyway: members remove \(name)"
        case .notInMaintenance: "\(name) is not in maintenance"
        case .overloaded: "the leader's disk or its followers do not keep up; try again later"
        }
    }

    private func reason(_ refusal: MembershipRefusal, replacing old: NodeID, by new: Membership.Member) -> String {
        let former: String = name(of: old)
        let joined: String = "\(new.name) at \(new.address) is a member already"
        switch refusal {
        case .noSuchMember: return "the member that \(new.name) was to replace is gone already"
        case .alreadyMember:
            return "\(joined), and has its store: nothing to replace. To change its address, see docs/recovery.md"
        case .behind: return "\(joined), and does not keep up, so it replaces nobody. To remove \(former) anyway: members remove \(former)"
        case .needlessReplacement:
            let advice: String = membership?.member(new.id)?.role == .voter ? "" : ", and needs a vote first: members promote \(new.name)"
            return "\(joined)\(advice). \(reason(refusal, former))"
        default: return reason(refusal, new.name, at: new.address)
        }
    }

    public static func reason(_ refusal: TargetSetRefusal) -> String {
        switch refusal {
        case .notLeader: OperatorWords.noLeader
        case .tooMany: OperatorWords.tooMany
        case .noSuchTarget(let name): "no target is named \(name): see 'quorum-exporter watch list'"
        case .notInMaintenance(let name): "\(name) is not in maintenance"
        case .nameOfMember(let name):
            "the list has a target named \(name), which is the name of a member. Give the target another name by the label 'member'"
        case .tooLarge: "the list is too long for one entry of the log. Shorten its labels, or list fewer targets"
        case .unreadable(let flaw): "the list does not fit the format of the log: \(flaw)"
        case .memberTooOld(let name): "the program of member \(name) is too old for this change. Install this version there first"
        case .tooManyPlans: "\(MaintenanceSchedule.maximumPlans) maintenances are planned, the maximum. Use --label for groups of targets"
        case .planIsOver: "the maintenance would have ended already, by the leader's clock"
        case .listNeeded: "the leader lacks the list"
        case .noPlanWaiting: "no plan from --at is waiting"
        case .notice(.tooMany): "\(Notices.maximumActive) notices are active, the maximum. End one first: see 'quorum-exporter notice list'"
        case .notice(.notActive(let id)): "no active notice\(id.map { " has the ID \($0)" } ?? ""): see 'quorum-exporter notice list'"
        case .notice(.ambiguous(let ids)): "several notices are active; give an ID: \(ids.map { "\($0)" }.joined(separator: ", "))"
        case .noSuchSource(let name): "no source is named \(String(decoding: name.utf8.prefix(WireLimits.nameBytes), as: UTF8.self))"
        case .tooManySources: "the cluster has \(TargetSource.maximumCount) sources, the maximum. Drop a retired one first"
        case .tooManyTargets(let count):
            "with those from Prometheus, there would be \(count) targets; allowed: at most \(TargetList.maximumTargets)"
        }
    }

    private func addressTaken(_ name: String, _ address: String?) -> String {
        let holder = membership?.members.first { $0.address == address }?.name ?? "another member"
        return "\(address ?? "its address") is where \(holder) is dialled: give \(name) an address of its own, or 'quorum-exporter members "
            + "remove \(holder)' first, if that one is gone for good"
    }

    private func reason(_ refusal: TransferRefusal, _ name: String) -> String {
        switch refusal {
        case .notLeader: "this node does not lead; try again in a moment"
        case .alreadyTransferring: "leadership is being handed over already"
        case .noSuchVoter: "\(name) is not a voter in contact with the leader: see 'quorum-exporter members list'"
        }
    }

    private func name(of command: OperatorRequest.Command) -> String {
        switch command {
        case .transferLeadership(nil): "any other voter"
        case .transferLeadership(let target?): name(of: target)
        case .changeMembership(.add(let member)), .changeMembership(.replace(_, let member)): member.name
        case .changeMembership(.promote(let node)), .changeMembership(.demote(let node)), .changeMembership(.remove(let node)),
            .changeMembership(.relocate(let node, _, _)), .changeMembership(.maintain(let node, _)):
            name(of: node)
        case .changeTargetSet(.maintain(let targets, _)): targets.count == 1 ? targets[0] : "a group of \(targets.count) targets"
        case .changeTargetSet(.apply), .changeTargetSet(.file), .changeTargetSet(.offer), .changeTargetSet(.edit): "the target list"
        case .changeTargetSet(.poll(let report)): report.source
        case .changeTargetSet(.dropSource(let name)): name
        case .changeTargetSet(.plan), .changeTargetSet(.windows), .changeTargetSet(.end): "the planned maintenance"
        case .changeTargetSet(.notice): "the notice"
        }
    }

    private func address(in command: OperatorRequest.Command) -> String? {
        switch command {
        case .changeMembership(.add(let member)), .changeMembership(.replace(_, let member)): member.address
        case .changeMembership(.relocate(_, let address, _)): address
        case .changeMembership(.promote), .changeMembership(.demote), .changeMembership(.remove), .changeMembership(.maintain),
            .transferLeadership, .changeTargetSet:
            nil
        }
    }

    func name(of node: NodeID) -> String { membership?.member(node)?.name ?? "\(node)" }
}
