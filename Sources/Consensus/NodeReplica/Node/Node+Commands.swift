import ClusterHealth
import RaftCore
import WireFormat

// Operators' commands. The leader decides them, and any other node forwards them to the leader. A command whose outcome is unknown is never
// forwarded again, because the leader may have carried it out. Commands name nodes by their incarnation, so a command that arrives late
// cannot hit another node of the same name.

extension Node {
    /// Carries out an operator's command, or forwards it to the leader.
    mutating func begin(_ command: OperatorRequest.Command, for asker: Commands.Asker, within budget: Duration) {
        let status = published.status
        guard let leader = status.leader else { return respond(asker, .unavailable(OperatorWords.noLeader)) }
        if leader == status.id { return decide(command, for: asker, within: budget) }
        switch asker {
        case .operator, .transfer, .ownList, .ownSource: forward(command, to: leader, for: asker, within: budget)
        case .member, .leader, .newcomer: break
        }
    }

    // MARK: On the leader

    private mutating func decide(_ command: OperatorRequest.Command, for asker: Commands.Asker, within budget: Duration) {
        if let refusal = pastMaintenance(command) { return respond(asker, .unavailable(refusal)) }
        if !ask(for: asker, command, within: budget, command.input) { respond(asker, .unavailable(OperatorWords.tooMany)) }
    }

    /// The reason to refuse a command that starts a maintenance whose end has already passed; nil for any other command. This can happen if
    /// the node that received the command had been frozen, and so computed the end from an outdated cluster time.
    private func pastMaintenance(_ command: OperatorRequest.Command) -> String? {
        guard let maintenance = command.maintenance, let now = published.view.clusterTime,
            maintenance.endMilliseconds <= now.milliseconds
        else { return nil }
        return "the maintenance would have ended already, because the node that was asked was behind; try again in a moment"
    }

    /// Hands a request to the replica.
    ///
    /// - Returns: false if too many requests are waiting. The request is then dropped, and gets no response.
    mutating func ask(
        for asker: Commands.Asker, _ command: OperatorRequest.Command? = nil, within budget: Duration,
        _ input: (_ ticket: UInt64) -> ReplicaInput
    ) -> Bool {
        guard commands.requests.count < Commands.maximumRequests else { return false }
        let ticket = commands.nextNumber()
        let words = OperatorWords(membership: published.status.membership)
        let retriesUntil: MonotonicInstant = now + min(budget / 2, replica.configuration.raft.electionTimeout * 2)
        commands.add(Commands.Request(ticket: ticket, asker: asker, command: command, words: words, retriesUntil: retriesUntil))
        timers.set(.request(ticket), at: now + budget)
        hand(input(ticket))
        return true
    }

    /// Responds to a request that the replica has decided, or schedules a retry.
    ///
    /// - Parameter outcome: nil if the request has timed out.
    mutating func finish(_ ticket: UInt64, _ outcome: RequestOutcome?) {
        if retries(ticket, after: outcome) { return timers.set(.retry(ticket), at: now + replica.configuration.raft.heartbeatInterval) }
        guard let request = commands.takeRequest(ticket) else { return }
        timers.cancel(.request(ticket))
        if case .newcomer(let join, let sender) = request.asker { return respond(join, of: sender, outcome) }
        if let command = request.command { conclude(command, for: request.asker, request.words.outcome(outcome, of: command)) }
    }

    /// Whether to retry a refused command. Two refusals are temporary: another membership change, such as a join, is still uncommitted; or
    /// the new node of a `replace` command has just joined and is still catching up.
    private func retries(_ ticket: UInt64, after outcome: RequestOutcome?) -> Bool {
        guard case .membershipRefused(let refusal)? = outcome, let request = commands.requests.first(where: { $0.ticket == ticket }),
            let command = request.command, let end = request.retriesUntil, now < end
        else { return false }
        return refusal == .changePending || (refusal == .behind && isReplacementByMember(command))
    }

    mutating func retry(_ ticket: UInt64) {
        guard let command = commands.requests.first(where: { $0.ticket == ticket })?.command else { return }
        hand(command.input(ticket: ticket))
    }

    /// Whether the command is a `replace` whose successor is already a member.
    private func isReplacementByMember(_ command: OperatorRequest.Command) -> Bool {
        guard case .changeMembership(.replace(_, let successor)) = command else { return false }
        return replica.membership?.member(successor.id) != nil
    }

    /// Delivers a command's outcome. If an operator's `add` was refused as `alreadyMember`, and the member has the requested address, the
    /// command counts as done. The reason is that a `NodeLookup` dials the new node before the `add`, and the node may then join by itself
    /// first.
    private mutating func conclude(_ command: OperatorRequest.Command, for asker: Commands.Asker, _ outcome: OperatorOutcome) {
        guard outcome.code == .alreadyMember, case .operator = asker, case .changeMembership(.add(let wanted)) = command else {
            return respond(asker, outcome)
        }
        let hasJoined: Bool = replica.membership?.member(wanted.id)?.address == wanted.address
        respond(asker, hasJoined ? .done(nil) : outcome)
    }

    private mutating func respond(_ asker: Commands.Asker, _ outcome: OperatorOutcome) {
        switch asker {
        case .operator(let ticket): emit(.respondToCommand(ticket: ticket, outcome))
        case .transfer(let ticket): transferGotResponse(ticket, outcome)
        case .member(let sender, let request):
            uploads.responded(request.command, of: sender, with: outcome, published.status, at: now)
            // An unknown outcome is not sent: the sender's own timeout reports it.
            if let reply = outcome.reply(to: request) { emit(.send(.operatorReply(reply), to: sender)) }
        case .ownList: ownListGotResponse(outcome)
        case .ownSource(let position): pollGotResponse(position, outcome)
        case .newcomer, .leader: break
        }
    }

    /// Handles a command that a member has forwarded to this node.
    mutating func received(_ request: OperatorRequest, from sender: NodeID) {
        guard let member = published.status.membership?.member(sender) else { return }
        let asker = Commands.Asker.member(sender, request)
        guard published.status.role == .leader else { return respond(asker, .unavailable(OperatorWords.noLeader)) }
        var command: OperatorRequest.Command = request.command
        if case .changeTargetSet(.windows(let plans, _)) = command { command = .changeTargetSet(.windows(plans, of: sender)) }
        if case .changeTargetSet(.offer(let digest, let node)) = command, let list = ownList.content, list.digest == digest {
            command = .changeTargetSet(.file(list, of: node, name: member.name))
        }
        if case .changeTargetSet(.edit(var edit)) = command, let list = ownList.content, list.digest == edit.result {
            edit.list = list
            command = .changeTargetSet(.edit(edit))
        }
        if case .changeTargetSet(.apply(let list, _)) = command, list.size > Commands.longListBytes {
            return decide(command, for: asker, within: Commands.longListBudget)
        }
        decide(command, for: asker, within: Commands.forwardedBudget)
    }

    // MARK: On a follower

    private mutating func forward(
        _ command: OperatorRequest.Command, to leader: NodeID, for asker: Commands.Asker, within budget: Duration
    ) {
        // Refuse here, because a leader that is too old for it would ignore the command, and the outcome would be unknown.
        if case .changeTargetSet(let change) = command, let refusal = levelRefusal(of: change, by: leader) {
            let words = OperatorWords(membership: published.status.membership)
            return respond(asker, words.outcome(.targetSetRefused(refusal), of: command))
        }
        guard commands.forwarded.count < Commands.maximumRequests else { return respond(asker, .unavailable(OperatorWords.tooMany)) }
        guard published.peers[leader]?.isUp == true else { return respond(asker, .unavailable(OperatorWords.noLeader)) }
        let sequence = commands.nextNumber()
        commands.forward(
            Commands.Forwarded(sequence: sequence, leader: leader, command: command, asker: asker, sentAt: now, deadline: now + budget))
        timers.set(.commandForwarded(sequence), at: now + budget)
        emit(.send(.operatorRequest(OperatorRequest(sequence: sequence, command: command)), to: leader))
    }

    /// Also asks the leader's hello, because the view may lack the sample of a leader that has just started, or have the one from before
    /// its downgrade. An older leader would take a new check label for an ordinary one, and publish it.
    private func levelRefusal(of change: TargetSetCommand, by leader: NodeID) -> TargetSetRefusal? {
        let level: UInt32 = min(change.awaitedLevel, FeatureLevel.own)
        let older: Hello? = (neighbours.responding + neighbours.senders).first { $0.incarnation == leader && $0.featureLevel < level }
        return published.view.levelRefusal(of: change) ?? older.map { .memberTooOld($0.memberName) }
    }

    mutating func received(_ reply: OperatorReply, from sender: NodeID) {
        guard commands.forwarded.contains(where: { $0.sequence == reply.sequence && $0.leader == sender }),
            let waiting = commands.takeForwarded(reply.sequence)
        else { return }
        timers.cancel(.commandForwarded(reply.sequence))
        conclude(waiting.command, for: waiting.asker, OperatorOutcome(reply))
    }

    /// Resets the timeout to `Commands.doubtfulBudget` for the commands that were forwarded to a node which no longer leads, or whose
    /// connection has closed.
    mutating func doubtForwarded(lost peer: NodeID? = nil) {
        guard !commands.forwarded.isEmpty else { return }
        for sequence in commands.doubt(leader: published.status.leader, lost: peer) {
            timers.set(.commandForwarded(sequence), at: now + Commands.doubtfulBudget)
        }
    }

    /// Handles the timeout of a forwarded command: extends it, or reports that the outcome is unknown.
    mutating func giveUp(_ sequence: UInt64) {
        let hasArrived: (Commands.Forwarded) -> Bool = { [replica] in
            replica.links.hasDelivered(to: $0.leader, sentAt: $0.sentAt + Commands.longestEncoding)
        }
        if commands.extend(sequence, hasArrived: hasArrived) {
            return timers.set(.commandForwarded(sequence), at: now + Commands.forwardedBudget)
        }
        guard let waiting = commands.takeForwarded(sequence) else { return }
        respond(waiting.asker, .unknown(waiting.isDoubtful ? OperatorWords.leaderLost : OperatorWords.timeIsUp))
    }

    // MARK: Nodes that are named by their address

    mutating func look(_ lookup: NodeLookup, replacing: NodeID?, ticket: UInt64) {
        guard commands.lookups.count < Commands.maximumRequests else {
            return emit(.respondToLookup(ticket: ticket, .nothing(OperatorWords.tooMany)))
        }
        if let hello = neighbours.hello(at: lookup.address) {
            return emit(.respondToLookup(ticket: ticket, lookup.outcome(hello, refusal: nil, members: published.status.membership)))
        }
        commands.add(Commands.Lookup(ticket: ticket, lookup: lookup))
        timers.set(.lookup(ticket), at: now + lookup.timeout)
        refreshPeers()
        if let replacing { emit(.probe(replacing)) }
    }

    /// Finishes each pending lookup for which `outcome` returns a result.
    mutating func endLookups(_ outcome: (NodeLookup) -> NodeLookup.Outcome?) {
        for pending in commands.lookups {
            if let found = outcome(pending.lookup) { end(pending.ticket, found) }
        }
    }

    mutating func giveUpLookup(_ ticket: UInt64) {
        if let pending = commands.lookups.first(where: { $0.ticket == ticket }) { end(ticket, .nothing(pending.problem)) }
    }

    private mutating func end(_ ticket: UInt64, _ outcome: NodeLookup.Outcome) {
        guard commands.takeLookup(ticket) != nil else { return }
        timers.cancel(.lookup(ticket))
        refreshPeers()
        emit(.respondToLookup(ticket: ticket, outcome))
    }
}

extension OperatorRequest.Command {
    fileprivate func input(ticket: UInt64) -> ReplicaInput {
        switch self {
        case .changeMembership(let change): .changeMembership(change, ticket: ticket)
        case .transferLeadership(let target): .transferLeadership(target, ticket: ticket)
        case .changeTargetSet(let command): .changeTargetSet(command, ticket: ticket)
        }
    }

    /// The maintenance that this command starts, or nil for any other command.
    fileprivate var maintenance: Membership.Maintenance? {
        switch self {
        case .changeMembership(.maintain(_, let maintenance)), .changeTargetSet(.maintain(_, let maintenance)): maintenance
        case .changeMembership, .transferLeadership, .changeTargetSet: nil
        }
    }
}
