import RaftCore
import WireFormat

// Members whose address or web URL has changed. The leader writes that into the configuration.

extension Node {
    /// Looks once an election timeout, while this node leads, whether a member gives another address or URL than the configuration.
    mutating func checkAddresses() {
        guard published.status.role == .leader, let membership = published.status.membership else { return }
        scheduleAddressCheck()
        guard !commands.requests.contains(where: { $0.asker == .leader }) else { return }
        guard let change = membership.members.compactMap({ relocation(of: $0, in: membership) }).first else { return }
        _ = ask(for: .leader, .changeMembership(change), within: Commands.forwardedBudget) { .changeMembership(change, ticket: $0) }
    }

    /// Whether this node's stored address is meant to differ from its own, so that the difference is no sign of a move.
    public var keepsStoredAddress: Bool {
        published.status.membership?.member(own.id).map { neighbours.hello.guessesAnotherName(than: $0.address) } ?? false
    }

    mutating func scheduleAddressCheck() { timers.set(.checkAddresses, at: now + replica.configuration.raft.electionTimeout) }

    private func relocation(of member: Membership.Member, in membership: Membership) -> MembershipChange? {
        let hello = member.id == own.id ? neighbours.hello : neighbours.answer(of: member.id)
        guard let hello else { return nil }
        // Without certificates, any node that shows the incarnation could take the address. Then an operator decides.
        let hasMoved = admission.provesNames && !membership.members.contains { $0.address == hello.listenAddress }
        let address = hasMoved && isCredible(addressIn: hello, of: member, among: membership) ? hello.listenAddress : member.address
        guard address != member.address || hello.webURL != member.webURL else { return nil }
        return .relocate(member.id, address: address, webURL: hello.webURL)
    }

    /// An operator may have added the member under a better address than its own guess. So a guess counts only when this leader has reached
    /// the member there. A node that is alone has nobody who could try.
    private func isCredible(addressIn hello: Hello, of member: Membership.Member, among membership: Membership) -> Bool {
        guard hello.isAddressGuessed, membership.members.count > 1 else { return !hello.listenAddress.isEmpty }
        return !hello.guessesAnotherName(than: member.address) && neighbours.hello(at: hello.listenAddress)?.incarnation == member.id
    }
}

extension Hello {
    /// Such a name never replaces the stored address. The leader may resolve it through a search domain that the other members lack.
    fileprivate func guessesAnotherName(than stored: String) -> Bool {
        func host(of address: String) -> Substring { address[..<(address.lastIndex(of: ":") ?? address.endIndex)] }
        let guess: Substring = host(of: listenAddress)
        let isNumeric: Bool = guess.first == "[" || guess.allSatisfy { $0.isNumber || $0 == "." }
        return isAddressGuessed && !isNumeric && guess != host(of: stored)
    }
}
