public import RaftCore
import WireFormat

// Updates of a member's address or web URL. The leader detects a change, and writes it into the configuration.

extension Node {
    /// Proposes a change if a member advertises a new URL, or a new address that `AddressRule` accepts. A leader checks once per election
    /// timeout.
    mutating func checkAddresses() {
        guard published.status.role == .leader, let membership = published.status.membership else { return }
        scheduleAddressCheck()
        guard !commands.requests.contains(where: { $0.asker == .leader }) else { return }
        guard let change = membership.members.compactMap({ relocation(of: $0, in: membership) }).first else { return }
        _ = ask(for: .leader, .changeMembership(change), within: Commands.forwardedBudget) { .changeMembership(change, ticket: $0) }
    }

    /// Whether this node's guessed host name differs from its stored host. A cluster of several members then keeps the stored address on
    /// purpose, so the difference does not mean that the node has moved.
    public var keepsStoredAddress: Bool {
        published.status.membership?.member(own.id).map { neighbours.hello.guessesAnotherName(than: $0.address) } ?? false
    }

    /// The connected members that advertise an address other than the stored one. Their stored address may be dead although they are
    /// connected, because the connection need not use that address.
    public var membersWithAnotherAddress: [Membership.Member] {
        neighbours.moves.compactMap { published.status.membership?.member($0.member) }
    }

    /// Whether a member is reached at the host name that it has guessed for itself, while dials to its stored IP address fail.
    public func missesStoredAddress(of member: NodeID) -> Bool { neighbours.missesStoredAddress(of: member) }

    /// Schedules the next report of moved members. Two members that have moved at the same time cannot dial each other. But each can still
    /// dial a third member, which then reports the caller's new address to all other members, once per election timeout.
    ///
    /// Moves are reported only if certificates prove the nodes' names. Otherwise an impostor could claim a member's identity, and make the
    /// other members dial the impostor's address.
    mutating func scheduleMoves() {
        guard admission.provesNames, !timers.isSet(.passOnMoves), !neighbours.moves.isEmpty else { return }
        timers.set(.passOnMoves, at: now + replica.configuration.raft.electionTimeout)
    }

    mutating func passOnMoves() {
        let moves: [Move] = neighbours.moves
        for peer in neighbours.responding.map(\.incarnation) where replica.membership?.member(peer) != nil {
            let news: [Move] = moves.filter { $0.member != peer }
            if !news.isEmpty { emit(.send(.moves(news), to: peer)) }
        }
        scheduleMoves()
    }

    /// Handles a member's report that other members have moved. This node then also dials them at the reported addresses. Their stored
    /// addresses stay, because only a member's own hello can change its stored address.
    mutating func received(_ moves: [Move], from sender: NodeID) {
        guard admission.provesNames, replica.membership?.member(sender) != nil else { return }
        var isNews: Bool = false
        for move in moves where move.member != own.id && neighbours.heard(move) { isNews = true }
        if isNews { refreshPeers() }
    }

    /// Updates the web URL in this node's hello when `OwnURL` chooses another one, for example because the stored address has changed. The
    /// leader learns the URL only from a hello. So this also closes the inbound connections, which makes the peers dial again and read the
    /// new hello.
    mutating func followStoredHost() {
        let instant: MonotonicInstant = now
        // A node that is being removed keeps its connections, because it needs them to learn that the removal is committed.
        guard let url = ownURL?.follow(published, at: instant), url != neighbours.hello.webURL else { return }
        let outdated: [ConnectionID] = neighbours.tell(webURL: url)
        emit(.greetWith(neighbours.hello))
        for connection in outdated {
            emit(.close(connection, saying: nil))
            closed(connection)
        }
    }

    mutating func scheduleAddressCheck() { timers.set(.checkAddresses, at: now + replica.configuration.raft.electionTimeout) }

    private func relocation(of member: Membership.Member, in membership: Membership) -> MembershipChange? {
        let hello = member.id == own.id ? neighbours.hello : neighbours.response(of: member.id)
        guard let hello else { return nil }
        let rule: AddressRule = AddressRule(
            provesNames: admission.provesNames, isAlone: membership.members.count == 1,
            isTaken: membership.members.contains { $0.address == hello.listenAddress },
            isReached: neighbours.hasSettled(on: hello.listenAddress, for: member.id))
        let address: String = rule.address(stored: member.address, hello: hello)
        guard address != member.address || hello.webURL != member.webURL else { return nil }
        return .relocate(member.id, address: address, webURL: hello.webURL)
    }
}
