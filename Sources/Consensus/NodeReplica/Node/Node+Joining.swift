import ClusterHealth
import RaftCore
import WireFormat

// How a new node joins a running cluster:
//
// 1. The new node sends a request to any member, and repeats it until it has a vote.
// 2. A member that does not lead passes the request on to the leader.
// 3. The leader adds the node as a learner.
// 4. Once the learner has caught up, the leader gives it a vote, if certificates prove the names of all nodes. Otherwise an operator does.

extension Node {
    // MARK: The new node

    mutating func beginJoining() {
        guard admission.joining != nil else { return }
        let addresses = neighbours.firstPeers.map(\.address).joined(separator: ", ")
        emit(.tell(.notice, "asking to be added to the cluster at \(addresses)"))
        timers.set(.askToJoin, at: now + Joining.interval)
    }

    mutating func askToJoin() {
        let sequence = commands.nextNumber()
        let next = admission.joining?.next(
            sequence: sequence, governing: published.status.membership, applied: published.view.membership)
        if let next {
            if let line = admission.joining?.complaint() { emit(.tell(.warning, line)) }
            emit(.send(.joinRequest(next.request), to: next.to))
        }
        if admission.joining?.isOver == false { timers.set(.askToJoin, at: now + Joining.interval) }
    }

    mutating func received(_ reply: JoinReply, from sender: NodeID) {
        if let waiting = admission.takeForwarded(reply.sequence, from: sender) {
            timers.cancel(.joinForwarded(reply.sequence))
            return self.reply(reply.outcome, to: waiting.request, of: waiting.request.incarnation)
        }
        switch admission.joining?.received(reply, from: sender) {
        case .line(let line): emit(.tell(.notice, line))
        case .removed: emit(.end(.removed))
        case .nothing, nil: break
        }
    }

    // MARK: The members

    mutating func received(_ request: JoinRequest, from sender: NodeID) {
        let status = published.status
        let isDirect = request.incarnation == sender
        guard isDirect ? neighbours.greetedName(of: sender) == request.name : status.membership?.member(sender) != nil else { return }
        guard let membership = status.membership else { return refuse(request, of: sender, "this node belongs to no cluster itself") }
        // Check the list of removed members, because `HelloCheck` may have accepted a removed node. If a node never applied the change that
        // added it, its hello does not show that it was a member.
        if replica.removed.incarnations.contains(request.incarnation), membership.member(request.incarnation) == nil {
            return reply(.removed("this node was removed: to bring it back, empty its storage path first"), to: request, of: sender)
        }
        if status.role == .leader { return admit(request, for: sender) }
        guard isDirect, let leader = status.leader, published.peers[leader]?.isUp == true else {
            return refuse(request, of: sender, "the cluster has no leader just now")
        }
        passOn(request, to: leader)
    }

    private mutating func passOn(_ request: JoinRequest, to leader: NodeID) {
        guard admission.forwarded.count < Commands.maximumRequests else { return }
        let sequence = commands.nextNumber()
        admission.forward(Admission.ForwardedJoin(sequence: sequence, leader: leader, request: request))
        timers.set(.joinForwarded(sequence), at: now + Commands.forwardedBudget)
        var forwarded = request
        forwarded.sequence = sequence
        emit(.send(.joinRequest(forwarded), to: leader))
    }

    private mutating func admit(_ request: JoinRequest, for sender: NodeID) {
        let member: Membership.Member? = published.status.membership?.member(request.incarnation)
        if let member, member.role == .learner, !neighbours.isConnected(member.id, .outbound) {
            // A learner that the leader has never reached has no log, so it does not know the leader and never dials it. So if the learner
            // now advertises a corrected address, this request is the leader's only way to learn that address.
            if admission.provesNames, member.name == request.name, neighbours.heard(Move(member: member.id, address: request.address)) {
                return refreshPeers()
            }
            let isLost: Bool = published.view.links[own.id]?.observations[member.id]?.isLost == true
            if isLost { return refuse(request, of: sender, advice(forUnreached: member, at: request.address)) }
        }
        guard admission.provesNames || member?.role != .learner else {
            let command = "quorum-exporter members promote \(request.name)"
            return refuse(request, of: sender, "it is a learner. Without TLS, only an operator can give it a vote: '\(command)'")
        }
        let newcomer = Membership.Member(
            id: request.incarnation, name: request.name, role: .learner, address: request.address, webURL: request.webURL)
        // If too many requests are waiting, this one is dropped, and the node asks again.
        _ = ask(for: .newcomer(request, sender: sender), within: Commands.forwardedBudget) { .join(newcomer, ticket: $0) }
    }

    private func advice(forUnreached learner: Membership.Member, at given: String) -> String {
        let dialled: String = admission.provesNames && given != learner.address ? "\(learner.address) or \(given)" : learner.address
        let remedy: String = admission.provesNames ? "restart \(learner.name)" : RepairAdvice.newStore(for: learner.name)
        return "the leader \(own.name) cannot reach \(learner.name) at \(dialled). If the address is wrong, put the right one in "
            + "--cluster.advertise-address, and \(remedy)"
    }

    /// Turns the replica's outcome into the response to a request to join.
    mutating func respond(_ request: JoinRequest, of sender: NodeID, _ outcome: RequestOutcome?) {
        let membership = published.status.membership
        switch outcome {
        case .committed, .joined:
            guard let membership else { return }
            reply(.joined(membership), to: request, of: sender)
        case .membershipRefused(let refusal):
            let reason = OperatorWords(membership: membership).reason(refusal, request.name, at: request.address)
            refuse(request, of: sender, reason, retry: ![.tooManyVoters, .tooManyMembers].contains(refusal))
        case .leadershipLost, .transferred, .transferRefused, .transferFailed, .unchanged, .targetSetRefused, .ended, nil: break
        }
    }

    private mutating func refuse(_ request: JoinRequest, of sender: NodeID, _ reason: String, retry: Bool = true) {
        reply(.refused(reason, retry: retry), to: request, of: sender)
    }

    private mutating func reply(_ outcome: JoinReply.Outcome, to request: JoinRequest, of sender: NodeID) {
        emit(.send(.joinReply(JoinReply(sequence: request.sequence, outcome: outcome)), to: sender))
    }
}
